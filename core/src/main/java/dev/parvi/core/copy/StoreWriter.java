package dev.parvi.core.copy;

import dev.parvi.core.logs.DataKind;
import dev.parvi.core.schema.StoredCatalog;
import dev.parvi.core.store.FeedAfterImport;
import dev.parvi.entity.util.EntityName;
import dev.parvi.persistence.EventLog;
import dev.parvi.persistence.EventStore;
import dev.parvi.protobuf.ExportBlock;
import dev.parvi.protobuf.ExportHeader;
import dev.parvi.protobuf.ExportedEvents;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Stores the blocks of a {@link StoreReader} in another store. Entities are stored in parallel. Blocks can be repeated, so an interrupted copy can
 * continue from any earlier block. Not thread-safe.
 */
public final class StoreWriter implements AutoCloseable {
    private static final int THREADS = 64;
    private static final int CHANGES_AT_ONCE = 32;
    private static final long UNKNOWN = -1;
    private static final int WAITING_BYTES_MAX = 32 << 20;

    /** The memory of a waiting block besides its content. */
    private static final int BLOCK_BYTES = 1 << 10;

    private final EventStore target;
    private final String prefix;
    private final boolean isCopy;
    private final Tally tally = new Tally(Progress.silent(), Totals.NONE);
    private final ProgressWriter progress;
    private final List<Lane> lanes;
    private final Semaphore room = new Semaphore(WAITING_BYTES_MAX);
    private final Map<String, ImportedEntity> begun = new ConcurrentHashMap<>();
    private final ImportGuards guards;
    private final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
    /** A consumer records its steps in logs of its own. This set has the names of the consumers whose logs have appeared in the blocks so far. */
    private final Set<String> writers = new HashSet<>();

    private @Nullable ExportHeader catalog;

    /**
     * Whether copied histories may still be missing from the target's feed. Positions are then stored only after the feed has caught up, because
     * consumers would otherwise get these events again. A repeated event is usually harmless, because the stored outcome of its command prevents a
     * second effect. But an event that a consumer has skipped has no such outcome, and would take effect when it is repeated.
     */
    private boolean mayFeedLackHistories = true;

    /**
     * @param prefix the start of the wanted ids; empty for all
     * @param isCopy whether all data with this prefix in the target comes from this copy. If false, existing histories are compared with the blocks,
     *     and the positions and timers of consumers are not stored
     */
    public StoreWriter(EventStore target, String prefix, boolean isCopy, CopyHost host) {
        this.target = target;
        this.prefix = prefix;
        this.isCopy = isCopy;
        this.guards = new ImportGuards(target);
        this.progress = new ProgressWriter(target);
        this.lanes = Stream.generate(() -> new Lane(host.threads("parvi-copy", 1), new ConcurrentLinkedQueue<>()))
                .limit(THREADS)
                .toList();
    }

    /** Returns the numbers of entities, events and snapshots that were stored so far, from histories and from the change feed. */
    public Totals totals() {
        return tally.totals();
    }

    /** Returns whether any entity has got events. */
    boolean hasAppended() {
        return guards.hasAppended();
    }

    public void store(ExportBlock block) {
        if (block.hasEvents()) submit(new Work(block.getEvents(), false));
        for (var run : block.getChanges().getRunsList()) submit(new Work(run, true));
        if (block.hasTimers() && isRestored(block.getTimers().getEntityType())) progress.store(block.getTimers());
        skip(block);
    }

    /** For a block that an earlier attempt has already stored, updates only the state that this writer keeps in memory. */
    public void skip(ExportBlock block) {
        block.getChanges().getRunsList().forEach(progress::onChanged);
        block.getChanges().getRunsList().forEach(this::noteWriter);
        noteWriter(block.getEvents());
        if (block.hasProgress() && isRestored(block.getProgress().getEntityType())) progress.add(block.getProgress());
        if (block.getCut().hasCatalog()) catalog = block.getCut().getCatalog();
    }

    private void noteWriter(ExportedEvents block) {
        var log = block.getEntity();
        if (DataKind.of(log) == DataKind.STEPS
                && CopiedLogs.isCopied(log, prefix)
                && writers.add(DataKind.STEPS.consumerIn(log))) StoredCatalog.addWriters(target, writers);
    }

    private boolean isRestored(String type) {
        return isCopy && EntityName.prefixOf(type).startsWith(prefix);
    }

    private record Work(ExportedEvents block, boolean isChange) {
        int bytes() {
            return Math.min(WAITING_BYTES_MAX, block.getSerializedSize() + BLOCK_BYTES);
        }
    }

    /** A thread with its queue of blocks. All blocks of an entity go to the same lane, so they are stored in order. */
    private record Lane(ExecutorService thread, Queue<Work> waiting) {}

    private void submit(Work work) {
        var block = work.block;
        throwFailure();
        // An export without a cut contains all of Parvi's own logs, including logs that do not belong in a copy.
        if (!CopiedLogs.isCopied(block.getEntity(), prefix)) return;
        if (block.getEventsCount() > 0
                && FeedAfterImport.isJournal(block.getEvents(0).getWriter())) mayFeedLackHistories = true;
        acquire(work.bytes());
        var lane = lanes.get(Math.floorMod(block.getEntity().hashCode(), THREADS));
        lane.waiting.add(work);
        lane.thread.execute(() -> storeNext(lane.waiting));
    }

