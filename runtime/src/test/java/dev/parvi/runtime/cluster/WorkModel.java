package dev.parvi.runtime.cluster;

import dev.parvi.core.membership.WorkCheck;
import java.util.concurrent.Executor;

/** The threads, the log and the commands of a simulated process. */
final class WorkModel implements WorkCheck.Worksite {
    private static final long SLOW_MILLIS = 1_000;

    private final NodeProcess self;
    private final RosterLog store;
    private final SickMachine machine;
    private long completed;
    private long failed;
    private long queries;

    WorkModel(NodeProcess self, RosterLog store) {
        this.self = self;
        this.store = store;
        this.machine = self.machine;
    }

    @Override
    public Executor threads() {
        return task -> runAfter(0, task);
    }

    private void runAfter(long waitedMillis, Runnable task) {
        if (waitedMillis >= machine.threadDelayMillis) self.after(0, task);
        else self.after(100, () -> runAfter(waitedMillis + 100, task));
    }

    @Override
    public boolean hasRoomInLog() {
        return machine.hasRoomInLog;
    }

    @Override
    public boolean isLogStalled() {
        return !machine.isLogRead;
    }

    /** Is called once a second. */
    @Override
    public WorkCheck.Totals totals() {
        if (!machine.hasStore || !machine.canWrite) failed += machine.commandsPerSecond;
        else if (machine.threadDelayMillis < Integer.MAX_VALUE) completed += machine.commandsPerSecond;
        if (machine.hasFailingCommands) failed++;
        queries += machine.queriesPerSecond;
        var isSlow = store.writeMillis + machine.storeDelayMillis >= SLOW_MILLIS;
        return new WorkCheck.Totals(completed, failed, isSlow ? 2 * machine.commandsPerSecond : 0, queries);
    }
}
