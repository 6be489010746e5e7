package dev.parvi.runtime.cluster;

import dev.parvi.core.membership.WorkCheck;
import dev.parvi.persistence.StoreHealth;
import dev.parvi.tasks.LogBacklog;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/** Connects the {@link WorkCheck} with the dispatcher, the log, the store and the entities of a node. */
final class NodeWorksite implements WorkCheck.Worksite {
    private static final Duration STALLED_AFTER = Duration.ofSeconds(1);

    private final Executor threads;
    private final StoreHealth store;
    private volatile Supplier<WorkCheck.Totals> loads = () -> new WorkCheck.Totals(0, 0, 0, 0);

    NodeWorksite(Executor threads, StoreHealth store) {
        this.threads = threads;
        this.store = store;
    }

    void countLoads(Supplier<WorkCheck.Totals> ofEntities) {
        loads = ofEntities;
    }

    @Override
    public Executor threads() {
        return threads;
    }

    @Override
    public boolean hasRoomInLog() {
        return LogBacklog.now().hasRoom();
    }

    @Override
    public boolean isLogStalled() {
        return LogBacklog.now().stalled().compareTo(STALLED_AFTER) > 0;
    }

    @Override
    public WorkCheck.Totals totals() {
        var writes = store.stats();
        var loaded = loads.get();
        return new WorkCheck.Totals(
                writes.appends() + loaded.completed(),
                writes.failed() + loaded.failed(),
                writes.queued() + loaded.pending(),
                loaded.queries());
    }
}
