package dev.parvi.persistence.sql;

import dev.parvi.core.lists.IndexTotals;
import dev.parvi.core.lists.ListEntry;
import dev.parvi.core.lists.ListRange;
import dev.parvi.core.lists.LongTotals;
import dev.parvi.core.lists.TotalsPlan;
import dev.parvi.core.membership.Ownership;
import dev.parvi.entity.KeySpelling;
import dev.parvi.entity.NotServing;
import dev.parvi.entity.util.Futures;
import dev.parvi.persistence.EventStore;
import dev.parvi.persistence.ListStore;
import dev.parvi.persistence.NamedCursor;
import dev.parvi.persistence.RecordChecksum;
import dev.parvi.persistence.StoreCounters;
import dev.parvi.persistence.TimerStore;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The reads and writes that all SQL stores have in common.
 *
 * @param <R> the queries on one connection
 */
public abstract class SqlStore<R extends SqlReads> implements EventStore {
    private static final long SMALL_TASK_BYTES = 256;

    private final LongTotals totals = new LongTotals();

    /** For the writers, which use it at the start of each transaction. */
    protected final RosterCheck roster = new RosterCheck();

    protected final StoreCounters counters = new StoreCounters();
    protected final WriteQueue queue;

    protected SqlStore(WriteQueue queue) {
        this.queue = queue;
    }

    protected abstract ReaderPool<R> readers();

    /** Returns the hash under which an idempotency key is stored. */
    protected long hashOf(String key) {
        return RecordChecksum.ofKey(key);
    }

    /** Returns the hash of each record's key. The values of empty keys are not used. */
    private long[] keyHashes(List<Record> records) {
        var hashes = new long[records.size()];
        for (var n = 0; n < hashes.length; n++) {
            var key = records.get(n).key();
            if (!key.isEmpty()) hashes[n] = hashOf(key);
        }
        return hashes;
    }

    @Override
    public final CompletableFuture<AppendResult> append(Append append) {
        return submit(new AppendTask(append, List.of()));
    }

    @Override
    public final boolean appendsTogether() {
        return true;
    }

    @Override
    public final CompletableFuture<Void> deleteTo(String entity, long revision) {
        return Futures.repeat(() -> submit(new WriteTask<>(entity, "", SMALL_TASK_BYTES, false) {
            @Override
            Boolean write(SqlTables tables) throws SQLException {
                return tables.deleteTo(entity, revision);
            }
        }));
    }

    @Override
    public final CompletableFuture<Void> nameCursors() {
        return submit(new WriteTask<>("", "", SMALL_TASK_BYTES, false) {
            @Override
            @Nullable
            Void write(SqlTables tables) throws SQLException {
                tables.beginIncarnations();
                return null;
            }
        });
    }

    @Override
    public final String unchecked(String cursor) {
        return new NamedCursor(NamedCursor.placeOf(cursor), null).toString();
    }

    @Override
    public final CompletableFuture<Void> skipTo(String entity, long revision) {
        return submit(new WriteTask<Boolean>(entity, "", SMALL_TASK_BYTES, true) {
                    @Override
                    Boolean write(SqlTables tables) throws SQLException {
                        tables.skipTo(entity, revision);
                        return true;
                    }
                })
                .thenCompose(done -> deleteTo(entity, 0));
    }

    @Override
    public final CompletableFuture<Void> save(Snapshot snapshot, int kept) {
        var sizeBytes = SMALL_TASK_BYTES + snapshot.record().size();
        return submit(new WriteTask<>(snapshot.entity(), snapshot.writer(), sizeBytes, true) {
            @Override
            @Nullable
            Void write(SqlTables tables) throws SQLException {
                tables.save(snapshot, kept);
                return null;
            }
        });
    }

    @Override
    public final CompletableFuture<Void> deleteSnapshots(String entity, SnapshotRange range) {
        return change(entity, SMALL_TASK_BYTES, tables -> tables.deleteSnapshots(entity, range));
    }

    @Override
    public final void requireMember(long id, Ownership ownership) {
        roster.require(id);
    }

    @Override
    public final TimerStore timers() {
        return new Timers();
    }

    @Override
    public final Optional<ListStore> lists() {
        return Optional.of(new Lists());
    }

    @Override
    public final CompletableFuture<Long> head(String entity) {
        return readers().read(reads -> reads.head(entity));
    }

    @Override
    public CompletableFuture<Void> replay(String entity, long from, long to, long max, Consumer<StoredEvent> onEvent) {
        return readers().read(reads -> {
            reads.replay(entity, from, to, max, event -> {
                onEvent.accept(event);
                return true;
            });
            return null;
        });
    }

    @Override
    public final CompletableFuture<List<StoredEvent>> find(String entity, String key) {
        if (key.isEmpty()) return CompletableFuture.completedFuture(List.of());
        var hash = hashOf(key);
        var otherHash = hashOf(KeySpelling.other(key));
        return readers().read(reads -> reads.find(entity, hash, otherHash));
    }

    @Override
    public final CompletableFuture<Optional<Snapshot>> load(String entity, SnapshotRange range) {
        return readers().read(reads -> reads.load(entity, range));
    }

    @Override
    public final CompletableFuture<EntityPage> entities(String prefix, String cursor, int max) {
        return readers().read(reads -> reads.entities(prefix, cursor, max));
    }

