package dev.parvi.testkit.simulation;

import dev.parvi.core.delivery.DeliveryContext;
import dev.parvi.core.logs.Logs;
import dev.parvi.core.outcomes.OutcomeLog;
import dev.parvi.core.outcomes.RemovedKeys;
import dev.parvi.core.outcomes.RetryPolicy;
import dev.parvi.core.positions.Positions;
import dev.parvi.entity.CommandOutcome;
import dev.parvi.entity.CommandPipeline;
import dev.parvi.entity.EntityCommand;
import dev.parvi.entity.EventConsumer;
import dev.parvi.entity.Origin;
import dev.parvi.entity.OwnEvents;
import dev.parvi.entity.Rejection;
import dev.parvi.entity.util.EntityName;
import dev.parvi.protobuf.EventRecord;
import dev.parvi.protobuf.IdleEntity;
import dev.parvi.protobuf.OutcomeRecord;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Checks the guarantees that hold for every application, while a run goes on and at its end. */
final class Checks {
    private final EventLoop loop;
    private final Disk disk;
    private final Application application;
    private final TimerChecks timers;
    private final Map<Key, CommandOutcome> outcomes = new HashMap<>();
    private final Set<Delivered> handled = new HashSet<>();
    private final Set<String> resolved = new TreeSet<>();

    /** By entity, the highest revision in the reply to a command. */
    private final Map<String, Long> acknowledged = new HashMap<>();

    /** Identifies a command of a consumer or timer. */
    record Key(String receiver, Origin origin, String key) {
        static Key of(EntityCommand command) {
            return new Key(command.entity(), command.origin(), command.idempotencyKey());
        }
    }

    Checks(EventLoop loop, Disk disk, Application application) {
        this.loop = loop;
        this.disk = disk;
        this.application = application;
        this.timers = new TimerChecks(loop, disk);
    }

    /** Returns the checks for a copy of the disk. They know what has happened so far. */
    Checks copyFor(Disk backup) {
        var copy = new Checks(loop, backup, application);
        copy.outcomes.putAll(outcomes);
        copy.handled.addAll(handled);
        copy.resolved.addAll(resolved);
        copy.acknowledged.putAll(acknowledged);
        copy.timers.addAll(timers);
        return copy;
    }

    TimerChecks timers() {
        return timers;
    }

    /** No key is applied twice, and none is both applied and stored as an outcome without events. */
    void onStored(Logs.Entry entry) {
        var isEntity = Disk.isEntity(entry.log());
        if (!entry.event().hasOutcome() || !isEntity && !entry.log().startsWith(OutcomeLog.PREFIX)) return;
        var entity = isEntity ? entry.log() : entry.log().substring(OutcomeLog.PREFIX.length());
        var outcome = entry.event().getOutcome();
        // A purge stores outcomes again, without their content.
        if (outcome.getRequestDigest().isEmpty()) return;
        for (var earlier : disk.history(entity))
            if (earlier != entry && isSameCommand(earlier.event().getOutcome(), outcome, isEntity))
                loop.fail("the key " + outcome.getIdempotencyKey() + " was applied to " + entity
                        + (isEntity ? " twice" : ", and has another outcome too"));
        if (!isEntity) return;
        for (var earlier : disk.history(OutcomeLog.PREFIX + entity))
            if (isSameCommand(earlier.event().getOutcome(), outcome, false))
                loop.fail("the key " + outcome.getIdempotencyKey() + " was applied to " + entity
                        + ", and has another outcome too");
    }

    private boolean hasRetention(String entity) {
        return application.entity(Disk.typeOf(entity)).type().retention().isDeclared();
    }

