package dev.parvi.persistence;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.parvi.core.fingerprint.Fingerprint;
import dev.parvi.entity.Entity;
import dev.parvi.entity.util.EntityName;
import dev.parvi.persistence.EventStore.StoredEvent;
import dev.parvi.persistence.SnapshotLog.Snapshot;
import dev.parvi.persistence.SnapshotLog.SnapshotRange;
import dev.parvi.protobuf.SnapshotEnvelope;
import dev.parvi.protobuf.SnapshotRecord;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Selects the snapshots that replay may start from: those with the {@link Fingerprint} of the entity type's current code. Other snapshots
 * are skipped, and the entity is restored from an older one or from its events. All code that restores entities uses this class.
 *
 * <p>If the first events were deleted and no checkpoint follows them, replay from the start is impossible. The newest snapshot is then used whatever its fingerprint.
 */
public final class EntitySnapshots {
    private static final Logger LOG = LoggerFactory.getLogger(EntitySnapshots.class);

    private final EventStore store;
    private final Map<String, ByteString> fingerprints;
    private final Set<String> reported = ConcurrentHashMap.newKeySet();

    /**
     * Computes the fingerprints, which takes some milliseconds for each type.
     *
     * @param entities the entities whose snapshots are checked; snapshots of other types are always accepted
     */
    public EntitySnapshots(EventStore store, Collection<? extends Entity<?, ?>> entities) {
        this.store = store;
        this.fingerprints = entities.stream()
                .collect(Collectors.toUnmodifiableMap(entity -> entity.type().name(), Fingerprint::of));
    }

    /** A stored snapshot with its parsed content. */
    public record Loaded(Snapshot stored, SnapshotEnvelope envelope) {}

    /** Returns the newest valid snapshot in the range. */
    public CompletableFuture<Optional<Loaded>> load(String entity, SnapshotRange range) {
        return load(entity, range, Optional.empty());
    }

    /**
     * @param skipped the newest snapshot with another fingerprint
     */
    private CompletableFuture<Optional<Loaded>> load(String entity, SnapshotRange range, Optional<Loaded> skipped) {
        return store.load(entity, range).thenCompose(found -> {
            if (found.isEmpty()) return skipped.isEmpty() ? completed(skipped) : requireEvents(entity, skipped.get());
            var newest = read(found.get());
            if (counts(newest)) return completed(Optional.of(newest));
            var older = new SnapshotRange(
                    range.revisionMin(), newest.stored().revision() - 1, range.timeMin(), range.timeMax());
            return load(entity, older, skipped.or(() -> Optional.of(newest)));
        });
    }

    /** Returns no snapshot, so that all events are replayed. Returns this one if the first events no longer exist. */
    private CompletableFuture<Optional<Loaded>> requireEvents(String entity, Loaded skipped) {
        var first = new ArrayList<StoredEvent>(1);
        return store.replay(entity, 1, Long.MAX_VALUE, 1, first::add).thenApply(done -> {
            if (first.stream()
                    .noneMatch(event ->
                            event.revision() == 1 || StoredEvents.record(event).hasCheckpoint())) {
                LOG.warn(
                        "{} is restored from a snapshot of other code at revision {}, because earlier events were deleted",
                        entity,
                        skipped.stored().revision());
                return Optional.of(skipped);
            }
            if (reported.add(type(entity)))
                LOG.info(
                        "Entities of type {} are restored from their events, because other code made their snapshots",
                        type(entity));
            return Optional.empty();
        });
    }

    private static CompletableFuture<Optional<Loaded>> completed(Optional<Loaded> found) {
        return CompletableFuture.completedFuture(found);
    }

    private boolean counts(Loaded loaded) {
        var expected = fingerprints.get(type(loaded.stored().entity()));
        return expected == null
                || !loaded.envelope().hasSnapshot()
                || loaded.envelope().getSnapshot().getFingerprint().equals(expected);
    }

    /** Returns the snapshot with the fingerprint of the current code. */
    public SnapshotRecord sign(String entity, SnapshotRecord snapshot) {
        var fingerprint = fingerprints.get(type(entity));
        return fingerprint == null
                ? snapshot
                : snapshot.toBuilder().setFingerprint(fingerprint).build();
    }

    private static String type(String entity) {
        return EntityName.parse(entity).type();
    }

    private static Loaded read(Snapshot stored) {
        try {
            return new Loaded(stored, SnapshotEnvelope.parseFrom(stored.record()));
        } catch (InvalidProtocolBufferException unreadable) {
            throw new DamagedRecord("snapshot", stored.entity(), stored.revision(), "is not readable");
        }
    }
}
