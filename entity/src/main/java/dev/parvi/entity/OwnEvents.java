package dev.parvi.entity;

import com.google.protobuf.Message;
import dev.parvi.protobuf.EventRecord;
import dev.parvi.protobuf.Expiry;
import dev.parvi.protobuf.IdleEntity;
import dev.parvi.protobuf.Tombstone;
import java.time.Instant;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The events that Parvi stores in the history of an entity, beside those of its code.
 *
 * @hidden Not for applications.
 */
public final class OwnEvents {
    private static final Map<String, Message> BY_TYPE = Stream.<Message>of(
                    Tombstone.getDefaultInstance(), IdleEntity.getDefaultInstance(), Expiry.getDefaultInstance())
            .collect(Collectors.toUnmodifiableMap(
                    own -> own.getDescriptorForType().getFullName(), own -> own));

    private OwnEvents() {}

    /** Returns an empty {@link Tombstone}, {@link IdleEntity} or {@link Expiry}, or null for any other event. */
    public static @Nullable Message kindOf(EventRecord event) {
        return BY_TYPE.get(event.getType());
    }

    public static boolean isOwn(EventRecord event) {
        return kindOf(event) != null;
    }

    public static boolean isExpiry(EventRecord event) {
        return kindOf(event) instanceof Expiry;
    }

    /** Returns whether the event shows that it is the last one of its command. The events of a client's command without a key may not. */
    public static boolean endsCommand(EventRecord event) {
        return event.hasOutcome() || event.hasAlarmMillis() || isOwn(event);
    }

    /** Returns whether the state after the event does not depend on earlier ones, so that these may be missing. */
    public static boolean needsNoPast(EventRecord event) {
        return event.hasCheckpoint() || kindOf(event) instanceof Tombstone;
    }

    /** Returns whether the event at this place makes its entity forget all earlier ones, by erasure or expiry. */
    public static boolean forgets(EventRecord event, long place) {
        return event.getForgotten() == place;
    }

    /** Returns whether the command is one of {@link #command}. */
    public static boolean isCommand(EntityCommand command) {
        return command.request() instanceof IdleEntity || command.request() instanceof Expiry;
    }

    /**
     * Returns the command that stores an {@link IdleEntity} or an {@link Expiry}, unless the entity has had another event.
     *
     * @param revision as clients see it
     */
    public static EntityCommand command(
            EntityType<?, ?> type, String id, Message own, long revision, Instant deadline) {
        return new EntityCommand(type, id, EntityType.methodOf(own), own, "", false, revision, deadline, "", "");
    }
}
