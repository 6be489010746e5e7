package dev.parvi.testkit.simulation.checks;

import dev.parvi.core.delivery.ActionLog;
import dev.parvi.core.delivery.DeliveryContext;
import dev.parvi.core.logs.DataKind;
import dev.parvi.core.logs.Logs;
import dev.parvi.core.outcomes.RetryPolicy;
import dev.parvi.core.positions.Positions;
import dev.parvi.core.process.ProcessWorker;
import dev.parvi.core.process.StoredCalls;
import dev.parvi.entity.CommandOutcome;
import dev.parvi.entity.CommandPipeline;
import dev.parvi.entity.EntityCommand;
import dev.parvi.entity.ErasedReply;
import dev.parvi.entity.EventConsumer;
import dev.parvi.entity.Origin;
import dev.parvi.entity.OwnEvents;
import dev.parvi.entity.Rejection;
import dev.parvi.entity.util.EntityName;
import dev.parvi.entity.util.ShownRevision;
import dev.parvi.process.journal.ProcessEvents;
import dev.parvi.protobuf.EventRecord;
import dev.parvi.protobuf.IdleEntity;
import dev.parvi.protobuf.OutcomeRecord;
import dev.parvi.protobuf.PlannedStep;
import dev.parvi.protobuf.PlannedSteps;
import dev.parvi.testkit.simulation.application.Application;
import dev.parvi.testkit.simulation.application.SimulatedRun;
import dev.parvi.testkit.simulation.loop.EventLoop;
import dev.parvi.testkit.simulation.memory.Pending;
import dev.parvi.testkit.simulation.store.Disk;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Checks the guarantees that hold for every application, while a run goes on and at its end. */
public final class Checks {
    private static final Pattern DERIVED_KEY = Pattern.compile("(.+)(/\\d+/)[^/]+/[^/]+");

    private final EventLoop loop;
    private final Disk disk;
    private final Application application;
    private final TimerChecks timers;
    private final Map<Key, Timed<CommandOutcome>> outcomes = new HashMap<>();

    /** When each event was first handled. */
    private final Map<Delivered, Long> handled = new HashMap<>();

    private final Set<String> forced = new HashSet<>();
    private final Set<Key> lost = new HashSet<>();
    private final Set<String> resolved = new TreeSet<>();

    /** By entity, the highest revision in the reply to a command. */
    private final Map<String, Long> acknowledged = new HashMap<>();

    /** The places in the replies to commands with events, and when they were sent. */
    private final Map<Key, Timed<Long>> replies = new LinkedHashMap<>();

    private record Timed<T>(T value, long time) {}

    /** Identifies a command. */
    record Key(String receiver, Origin origin, String key) {
        static Key of(EntityCommand command) {
            return new Key(command.entity(), command.origin(), command.idempotencyKey());
        }
    }

    public Checks(EventLoop loop, Disk disk, Application application) {
        this.loop = loop;
        this.disk = disk;
        this.application = application;
        this.timers = new TimerChecks(loop, disk);
    }

    /** Returns the checks for a copy that must have all from before the earliest time, and has nothing from after the latest. */
    public Checks forCopy(Disk other, long earliest, long latest) {
        var copy = new Checks(loop, other, application);
        replies.forEach((key, reply) -> {
            if (reply.value <= other.history(key.receiver).size())
                copy.acknowledged.merge(key.receiver, reply.value, Math::max);
            else if (reply.time < earliest)
                throw new AssertionError("the copy lacks revision " + reply.value + " of " + key.receiver
                        + ", which was acknowledged before its cut");
            else copy.lost.add(key);
        });
        outcomes.forEach((key, outcome) -> {
            if (outcome.time < earliest) copy.outcomes.put(key, outcome);
        });
        handled.forEach((event, time) -> {
            if (time <= latest
                    && event.revision() <= other.history(event.entity()).size()) copy.handled.put(event, time);
        });
        copy.resolved.addAll(resolved);
        copy.forced.addAll(forced);
        copy.timers.addAll(timers, copy.handled::containsKey, latest);
        return copy;
    }

    /** Returns whether the store has lost a command that was acknowledged. */
    public boolean hasLost(EntityCommand command) {
        return lost.contains(Key.of(command));
    }

    public TimerChecks timers() {
        return timers;
    }

