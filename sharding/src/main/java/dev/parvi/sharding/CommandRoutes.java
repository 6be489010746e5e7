package dev.parvi.sharding;

import dev.parvi.entity.CommandOutcome;
import dev.parvi.entity.CommandPipeline;
import dev.parvi.entity.EntityCommand;
import dev.parvi.entity.NotServing;
import dev.parvi.entity.OutcomeUnknown;
import dev.parvi.entity.util.EntityName;
import dev.parvi.tasks.Deadlines;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.apache.pekko.Done;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.pattern.Patterns;
import org.jspecify.annotations.Nullable;

/** Takes each command to its entity by the shortest route: directly, in a batch to the node of its shard, or through the shard region. */
final class CommandRoutes implements RemoteCalls.Local {
    /** Pekko keeps the reply address of an attempt this much longer than the attempt lasts. */
    private static final long REPLY_ADDRESS_MILLIS = 100;

    /** Part of Pekko's failure for a message that was not sent, because its receiver had stopped. Its type is that of a timeout. */
    private static final String TERMINATED = "had already been terminated";

    private final ActorSystem system;
    private final NodeEntities node;
    private final String self;
    private final Map<String, ActorRef> regions;
    private final Deadlines attempts;
    private final Duration attemptTimeout;
    private final LocalQueries queries;
    private final RemoteCalls remote;

    CommandRoutes(ActorSystem system, NodeEntities node, Map<String, ActorRef> regions, Deadlines attempts) {
        this.system = system;
        this.node = node;
        this.self = RemoteCalls.nameOf(Cluster.get(system).selfAddress());
        this.regions = regions;
        this.attempts = attempts;
        this.attemptTimeout = node.settings().attemptTimeout();
        this.queries = new LocalQueries(node, attempts, system.dispatchers().lookup(EntityActor.DISPATCHER));
        this.remote = new RemoteCalls(system, new EntityMessages(node.settings().shards()), this);
    }

    /** Starts to accept the commands of other nodes. */
    void listen() {
        remote.listen();
    }

    CompletableFuture<CommandOutcome> ask(EntityCommand command) {
        var now = System.nanoTime();
        var entity = node.direct(command, now);
        var answer = entity == null ? null : query(command, entity, now);
        if (answer != null) return answer;
        return attempt(command, attempt -> {
            if (entity != null)
                entity.actor().tell(new TimedCommand(command, now, callerOf(attempt)), ActorRef.noSender());
            else if (!remote.send(attempt)) sendToRegion(attempt);
        });
    }

    /** Returns the value of the header in which a client learns where to send its requests. */
    String placement(String entity) {
        var name = EntityName.parse(entity);
        var owner = entity.isEmpty()
                ? ""
                : node.live().find(entity) != null ? self : remote.ownerOf(name.type(), name.id());
        return "node=" + self
                + (owner.isEmpty()
                        ? ""
                        : ", owner=" + owner + ", shards=" + node.settings().shards());
    }

    CompletableFuture<CommandOutcome> askThroughShard(EntityCommand command) {
        return attempt(command, this::sendToRegion);
    }

    @Override
    public void serve(EntityCommand command, RemoteCalls.Receiver receiver) {
        var now = System.nanoTime();
        var entity = node.direct(command, now);
        var region = regions.get(command.type().name());
        Consumer<CommandOutcome> caller = outcome -> receiver.accept(EntityReply.to(command, outcome), false);
        if (entity != null) {
            var answer = query(command, entity, now);
            if (answer == null) entity.actor().tell(new TimedCommand(command, now, caller), ActorRef.noSender());
            else {
                var unused = answer.thenAccept(caller);
            }
        } else if (region == null) {
            caller.accept(EntityMoves.REFUSAL);
        } else {
            ask(
                    region,
                    command,
                    attemptTimeout.toMillis(),
                    reply -> receiver.accept(reply, node.live().find(command.entity()) == null));
        }
    }

