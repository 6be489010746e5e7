package dev.parvi.sharding;

import dev.parvi.core.logs.LogAppend;
import dev.parvi.core.logs.Logs;
import dev.parvi.core.outcomes.Owner;
import dev.parvi.core.outcomes.Sequencer;
import dev.parvi.entity.CommandOutcome;
import dev.parvi.entity.CommandPipeline;
import dev.parvi.entity.CommandPipeline.Decision;
import dev.parvi.entity.CommandPipeline.Version;
import dev.parvi.entity.EntityCommand;
import dev.parvi.entity.NotServing;
import dev.parvi.entity.OutcomeUnknown;
import dev.parvi.entity.Rejection;
import dev.parvi.entity.util.EntityName;
import dev.parvi.entity.util.Failures;
import dev.parvi.protobuf.EventRecord;
import dev.parvi.traces.LogContext;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.apache.pekko.actor.ActorRef;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes the commands of one entity from their arrival to their reply. It passes each command to the {@link Sequencer}, runs the author's code
 * when the sequencer asks for it, and sends the outcome once it is certain that this node still owns the entity. Runs within the entity's actor.
 */
final class EntityCommands implements Owner<PendingCommand> {
    private static final Logger log = LoggerFactory.getLogger(EntityActor.class);

    private final Host host;
    private final NodeEntities node;
    private final String type;
    private final String id;
    private final LiveEntity live;
    private final CommandPipeline<?, ?> pipeline;
    private final Sequencer<PendingCommand> sequencer;
    private int unanswered;

    EntityCommands(Host host, NodeEntities node, EntityName name, LiveEntity live, CommandPipeline<?, ?> pipeline) {
        this.host = host;
        this.node = node;
        this.type = name.type();
        this.id = name.id();
        this.live = live;
        this.pipeline = pipeline;
        this.sequencer = new Sequencer<>(this, pipeline);
    }

    /** Returns the sequencer, to which the actor reports what is recovered and stored. */
    Sequencer<PendingCommand> sequencer() {
        return sequencer;
    }

    /** @param refusal the outcome of the command if the entity accepts no commands, otherwise null */
    void take(TimedCommand delivered, ActorRef from, @Nullable CommandOutcome refusal) {
        var command = delivered.command();
        var pending = new PendingCommand(from, delivered, entity(), System.nanoTime());
        live.onTaken(pending.times());
        unanswered++;
        if (!command.id().equals(id) || !command.type().name().equals(type)) {
            log.error("{} was asked for {}/{}: routing is broken", entity(), command.type(), command.id());
            send(pending, new NotServing("the command reached another entity"));
        } else if (!node.isListed(from)) {
            // A node sends batches only after an answer from here, so they need no such check.
            send(pending, new NotServing("the store of the entity does not list the node that has sent the command"));
        } else if (refusal != null) {
            send(pending, refusal);
        } else {
            sequencer.submit(pending);
        }
    }

    boolean isIdle() {
        return unanswered <= 0;
    }

    void reject(UnreadableCommand command, ActorRef from) {
        send(from, command.method(), Rejection.of(Rejection.Code.UNIMPLEMENTED, command.reason()));
    }

    /** Runs the step that has waited for the store. Returns false, and ignores the step, if the actor has restarted since. */
    boolean resume(Callback callback) {
        if (callback.by() != this) return false;
        callback.step().run();
        return true;
    }

    /** Answers the decided commands after a failed write. If the store has rejected the write, that concerns only the first of them. */
    void onUnstored(Throwable cause) {
        var unstored = new ArrayList<PendingCommand>();
        sequencer.abandon(unstored::add);
        for (var pending : unstored)
            send(
                    pending,
                    cause instanceof Rejection rejection && pending == unstored.get(0)
                            ? rejection
                            : StoreFailures.toOutcome(cause));
    }

    /** Answers the decided commands with an unknown outcome. */
    void abandonDecided() {
        var lost = new OutcomeUnknown("the entity stopped before the command was stored");
        sequencer.abandon(pending -> send(pending, lost));
    }