    /** Stores the next block of a history, or else several waiting runs of changes at once. */
    private void storeNext(Queue<Work> waiting) {
        var taken = new ArrayList<Work>();
        for (var next = waiting.peek(); next != null && taken.size() < CHANGES_AT_ONCE; next = waiting.peek()) {
            if (!taken.isEmpty() && !(next.isChange && taken.get(0).isChange)) break;
            taken.add(waiting.remove());
        }
        try {
            if (taken.isEmpty() || failure.get() != null) return;
            if (taken.get(0).isChange)
                storeChanges(taken.stream().map(Work::block).toList());
            else storeHistory(taken.get(0).block);
        } catch (RuntimeException | Error failed) {
            failure.compareAndSet(null, failed);
        } finally {
            room.release(taken.stream().mapToInt(Work::bytes).sum());
        }
    }

    private void storeHistory(ExportedEvents block) {
        var id = block.getEntity();
        if (!block.getContinues()) begun.remove(id);
        begun.computeIfAbsent(id, this::entity).store(block);
        if (block.getEnds()) begun.remove(id);
        var stored = new Totals(block.getEnds() ? 1 : 0, block.getEventsCount(), block.hasSnapshot() ? 1 : 0);
        tally.sum(CopiedLogs.counted(id, stored));
    }

    /**
     * Stores runs of changes. A <i>run</i> is a sequence of consecutive events of one entity. Most runs need only one append at the head, and these
     * appends are sent together. The remaining runs are stored afterwards, one at a time.
     */
    private void storeChanges(List<ExportedEvents> runs) {
        var appends =
                isCopy && runs.size() > 1 ? startPlainAppends(runs) : Map.<Integer, CompletableFuture<Boolean>>of();
        appends.values().forEach(CompletableFuture::join);
        for (var n = 0; n < runs.size(); n++) {
            var run = runs.get(n);
            var added = appends.containsKey(n) && appends.get(n).join()
                    ? new Totals(run.getFirst() == 1 ? 1 : 0, run.getEventsCount(), 0)
                    : entity(run.getEntity()).storeChanges(run);
            tally.sum(CopiedLogs.counted(run.getEntity(), added));
        }
    }

    /** Starts an append for each run that a single append can store. Returns, by the index of each such run, whether its append has succeeded. */
    private Map<Integer, CompletableFuture<Boolean>> startPlainAppends(List<ExportedEvents> runs) {
        var heads = new HashMap<String, CompletableFuture<Long>>();
        for (var run : runs)
            heads.computeIfAbsent(run.getEntity(), entity -> target.head(entity).exceptionally(unread -> UNKNOWN));
        var started = new HashMap<Integer, CompletableFuture<Boolean>>();
        for (var n = 0; n < runs.size(); n++) {
            var entity = runs.get(n).getEntity();
            long head = Objects.requireNonNull(heads.get(entity)).join();
            var append = head == UNKNOWN ? null : ImportedEntity.plainAppend(runs.get(n), head);
            heads.put(entity, CompletableFuture.completedFuture(append == null ? UNKNOWN : append.lastRevision()));
            if (append == null) continue;
            guards.beforeAppend(entity);
            started.put(n, target.append(append).handle((result, failed) -> result instanceof EventLog.Appended));
        }
        return started;
    }

    private ImportedEntity entity(String id) {
        return new ImportedEntity(target, id, isCopy, () -> guards.beforeAppend(id));
    }

    /** Returns when all events so far are stored. */
    public void drain() {
        acquire(WAITING_BYTES_MAX);
        room.release(WAITING_BYTES_MAX);
        throwFailure();
    }

    /**
     * Stores everything up to the last cut.
     *
     * @param isExact whether to wait for the target's feed, so that consumers receive no event that they have handled
     */
    public void flush(boolean isExact) {
        drain();
        if (catalog != null && isCopy && prefix.isEmpty()) StoredCatalog.replace(target, catalog);
        else if (catalog != null) StoredCatalog.add(target, catalog);
        catalog = null;
        // After the crash of an earlier attempt, the feed may repeat that attempt's last events much later. A call of
        // feedEnd makes it repeat them now, and awaitFeed then ensures that the new positions lie after them.
        if ((isExact || mayFeedLackHistories) && progress.hasPending()) {
            StoreRetries.get(() -> target.feedEnd().thenCompose(end -> target.awaitFeed()));
            mayFeedLackHistories = false;
        }
        progress.flush();
    }

    private void acquire(int bytes) {
        try {
            room.acquire(bytes);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new TransferFailure("It was interrupted", interrupted);
        }
    }

    private void throwFailure() {
        var failed = failure.get();
        if (failed instanceof RuntimeException known) throw known;
        if (failed instanceof Error error) throw error;
    }

    @Override
    public void close() {
        lanes.forEach(lane -> lane.thread.shutdownNow());
    }
}
