package dev.parvi.persistence.pekko;

import dev.parvi.persistence.EventStore;
import dev.parvi.persistence.EventStore.StoredEvent;
import dev.parvi.persistence.SnapshotLog.SnapshotRange;
import dev.parvi.protobuf.SnapshotRecord;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.persistence.SelectedSnapshot;
import org.apache.pekko.persistence.SnapshotMetadata;
import org.apache.pekko.persistence.SnapshotSelectionCriteria;
import org.apache.pekko.persistence.snapshot.japi.SnapshotStore;
import scala.concurrent.Future;

/**
 * Pekko's snapshot store on top of the {@link EventStore}, with the plugin id {@code parvi.snapshot-store}. Keeps the newest snapshots of
 * each entity. Other users of Pekko Persistence delete their own.
 */
final class SnapshotStorePlugin extends SnapshotStore {
    private final EventStoreExtension extension;
    private final EventStore store;
    private final RecordCodec codec;
    private final int kept;
    private final long bytesMax;

    SnapshotStorePlugin() {
        var system = (ExtendedActorSystem) context().system();
        this.extension = EventStoreExtension.of(system);
        this.store = extension.plainStore();
        this.codec = new RecordCodec(system);
        this.kept = extension.settings().snapshotsKept();
        this.bytesMax = extension.settings().queueBytesMax();
    }

    /** This is the first step of each load. */
    @Override
    public Future<Optional<SelectedSnapshot>> doLoadAsync(String entity, SnapshotSelectionCriteria criteria) {
        return ScalaFutures.of(extension
                .admitLoad(entity)
                .thenCompose(admitted -> extension.snapshots().load(entity, toRange(criteria)))
                .thenApply(found -> found.map(codec::decode)));
    }

    @Override
    public Future<Void> doSaveAsync(SnapshotMetadata metadata, Object snapshot) {
        if (!(snapshot instanceof SnapshotRecord own))
            return ScalaFutures.of(store.save(codec.encode(metadata, snapshot), Integer.MAX_VALUE));
        // A snapshot must not contain events that are not stored yet, because it would remain if they are never stored.
        if (own.getRevision() != metadata.sequenceNr())
            throw new IllegalArgumentException("a snapshot of " + metadata.persistenceId() + " after "
                    + own.getRevision() + " events, of which " + metadata.sequenceNr() + " are stored");
        var encoded = codec.encode(metadata, extension.snapshots().sign(metadata.persistenceId(), own));
        if (encoded.record().size() > bytesMax)
            throw new IllegalArgumentException("it has " + encoded.record().size() + " bytes, but at most " + bytesMax
                    + " can be stored: the entity is restored from its events");
        return ScalaFutures.of(store.save(encoded, kept)
                .thenCompose(saved -> removeIfDeleted(metadata.persistenceId(), own.getRevision())));
    }

    /**
     * An entity deletes its events only when it is deleted, and its snapshots afterwards. A previous owner that was frozen may save another
     * snapshot later. It then finds that the snapshot's last event is gone, and removes the snapshot.
     */
    private CompletableFuture<Void> removeIfDeleted(String entity, long revision) {
        var last = new ArrayList<StoredEvent>(1);
        return store.replay(entity, revision, revision, 1, last::add)
                .thenCompose(done -> last.isEmpty()
                        ? store.deleteSnapshots(entity, SnapshotRange.at(revision))
                        : CompletableFuture.completedFuture(null));
    }

    @Override
    public Future<Void> doDeleteAsync(SnapshotMetadata metadata) {
        return ScalaFutures.of(
                store.deleteSnapshots(metadata.persistenceId(), SnapshotRange.at(metadata.sequenceNr())));
    }

    @Override
    public Future<Void> doDeleteAsync(String entity, SnapshotSelectionCriteria criteria) {
        return ScalaFutures.of(store.deleteSnapshots(entity, toRange(criteria)));
    }

    private static SnapshotRange toRange(SnapshotSelectionCriteria criteria) {
        return new SnapshotRange(
                criteria.minSequenceNr(),
                criteria.maxSequenceNr(),
                Instant.ofEpochMilli(criteria.minTimestamp()),
                Instant.ofEpochMilli(criteria.maxTimestamp()));
    }
}
