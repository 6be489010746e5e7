package dev.parvi.testkit.simulation.memory;

import dev.parvi.core.alarms.AlarmWorker;
import dev.parvi.core.logs.LogAppend;
import dev.parvi.core.logs.LogPages;
import dev.parvi.core.logs.Logs;
import dev.parvi.core.membership.EntityProgress;
import dev.parvi.core.membership.Ownership;
import dev.parvi.core.outcomes.Owner;
import dev.parvi.core.outcomes.Sequencer;
import dev.parvi.entity.CommandOutcome;
import dev.parvi.entity.CommandPipeline;
import dev.parvi.entity.Entity;
import dev.parvi.entity.EntityCommand;
import dev.parvi.entity.KeySpelling;
import dev.parvi.entity.NotServing;
import dev.parvi.entity.Origin;
import dev.parvi.entity.OutcomeRecords;
import dev.parvi.entity.OutcomeUnknown;
import dev.parvi.entity.util.EntityName;
import dev.parvi.entity.util.Failures;
import dev.parvi.entity.util.Futures;
import dev.parvi.protobuf.EventRecord;
import dev.parvi.protobuf.OutcomeRecord;
import dev.parvi.protobuf.ProcessState;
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

/** One live copy of an entity on a store in memory. Like the actor of a node, it recovers, has one append under way at a time, and stops if one fails. */
public abstract class MemoryEntity implements Owner<Pending>, CommandPipeline.Archive, EntityProgress.Listener {
    public final CommandPipeline<?, ?> pipeline;
    private final String entity;
    private final Logs logs;
    private final Sequencer<Pending> sequencer;
    private final EntityProgress progress;
    private final Queue<Unstored> appends = new ArrayDeque<>();

    /** The commands that wait for the recovery; null after it. */
    private @Nullable List<Pending> early = new ArrayList<>();

    private CommandPipeline.@Nullable Version<?, ?> acknowledged;
    private long stored;
    private boolean hasStopped;

    public MemoryEntity(Entity<?, ?> code, String id, CommandPipeline.Limits limits, Logs logs) {
        this.entity = new EntityName(code.type().name(), id).text();
        this.logs = logs;
        this.pipeline = CommandPipeline.of(code, id, limits);
        pipeline.useAlarmCode(AlarmWorker.codeOf(code));
        this.sequencer = new Sequencer<>(this, pipeline);
        this.progress = new EntityProgress(this, pipeline, sequencer, this);
    }

    /** Runs a task on the thread of the entity, after the current one. */
    public abstract void execute(Runnable task);

    public abstract void onStopped(Throwable cause);

    public void onRecovered() {}

    public void onAcknowledged(LogAppend append) {}

    @Override
    public void onProcessEvent(Logs.Entry event, ProcessState state, boolean isAhead) {}

    @Override
    public void purgeHistory() {}

    public final void recover(Ownership ownership) {
        var history = new ArrayList<Logs.Entry>();
        var read = EntityProgress.headToLoad(ownership, () -> logs.recover(entity))
                .thenCompose(head -> LogPages.all(logs, entity, 1, head, page -> {
                            history.addAll(page);
                            return Futures.done();
                        })
                        .thenApply(done -> head));
        when(read, (head, failure) -> {
            if (head == null || head > 0 && history.isEmpty())
                fail(failure != null ? failure : new NotServing("the events were purged meanwhile"));
            else onRead(history);
        });
    }

    /** Begins without a read, in place of {@link #recover}. */
    public final void presumeNew(Ownership ownership) {
        sequencer.presumeNew();
        when(EntityProgress.headOfNew(ownership), (head, failure) -> {
            if (failure != null) fail(failure);
            else onRead(List.of());
        });
    }

    public final boolean isUnconfirmed() {
        return sequencer.isUnconfirmed();
    }

    private void onRead(List<Logs.Entry> history) {
        for (var entry : history) pipeline.replay(entry.event(), entry.revision());
        onRecovered();
        var waiting = Objects.requireNonNull(early);
        early = null;
        progress.onLoaded();
        waiting.forEach(this::receive);
    }

