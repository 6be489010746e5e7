package dev.parvi.entity;

import com.google.protobuf.Empty;
import com.google.protobuf.Message;
import dev.parvi.entity.CommandPipeline.Decision;
import dev.parvi.entity.CommandPipeline.Version;
import dev.parvi.entity.loading.ContextLoader;
import dev.parvi.entity.util.Generations;
import dev.parvi.entity.util.ShownRevision;
import dev.parvi.protobuf.EventRecord;
import dev.parvi.protobuf.Expiry;
import dev.parvi.protobuf.NextAlarm;
import dev.parvi.protobuf.ProcessInfo;
import dev.parvi.protobuf.ProcessState;
import dev.parvi.protobuf.Tombstone;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/** Decides one command that has no earlier outcome, and creates the records of its events. The pipeline changes only after all checks have passed. */
final class CommandExecution<S extends Message, E extends Message> {
    /** In binary form. Memory is for the latest values, and the cache of entities counts it. */
    private static final int MEMORY_BYTES_MAX = 64 << 10;

    private final CommandPipeline<S, E> pipeline;
    private final Version<S, E> before;
    private final EntityType<S, E> type;
    private final EntityCommand command;
    private final Instant now;
    private final CheckedCall<S, E> call;

    CommandExecution(CommandPipeline<S, E> pipeline, EntityCommand command, Instant now) {
        this.pipeline = pipeline;
        this.before = pipeline.version();
        this.type = before.entity().type();
        this.command = command;
        this.now = now;
        this.call = new CheckedCall<>(before, command, now);
    }

    Decision decide() {
        // A client creates an entity by expecting revision 0.
        var early = call.earlyOutcome(pipeline.isExpired() && command.expectedRevision() == 0);
        if (early != null) return new Decision.Answer(early);
        if (command.method().isDeletion()) return delete();
        if (OwnEvents.isCommand(command)) return appendOwn();
        if (Alarms.isCommand(command) && !isAlarmDue())
            return new Decision.Answer(
                    new CommandOutcome.Completed(before.shownRevision(), nextAlarm(before.state()), false));
        try (var ignored = ContextLoader.of(before.entity().getClass())) {
            return switch (call.decide()) {
                case Effect<?> effect -> execute(effect);
                case NoteEffect.Remember<?> note -> remember(note);
            };
        } catch (Throwable failure) {
            // The events are already applied, but will not be stored.
            if (pipeline.version() != before) throw new IllegalStateException("memory is ahead of the store", failure);
            return new Decision.Answer(call.failed(failure));
        }
    }

    /** If the events are not stored, the owner discards the pipeline, and the memory with it. */
    private Decision remember(NoteEffect.Remember<?> note) {
        var bytes = note.memory().getSerializedSize();
        if (bytes > MEMORY_BYTES_MAX)
            return new Decision.Answer(Rejection.of(
                    Rejection.Code.ENTITY_FAILED,
                    command.method().name() + " failed: the memory has " + bytes + " bytes, but at most "
                            + MEMORY_BYTES_MAX + " are allowed"));
        var decision = execute(note.effect());
        if (decision instanceof Decision.Answer(Rejection _)) return decision;
        if (pipeline.revision() == 0 || pipeline.isExpired())
            return new Decision.Answer(Rejection.of(
                    Rejection.Code.FAILED_PRECONDITION,
                    "an entity without events has no memory: "
                            + command.method().name() + " must store an event first"));
        pipeline.setMemory(note.memory());
        return decision;
    }

    private boolean isAlarmDue() {
        return Alarms.timeIn(type, before.state())
                .filter(time -> !now.isBefore(time))
                .isPresent();
    }

    private NextAlarm nextAlarm(S state) {
        return NextAlarm.newBuilder()
                .setMillis(Alarms.millisIn(type, state))
                .setCode(pipeline.alarmCode())
                .build();
    }

    private <R extends Message> Decision execute(Effect<R> effect) {
        return effect.fold(
                persist -> append(persist),
                reply -> Alarms.isCommand(command)
                        ? append(new Effect.Persist<>(List.of(), any -> reply.message()))
                        : new Decision.Answer(call.completed(reply)),
                reject -> new Decision.Answer(reject.rejection()));
    }

    /** The casts are safe: the effects of an entity contain its own events, and the reply function accepts its own state. */
    @SuppressWarnings("unchecked")
    private Decision append(Effect.Persist<?, ?> persist) {
        var events = (List<E>) persist.events();
        if (persist.forgets() && (events.isEmpty() || !type.retention().isDeclared()))
            return new Decision.Answer(Rejection.of(
                    Rejection.Code.ENTITY_FAILED,
                    command.method().name() + " failed: thenForget() needs "
                            + (events.isEmpty()
                                    ? "an event"
                                    : "the option keep of " + type + ", such as keep: \"forever\"")));
        var next = before.state();
        for (var event : events) {
            var rejection = call.rejectionOfOutput("event", event);
            if (rejection != null) return new Decision.Answer(rejection);
            var refusal = Mailbox.refusalOf(command, next, event);
            if (refusal != null) return new Decision.Answer(refusal);
            next = before.entity().apply(next, event);
        }
        Message reply = ((Function<S, ? extends Message>) persist.reply()).apply(next);
        if (reply instanceof Empty)
            reply = Alarms.isCommand(command)
                    ? nextAlarm(next)
                    : command.method().reply();
        var rejection = Alarms.isCommand(command)
                ? Alarms.rejectionOf(type, before.state(), next)
                : call.rejectionOfReply(reply);
        if (rejection != null) return new Decision.Answer(rejection);
        if (events.isEmpty())
            return new Decision.Answer(new CommandOutcome.Completed(before.shownRevision(), reply, false));
        return persist.forgets()
                ? append(events, ReservedFields.drop(next), ReservedFields.drop(reply), true)
                : append(events, next, reply, false);
    }

