package dev.parvi.persistence.pekko;

import com.google.protobuf.UnsafeByteOperations;
import dev.parvi.core.store.OutgoingEvent;
import dev.parvi.entity.OutcomeRecords;
import dev.parvi.persistence.EntitySnapshots;
import dev.parvi.persistence.EventStore.Record;
import dev.parvi.persistence.EventStore.StoredEvent;
import dev.parvi.persistence.SnapshotLog.Snapshot;
import dev.parvi.persistence.StoredEvents;
import dev.parvi.protobuf.EventRecord;
import dev.parvi.protobuf.ForeignRecord;
import dev.parvi.protobuf.JournalRecord;
import dev.parvi.protobuf.OutcomeRecord;
import dev.parvi.protobuf.SnapshotEnvelope;
import dev.parvi.protobuf.SnapshotRecord;
import java.time.Instant;
import org.apache.pekko.actor.Actor;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.persistence.PersistentRepr;
import org.apache.pekko.persistence.SelectedSnapshot;
import org.apache.pekko.persistence.SnapshotMetadata;
import org.apache.pekko.persistence.journal.Tagged;
import org.apache.pekko.serialization.Serialization;
import org.apache.pekko.serialization.SerializationExtension;
import org.apache.pekko.serialization.Serializers;
import scala.jdk.javaapi.CollectionConverters;

/**
 * Converts between the objects of Pekko Persistence and stored records. Parvi's own records are stored directly, others with Pekko's
 * serialization.
 */
public final class RecordCodec {
    private final Serialization serialization;

    public RecordCodec(ExtendedActorSystem system) {
        this.serialization = SerializationExtension.get(system);
    }

    /** Adds the idempotency key of the outcome that the event contains, if the caller chose one. */
    public Record encode(PersistentRepr event) {
        var key = "";
        var payload = event.payload() instanceof OutgoingEvent outgoing ? outgoing.event() : event.payload();
        var record = JournalRecord.newBuilder().setManifest(event.manifest()).setTimestamp(event.timestamp());
        if (payload instanceof Tagged tagged) {
            record.addAllTags(CollectionConverters.asJava(tagged.tags()));
            payload = tagged.payload();
        }
        if (payload instanceof EventRecord own) {
            record.setEvent(own);
            key = StoredEvents.keyOf(own);
        } else {
            record.setForeign(encodeForeign(payload));
        }
        if (event.metadata().isDefined())
            record.setMetadata(encodeForeign(event.metadata().get()));
        var entries = event.payload() instanceof OutgoingEvent outgoing ? outgoing.entries() : null;
        return new Record(record.build().toByteString(), key, entries);
    }

    public PersistentRepr decode(StoredEvent stored) {
        var record = StoredEvents.parse(stored);
        var payload = record.hasEvent() ? record.getEvent() : decodeForeign(record.getForeign());
        var event = PersistentRepr.apply(
                        payload,
                        stored.revision(),
                        stored.entity(),
                        record.getManifest(),
                        false,
                        Actor.noSender(),
                        stored.writer())
                .withTimestamp(record.getTimestamp());
        return record.hasMetadata() ? event.withMetadata(decodeForeign(record.getMetadata())) : event;
    }

    /** Returns the outcome that the event contains, or one without a key. */
    public static OutcomeRecord outcome(StoredEvent stored) {
        return OutcomeRecords.in(StoredEvents.require(stored));
    }

    public Snapshot encode(SnapshotMetadata metadata, Object snapshot) {
        var envelope = SnapshotEnvelope.newBuilder();
        if (snapshot instanceof SnapshotRecord own) envelope.setSnapshot(own);
        else envelope.setForeign(encodeForeign(snapshot));
        if (metadata.metadata().isDefined())
            envelope.setMetadata(encodeForeign(metadata.metadata().get()));
        return new Snapshot(
                metadata.persistenceId(),
                metadata.sequenceNr(),
                "",
                Instant.ofEpochMilli(metadata.timestamp()),
                envelope.build().toByteString());
    }

    public SelectedSnapshot decode(EntitySnapshots.Loaded loaded) {
        var stored = loaded.stored();
        var envelope = loaded.envelope();
        var metadata = new SnapshotMetadata(
                stored.entity(), stored.revision(), stored.time().toEpochMilli());
        if (envelope.hasMetadata()) metadata = metadata.withMetadata(decodeForeign(envelope.getMetadata()));
        return new SelectedSnapshot(
                metadata, envelope.hasSnapshot() ? envelope.getSnapshot() : decodeForeign(envelope.getForeign()));
    }

    private ForeignRecord encodeForeign(Object payload) {
        var serializer = serialization.findSerializerFor(payload);
        return ForeignRecord.newBuilder()
                .setSerializerId(serializer.identifier())
                .setManifest(Serializers.manifestFor(serializer, payload))
                .setPayload(UnsafeByteOperations.unsafeWrap(
                        serialization.serialize(payload).get()))
                .build();
    }

    private Object decodeForeign(ForeignRecord record) {
        return serialization
                .deserialize(record.getPayload().toByteArray(), record.getSerializerId(), record.getManifest())
                .get();
    }
}
