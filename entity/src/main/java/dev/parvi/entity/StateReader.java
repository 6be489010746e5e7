package dev.parvi.entity;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import dev.parvi.entity.CommandPipeline.Unreplayable;
import dev.parvi.entity.loading.ContextLoader;
import dev.parvi.protobuf.EventCheckpoint;
import dev.parvi.protobuf.EventRecord;
import dev.parvi.protobuf.SnapshotRecord;
import dev.parvi.protobuf.schema.FormerState;
import java.util.List;

/** Derives the state of an entity from snapshots, checkpoints and events. Throws {@link Unreplayable} if this release cannot read them. */
final class StateReader {
    private StateReader() {}

    static <S extends Message> S stateIn(Entity<S, ?> entity, SnapshotRecord snapshot) {
        var type = entity.type();
        requireType(type.stateNames(), snapshot.getType(), snapshot.getRevision());
        return parse(type.initialState(), snapshot.getState(), snapshot.getRevision());
    }

    static <S extends Message> S stateIn(Entity<S, ?> entity, EventCheckpoint checkpoint, long eventRevision) {
        var type = entity.type();
        requireType(type.stateNames(), checkpoint.getType(), eventRevision);
        var stored = parse(type.initialState(), checkpoint.getState(), eventRevision);
        var known = checkpoint.getConvertedList();
        var subject = "the state at revision " + eventRevision;
        for (var path : known)
            if (FormerState.has(stored.getDescriptorForType(), path))
                throw new Unreplayable(
                        subject + " is from a later release, which has converted its field " + path, null);
        if (known.containsAll(type.lostFields())) return stored;
        var rest = ReservedFields.drop(stored);
        try (var ignored = ContextLoader.of(entity.getClass())) {
            var converted = entity.convertStored(rest, checkpoint.getState());
            // The former state no longer has the values that an earlier conversion has moved.
            for (var field : rest.getAllFields().keySet())
                if (!known.isEmpty() && !converted.getAllFields().containsKey(field))
                    throw new IllegalStateException(
                            "convert has cleared " + field.getName() + ", which an earlier conversion may have set");
            return converted;
        } catch (Throwable failure) {
            throw new Unreplayable(subject + " could not be converted: " + failure, failure);
        }
    }

    static <S extends Message, E extends Message> S applied(
            Entity<S, E> entity, S state, EventRecord event, long eventRevision) {
        var type = entity.type();
        requireType(type.eventNames(), event.getType(), eventRevision);
        var parsed = parse(type.event(), event.getPayload(), eventRevision);
        try (var ignored = ContextLoader.of(entity.getClass())) {
            return entity.apply(state, parsed);
        } catch (Throwable failure) {
            throw new Unreplayable("event " + eventRevision + " could not be applied: " + failure, failure);
        }
    }

    private static void requireType(List<String> expected, String stored, long revision) {
        if (!expected.contains(stored))
            throw new Unreplayable(
                    "revision " + revision + " contains a " + stored + ", but this release expects a "
                            + String.join(" or ", expected),
                    null);
    }

    private static <M extends Message> M parse(M prototype, ByteString bytes, long revision) {
        try {
            return MessageBytes.parse(prototype, bytes);
        } catch (InvalidProtocolBufferException damaged) {
            throw new Unreplayable("the data at revision " + revision + " cannot be read", damaged);
        }
    }
}
