package dev.parvi.core.delivery;

import com.google.protobuf.Message;
import dev.parvi.core.logs.LogPages;
import dev.parvi.core.logs.Logs;
import dev.parvi.entity.CommandPipeline;
import dev.parvi.entity.util.BoundedMaps;
import dev.parvi.entity.util.EntityName;
import dev.parvi.entity.util.Failures;
import java.lang.ref.SoftReference;
import java.util.Collections;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;

/** Computes the states that entities had after the events that one worker delivers. Thread-safe; its methods block. */
public final class PastStates {
    private static final int PAGE = 1_000;
    private static final int KEPT_MAX = 10_000;
    private final WorkerHost host;
    private final AtomicBoolean hasReportedRemoval = new AtomicBoolean();

    /**
     * The pipelines with the last states of recent entities, so that the next events of these entities need no read. A pipeline is not thread-safe,
     * so a thread removes the pipeline from the map while using it.
     */
    private final Map<String, SoftReference<CommandPipeline<?, ?>>> kept =
            Collections.synchronizedMap(BoundedMaps.lastAdded(KEPT_MAX));

    public PastStates(WorkerHost host) {
        this.host = host;
    }

    /** Returns whether the event before this one is no longer stored. Warns the first time that this is the case. */
    boolean followsRemoved(Logs.Entry event) {
        var before = event.revision() - 1;
        var isRemoved = before > 0
                && await(host.store().read(event.log(), before, before, 1)).isEmpty();
        if (isRemoved && !hasReportedRemoval.getAndSet(true))
            host.observer()
                    .warn("starts from the state of " + event.log() + " at revision " + event.shownRevision()
                            + ", because earlier events were removed; so it may for other entities");
        return isRemoved;
    }

    /**
     * Returns whether the entity has a later event of this kind. An event beyond the head of the log is not confirmed, and the store may still
     * discard it. The scan therefore ends at the head.
     */
    boolean isFollowedBy(Logs.Entry event, Predicate<Logs.Entry> kind) {
        var found = new AtomicBoolean();
        await(host.store()
                .head(event.log())
                .thenCompose(head -> LogPages.scan(host.store(), event.log(), event.revision() + 1, head, later -> {
                    found.set(kind.test(later));
                    return !found.get();
                })));
        return found.get();
    }

    Message at(String entity, long place) {
        return after(await(LogPages.first(host.store(), entity, place, place)).orElseThrow());
    }

    public Message after(Logs.Entry event) {
        var name = event.log();
        var reference = kept.remove(name);
        var pipeline = reference == null ? null : reference.get();
        if (pipeline == null || pipeline.revision() > event.revision() || pipeline.revision() < event.revision() - PAGE)
            pipeline = restore(event);
        while (pipeline.revision() < event.revision() - 1 && !event.event().hasCheckpoint()) {
            var page = await(host.store().read(name, pipeline.revision() + 1, event.revision() - 1, PAGE));
            if (page.isEmpty()
                    || page.get(0).revision() != pipeline.revision() + 1
                            && !page.get(0).event().hasCheckpoint())
                throw new IllegalStateException(
                        "the state is not known, because the events before this one are no longer stored");
            for (var earlier : page) replay(earlier, pipeline);
        }
        if (pipeline.revision() < event.revision()) replay(event, pipeline);
        var state = pipeline.state();
        kept.put(name, new SoftReference<>(pipeline));
        return state;
    }

    private CommandPipeline<?, ?> restore(Logs.Entry event) {
        var name = EntityName.parse(event.log());
        var pipeline = CommandPipeline.of(
                Objects.requireNonNull(host.entity(name.type())), name.id(), CommandPipeline.Limits.NO_OUTCOMES);
        if (event.revision() > 1 && !event.event().hasCheckpoint())
            await(host.snapshot(event.log(), event.revision()))
                    .ifPresent(snapshot -> pipeline.restore(snapshot.toBuilder()
                            .clearOutcomes()
                            .clearOutcomesForgotten()
                            .build()));
        return pipeline;
    }

    private static void replay(Logs.Entry event, CommandPipeline<?, ?> pipeline) {
        pipeline.replay(event.event().toBuilder().clearOutcome().build(), event.revision());
    }

    /**
     * Blocks until the read has ended. The thread then continues with code of a consumer, and the host must control when such code runs. So the
     * thread is woken by a task of the host, not directly by the read.
     */
    private <T> T await(CompletableFuture<T> read) {
        return Failures.await(read.whenCompleteAsync((result, failure) -> {}, host::run));
    }
}
