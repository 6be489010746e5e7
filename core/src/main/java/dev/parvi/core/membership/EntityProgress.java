package dev.parvi.core.membership;

import dev.parvi.core.logs.Logs;
import dev.parvi.core.outcomes.Owner;
import dev.parvi.core.outcomes.Sequencer;
import dev.parvi.entity.CommandPipeline;
import dev.parvi.entity.util.EntityName;
import dev.parvi.protobuf.EventRecord;
import dev.parvi.protobuf.ProcessState;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * The steps before and after the load of one entity, and after each of its appends. Real nodes and the simulation access the store in different ways,
 * but both call this class, so the simulation tests the real steps. Not thread-safe.
 */
public final class EntityProgress {
    private final Owner<?> owner;
    private final CommandPipeline<?, ?> pipeline;
    private final Sequencer<?> sequencer;
    private final Listener listener;

    public EntityProgress(Owner<?> owner, CommandPipeline<?, ?> pipeline, Sequencer<?> sequencer, Listener listener) {
        this.owner = owner;
        this.pipeline = pipeline;
        this.sequencer = sequencer;
        this.listener = listener;
    }

    /**
     * Returns the revision up to which a load must replay the events. The previous owner of the entity may still be writing, so this method first
     * waits for {@link Ownership#awaitTakeOver}. The load then sees all writes of that owner.
     *
     * @param recover reads the head, as {@link Logs#recover} does
     */
    public static CompletableFuture<Long> headToLoad(Ownership ownership, Supplier<CompletableFuture<Long>> recover) {
        return ownership
                .awaitTakeOver()
                .thenCompose(permitted -> recover.get())
                .thenCompose(head -> ownership.afterLoad().thenApply(checked -> head));
    }

    /**
     * Like {@link #headToLoad}, but does not read the head, because the entity is {@linkplain Sequencer#presumeNew presumed to be new}. If the entity
     * does have events, the store refuses its first append. This method still waits for the takeover, because a removed node may otherwise still
     * answer requests for the entity.
     */
    public static CompletableFuture<Long> headOfNew(Ownership ownership) {
        return headToLoad(ownership, () -> CompletableFuture.completedFuture(0L));
    }

    /** Call it when the pipeline has replayed all events, before the first command. */
    public void onLoaded() {
        if (!sequencer.isUnconfirmed()) {
            if (mayGetLateAppend()) sequencer.expectLateAppend();
            listener.publish(pipeline.revision(), pipeline.version().generation());
        }
        release(pipeline.revision());
    }

    /** Call it when the store has acknowledged the events up to this one. The pipeline may have decided later events already. */
    public void onAppended(long revision, EventRecord event) {
        if (pipeline.state() instanceof ProcessState process) {
            var isAhead = pipeline.revision() > revision;
            listener.onProcessEvent(new Logs.Entry(owner.entity(), revision, event), process, isAhead);
        }
        listener.publish(revision, event.getGeneration());
        release(revision);
    }

    /** Returns false for the probe entities of readiness checks. They store nothing, so none of their appends can arrive late. */
    private boolean mayGetLateAppend() {
        return !EntityName.isProbe(owner.entity()) && owner.logs().mayGetLateAppend(owner.entity());
    }

    /** The reply to a deletion waits for the purge, so the purge must have begun before the sequencer releases that reply. */
    private void release(long revision) {
        if (pipeline.isDeleted() && revision == pipeline.revision()) listener.purgeHistory();
        sequencer.onStored(revision);
    }

    /** Acts on a stored revision. The methods are called in this order, and before any answer shows the revision. */
    public interface Listener {
        /**
         * Called for each new event of a process. If the event lets the process continue, runs the function of the process again.
         *
         * @param isAhead whether the state includes later events, which may never be stored
         */
        void onProcessEvent(Logs.Entry event, ProcessState state, boolean isAhead);

        /** Shows the revision to queries that bypass the sequencer. */
        void publish(long revision, long generation);

        /** Begins to remove the events before the stored tombstone. */
        void purgeHistory();
    }
}