    /** Adds the task to the queue, or refuses it if the queue is full or closed. */
    protected <T> CompletableFuture<T> submit(WriteTask<T> task) {
        var refusal = queue.offer(task);
        if (refusal.isEmpty()) return task.future;
        counters.onFailed(1);
        return CompletableFuture.failedFuture(new NotServing(refusal));
    }

    private CompletableFuture<Void> change(String entity, long sizeBytes, Work work) {
        return submit(new WriteTask<>(entity, "", sizeBytes, false) {
            @Override
            @Nullable
            Void write(SqlTables tables) throws SQLException {
                work.run(tables);
                return null;
            }
        });
    }

    private CompletableFuture<Void> changeTimers(String owner, long sizeBytes, SqlTables.TimerWork work) {
        return change(owner, sizeBytes, tables -> tables.changeTimers(owner, work));
    }

    private interface Work {
        void run(SqlTables tables) throws SQLException;
    }

    /** Appends events, and if that succeeds, changes timers in the same transaction. */
    private final class AppendTask extends WriteTask<AppendResult> {
        private final Append append;
        private final List<TimerStore.Change> timers;
        private final long[] keyHashes;
        private final List<long[]> keyHashesOfCompanions;

        AppendTask(Append append, List<TimerStore.Change> timers) {
            super(
                    append.entity(),
                    append.writer(),
                    append.sizeBytes() + TimerStore.Change.sizeBytes(timers),
                    append.expectedRevision() == 0);
            this.append = append;
            this.timers = timers;
            // Computed here, to keep work off the writers' threads.
            this.keyHashes = keyHashes(append.records());
            this.keyHashesOfCompanions = companions().isEmpty()
                    ? List.of()
                    : companions().stream()
                            .map(each -> keyHashes(each.records()))
                            .toList();
        }

        @Override
        public List<Append> companions() {
            return append.companions();
        }

        /** If the entity has another head, its own events show whether an earlier attempt has stored everything. */
        @Override
        AppendResult write(SqlTables tables) throws SQLException {
            if (!companions().isEmpty() && tables.head(append.entity()) == append.expectedRevision()) {
                for (var companion : companions())
                    if (tables.head(companion.entity()) != companion.expectedRevision())
                        return new Fenced(append.expectedRevision());
                for (var n = 0; n < companions().size(); n++)
                    tables.append(companions().get(n), keyHashesOfCompanions.get(n));
            }
            var written = tables.append(append, keyHashes);
            if (!timers.isEmpty() && written instanceof Appended)
                tables.changeTimers(append.entity(), (table, owner) -> table.change(owner, timers));
            return written;
        }

        @Override
        public boolean addTo(EventStatement statement) {
            for (var n = 0; n < companions().size(); n++)
                if (statement.add(companions().get(n), keyHashesOfCompanions.get(n)) == null) return false;
            result = timers.isEmpty() ? statement.add(append, keyHashes) : null;
            return result != null;
        }

        @Override
        void onStored(AppendResult stored) {
            counters.onAnswered(append, stored);
        }
    }

    private final class Lists implements ListStore {
        @Override
        public CompletableFuture<Boolean> replace(String entity, long revision, Set<ListEntry> entries) {
            return submit(new WriteTask<>(entity, "", SMALL_TASK_BYTES, false) {
                @Override
                Boolean write(SqlTables tables) throws SQLException {
                    return tables.replaceEntries(entity, revision, entries);
                }
            });
        }

        @Override
        public CompletableFuture<Set<ListEntry>> of(String entity) {
            return readers().read(reads -> reads.entries(entity));
        }

        @Override
        public CompletableFuture<ListPage> read(
                long index, List<ListRange> ranges, boolean isDescending, String cursor, int max) {
            return readers().read(reads -> reads.list(index, ranges, isDescending, cursor, max));
        }

        @Override
        public CompletableFuture<IndexTotals> totals(long index, TotalsPlan plan) {
            return totals.read(index, plan, max -> readers().read(reads -> reads.totals(index, plan, max)));
        }
    }

    private final class Timers implements TimerStore {
        private static final long TIMER_BYTES = 128;

        @Override
        public CompletableFuture<AppendResult> change(Append append, List<Change> changes) {
            return submit(new AppendTask(append, changes));
        }

        @Override
        public CompletableFuture<List<Timer>> due(String owner, long untilMillis, int max) {
            return between(owner, Long.MIN_VALUE, untilMillis, max);
        }

        @Override
        public CompletableFuture<List<Timer>> between(String owner, long fromMillis, long untilMillis, int max) {
            return readers().read(reads -> reads.dueTimers(owner, fromMillis, untilMillis, max));
        }

        @Override
        public CompletableFuture<List<Timer>> page(String owner, @Nullable Timer after, int max) {
            return readers().read(reads -> reads.timersAfter(owner, after, max));
        }

        @Override
        public CompletableFuture<List<Timer>> of(String owner, String entity) {
            return readers().read(reads -> reads.timersOf(owner, entity));
        }

        @Override
        public CompletableFuture<Void> remove(String owner, List<Timer> done) {
            return changeTimers(owner, done.size() * TIMER_BYTES, (timers, number) -> timers.remove(number, done));
        }

        @Override
        public CompletableFuture<Void> postpone(String owner, List<Postponement> later) {
            return changeTimers(owner, later.size() * TIMER_BYTES, (timers, number) -> timers.postpone(number, later));
        }
    }
}