    void refuseUndecided() {
        sequencer.abandonUndecided(waiting -> send(waiting, EntityMoves.REFUSAL));
    }

    @Override
    public String entity() {
        return live.name();
    }

    @Override
    public Logs logs() {
        return node.store();
    }

    @Override
    public CommandPipeline.Archive archive() {
        return node.archive();
    }

    @Override
    public Instant now() {
        return Instant.now();
    }

    @Override
    public EntityCommand command(PendingCommand pending) {
        return pending.command();
    }

    @Override
    public void onLookedUp(PendingCommand pending) {
        pending.times().onLookedUp(System.nanoTime());
    }

    @Override
    public Decision decide(PendingCommand pending) {
        try (var logged = LogContext.of(
                entity(), pipeline.version().shownRevision(), pending.command().trace())) {
            pending.times().onDeciding(System.nanoTime());
            var decision = host.runCode(pending, () -> pipeline.decide(pending.command(), now()));
            pending.times().onDecided(System.nanoTime());
            if (decision instanceof Decision.Answer answer) pending.report(answer.outcome(), log);
            return decision;
        }
    }

    @Override
    public Runnable prepare(List<EventRecord> events, List<LogAppend> companions, Version<?, ?> before) {
        return host.prepare(events, companions, before);
    }

    @Override
    public void answer(PendingCommand pending, CommandOutcome outcome, int events) {
        if (pending.command().type().isNote(pending.command().method())) live.onNoted(pipeline.version());
        var now = System.nanoTime();
        if (pending.decided(outcome, events).confirmsDeletion()) host.confirmDeletion(pending);
        else send(pending, outcome);
        node.count(pending, pipeline.version().shownRevision(), now, log);
    }

    @Override
    public void refuse(PendingCommand pending, CommandOutcome reason) {
        send(pending, reason);
    }

    @Override
    public <T> void when(CompletableFuture<T> work, BiConsumer<@Nullable T, @Nullable Throwable> then) {
        var unused = work.whenComplete((result, failure) -> {
            var cause = failure == null ? null : Failures.cause(failure);
            live.actor().tell(new Callback(this, () -> then.accept(result, cause)), ActorRef.noSender());
        });
    }

    @Override
    public void fail(Throwable cause) {
        host.fail(cause);
    }

    void send(PendingCommand pending, CommandOutcome outcome) {
        unanswered--;
        var isFailure = outcome instanceof NotServing || outcome instanceof OutcomeUnknown;
        if (isFailure || node.ownsEntities(pending.command())) reply(pending, outcome);
        else node.ifOwner(pending.command(), outcome, confirmed -> reply(pending, confirmed));
        node.onAnswered(pending, live, outcome, System.nanoTime());
    }

    /** Thread-safe. */
    private void reply(PendingCommand pending, CommandOutcome outcome) {
        var caller = pending.caller();
        if (caller != null) caller.accept(outcome);
        else send(pending.from(), pending.method(), outcome);
    }

    private void send(ActorRef to, String method, CommandOutcome outcome) {
        to.tell(new EntityReply(type, id, method, outcome), live.actor());
    }

    /** The actor of the entity. */
    interface Host {
        /** See {@link Owner#prepare}. */
        Runnable prepare(List<EventRecord> events, List<LogAppend> companions, Version<?, ?> before);

        /** Runs code of the author. Throws if the actor was abandoned meanwhile. */
        <T> T runCode(@Nullable PendingCommand pending, Supplier<T> code);

        /** Sends the reply to a stored deletion when the history is removed. */
        void confirmDeletion(PendingCommand deletion);

        /** Calls {@link EntityCommands#onUnstored}, and stops the actor. */
        void fail(Throwable cause);
    }

    /** The message that brings the result of a request to the store back to the actor. */
    record Callback(EntityCommands by, Runnable step) {}
}