    public final void receive(Pending pending) {
        if (early != null) early.add(pending);
        else if (hasStopped) refuse(pending, new NotServing("the entity has stopped"));
        // A node answers a query from the last acknowledged state, although the feed may have a later event.
        else if (acknowledged != null && pending.command().method().name().equals(".Progress"))
            answer(pending, acknowledged.answer(pending.command(), now()), 0);
        else sequencer.submit(pending);
    }

    @Override
    public final Runnable prepare(
            List<EventRecord> events, List<LogAppend> companions, CommandPipeline.Version<?, ?> before) {
        return () -> {
            appends.add(new Unstored(new LogAppend(entity, before.revision(), events), companions));
            if (appends.size() == 1) appendNext();
        };
    }

    private record Unstored(LogAppend append, List<LogAppend> companions) {}

    private void appendNext() {
        var next = appends.element();
        var events = next.append.events();
        when(logs.append(next.append, next.companions), (isStored, failure) -> {
            if (!Boolean.TRUE.equals(isStored)) {
                fail(failure != null ? failure : new NotServing("fence lost"));
                return;
            }
            progress.onAppended(stored + events.size(), events.get(events.size() - 1));
        });
    }

    /** Also ends the append under way, if this is no load. The answers that follow may add further appends. */
    @Override
    public final void publish(long revision, long generation) {
        stored = revision;
        acknowledged = stored == pipeline.revision() ? pipeline.version() : null;
        if (appends.isEmpty()) return;
        onAcknowledged(appends.remove().append);
        if (!appends.isEmpty()) appendNext();
    }

    @Override
    public final void fail(Throwable cause) {
        hasStopped = true;
        onStopped(cause);
        sequencer.abandon(pending -> refuse(pending, new OutcomeUnknown("the entity has stopped")));
        Consumer<Pending> undecided = pending -> refuse(pending, new NotServing("the entity has stopped"));
        sequencer.abandonUndecided(undecided);
        if (early != null) early.forEach(undecided);
    }

    @Override
    public void answer(Pending pending, CommandOutcome outcome, int events) {
        pending.sender().accept(outcome);
    }

    @Override
    public final void refuse(Pending pending, CommandOutcome reason) {
        pending.sender().accept(reason);
    }

    @Override
    public final <T> void when(CompletableFuture<T> work, BiConsumer<@Nullable T, @Nullable Throwable> then) {
        var unused = work.whenComplete((result, failure) -> execute(() -> {
            if (!hasStopped) then.accept(result, failure == null ? null : Failures.cause(failure));
        }));
    }

    @Override
    public final CommandPipeline.Decision decide(Pending pending) {
        pending.onDeciding(pipeline.revision());
        return pipeline.decide(pending.command(), now());
    }

    @Override
    public final CompletableFuture<Optional<OutcomeRecord>> find(String persistenceId, String idempotencyKey) {
        return find(persistenceId, idempotencyKey, Origin.CLIENT);
    }

    /** Stores do not index generated keys. A node searches its latest events for them, and here all are searched. */
    @Override
    public final CompletableFuture<Optional<OutcomeRecord>> find(
            String persistenceId, String idempotencyKey, Predicate<OutcomeRecord> isWanted) {
        var found = new ArrayList<Logs.Entry>();
        var search = idempotencyKey.startsWith(EntityCommand.GENERATED_KEY_PREFIX)
                ? LogPages.scan(logs, persistenceId, 1, stored, found::add)
                : logs.find(persistenceId, idempotencyKey, Long.MAX_VALUE).thenAccept(found::addAll);
        return search.thenApply(done -> found.stream()
                .map(entry -> OutcomeRecords.in(entry.event()))
                .filter(outcome ->
                        KeySpelling.isSame(outcome.getIdempotencyKey(), idempotencyKey) && isWanted.test(outcome))
                .findFirst());
    }

    @Override
    public final String entity() {
        return entity;
    }

    @Override
    public final Logs logs() {
        return logs;
    }

    @Override
    public final CommandPipeline.Archive archive() {
        return this;
    }

    @Override
    public final EntityCommand command(Pending pending) {
        return pending.command();
    }
}