    private Decision appendOwn() {
        var expires = command.request() instanceof Expiry;
        if (expires && isRunningProcess())
            return new Decision.Answer(
                    Rejection.of(Rejection.Code.FAILED_PRECONDITION, "the process still runs, and has no timer"));
        if (expires && Alarms.timeIn(type, before.state()).isPresent())
            return new Decision.Answer(Rejection.of(
                    Rejection.Code.FAILED_PRECONDITION, "the entity has an alarm, whose timer is not set yet"));
        var next = expires ? type.initialState() : before.state();
        return append(List.of(command.request()), next, Empty.getDefaultInstance(), expires);
    }

    private Decision append(List<? extends Message> events, S next, Message reply, boolean forgets) {
        var after = before.revision() + events.size();
        // The last revision is left for a deletion.
        if (!Generations.fits(after + 1, pipeline.nextGeneration()))
            return new Decision.Answer(Rejection.of(
                    Rejection.Code.ENTITY_FAILED,
                    "an entity of a restored store must have less than a billion events"));
        var shown = ShownRevision.of(after, pipeline.nextGeneration()).value();
        var outcome = command.idempotencyKey().isEmpty() ? null : OutcomeRecords.of(command, reply, shown, now);
        var isOwn = OwnEvents.isCommand(command);
        var name = isOwn
                ? command.request().getDescriptorForType().getFullName()
                : type.eventNames().get(0);
        var builders = records(name, events);
        var last = builders.get(events.size() - 1);
        if (outcome != null) last.setOutcome(outcome);
        if (type.alarm().isPresent())
            last.setAlarmMillis(Alarms.change(type, before.state(), next, isAlarmDue() && !Alarms.isCommand(command)));
        // The principal may be what is erased. A retry is recognised by its digest.
        if (forgets && outcome != null) last.setOutcome(OutcomeRecords.in(last.build()));
        if (forgets) last.setForgotten(after).clearPrincipal();
        var checkpoints = pipeline.checkpoints();
        if (checkpoints != null
                && (isOwn
                        || forgets
                        || before.revision() > 0
                                && checkpoints.isDue(type.retention().keep(), now)))
            last.setCheckpoint(checkpoints
                    .next()
                    .setType(type.stateNames().get(0))
                    .setState(next.toByteString())
                    .addAllConverted(type.lostFields()));
        var records = new ArrayList<EventRecord>(events.size());
        for (var builder : builders) records.add(builder.build());
        pipeline.advance(records, next);
        return new Decision.Append(records, new CommandOutcome.Completed(shown, reply, false));
    }

    private boolean isRunningProcess() {
        return before.state() instanceof ProcessState process && process.getStatus() == ProcessInfo.Status.RUNNING;
    }

    private Decision delete() {
        var reply = Empty.getDefaultInstance();
        var after = before.revision() + 1;
        var shown = ShownRevision.of(after, pipeline.nextGeneration()).value();
        if (before.revision() == 0)
            return new Decision.Answer(Rejection.of(Rejection.Code.NOT_FOUND, "there is nothing to delete"));
        if (isRunningProcess())
            return new Decision.Answer(
                    Rejection.of(Rejection.Code.FAILED_PRECONDITION, "the process still runs; cancel it first"));
        var outcome = command.idempotencyKey().isEmpty() ? null : OutcomeRecords.of(command, reply, shown, now);
        var record = records(CommandPipeline.TOMBSTONE, List.of(Tombstone.getDefaultInstance()))
                .get(0);
        var tombstone = (outcome == null ? record : record.setOutcome(outcome)).build();
        pipeline.end(tombstone, after);
        return new Decision.Append(List.of(tombstone), new CommandOutcome.Completed(shown, reply, false));
    }

    private List<EventRecord.Builder> records(String type, List<? extends Message> events) {
        var records = new ArrayList<EventRecord.Builder>(events.size());
        for (var event : events) records.add(record(type, event));
        if (pipeline.namesEvents()) records.forEach(new EventNames(cause())::addTo);
        return records;
    }

    private EntityCommand cause() {
        return Alarms.isCommand(command)
                ? Alarms.named(command, Alarms.timeIn(type, before.state()).orElseThrow())
                : command;
    }

    private EventRecord.Builder record(String type, Message event) {
        return EventRecord.newBuilder()
                .setType(type)
                .setPayload(event.toByteString())
                .setTimeMillis(now.toEpochMilli())
                .setMethod(command.method().name())
                .setPrincipal(command.principal())
                .setTrace(command.trace())
                .setGeneration(pipeline.nextGeneration())
                .setShortKeys(!this.type.isProcess())
                .setAlarmCode(pipeline.alarmCode())
                .setForgotten(pipeline.forgotten());
    }
}
