package dev.parvi.entity;

import com.google.protobuf.Message;
import dev.parvi.protobuf.EventRecord;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The entity's side of an alarm. The state alone says whether the alarm is due, and its events must end that. So the command that runs it needs no key and
 * stores no outcome: it may be sent at any time, and any number of times.
 *
 * @hidden Not for applications.
 */
public final class Alarms {
    /** In an event, the alarm is cleared. */
    public static final long CLEARED = -1;
    /** In an event, the alarm is not earlier than before. In a reply, there is no alarm. */
    public static final long NONE = 0;

    private Alarms() {}

    /** Returns the command that runs the alarm if it is due. Its reply has the time of the next alarm. */
    public static EntityCommand command(EntityType<?, ?> type, String id, Instant deadline) {
        var method = EntityType.ALARM_METHOD;
        return new EntityCommand(
                type, id, method, method.request(), "", false, EntityCommand.ANY_REVISION, deadline, "", "");
    }

    public static boolean isCommand(EntityCommand command) {
        return command.method().name().equals(EntityType.ALARM);
    }

    public static boolean hasStored(EventRecord event) {
        return event.getMethod().equals(EntityType.ALARM);
    }

    public static Optional<Instant> timeIn(EntityType<?, ?> type, Message state) {
        return type.alarm().flatMap(field -> field.in(state));
    }

    /** Returns the time for a timer, or {@link #NONE}. It is rounded up, and after 1970, because stores need not order earlier times. */
    public static long millisIn(EntityType<?, ?> type, Message state) {
        return timeIn(type, state)
                .map(time -> Math.max(1, time.plusNanos(999_999).toEpochMilli()))
                .orElse(NONE);
    }

    /** Returns what the last event between two states says about the alarm. A later time needs no timer, because the earlier timer finds it.
     *
     * @param mayHaveFailed whether the earlier time has passed without its alarm. Its timer then waits for the next attempt, which may be after the new time */
    static long change(EntityType<?, ?> type, Message before, Message after, boolean mayHaveFailed) {
        var from = millisIn(type, before);
        var to = millisIn(type, after);
        if (to == NONE) return from == NONE ? NONE : CLEARED;
        return from == NONE || to < from || to > from && mayHaveFailed ? to : NONE;
    }

    /** Returns the command with the cause that names its events. After a restore, the same alarm gives them the same names. */
    static EntityCommand named(EntityCommand command, Instant due) {
        return command.withCauseKey(due.toString());
    }

    /** Returns the reason to reject a decision that would leave the same alarm due, or null. */
    static @Nullable Rejection rejectionOf(EntityType<?, ?> type, Message before, Message after) {
        var due = timeIn(type, before).orElseThrow();
        if (timeIn(type, after).map(due::isBefore).orElse(true)) return null;
        return Rejection.of(
                Rejection.Code.ENTITY_FAILED,
                "alarm must store events that clear "
                        + type.alarm().orElseThrow().name() + " or move it later");
    }
}