    /** No key is applied twice, and none is both applied and stored as an outcome without events. */
    public void onStored(Logs.Entry entry) {
        var isEntity = Disk.isEntity(entry.log());
        if (!entry.event().hasOutcome() || !isEntity && DataKind.of(entry.log()) != DataKind.OUTCOMES) return;
        var entity = DataKind.entityOf(entry.log());
        var outcome = entry.event().getOutcome();
        // A purge stores outcomes again, without their content.
        if (outcome.getRequestDigest().isEmpty()) return;
        for (var earlier : disk.history(entity))
            if (earlier != entry && isSameCommand(earlier.event().getOutcome(), outcome, isEntity))
                loop.fail("the key " + outcome.getIdempotencyKey() + " was applied to " + entity
                        + (isEntity ? " twice" : ", and has another outcome too"));
        if (!isEntity) return;
        requireAction(entity, outcome);
        for (var earlier : disk.history(DataKind.OUTCOMES.logOf(entity)))
            if (isSameCommand(earlier.event().getOutcome(), outcome, false))
                loop.fail("the key " + outcome.getIdempotencyKey() + " was applied to " + entity
                        + ", and has another outcome too");
    }

    /** A command that takes effect without its step could be replaced by another one in a changed delivery. */
    private void requireAction(String receiver, OutcomeRecord outcome) {
        var origin = Origin.of(outcome);
        var event = origin.event().orElse(null);
        var parts = DERIVED_KEY.matcher(outcome.getIdempotencyKey());
        if (event == null || !parts.matches() || !parts.group(1).equals(origin.name())) return;
        if (disk.history(event.entity()).stream()
                .map(entry -> StoredCalls.eventIn(entry).getRecorded())
                .flatMap(record -> Stream.concat(record.getCallsList().stream(), record.getVisitsList().stream()))
                .anyMatch(call -> call.getNumber() > 0
                        && StoredCalls.commandKey(origin, call).equals(outcome.getIdempotencyKey()))) return;
        var step = PlannedStep.newBuilder()
                .setReceiver(receiver)
                .setName(parts.group(2))
                .build();
        var none = PlannedSteps.getDefaultInstance();
        if (disk.history(DataKind.STEPS.logOf(event.consumer(), event.entity())).stream()
                .filter(entry -> entry.has(none)
                        && entry.event().getOutcome().getIdempotencyKey().startsWith(Long.toString(event.revision())))
                .noneMatch(entry -> entry.payload(none).getStepsList().contains(step)))
            loop.fail("the key " + outcome.getIdempotencyKey() + " was applied without its step");
    }

    private boolean hasRetention(String entity) {
        return application.entity(Disk.typeOf(entity)).type().retention().isDeclared();
    }

