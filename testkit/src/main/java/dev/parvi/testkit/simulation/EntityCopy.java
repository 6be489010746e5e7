package dev.parvi.testkit.simulation;

import dev.parvi.core.logs.Logs;
import dev.parvi.core.outcomes.Owner;
import dev.parvi.core.outcomes.Sequencer;
import dev.parvi.core.removal.Purger;
import dev.parvi.entity.CommandOutcome;
import dev.parvi.entity.CommandPipeline;
import dev.parvi.entity.EntityCommand;
import dev.parvi.entity.NotServing;
import dev.parvi.entity.Origin;
import dev.parvi.entity.OutcomeRecords;
import dev.parvi.entity.OutcomeUnknown;
import dev.parvi.entity.util.Failures;
import dev.parvi.protobuf.EventRecord;
import dev.parvi.protobuf.OutcomeRecord;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** One live copy of an entity. Like the actor of a node, it recovers, has one append under way at a time, and stops if one fails. */
final class EntityCopy implements Owner<Pending>, CommandPipeline.Archive {
    private final SimulatedNode node;
    private final Cluster cluster;
    private final String entity;
    private final CommandPipeline<?, ?> pipeline;
    private final Sequencer<Pending> sequencer;
    private final Queue<List<EventRecord>> appends = new ArrayDeque<>();

    /** The commands that wait for the recovery; null after it. */
    private @Nullable List<Pending> early = new ArrayList<>();

    private long stored;
    private boolean hasStopped;

    EntityCopy(SimulatedNode node, Cluster cluster, EntityCommand first) {
        this.node = node;
        this.cluster = cluster;
        this.entity = first.entity();
        this.pipeline =
                CommandPipeline.of(cluster.application().entity(first.type().name()), first.id(), cluster.limits());
        this.sequencer = new Sequencer<>(this, pipeline);
        when(node.ownership().awaitTakeOver().thenCompose(permitted -> logs().recover(entity)), (head, failure) -> {
            if (head == null) fail(Objects.requireNonNull(failure));
            else if (head == 0) onRecovered(List.of());
            else when(logs().read(entity, 1, head, Integer.MAX_VALUE), this::onRead);
        });
    }

    private void onRead(@Nullable List<Logs.Entry> history, @Nullable Throwable failure) {
        if (history == null || history.isEmpty())
            fail(failure != null ? failure : new NotServing("the events were purged meanwhile"));
        else onRecovered(history);
    }

    private void onRecovered(List<Logs.Entry> history) {
        for (var entry : history) pipeline.replay(entry.event(), entry.revision());
        cluster.checks().requireLikeTwin(entity, pipeline);
        var waiting = Objects.requireNonNull(early);
        early = null;
        onStored(pipeline.revision());
        waiting.forEach(this::receive);
    }

    void receive(Pending pending) {
        if (early != null) early.add(pending);
        else if (hasStopped) refuse(pending, new NotServing("the entity has stopped"));
        else sequencer.submit(pending);
    }

    @Override
    public Runnable prepare(List<EventRecord> events, CommandPipeline.Version<?, ?> before) {
        return () -> {
            appends.add(events);
            if (appends.size() == 1) appendNext();
        };
    }

    private void appendNext() {
        var events = appends.element();
        when(logs().append(entity, stored, events), (isStored, failure) -> {
            if (!Boolean.TRUE.equals(isStored)) {
                fail(failure != null ? failure : new NotServing("fence lost"));
                return;
            }
            appends.remove();
            stored += events.size();
            cluster.onAcknowledged(entity, stored);
            if (!appends.isEmpty()) appendNext();
            onStored(stored);
        });
    }

    private void onStored(long revision) {
        stored = revision;
        if (pipeline.isDeleted() && stored == pipeline.revision())
            when(Purger.isUnused(node.entityStore(), Disk.typeOf(entity), entity, revision), (isUnused, failure) -> {
                if (Boolean.TRUE.equals(isUnused)) when(logs().erase(entity, revision - 1), (done, unremoved) -> {});
            });
        sequencer.onStored(revision);
    }

    @Override
    public void fail(Throwable cause) {
        cluster.loop().trace(() -> node + " stops " + entity + ": " + cause);
        hasStopped = true;
        node.onStopped(this);
        sequencer.abandon(pending -> refuse(pending, new OutcomeUnknown("the entity has stopped")));
        Consumer<Pending> undecided = pending -> refuse(pending, new NotServing("the entity has stopped"));
        sequencer.abandonUndecided(undecided);
        if (early != null) early.forEach(undecided);
    }

    /** Sends the outcome when it is known that this node still owned the entity when it was complete. */
    @Override
    public void answer(Pending pending, CommandOutcome outcome, int events) {
        if (outcome instanceof NotServing || node.ownership().isCertain()) {
            send(pending, outcome, events);
            return;
        }
        var unused = node.ownership().confirm().whenComplete((confirmed, failure) -> {
            if (failure == null) node.after(0, () -> send(pending, outcome, events));
            else withhold(pending);
        });
    }

    private void withhold(Pending pending) {
        cluster.loop().trace(() -> node + " withholds its answer to " + Lines.of(pending.command()));
        var reason = "the node may have lost the entity";
        refuse(pending, pending.command().method().isQuery() ? new NotServing(reason) : new OutcomeUnknown(reason));
    }

    private void send(Pending pending, CommandOutcome outcome, int events) {
        cluster.loop().trace(() -> node + " answers " + Lines.of(pending.command()) + " with " + Lines.of(outcome));
        cluster.checks().onAnswered(pending, outcome, events);
        pending.sender().accept(outcome);
    }

    @Override
    public void refuse(Pending pending, CommandOutcome reason) {
        pending.sender().accept(reason);
    }

    @Override
    public <T> void when(CompletableFuture<T> work, BiConsumer<@Nullable T, @Nullable Throwable> then) {
        var unused = work.whenComplete((result, failure) -> node.after(0, () -> {
            if (!hasStopped) then.accept(result, failure == null ? null : Failures.cause(failure));
        }));
    }

    @Override
    public CommandPipeline.Decision decide(Pending pending) {
        pending.onDeciding(pipeline.revision());
        return pipeline.decide(pending.command(), now());
    }

    @Override
    public CompletableFuture<Optional<OutcomeRecord>> find(String persistenceId, String idempotencyKey) {
        return find(persistenceId, idempotencyKey, Origin.CLIENT);
    }

    @Override
    public CompletableFuture<Optional<OutcomeRecord>> find(
            String persistenceId, String idempotencyKey, Predicate<OutcomeRecord> isWanted) {
        return logs().find(persistenceId, idempotencyKey, Long.MAX_VALUE)
                .thenApply(found -> found.stream()
                        .map(entry -> OutcomeRecords.in(entry.event()))
                        .filter(isWanted)
                        .findFirst());
    }

    @Override
    public String entity() {
        return entity;
    }

    @Override
    public Logs logs() {
        return node.entityStore();
    }

    @Override
    public CommandPipeline.Archive archive() {
        return this;
    }

    @Override
    public Instant now() {
        return Instant.ofEpochMilli(node.millis());
    }

    @Override
    public EntityCommand command(Pending pending) {
        return pending.command();
    }
}
