package dev.parvi.sharding;

import dev.parvi.entity.CommandPipeline;
import dev.parvi.entity.util.MemoryErrors;
import dev.parvi.protobuf.EventRecord;
import dev.parvi.protobuf.SnapshotRecord;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Rebuilds the state of an entity from its snapshot and events, and puts the entity in {@link Quarantine} if they cannot be read. */
final class EntityRecovery {
    private static final Logger log = LoggerFactory.getLogger(EntityActor.class);

    private final String persistenceId;
    private final CommandPipeline<?, ?> pipeline;
    private final Quarantine quarantine;
    private @Nullable RuntimeException unreadable;
    private boolean isQuarantined;

    EntityRecovery(String persistenceId, CommandPipeline<?, ?> pipeline, Quarantine quarantine) {
        this.persistenceId = persistenceId;
        this.pipeline = pipeline;
        this.quarantine = quarantine;
        this.isQuarantined = quarantine.reason(persistenceId) != null;
    }

    /** Returns whether this recovery or a recent one has found the history unreadable. */
    boolean isQuarantined() {
        return isQuarantined;
    }

    void onSnapshot(Object snapshot) {
        step(() -> pipeline.restore((SnapshotRecord) snapshot));
    }

    /** Applies an event. A tombstone clears earlier failures, because the history before it may be missing or unreadable. */
    void onEvent(EventRecord event, long revision) {
        if (CommandPipeline.isTombstone(event)) unreadable = null;
        step(() -> pipeline.replay(event, revision));
    }

    /** Quarantines the entity if its snapshot or an event could not be applied. */
    void onCompleted() {
        if (unreadable == null) {
            if (!isQuarantined) quarantine.onRecovered(persistenceId);
            return;
        }
        var reason = unreadable instanceof CommandPipeline.Unreplayable unreplayable
                ? unreplayable.reason()
                : String.valueOf(unreadable);
        quarantine(reason, unreadable);
    }

    /** Quarantines the entity unless the failure of the store is transient. A later read cannot repair invalid data. */
    void onFailure(Throwable cause) {
        if (StoreFailures.isTransient(cause))
            log.warn("{} could not be read from the store: {}", persistenceId, cause.toString());
        else quarantine(String.valueOf(cause.getMessage()), cause);
    }

    private void step(Runnable step) {
        if (unreadable != null) return;
        try {
            step.run();
        } catch (CommandPipeline.Unreplayable | ClassCastException cause) {
            MemoryErrors.note(cause);
            unreadable = cause;
        } catch (Error tooMuch) {
            MemoryErrors.note(tooMuch);
            unreadable = new IllegalStateException(tooMuch.toString(), tooMuch);
        }
    }

    private void quarantine(String reason, Throwable cause) {
        isQuarantined = true;
        quarantine.put(persistenceId, reason);
        log.error("{} is quarantined: {}", persistenceId, reason, cause);
    }
}