    /** An entity that was recovered from a checkpoint equals a twin that has applied all events. */
    void requireLikeTwin(String entity, CommandPipeline<?, ?> recovered) {
        if (!hasRetention(entity)) return;
        var code = application.entity(Disk.typeOf(entity));
        var twin = CommandPipeline.of(
                code, EntityName.parse(entity).id(), new CommandPipeline.Limits(2, Duration.ofDays(1)));
        for (var entry : disk.history(entity).subList(0, (int) recovered.revision())) {
            var event = entry.event().toBuilder();
            if (!OwnEvents.isOwn(entry.event())) event.clearCheckpoint();
            else if (event.hasCheckpoint())
                event.getCheckpointBuilder()
                        .setState(
                                (OwnEvents.isExpiry(entry.event()) ? code.type().initialState() : twin.state())
                                        .toByteString());
            twin.replay(event.build(), entry.revision());
        }
        if (!twin.state().equals(recovered.state()))
            loop.fail(entity + " differs at revision " + recovered.revision() + " from a twin that has all events");
    }

    /** Several events may share an accepted command by choosing its key, but each has its own rejection. */
    private static boolean isSameCommand(OutcomeRecord one, OutcomeRecord other, boolean areAccepted) {
        return one.getIdempotencyKey().equals(other.getIdempotencyKey())
                && (areAccepted
                        ? new Origin(other.getOrigin()).finds(one)
                        : one.getOrigin().equals(other.getOrigin()));
    }

    long acknowledged(String entity) {
        return acknowledged.getOrDefault(entity, 0L);
    }

    /** Checks an answer that a node sends. */
    void onAnswered(Pending pending, CommandOutcome outcome, int events) {
        var command = pending.command();
        if (application.hasRoster()) requireCurrent(pending, outcome);
        if (outcome instanceof CommandOutcome.Completed completed
                && !command.method().isQuery()) acknowledged.merge(command.entity(), completed.revision(), Math::max);
        requireLasting(command, outcome, events);
    }

    /** An answer reflects every command that was acknowledged before its request began. Only a repeated command gets an earlier outcome. */
    private void requireCurrent(Pending pending, CommandOutcome outcome) {
        long revision = outcome.fold(
                completed -> completed.replayed() ? Pending.UNDECIDED : completed.revision(),
                rejection -> pending.decidedAt(),
                notServing -> Pending.UNDECIDED,
                unknown -> Pending.UNDECIDED);
        if (revision != Pending.UNDECIDED && revision < pending.acknowledged())
            loop.fail("the " + (pending.command().method().isQuery() ? "query " : "command ")
                    + Lines.of(pending.command()) + " was answered at revision " + revision + ", although revision "
                    + pending.acknowledged() + " was acknowledged before it began");
    }

    /** Acknowledged events are stored, and all attempts of a consumer's command get the same outcome. */
    private void requireLasting(EntityCommand command, CommandOutcome outcome, int events) {
        if (outcome instanceof CommandOutcome.Completed completed && !isStored(command, completed.revision(), events))
            loop.fail(Lines.of(command) + " was acknowledged, but is not stored");
        if (!command.hasFinalOutcome()) return;
        // The sender finds out what an expired key means. A query whose answer was removed may get a new one.
        if (outcome instanceof Rejection expired && expired.code() == Rejection.Code.KEY_EXPIRED) return;
        if (command.method().isQuery()
                && hasRetention(command.entity())
                && disk.erased(OutcomeLog.PREFIX + command.entity()) > 0) return;
        var isFinal = RetryPolicy.of(command, outcome) == RetryPolicy.Verdict.FINAL;
        if (isFinal || outcome instanceof Rejection rejection && rejection.code() == Rejection.Code.KEY_REUSED)
            timers.onAnswered(command);
        var first = isFinal ? outcomes.putIfAbsent(Key.of(command), outcome) : null;
        var mayLackReply = mayLackReplies(command.entity()) || disk.head(RemovedKeys.PREFIX + command.entity()) > 0;
        if (first != null && !isSame(first, outcome, mayLackReply))
            loop.fail(Lines.of(command) + " has two outcomes: " + Lines.of(first) + ", and then " + Lines.of(outcome));
    }