    /** An entity that was recovered from a checkpoint equals a twin that has applied all events. */
    public void requireLikeTwin(String entity, CommandPipeline<?, ?> recovered) {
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

    public long acknowledged(String entity) {
        return acknowledged.getOrDefault(entity, 0L);
    }

    /** Checks an answer that a node sends. */
    public void onAnswered(Pending pending, CommandOutcome outcome, int events) {
        var command = pending.command();
        if (application.surroundings().hasRoster()) requireCurrent(pending, outcome);
        if (outcome instanceof CommandOutcome.Completed completed
                && !command.method().isQuery()) {
            acknowledged.merge(command.entity(), placeOf(completed), Math::max);
            if (events > 0 || completed.replayed() && !command.hasFinalOutcome())
                replies.putIfAbsent(Key.of(command), new Timed<>(placeOf(completed), loop.now()));
        }
        requireLasting(command, outcome, events);
    }

    private static long placeOf(CommandOutcome.Completed completed) {
        return new ShownRevision(completed.revision()).place();
    }

    /** An answer reflects every command that was acknowledged before its request began. Only a repeated command gets an earlier outcome. */
    private void requireCurrent(Pending pending, CommandOutcome outcome) {
        long revision = outcome.fold(
                completed -> completed.replayed() ? Pending.UNDECIDED : placeOf(completed),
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
        if (outcome instanceof CommandOutcome.Completed completed && !isStored(command, placeOf(completed), events))
            loop.fail(Lines.of(command) + " was acknowledged, but is not stored");
        if (!command.hasFinalOutcome()) return;
        // The sender finds out what an expired key means. A query whose answer was removed may get a new one.
        if (outcome instanceof Rejection expired && expired.code() == Rejection.Code.KEY_EXPIRED) return;
        if (command.method().isQuery()
                && hasRetention(command.entity())
                && disk.erased(DataKind.OUTCOMES.logOf(command.entity())) > 0) return;
        var isFinal = RetryPolicy.of(command, outcome) == RetryPolicy.Verdict.FINAL;
        if (isFinal || outcome instanceof Rejection rejection && rejection.code() == Rejection.Code.KEY_REUSED)
            timers.onAnswered(command);
        var known = isFinal ? outcomes.putIfAbsent(Key.of(command), new Timed<>(outcome, loop.now())) : null;
        var first = known == null ? null : known.value;
        var mayLackReply = mayLackReplies(command.entity())
                || !disk.history(DataKind.REMOVED_KEYS.logOf(command.entity())).isEmpty();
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
                        || mayBePurged
                                && (ErasedReply.in(one).isPresent()
                                        || ErasedReply.in(other).isPresent()));
    }

    /** The events of an entity are delivered in order. */
    public void onDelivery(Delivered event) {
        var before = event.at(event.revision() - 1);
        if (before.revision() > disk.erased(event.entity()) && !isHandled(before))
            loop.fail(event + " was delivered before the event that precedes it was handled");
    }

    /** Consumers do not get the checkpoint of an idle entity. */
    private boolean isHandled(Delivered event) {
        return handled.containsKey(event)
                || disk.history(event.entity()).get((int) event.revision() - 1).has(IdleEntity.getDefaultInstance());
    }

    public void onHandled(Delivered event, DeliveryContext context, boolean mayDiffer) {
        onHandled(event, context.stored());
        timers.onHandled(event, context, mayDiffer);
    }

    public void onHandled(Delivered event, Logs.Entry entry) {
        if (ProcessEvents.beginsTurn(StoredCalls.eventIn(entry))
                && ProcessWorker.isNameOf(event.consumer(), Disk.typeOf(event.entity()))
                && disk.history(event.entity()).stream()
                        .skip(event.revision())
                        .map(StoredCalls::eventIn)
                        .noneMatch(ProcessEvents::endsTurn))
            loop.fail(event + " was handled before the end of its turn");
        handled.putIfAbsent(event, loop.now());
    }

    public void onResolved(Delivered event, Positions.Resolution resolution) {
        resolved.add(event.entity());
        timers.exempt(event.entity());
        if (resolution == Positions.Resolution.SKIP) handled.putIfAbsent(event, loop.now());
    }

    /** The processes of the entity stay unfinished, and so may those that have sent it commands. */
    public void onForcedPurge(String entity) {
        forced.add(entity);
    }

    public boolean hasForcedPurges() {
        return !forced.isEmpty();
    }

    /** Returns the entities whose processes an operator has disturbed. */
    private Set<String> disturbed() {
        var all = new TreeSet<>(forced);
        for (var entity : forced)
            for (var log : List.of(entity, DataKind.OUTCOMES.logOf(entity)))
                for (var outcome : Logs.outcomesOf(disk.history(log)))
                    Origin.of(outcome).event().ifPresent(event -> all.add(event.entity()));
        return all;
    }

    /** Checks the timers and alarms, and returns what the invariants get. */
    public SimulatedRun atEnd(List<EventConsumer<?>> consumers, List<EventConsumer<?>> gone, long horizonMillis) {
        disturbed().forEach(timers::exempt);
        timers.atEnd(consumers, horizonMillis);
        var events = new TreeMap<String, List<EventRecord>>();
        var all = disturbed();
        all.addAll(resolved);
        for (var entity : disk.entities()) {
            AlarmChecks.violation(application.entity(Disk.typeOf(entity)), entity, disk.history(entity), horizonMillis)
                    .ifPresent(loop::fail);
            events.put(
                    entity, disk.history(entity).stream().map(Logs.Entry::event).toList());
            // A consumer that a release has dropped may have left its process unfinished.
            for (var consumer : gone)
                if (ProcessWorker.isNameOf(consumer.name(), Disk.typeOf(entity))
                        || !disk.history(DataKind.STEPS.logOf(consumer.name(), entity))
                                .isEmpty()) all.add(entity);
        }
        return new SimulatedRun(events, all, disk::contains);
    }

    /** No event is purged before it is handled.  */
    public void onPurge(String entity, long revision, List<EventConsumer<?>> consumers) {
        if (disk.history(entity).stream()
                .skip(revision)
                .limit(1)
                .noneMatch(first -> OwnEvents.needsNoPast(first.event())))
            loop.fail(
                    entity + " was removed up to " + revision + ", although the next event does not contain its state");

        for (var consumer : consumers) {
            var event = forced.contains(entity) ? null : unhandled(consumer, entity, revision);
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

    private boolean mayLackReplies(String entity) {
        return disk.forgotten(entity) > 0;
    }

    /** Returns an event that is not handled or a purge that has not ended, or null. */
    public @Nullable String unfinished(List<EventConsumer<?>> consumers) {
        for (var entity : disk.entities()) {
            for (var consumer : consumers) {
                var event = unhandled(consumer, entity, disk.history(entity).size());
                if (event != null) return event + " is not handled";
            }
            if (disk.erased(entity) < disk.forgotten(entity) - 1)
                return entity + " has deleted or erased events that are still stored";
        }
        for (var log : disk.logs())
            if (DataKind.of(log) == DataKind.STEPS)
                for (var entry : disk.remaining(log))
                    if (ActionLog.placeOf(entry) < disk.forgotten(DataKind.entityOf(log)))
                        return log + " has steps of deleted or erased events";
        return null;
    }
}
