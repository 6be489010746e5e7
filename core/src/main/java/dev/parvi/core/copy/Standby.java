package dev.parvi.core.copy;

import dev.parvi.persistence.ClusterClaim;
import dev.parvi.persistence.EventStore;
import dev.parvi.persistence.EventStore.LostCursor;
import dev.parvi.persistence.NamedCursor;
import dev.parvi.persistence.StoredRole;
import dev.parvi.protobuf.ExportBlock;
import dev.parvi.protobuf.ExportCut;
import dev.parvi.protobuf.StoreRole;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Copies a primary to a store of any kind, cut by cut. The caller must be the only writer of the standby. Not thread-safe. */
public final class Standby implements ContinuousCopy {
    private static final Duration PAUSE = Duration.ofMillis(500);

    /**
     * A standby that may lack events copies all histories again, while it continues to take cuts. It spends this time on that work before each cut.
     */
    private static final long LISTING_NANOS = Duration.ofSeconds(2).toNanos();

    private final CopyHost clock;
    private final EventStore target;
    private final StoreWriter writer;
    private final StoreReader reader;
    private final PurgeCopy purges;
    private final CopyClaim claim;
    private StoredRole role;

    /** Null during the first copy of the histories. The standby has no cut to preserve then, so blocks are stored directly. */
    private @Nullable Spool spool;

    private CompletableFuture<Void> feedAdvanced = CompletableFuture.completedFuture(null);

    /** Continues to follow. Throws {@link TransferFailure} if the target is not a standby of this source. */
    public Standby(EventStore source, EventStore target, Progress progress, CopyHost clock) {
        this.clock = clock;
        this.target = target;
        this.role = RoleChanges.read(target);
        requireStandbyOf(RoleChanges.ofSource(source), role);
        this.writer = new StoreWriter(target, "", true, clock);
        this.purges = new PurgeCopy(source, target, clock);
        var id = role.role().getId();
        this.claim = CopyClaim.of(
                source,
                "standby:" + id.substring(RoleChanges.familyOf(id).length()),
                role.role().getCut(),
                clock,
                copies -> {});
        var from = role.role().getCheckpoint().toBuilder();
        var lacksName = lacksName(source, from.getFeedCursor());
        if (lacksName) from.setFeedCursor(source.unchecked(from.getFeedCursor()));
        this.reader = new StoreReader(source, "", this::write, progress, clock, claim, from.build());
        if (lacksName || reader.mayLackEvents()) reader.listAgain();
    }

    /**
     * Returns whether the stored cursor has no name, although the source gives its cursors names ({@link NamedCursor}). After a failover of the
     * source's database, an old cursor can skip events, and only its name reveals that. A cursor without a name therefore cannot be trusted, and all
     * histories must be copied again.
     */
    private static boolean lacksName(EventStore source, String cursor) {
        return !source.unchecked(cursor).equals(cursor)
                && !NamedCursor.hasName(cursor)
                && NamedCursor.hasName(StoreRetries.get(source::recentCursor));
    }

    /**
     * Makes an empty store a standby. If the target is already a standby of this source, only updates the two URLs.
     *
     * @param sourceUrl the URL of the source, without a password
     * @param clientUrl where clients reach the primary; may be empty
     */
    public static void begin(EventStore source, EventStore target, String sourceUrl, String clientUrl) {
        var known = requireStandbyOrEmpty(target);
        var primary = RoleChanges.ofSource(source);
        var next = known.role().toBuilder();
        if (known.isStandby()) requireStandbyOf(primary, known);
        else {
            if (primary.getId().equals(RoleChanges.read(target).role().getId()))
                throw new TransferFailure("A store cannot follow itself");
            Seal.requireOpen(source);
            Seal.requireOpen(target);
            StoreRetries.get(() -> ClusterClaim.rename(target));
            next = StoreRole.newBuilder()
                    .setKind(StoreRole.Kind.FOLLOWING)
                    .setId(RoleChanges.idAfter(primary.getId()))
                    .setSourceId(primary.getId())
                    .setGeneration(primary.getGeneration())
                    .setCheckpoint(StoreReader.start(source, ""));
        }
        RoleChanges.store(target, known, next.setSource(sourceUrl).setPrimaryUrl(clientUrl));
    }

