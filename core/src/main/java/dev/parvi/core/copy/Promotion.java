package dev.parvi.core.copy;

import dev.parvi.core.positions.DeliveryStore;
import dev.parvi.core.schema.StoredIndexes;
import dev.parvi.persistence.EventStore;
import dev.parvi.persistence.StoredRole;
import dev.parvi.protobuf.ExportCut;
import dev.parvi.protobuf.StoreRole;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Makes a store a primary. The caller calls {@link #begin}, becomes the only writer of the store, and then calls {@link #switchOver} or
 * {@link #force}. Each step can be repeated after an interruption.
 */
public final class Promotion {
    /**
     * The time limit for the last round of copying before the old primary is sealed. One more round follows the seal and takes about the same time,
     * and no store serves clients during that round. So if the limit is exceeded, the switchover fails and the primary is not sealed.
     */
    private static final Duration ROUND_MAX = Duration.ofMinutes(1);

    private static final int ROUNDS_MAX = 4;

    private final EventStore store;
    private final Progress progress;
    private final CopyHost clock;

    public Promotion(EventStore store, Progress progress, CopyHost clock) {
        this.store = store;
        this.progress = progress;
        this.clock = clock;
    }

    /**
     * Prepares the promotion: stops the process that copies into a standby, or removes the seal of a sealed store. Throws {@link TransferFailure},
     * and changes nothing, if the store cannot be promoted.
     *
     * @param source the primary for a planned switchover; null for a forced promotion
     */
    public void begin(@Nullable EventStore source) {
        while (true) {
            var known = RoleChanges.read(store);
            if (source != null) Standby.requireStandbyOf(RoleChanges.ofSource(source), known);
            if (!known.isPrimary() && known.role().getRestoredFile() > 0)
                throw new TransferFailure("The store has no complete state, because " + RoleChanges.describe(known)
                        + ": repeat parvi restore");
            if (!known.isStandby()) {
                // After this store was sealed, its successor has stored further events in the same generation. This
                // store would reuse their revisions, so it needs a new generation. Nodes may start as soon as the seal
                // is gone, so the new generation begins before the seal is removed.
                if (!Seal.successorOf(store).isEmpty()) force();
                Seal.remove(store, clock);
                return;
            }
            if (!known.role().hasCut())
                throw new TransferFailure(
                        "The standby has not finished its first copy: let parvi follow run until it reports a cut");
            var promoting =
                    known.role().toBuilder().setKind(StoreRole.Kind.PROMOTING).build();
            if (StoreRetries.get(() -> known.replace(store, promoting)).isPresent()) break;
        }
        Seal.removeCopier(store, clock);
    }

    /**
     * Seals the primary, copies the rest of it, and takes its place. Nothing is lost.
     *
     * @param url the location of the standby, for messages of the old nodes
     * @param onSealing is called when the primary stops serving
     */
    public void switchOver(EventStore source, String url, Runnable onSealing) {
        try (var standby = new Standby(source, store, progress, clock)) {
            catchUp(standby);
            onSealing.run();
            seal(source, url);
            standby.finish();
        }
        var known = RoleChanges.read(store);
        var primary = RoleChanges.primary(known.role(), known.role().getCut());
        finish(known, RoleChanges.read(source).isPaused() ? RoleChanges.paused(primary) : primary);
    }

    /**
     * Seals the primary of this standby. Throws {@link TransferFailure} if {@code source} is not that primary, or another standby has sealed it.
     *
     * @param url the location of the standby, for messages of the old nodes
     */
    public void seal(EventStore source, String url) {
        var own = RoleChanges.read(store).role();
        if (!RoleChanges.read(source).role().getId().equals(own.getSourceId()))
            throw new TransferFailure("The source is not the store that the standby has followed");
        var mark =
                " (" + own.getId().substring(RoleChanges.familyOf(own.getId()).length()) + ")";
        var successor = Seal.apply(source, url + mark, clock);
        if (!successor.endsWith(mark) && !successor.equals(Seal.UNNAMED))
            throw new ContinuousCopy.Conflict("Another standby has taken the place of the primary: " + successor
                    + ". If that one is lost too, use --force --from \"\"");
    }

    /**
     * Copies in rounds until a round is quick. Clients must wait for one more round after the seal, so that round should be quick too. If this method
     * fails, the primary is not sealed and still serves, so this store becomes a standby again.
     */
    private void catchUp(Standby standby) {
        try {
            while (standby.isListing()) standby.advance();
            for (var round = 1; ; round++) {
                var begunNanos = clock.nanos();
                standby.repeatPositions();
                standby.advance();
                var spent = Duration.ofNanos(clock.nanos() - begunNanos);
                if (spent.compareTo(round < ROUNDS_MAX ? DeliveryStore.FEED_DELAY_MAX : ROUND_MAX) < 0) return;
                if (round == ROUNDS_MAX)
                    throw new TransferFailure("The primary is not sealed, because the last step would take about "
                            + spent.toSeconds() + " s: let parvi follow and the consumers catch up");
            }
        } catch (RuntimeException failure) {
            var known = RoleChanges.read(store);
            RoleChanges.store(store, known, known.role().toBuilder().setKind(StoreRole.Kind.FOLLOWING));
            throw failure;
        }
    }

    /**
     * Starts a new generation, and pauses the store. A standby is promoted in the state of its last cut. Any other store, such as a restored
     * database, is promoted with all events that it has. For a standby, returns the time since which commands may be lost.
     */
    public Optional<Instant> force() {
        var known = RoleChanges.read(store);
        if (!known.isStandby()) completeFeed();
        var cut = known.isStandby() ? known.role().getCut() : ExportCut.getDefaultInstance();
        try (var writer = new StoreWriter(store, "", true, clock)) {
            Standby.apply(store, known.role(), writer, true);
        }
        var primary = RoleChanges.primary(known.role(), cut)
                .setGeneration(RoleChanges.nextGeneration(known.role(), cut, clock))
                .setLostSinceMillis(cut.getEarliestMillis());
        // The store may be a copy that the database's own tools have made, and then has the id of its original. It gets
        // a new id, so that the two are not confused.
        if (!known.isStandby() && !primary.getId().isEmpty()) primary.setId(RoleChanges.idAfter(primary.getId()));
        finish(known, RoleChanges.paused(primary));
        return known.isStandby() ? Optional.of(Instant.ofEpochMilli(cut.getEarliestMillis())) : Optional.empty();
    }

    private void completeFeed() {
        var cursor = "";
        do {
            var at = cursor;
            cursor = StoreRetries.get(() -> store.completeRestoredFeed(at));
            progress.on(Totals.NONE, -1);
        } while (!cursor.isEmpty());
    }

    /**
     * Stores the new role. It first invalidates the indexes, so that nodes build them again: a copy has no indexes, and the indexes of a restored
     * database may be newer than its events.
     */
    private void finish(StoredRole known, StoreRole.Builder primary) {
        StoredIndexes.invalidate(store);
        if (known.isStandby()) CopiedConsumers.release(store, known.role().getCut(), StoreRetries.catalog(store), "");
        RoleChanges.store(store, known, primary);
    }
}