    @Override
    public void onReply(Attempt attempt, EntityReply reply) {
        system.dispatcher().execute(() -> {
            if (!EntityMoves.isCauseOf(reply.outcome())) complete(attempt, reply);
            else if (!attempt.answer().isDone()) sendToRegion(attempt);
        });
    }

    /** Returns null if the entity itself must answer. */
    private @Nullable CompletableFuture<CommandOutcome> query(EntityCommand command, LiveEntity entity, long nowNanos) {
        return command.method().isQuery() && !command.hasFinalOutcome()
                ? queries.ask(command, entity, nowNanos, nowNanos + attemptTimeout.toNanos())
                : null;
    }

    private CompletableFuture<CommandOutcome> attempt(EntityCommand command, Consumer<Attempt> route) {
        if (!regions.containsKey(command.type().name()))
            return notServing("this node does not run entities of type " + command.type());
        var left = Duration.between(Instant.now(), command.deadline());
        if (left.isNegative() || left.isZero()) return notServing("the deadline passed before the command was sent");
        var timeout = left.compareTo(attemptTimeout) < 0 ? left : attemptTimeout;
        var attempt = Attempt.begin(attempts, command, System.nanoTime() + timeout.toNanos());
        route.accept(attempt);
        return attempt.answer();
    }

    /** Returns the receiver of a direct call. It leaves the thread of the entity, because the callbacks of the caller may take long. */
    private Consumer<CommandOutcome> callerOf(Attempt attempt) {
        return outcome -> system.dispatcher().execute(() -> {
            if (!EntityMoves.isCauseOf(outcome)) attempt.complete(outcome);
            else if (!attempt.answer().isDone()) sendToRegion(attempt);
        });
    }

    private void sendToRegion(Attempt attempt) {
        var command = attempt.command();
        var leftMillis = Math.max(0, attempt.endNanos() - System.nanoTime()) / 1_000_000;
        ask(Objects.requireNonNull(regions.get(command.type().name())), command, leftMillis, reply -> {
            remote.learn(command, reply);
            complete(attempt, reply);
        });
    }

    /** Does not call the receiver if there is no reply: the attempt has its own time limit. */
    private void ask(ActorRef region, EntityCommand command, long millis, Consumer<EntityReply> receiver) {
        Patterns.ask(region, command, millis + REPLY_ADDRESS_MILLIS)
                .onComplete(
                        result -> {
                            if (result.isSuccess()) receiver.accept((EntityReply) result.get());
                            else if (String.valueOf(result.failed().get().getMessage())
                                    .contains(TERMINATED))
                                receiver.accept(EntityReply.to(command, EntityMoves.REFUSAL));
                            return Done.done();
                        },
                        system.dispatcher());
    }

    private void complete(Attempt attempt, EntityReply reply) {
        var outcome = outcome(attempt.command(), reply);
        if (outcome == DeadLetterResponder.REPLY_TOO_LONG) readOutcome(attempt);
        else attempt.complete(outcome);
    }

    /** Reads the outcome from the store, because the reply is too long to be sent between nodes. */
    private void readOutcome(Attempt attempt) {
        var command = attempt.command();
        node.archive()
                .find(command.entity(), command.idempotencyKey(), command.origin())
                .whenComplete((found, failure) -> attempt.complete(
                        failure == null && found.isPresent()
                                ? CommandPipeline.recorded(command, found.get())
                                : DeadLetterResponder.REPLY_TOO_LONG));
    }

    private static CompletableFuture<CommandOutcome> notServing(String reason) {
        return CompletableFuture.completedFuture(new NotServing(reason));
    }

    private static CommandOutcome outcome(EntityCommand command, EntityReply reply) {
        if (reply.id().equals(command.id())
                && reply.type().equals(command.type().name())) return reply.outcome();
        return new OutcomeUnknown(
                "asked " + command.entity() + ", but " + new EntityName(reply.type(), reply.id()) + " answered");
    }
}