    private boolean isStored(EntityCommand command, long revision, int events) {
        var history = disk.history(command.entity());
        return revision <= history.size()
                && (events == 0
                        || history.get((int) revision - 1)
                                .event()
                                .getOutcome()
                                .getIdempotencyKey()
                                .equals(command.idempotencyKey()));
    }

    /** A purge removes replies and reasons. */
    private static boolean isSame(CommandOutcome first, CommandOutcome second, boolean mayBePurged) {
        if (first instanceof Rejection one && second instanceof Rejection other)
            return one.code() == other.code() && (mayBePurged || one.message().equals(other.message()));
        return first instanceof CommandOutcome.Completed one
                && second instanceof CommandOutcome.Completed other
                && (one.revision() == other.revision() && one.reply().equals(other.reply())
                        || mayBePurged && (one.revision() < 0 || other.revision() < 0));
    }

    /** The events of an entity are delivered in order. */
    void onDelivery(Delivered event) {
        var before = event.at(event.revision() - 1);
        if (before.revision() > disk.erased(event.entity()) && !isHandled(before))
            loop.fail(event + " was delivered before the event that precedes it was handled");
    }

    /** Consumers do not get the checkpoint of an idle entity. */
    private boolean isHandled(Delivered event) {
        return handled.contains(event)
                || disk.history(event.entity()).get((int) event.revision() - 1).has(IdleEntity.getDefaultInstance());
    }

    void onHandled(Delivered event, DeliveryContext context, boolean mayDiffer) {
        handled.add(event);
        timers.onHandled(event, context, mayDiffer);
    }

    void onResolved(Delivered event, Positions.Resolution resolution) {
        resolved.add(event.entity());
        timers.exempt(event);
        if (resolution == Positions.Resolution.SKIP) handled.add(event);
    }

    /** No event is purged before it is handled. A consumer that a release adds during a purge cannot expect that. */
    void onPurge(String entity, long revision, List<EventConsumer<?>> consumers) {
        if (disk.read(entity, revision + 1, revision + 1, 1).stream()
                .noneMatch(first -> OwnEvents.needsNoPast(first.event())))
            loop.fail(
                    entity + " was removed up to " + revision + ", although the next event does not contain its state");
        var names = Cluster.namesOf(Disk.typeOf(entity), application.consumers());
        for (var consumer : consumers) {
            var event = names.contains(consumer.name()) ? unhandled(consumer, entity, revision) : null;
            if (event != null) loop.fail(event + " was purged before it was handled");
        }
    }

    private @Nullable Delivered unhandled(EventConsumer<?> consumer, String entity, long last) {
        if (!consumer.receivesOldEvents() || !consumer.type().name().equals(Disk.typeOf(entity))) return null;
        var name = consumer.name();
        for (var revision = disk.erased(entity) + 1; revision <= last; revision++)
            if (!isHandled(new Delivered(name, entity, revision))) return new Delivered(name, entity, revision);
        return null;
    }

    boolean mayLackReplies(String entity) {
        return disk.isDeleted(entity) || disk.forgotten(entity) > 0;
    }

    /** Returns an event that is not handled or a purge that has not ended, or null. */
    @Nullable
    String unfinished(List<EventConsumer<?>> consumers) {
        for (var entity : disk.entities()) {
            for (var consumer : consumers) {
                var event = unhandled(consumer, entity, disk.head(entity));
                if (event != null) return event + " is not handled";
            }
            if (disk.erased(entity) < disk.forgotten(entity) - 1)
                return entity + " has forgotten events that are still stored";
            if (disk.isDeleted(entity) && disk.erased(entity) < disk.head(entity) - 1)
                return entity + " is deleted, but not purged";
        }
        return null;
    }

    SimulatedRun histories() {
        var events = new TreeMap<String, List<EventRecord>>();
        for (var entity : disk.entities())
            events.put(
                    entity, disk.history(entity).stream().map(Logs.Entry::event).toList());
        return new SimulatedRun(events, resolved);
    }
}
