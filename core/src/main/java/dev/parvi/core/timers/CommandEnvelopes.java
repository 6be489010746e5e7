package dev.parvi.core.timers;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.parvi.entity.EntityCommand;
import dev.parvi.entity.EntityType;
import dev.parvi.entity.MessageBytes;
import dev.parvi.entity.Origin;
import dev.parvi.protobuf.CommandEnvelope;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.ZoneId;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Converts commands to their binary form for other nodes and for the store, and back. */
public final class CommandEnvelopes {
    private static final String RECURRING = "that recurs";

    private static final String WITH_STEP = "with its step, ";

    private CommandEnvelopes() {}

    public static CommandEnvelope of(EntityCommand command) {
        return builderOf(command).build();
    }

    public static CommandEnvelope.Builder builderOf(EntityCommand command) {
        var envelope = CommandEnvelope.newBuilder()
                .setEntityType(command.type().name())
                .setEntityId(command.id())
                .setMethod(
                        command.step().isEmpty()
                                ? command.method().name()
                                : WITH_STEP + command.method().name())
                .setStep(command.step())
                .setPayload(command.request().toByteString())
                .setIdempotencyKey(command.idempotencyKey())
                .setKeyIsFresh(command.keyIsFresh())
                .setDeadlineMillis(command.deadline().toEpochMilli())
                .setPrincipal(command.principal())
                .setTrace(command.trace())
                .addAllRoles(command.roles())
                .setCauseKey(command.causeKey())
                .setKeyMillis(command.keyTime().toEpochMilli())
                .setNotBeforeMillis(command.notBefore().toEpochMilli());
        if (command.expectedRevision() != EntityCommand.ANY_REVISION)
            envelope.setExpectedRevision(command.expectedRevision());
        if (!command.origin().equals(Origin.UNKNOWN))
            envelope.setOrigin(command.origin().name());
        return envelope;
    }

    /** Returns the form in which a timer stores its command. */
    public static ByteString ofTimer(EntityCommand command, long timeMillis, @Nullable CronTimes times) {
        var envelope = builderOf(command).clearDeadlineMillis().clearKeyMillis().setNotBeforeMillis(timeMillis);
        if (times != null)
            envelope.setMethod(RECURRING)
                    .getRecurrenceBuilder()
                    .setCron(times.cron())
                    .setZone(times.zone().getId())
                    .setMethod(command.method().name());
        return envelope.build().toByteString();
    }

    /** Returns the command of a timer. */
    public static CommandEnvelope in(Schedule.Timer timer) throws InvalidProtocolBufferException {
        var stored = CommandEnvelope.parseFrom(timer.command());
        return stored.hasRecurrence()
                ? stored.toBuilder()
                        .setMethod(stored.getRecurrence().getMethod())
                        .build()
                : stored;
    }

    /** Returns the time for which the next attempt of a timer was scheduled, which may have been postponed since. It is 0 if it is unreadable. The timer of an alarm stands for no command.
     */
    public static long scheduledMillis(Schedule.Timer timer) {
        if (timer.name().equals(Schedule.Timer.ALARM)) return Long.MAX_VALUE;
        try {
            var stored = in(timer);
            var times = timesOf(stored);
            var first = Instant.ofEpochMilli(stored.getNotBeforeMillis());
            return (times == null ? first : times.latest(first, Instant.ofEpochMilli(timer.timeMillis())))
                    .toEpochMilli();
        } catch (InvalidProtocolBufferException | IllegalArgumentException | DateTimeException damaged) {
            return 0;
        }
    }

    /** Returns the times of a command that recurs, or null. */
    public static @Nullable CronTimes timesOf(CommandEnvelope envelope) {
        var recurrence = envelope.getRecurrence();
        return envelope.hasRecurrence() ? CronTimes.of(recurrence.getCron(), ZoneId.of(recurrence.getZone())) : null;
    }

    /**
     * Returns the command.
     *
     * @param types finds the entity types of this release by name
     * @throws InvalidProtocolBufferException with the reason if this release cannot read the command
     */
    public static EntityCommand open(CommandEnvelope envelope, Function<String, @Nullable EntityType<?, ?>> types)
            throws InvalidProtocolBufferException {
        var type = types.apply(envelope.getEntityType());
        if (type == null) throw unreadable("this release has no " + envelope.getEntityType());
        var method =
                type.method(envelope.getMethod().substring(envelope.getStep().isEmpty() ? 0 : WITH_STEP.length()));
        if (method == null) throw unreadable("this release has no method " + envelope.getMethod());
        try {
            return new EntityCommand(
                    type,
                    envelope.getEntityId(),
                    method,
                    MessageBytes.parse(method.request(), envelope.getPayload()),
                    envelope.getIdempotencyKey(),
                    envelope.getKeyIsFresh(),
                    envelope.hasExpectedRevision() ? envelope.getExpectedRevision() : EntityCommand.ANY_REVISION,
                    Instant.ofEpochMilli(envelope.getDeadlineMillis()),
                    envelope.getPrincipal(),
                    envelope.getTrace(),
                    Instant.ofEpochMilli(envelope.getNotBeforeMillis()),
                    envelope.hasOrigin()
                            ? new Origin(envelope.getOrigin())
                            : Origin.ofKey(envelope.getIdempotencyKey()),
                    Instant.ofEpochMilli(envelope.getKeyMillis()),
                    envelope.getRolesList(),
                    envelope.getCauseKey(),
                    envelope.getStep());
        } catch (InvalidProtocolBufferException damaged) {
            throw unreadable("the request is not a "
                    + method.request().getDescriptorForType().getFullName());
        }
    }

    private static InvalidProtocolBufferException unreadable(String reason) {
        return new InvalidProtocolBufferException(reason);
    }
}
