package dev.parvi.core.copy;

import dev.parvi.core.logs.DataKind;
import dev.parvi.core.positions.DeliveryStore;
import dev.parvi.core.schema.StoredCatalog;
import dev.parvi.core.store.FeedAfterImport;
import dev.parvi.entity.util.EntityName;
import dev.parvi.persistence.EventStore;
import dev.parvi.persistence.EventStore.FeedPage;
import dev.parvi.persistence.EventStore.LostCursor;
import dev.parvi.persistence.EventStore.Slices;
import dev.parvi.persistence.StoredRole;
import dev.parvi.protobuf.ExportBlock;
import dev.parvi.protobuf.ExportCheckpoint;
import dev.parvi.protobuf.ExportCut;
import dev.parvi.protobuf.ExportHeader;
import dev.parvi.protobuf.ExportedEvent;
import dev.parvi.protobuf.ExportedEvents;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads a store as a sequence of blocks, while its nodes keep running: the histories of all entities, and then the changes from cut to cut. The
 * package description explains why the blocks up to a cut are the store at one moment. Only {@link #checkpoint} is thread-safe.
 */
public final class StoreReader implements AutoCloseable {
    private static final int PAGE = 500;
    private static final int FEED_PAGE = 5_000;
    private static final int ROUNDS_MAX = 3;

    /**
     * The number of histories that are read at once from Cassandra, each with a snapshot and a page in memory. The other stores have only a few
     * connections, so they get the smaller default pool.
     */
    private static final int RING_READERS = 32;

    private final EventStore store;
    private final String prefix;
    private final Consumer<ExportBlock> out;
    private final Tally tally;
    private final CopyHost clock;
    private final CopyClaim claim;
    private final WorkerPool workers;
    private CopyClaim.Round round = new CopyClaim.Round(0, 0);
    private ProgressReader progress;
    private ChangeBlocks changes;
    private @Nullable ExportHeader catalog;
    private volatile ExportCheckpoint checkpoint;

    /**
     * @param prefix the start of the wanted ids; empty for all
     * @param out receives the blocks, from several threads
     * @param from where to continue: {@link #start} or an earlier {@link #checkpoint}
     */
    public StoreReader(
            EventStore store,
            String prefix,
            Consumer<ExportBlock> out,
            Progress progress,
            CopyHost clock,
            CopyClaim claim,
            ExportCheckpoint from) {
        this.store = store;
        this.prefix = prefix;
        this.out = block -> {
            out.accept(block);
            claim.renew();
        };
        this.claim = claim;
        this.workers = new WorkerPool("parvi-copy", clock, store.listsByPrefix() ? WorkerPool.SIZE : RING_READERS);
        this.tally = new Tally(progress, Totals.of(from.getTotals()));
        this.clock = clock;
        this.checkpoint = from;
        this.progress = new ProgressReader(store, this.out, clock, workers);
        this.changes = new ChangeBlocks(store, this.out);
    }

    /**
     * Returns the checkpoint of a new copy. A copy first lists all entities and reads their histories, and then reads the feed. The feed's cursor is
     * taken before the listing begins, so every event is either in a listed history or after the cursor.
     */
    public static ExportCheckpoint start(EventStore store, String prefix) {
        var cursor = StoreRetries.get(store::recentCursor);
        return ExportCheckpoint.newBuilder()
                .setFeedCursor(cursor)
                .setCompleteCursor(cursor)
                .setListingsLeft(prefix.isEmpty() ? 1 : 2)
                .build();
    }

    /** Returns where another reader can continue after the blocks that are written so far. */
    public ExportCheckpoint checkpoint() {
        return checkpoint;
    }

    Totals totals() {
        return tally.totals();
    }

    public boolean isListing() {
        return checkpoint.getListingsLeft() > 0;
    }

    /**
     * Returns whether the copy may lack events, so that it must list the store again. That can happen only with a delayed feed, as on Cassandra. The
     * checkpoint has two cursors: how far the feed was read, and how far the copy is known to have all events. If they differ, events may be missing.
     */
    public boolean mayLackEvents() {
        return !store.isFeedPrompt() && !checkpoint.getCompleteCursor().equals(checkpoint.getFeedCursor());
    }

    /** Begins to list the whole store again. The blocks from here on are a complete copy, which needs no earlier block. */
    public void listAgain() {
        checkpoint = checkpoint.toBuilder()
                .setListingsLeft(1)
                .clearCursor()
                .setCompleteCursor(checkpoint.getFeedCursor())
                .build();
        progress = new ProgressReader(store, out, clock, workers);
        changes = new ChangeBlocks(store, out);
        catalog = null;
    }

    /** Makes the next cut contain all positions, even if they have not changed, or scanning their backlogs takes long. */
    void repeatPositions() {
        progress.repeat();
    }

    /** Writes the histories of the next page of the listing. */
    public void listPage() {
        var at = checkpoint;
        var listed = !prefix.isEmpty() && at.getListingsLeft() == 1 ? DataKind.OWN : prefix;
        var page = StoreRetries.get(() -> store.entities(listed, at.getCursor(), PAGE));
        workers.forEach(page.entities(), extent -> {
            if (CopiedLogs.isCopied(extent.entity(), prefix)) new HistoryReader(store, extent, out, tally).write();
        });
        checkpoint = withImports(at, CopiedLogs.importedTypes(page.entities()))
                .setCursor(page.next())
                .setListingsLeft(at.getListingsLeft() - (page.next().isEmpty() ? 1 : 0))
                .setTotals(tally.totals().toStored())
                .build();
    }

    private static ExportCheckpoint.Builder withImports(ExportCheckpoint at, Stream<String> types) {
        return at.toBuilder()
                .addAllImportedTypes(types.distinct()
                        .filter(type -> !at.getImportedTypesList().contains(type))
                        .toList());
    }

    /** Returns the types of this copy that may have an import. */
    private List<String> types(ExportHeader current) {
        return Stream.concat(StoredCatalog.typesIn(current).stream(), checkpoint.getImportedTypesList().stream())
                .filter(type -> EntityName.prefixOf(type).startsWith(prefix))
                .distinct()
                .toList();
    }

    /**
     * Writes everything up to a cut, and returns it. Throws {@link LostCursor} if the store is not the one that was read so far.
     *
     * <p>Each attempt is a <i>round</i>, which reads the positions of the consumers and then the feed. Meanwhile, nodes could remove events that
     * these positions still count as unhandled. The {@link CopyClaim} prevents such removals, so the round is repeated if the claim was lost during
     * it.
     *
     * <p>After a slow round, the positions are much older than the cut. A slow round is therefore repeated too, as long as the rounds get faster: if
     * it was the first round, or took less than half as long as the previous round.
     *
     * <p>A round is also repeated if an import or a consumer has begun during it. Otherwise, consumers of the copy would receive the imported events,
     * or the new consumer would start at a different event than in the source.
     */
    public ExportCut cut() {
        var before = catalog;
        var earlierNanos = Long.MAX_VALUE;
        for (var rounds = 1; ; rounds++) {
            round = claim.begin();
            var begunNanos = clock.nanos();
            var cut = ExportCut.newBuilder().setEarliestMillis(clock.millis());
            var current = StoreRetries.catalog(store);
            progress.readImports(types(current));
            progress.readPositions(current.getConsumers(), prefix);
            StoreRetries.get(store::awaitFeed);
            readFeed();
            cut.setLatestMillis(clock.millis());
            var nanos = clock.nanos() - begunNanos;
            var isQuick = nanos < DeliveryStore.FEED_DELAY_MAX.toNanos();
            progress.writeBacklogs();
            var isSafe = claim.wasHeld(round) || round.since() == 0 && isQuick;
            var catchesUp = nanos < earlierNanos / 2;
            earlierNanos = nanos;
            if ((!isSafe || !isQuick && catchesUp) && rounds < ROUNDS_MAX) continue;
            if (!isSafe)
                throw new TransferFailure(
                        round.since() == 0
                                ? "The copy is too slow for a store that it may only read: allow it to write, so that it can hold back removals"
                                : "The copy has stood still for minutes, and removals have gone on without it: copy to a faster destination");
            // A new release may have started during the round, and stored events with new schemas. So the catalog is
            // read again.
            catalog = StoreRetries.catalog(store);
            if (progress.readImports(types(catalog))
                    || !catalog.getConsumers().equals(current.getConsumers())
                    || progress.hasNewPositions()) continue;
            if (before == null || !catalog.equals(before)) cut.setCatalog(catalog);
            return cut.setHasProgress(current.getConsumers().getReleasesCount() > 0)
                    .setImports(progress.writeImports())
                    .setGeneration(StoreRetries.get(() -> StoredRole.read(store))
                            .role()
                            .getGeneration())
                    .build();
        }
    }

    /** Reports that the blocks up to the last cut are stored. */
    public void onStored(ExportCut cut) {
        claim.onCut(round, cut);
    }

    private void readFeed() {
        FeedPage page;
        do {
            var at = checkpoint;
            page = StoreRetries.get(() -> store.feed(Slices.ALL, "", at.getFeedCursor(), FEED_PAGE));
            requireWitness(at);
            for (var damaged : page.damaged()) if (CopiedLogs.isCopied(damaged.entity(), prefix)) throw damaged;
            var events = page.events().stream()
                    .filter(event -> CopiedLogs.isCopied(event.entity(), prefix))
                    .toList();
            var imported = events.stream()
                    .filter(event -> FeedAfterImport.isJournal(event.writer()))
                    .map(event -> EntityName.parse(event.entity()).type());
            var next = withImports(at, imported).setFeedCursor(page.next());
            if (!mayLackEvents()) next.setCompleteCursor(page.next());
            if (!events.isEmpty()) {
                changes.write(events);
                var last = events.get(events.size() - 1);
                next.setWitness(ExportedEvents.newBuilder()
                        .setEntity(last.entity())
                        .setFirst(last.revision())
                        .addEvents(ExportedEvent.newBuilder().setWriter(last.writer())));
            }
            checkpoint = next.build();
            claim.renew();
        } while (!page.isLast());
    }

    /**
     * After the store is restored to an earlier state, a cursor may stay valid, and would then skip new events. So this checks that the store still
     * has the last event that was read, the <i>witness</i>.
     */
    private void requireWitness(ExportCheckpoint at) {
        if (!at.hasWitness()) return;
        var witness = at.getWitness();
        var found = StoreRetries.event(store, witness.getEntity(), witness.getFirst());
        var isThere = found.isPresent()
                ? found.get().writer().equals(witness.getEvents(0).getWriter())
                : StoreRetries.get(() -> store.head(witness.getEntity())) >= witness.getFirst();
        if (!isThere) throw new LostCursor(at.getFeedCursor(), "the store was restored to an earlier state");
    }

    @Override
    public void close() {
        workers.close();
    }
}
