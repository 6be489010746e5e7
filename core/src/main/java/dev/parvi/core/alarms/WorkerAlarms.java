package dev.parvi.core.alarms;

import dev.parvi.core.logs.Logs;
import dev.parvi.core.time.Moment;
import dev.parvi.core.timers.Schedule.Change;
import dev.parvi.core.timers.Schedule.Timer;
import dev.parvi.core.timers.WorkerTimers;
import dev.parvi.protobuf.AlarmProgress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The timers of one worker of an alarm: it sets them from events and in its pass, and has them sent. Not thread-safe. */
public final class WorkerAlarms implements WorkerTimers {
    /** The pass waits while this many changes are not stored. */
    private static final int UNSTORED_MAX = 1_000;

    private final AlarmPass pass;
    private final AlarmProgress.Builder progress;
    private final FailingAlarms failing;

    /** The timers of the alarms that were stored as failing, by entity. An alarm whose timer is gone gets no attempt that would end its failure. */
    private final Map<String, CompletableFuture<List<Timer>>> inherited = new HashMap<>();

    private final DueAlarms due;
    private final Consumer<List<Change>> onChanges;
    private @Nullable CompletableFuture<AlarmPass.Page> page;
    private int unstored;

    /**
     * @param owner the name of the worker's log
     * @param stored the progress in its position, which must have the code of this release
     * @param onChanges receives the changes of timers, which the next position stores before {@link #toStored}
     */
    public WorkerAlarms(
            AlarmPass pass, String owner, AlarmProgress stored, Consumer<List<Change>> onChanges, Moment now) {
        this.pass = pass;
        this.progress = stored.toBuilder();

        this.onChanges = onChanges;
        this.failing = new FailingAlarms(stored);
        for (var example : stored.getExamplesList())
            inherited.put(
                    example.getEntity(),
                    pass.host().watch(pass.host().store().schedule().of(owner, example.getEntity())));
        this.due = new DueAlarms(pass.host(), pass.entity(), owner, failing, onChanges, now);
    }

    public void onEvent(Logs.Entry event) {
        onChanges.accept(AlarmWorker.changesOf(event, progress.getCode()));
    }

    public AlarmProgress toStored() {
        failing.addTo(progress);
        return progress.build();
    }

    @Override
    public void onChanging(List<Change> changes) {
        // The worker may rest, and must store the changes now.
        if (unstored == 0 && !changes.isEmpty()) pass.host().wake();
        unstored += changes.size();
    }

    @Override
    public void onChanged(List<Change> changes) {
        unstored -= changes.size();
        changes.forEach(due::onChanged);
    }

    @Override
    public boolean hasDue() {
        return due.hasDue() || !progress.getIsComplete();
    }

    /** Throws if the store has failed in the pass. The next run continues the pass from the stored position. */
    @Override
    public long advance(Moment now) {
        if (page != null && page.isDone()) onPage(page.join());
        if (page == null && !progress.getIsComplete() && unstored < UNSTORED_MAX)
            page = pass.host().watch(pass.read(progress.getCursor()));
        inherited.entrySet().removeIf(this::isChecked);
        return due.advance(now);
    }

    private boolean isChecked(Map.Entry<String, CompletableFuture<List<Timer>>> timers) {
        if (!timers.getValue().isDone()) return false;
        if (timers.getValue().join().isEmpty()) failing.onEnded(timers.getKey());
        return true;
    }

    private void onPage(AlarmPass.Page read) {
        page = null;
        onChanges.accept(read.timers());
        progress.setCursor(read.next()).setIsComplete(read.next().isEmpty());
        if (progress.getIsComplete()) pass.host().observer().inform("has set its timers from the current states");
    }
}
