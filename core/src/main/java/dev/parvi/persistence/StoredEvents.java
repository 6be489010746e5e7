package dev.parvi.persistence;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import dev.parvi.core.logs.LogAppend;
import dev.parvi.entity.EntityCommand;
import dev.parvi.entity.EntityType;
import dev.parvi.entity.MessageBytes;
import dev.parvi.entity.OwnEvents;
import dev.parvi.persistence.EventStore.Record;
import dev.parvi.persistence.EventStore.StoredEvent;
import dev.parvi.protobuf.EventRecord;
import dev.parvi.protobuf.JournalRecord;
import dev.parvi.protobuf.ProcessEvent;
import dev.parvi.protobuf.Tombstone;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Decodes stored events. */
public final class StoredEvents {
    private StoredEvents() {}

    /** Returns the record of an event that Parvi stores for itself. */
    public static Record toRecord(Message payload, Instant time) {
        var event = EventRecord.newBuilder()
                .setType(payload.getDescriptorForType().getFullName())
                .setPayload(payload.toByteString())
                .setTimeMillis(time.toEpochMilli());
        return toRecord(event.build());
    }

    /** Returns the record of an event, with the key of its outcome. */
    public static Record toRecord(EventRecord event) {
        return new Record(JournalRecord.newBuilder().setEvent(event).build().toByteString(), keyOf(event));
    }

    /** Returns the key by which the event is indexed. Generated keys are not: only their HTTP server retries, and it searches the latest events. */
    public static String keyOf(EventRecord event) {
        var sent = event.getOutcome().getIdempotencyKey();
        return sent.startsWith(EntityCommand.GENERATED_KEY_PREFIX) ? "" : sent;
    }

    /**
     * Returns the event. It has no type if another program stored it. Throws {@link DamagedRecord} if it is unreadable, as the entity
     * itself does.
     */
    public static EventRecord require(StoredEvent stored) {
        return parse(stored).getEvent();
    }

    /** Returns the whole record. Throws {@link DamagedRecord} if it is unreadable. */
    public static JournalRecord parse(StoredEvent stored) {
        try {
            return JournalRecord.parseFrom(stored.record());
        } catch (InvalidProtocolBufferException unreadable) {
            throw new DamagedRecord("journal", stored.entity(), stored.revision(), "is not readable");
        }
    }

    /** Returns the event, or one without a type if it is unreadable, for readers that still show the other events. */
    public static EventRecord record(StoredEvent stored) {
        try {
            return require(stored);
        } catch (DamagedRecord unreadable) {
            return EventRecord.getDefaultInstance();
        }
    }

    /** Returns the message of an event, or one of the {@link OwnEvents}. Returns null if this release cannot read it. */
    public static @Nullable Message message(EntityType<?, ?> type, EventRecord record) {
        var own = OwnEvents.kindOf(record);
        if (own != null) return own;
        return type.eventNames().contains(record.getType()) ? parsed(type.event(), record.getPayload()) : null;
    }

    public static @Nullable Message parsed(Message prototype, ByteString bytes) {
        try {
            return MessageBytes.parse(prototype, bytes);
        } catch (InvalidProtocolBufferException newer) {
            return null;
        }
    }

    /** Returns whether this is the first append of a process. It is fenced without a second owner if a client repeats an old request. */
    public static boolean startsProcess(EventLog.Append append) {
        var first = new StoredEvent(
                append.entity(), 1, append.writer(), append.records().get(0).bytes());
        return append.expectedRevision() == 0
                && record(first).getType().equals(ProcessEvent.getDescriptor().getFullName());
    }

    /** Returns whether the append deletes, erases or expires its entity. */
    public static boolean forgets(EventLog.Append append) {
        var revision = append.expectedRevision();
        for (var each : append.records()) {
            revision++;
            var event = record(new StoredEvent(append.entity(), revision, append.writer(), each.bytes()));
            if (OwnEvents.forgets(event, revision) || OwnEvents.kindOf(event) instanceof Tombstone) return true;
        }
        return false;
    }

    /** Returns the append that stores these events. */
    public static EventLog.Append toAppend(LogAppend append, String writer, List<EventLog.Append> companions) {
        var records = append.events().stream().map(StoredEvents::toRecord).toList();
        return new EventLog.Append(append.log(), append.expectedHead(), writer, records, companions);
    }
}
