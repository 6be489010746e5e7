package dev.parvi.core.alarms;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import dev.parvi.core.fingerprint.Fingerprint;
import dev.parvi.core.logs.Logs;
import dev.parvi.core.timers.Schedule.Change;
import dev.parvi.core.timers.Schedule.Timer;
import dev.parvi.entity.Alarms;
import dev.parvi.entity.Entity;
import dev.parvi.entity.EntityType;
import dev.parvi.entity.EventConsumer;
import dev.parvi.entity.EventContext;
import java.util.Collection;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/** The consumer whose workers own the timers of a type's alarm. They take the changes straight from the events, so it gets no deliveries. */
public final class AlarmWorker<E extends Message> extends EventConsumer<E> {
    /** The name of a class never gives a consumer a dot. */
    private static final String SUFFIX = ".alarm";

    private final EntityType<?, E> type;

    private AlarmWorker(EntityType<?, E> type) {
        this.type = type;
    }

    /** Returns the consumers, followed by one for each of the types that has an alarm. */
    public static List<EventConsumer<?>> addedTo(
            Collection<EventConsumer<?>> consumers, Collection<EntityType<?, ?>> types) {
        var own = types.stream()
                .filter(type -> type.alarm().isPresent())
                .<EventConsumer<?>>map(type -> new AlarmWorker<>(type));
        return Stream.concat(consumers.stream(), own).toList();
    }

    public static String nameOf(String type) {
        return type + SUFFIX;
    }

    public static boolean isNameOf(String consumer, String type) {
        return consumer.equals(nameOf(type));
    }

    /** Also recognizes a consumer that wraps this one. */
    public static boolean is(EventConsumer<?> consumer) {
        return consumer.type().alarm().isPresent()
                && isNameOf(consumer.name(), consumer.type().name());
    }

    /** Identifies all that determines the time of an alarm after given events. It is 0 exactly for a type without an alarm. */
    public static int codeOf(Entity<?, ?> entity) {
        return entity.type()
                .alarm()
                .map(field -> Objects.hash(
                                field.name(),
                                HexFormat.of()
                                        .formatHex(Fingerprint.cached(entity).toByteArray()))
                        | 1)
                .orElse(0);
    }

    /** Returns how an event changes the timer of its entity. */
    static List<Change> changesOf(Logs.Entry entry, int code) {
        var event = entry.event();
        var millis = event.getAlarmCode() == code ? event.getAlarmMillis() : Math.max(1, event.getTimeMillis());
        if (entry.isTombstone() || millis == Alarms.CLEARED)
            return List.of(cancellation(entry.log(), entry.revision()));
        return millis == Alarms.NONE ? List.of() : List.of(timer(entry.log(), entry.revision(), millis));
    }

    /** The timer needs no command, because all are the same. */
    static Change timer(String entity, long revision, long millis) {
        return Change.set(new Timer(entity, Timer.ALARM, revision, millis, ByteString.EMPTY));
    }

    static Change cancellation(String entity, long revision) {
        return Change.cancel(entity, Timer.ALARM, revision);
    }

    @Override
    public EntityType<?, E> type() {
        return type;
    }

    @Override
    public String name() {
        return nameOf(type.name());
    }

    /** The pass covers the earlier events. */
    @Override
    public boolean receivesOldEvents() {
        return false;
    }

    @Override
    protected void accept(E event, EventContext context) {}

    @Override
    protected void startedFromState(EventContext context) {}
}