    /** Returns the role of the store. Throws {@link TransferFailure} if it cannot follow, or its promotion has begun. */
    public static StoredRole requireStandbyOrEmpty(EventStore target) {
        var known = RoleChanges.read(target);
        if (known.role().getKind() == StoreRole.Kind.PROMOTING)
            throw new TransferFailure("The standby is being promoted; if that was interrupted, repeat parvi promote");
        if (!known.isStandby() && (!known.isPrimary() || CopiedLogs.hasAny(target, "")))
            throw new TransferFailure("A new standby must be empty, but "
                    + (known.isPrimary() ? "this store is a primary with entities" : RoleChanges.describe(known)));
        return known;
    }

    static void requireStandbyOf(StoreRole primary, StoredRole standby) {
        if (!standby.isStandby()) throw new Conflict("The store is not a standby: " + RoleChanges.describe(standby));
        if (!standby.role().getSourceId().equals(primary.getId())
                || standby.role().getGeneration() != primary.getGeneration())
            throw diverged("its primary was restored, or is another store ("
                    + standby.role().getSource() + ")");
    }

    @Override
    public Duration pause() {
        return PAUSE;
    }

    @Override
    public Optional<Instant> advance() {
        if (reader.isListing() && !role.role().hasCut()) {
            reader.listPage();
            writer.drain();
            role = RoleChanges.store(target, role, role.role().toBuilder().setCheckpoint(reader.checkpoint()));
            claim.renew();
            return Optional.empty();
        }
        var purged = purges.next();
        var cut = copyCut(false);
        purges.repeat(purged);
        // The feed of a Cassandra store advances only while it is read, and no consumer reads the feed of a standby.
        // The copied positions get their cursors from that feed, so this call advances it.
        if (feedAdvanced.isDone()) feedAdvanced = target.awaitFeed();
        claim.renew();
        return Optional.of(Instant.ofEpochMilli(cut.getEarliestMillis()));
    }

    /** Returns whether histories remain to be copied. A standby that may lack events copies them again, between its cuts. */
    boolean isListing() {
        return reader.isListing();
    }

    /** Makes the next cut contain all positions. */
    void repeatPositions() {
        reader.repeatPositions();
    }

    /** Copies the last cut of a sealed source, with the exact positions of its consumers. */
    void finish() {
        reader.repeatPositions();
        copyCut(true);
    }

    private ExportCut copyCut(boolean isExact) {
        apply(target, role.role(), writer, isExact);
        var next = new Spool(target);
        spool = next;
        var begunNanos = clock.nanos();
        while (reader.isListing() && clock.nanos() - begunNanos < LISTING_NANOS) reader.listPage();
        var cut = readCut();
        if (cut.hasCatalog()) next.write(ExportBlock.newBuilder().setCut(cut).build());
        var reached =
                role.role().toBuilder().setCut(cut.toBuilder().clearCatalog()).setCheckpoint(reader.checkpoint());
        role = RoleChanges.store(target, role, next.finish(reached));
        reader.onStored(cut);
        apply(target, role.role(), writer, isExact);
        return cut;
    }

    private ExportCut readCut() {
        try {
            var cut = reader.cut();
            if (cut.getGeneration() != role.role().getGeneration()) throw diverged("its primary was restored");
            return cut;
        } catch (LostCursor lost) {
            throw diverged(lost.reason());
        }
    }

    /** Brings the standby to its last cut, unless it is there. */
    static void apply(EventStore target, StoreRole role, StoreWriter writer, boolean isExact) {
        if (!Spool.replay(target, role, writer::store)) return;
        writer.flush(isExact);
        Spool.remove(target, role);
    }

    private synchronized void write(ExportBlock block) {
        if (spool == null) writer.store(block);
        else spool.write(block);
    }

    @Override
    public void close() {
        claim.close();
        reader.close();
        writer.close();
    }

    private static Conflict diverged(String reason) {
        return new Conflict(
                "The standby cannot follow this source, because " + reason + ": begin again with an empty store");
    }
}
