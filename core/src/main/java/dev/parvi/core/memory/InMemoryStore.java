package dev.parvi.core.memory;

import com.typesafe.config.Config;
import dev.parvi.core.lists.IndexTotals;
import dev.parvi.core.lists.ListEntry;
import dev.parvi.core.lists.ListRange;
import dev.parvi.core.lists.TotalsPlan;
import dev.parvi.entity.KeySpelling;
import dev.parvi.entity.NotServing;
import dev.parvi.entity.Rejection;
import dev.parvi.persistence.EventStore;
import dev.parvi.persistence.ListStore;
import dev.parvi.persistence.PersistenceSettings;
import dev.parvi.persistence.StoreCounters;
import dev.parvi.persistence.TimerStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/** Implements the store in memory, for the testkit, the simulation, and measurements without a disk. All data is lost when it is closed. */
public class InMemoryStore implements EventStore {

    private final boolean verifiesSnapshots;
    private final StoreCounters counters = new StoreCounters();
    private final Map<String, Kept> entities = new HashMap<>();
    private final InMemoryTimers timers = new InMemoryTimers();
    private final InMemoryLists lists = new InMemoryLists();
    /** All events in the order of their arrival. */
    private final List<StoredEvent> log = new ArrayList<>();

    private boolean closed;

    public InMemoryStore() {
        this(true);
    }

    private InMemoryStore(boolean verifiesSnapshots) {
        this.verifiesSnapshots = verifiesSnapshots;
    }

    @Override
    public CompletableFuture<AppendResult> append(Append append) {
        return answer(() -> {
            var result = store(append);
            var entries = append.entries();
            if (entries != null && result instanceof Appended) lists.replace(append.entity(), entries);
            onAnswered(append, result);
            return result;
        });
    }

    @Override
    public boolean appendsTogether() {
        return true;
    }

    private AppendResult store(Append append) {
        var own = kept(append.entity());
        if (own.head() == append.expectedRevision()) {
            for (var companion : append.companions())
                if (kept(companion.entity()).head() != companion.expectedRevision()) return new Fenced(own.head());
            append.companions().forEach(this::store);
        }
        var before = log.size();
        var result = own.append(append, log);
        if (log.size() > before) onStored(List.copyOf(log.subList(before, log.size())));
        return result;
    }

    /** Is called with the events of each append. */
    protected void onStored(List<StoredEvent> events) {}

    protected void onAnswered(Append append, AppendResult result) {
        counters.onAnswered(append, result);
    }

    /** Returns how many of the stored events are in the feed. */
    protected int fed() {
        return log.size();
    }

    @Override
    public CompletableFuture<Long> head(String entity) {
        return answer(() -> kept(entity).head());
    }

    @Override
    public CompletableFuture<Void> replay(String entity, long from, long to, long max, Consumer<StoredEvent> onEvent) {
        return answer(() -> kept(entity).range(from, to, max)).thenAccept(events -> events.forEach(onEvent));
    }

    @Override
    public CompletableFuture<List<StoredEvent>> find(String entity, String key) {
        return answer(() -> kept(entity).find(key));
    }

    @Override
    public CompletableFuture<Void> deleteTo(String entity, long revision) {
        return answer(() -> kept(entity).deleteTo(revision)).thenAccept(done -> {});
    }

    @Override
    public CompletableFuture<Void> save(Snapshot snapshot, int keep) {
        return answer(() -> kept(snapshot.entity()).save(snapshot, keep)).thenAccept(done -> {});
    }

    @Override
    public CompletableFuture<Optional<Snapshot>> load(String entity, SnapshotRange range) {
        return answer(() -> kept(entity).load(range, verifiesSnapshots));
    }

    @Override
    public CompletableFuture<Void> deleteSnapshots(String entity, SnapshotRange range) {
        return answer(() -> kept(entity).snapshots.values().removeIf(range::contains))
                .thenAccept(done -> {});
    }

    @Override
    public CompletableFuture<EntityPage> entities(String prefix, String cursor, int max) {
        return answer(() -> page(prefix, cursor, max));
    }

    private EntityPage page(String prefix, String cursor, int max) {
        EntityPage.requireOrdered(prefix, cursor);
        return EntityPage.ordered(
                entities.entrySet().stream()
                        .filter(entry -> entry.getKey().startsWith(prefix)
                                && entry.getKey().compareTo(cursor) > 0)
                        .filter(entry -> entry.getValue().head() > 0)
                        .sorted(Map.Entry.comparingByKey())
                        .limit(max)
                        .map(entry -> entry.getValue().extent(entry.getKey()))
                        .toList(),
                max);
    }

    @Override
    public CompletableFuture<FeedPage> feed(Slices slices, String prefix, String cursor, int max) {
        return answer(() -> {
            var events = new ArrayList<StoredEvent>();
            var position = position(cursor);
            var bytes = 0L;
            while (position < fed() && events.size() < max && bytes <= FeedPage.BYTES_MAX) {
                var event = log.get(position++);
                if (!isWanted(event, slices, prefix)) continue;
                events.add(event);
                bytes += event.record().size();
            }
            return new FeedPage(events, List.of(), Integer.toString(position), position >= fed());
        });
    }

    private boolean isWanted(StoredEvent event, Slices slices, String prefix) {
        return event.entity().startsWith(prefix)
                && slices.contains(event.entity())
                && event.revision() > kept(event.entity()).deleted;
    }

    private int position(String cursor) {
        try {
            var position = cursor.isEmpty() ? 0 : Integer.parseInt(cursor);
            if (position >= 0 && position <= log.size()) return position;
        } catch (NumberFormatException wrong) {
            throw new LostCursor(cursor, "it is not a position in this store");
        }
        throw new LostCursor(cursor, "this store has " + log.size() + " events");
    }

    @Override
    public CompletableFuture<String> feedEnd() {
        return answer(() -> Integer.toString(log.size()));
    }

    @Override
    public TimerStore timers() {
        return new TimerStore() {
            @Override
            public CompletableFuture<AppendResult> change(Append append, List<Change> changes) {
                return answer(() -> {
                    var result = store(append);
                    if (result instanceof Appended) timers.change(append.entity(), changes);
                    return result;
                });
            }

            @Override
            public CompletableFuture<List<Timer>> due(String owner, long untilMillis, int max) {
                return between(owner, Long.MIN_VALUE, untilMillis, max);
            }

            @Override
            public CompletableFuture<List<Timer>> between(String owner, long fromMillis, long untilMillis, int max) {
                return answer(() -> timers.between(owner, fromMillis, untilMillis, max));
            }

            @Override
            public CompletableFuture<List<Timer>> page(String owner, @Nullable Timer after, int max) {
                return answer(() -> timers.page(owner, after, max));
            }

            @Override
            public CompletableFuture<List<Timer>> of(String owner, String entity) {
                return answer(() -> timers.of(owner, entity));
            }

            @Override
            public CompletableFuture<Void> remove(String owner, List<Timer> done) {
                return answer(() -> timers.remove(owner, done)).thenAccept(removed -> {});
            }

            @Override
            public CompletableFuture<Void> postpone(String owner, List<Postponement> later) {
                return answer(() -> timers.postpone(owner, later)).thenAccept(postponed -> {});
            }
        };
    }

    @Override
    public Optional<ListStore> lists() {
        return Optional.of(new ListStore() {
            @Override
            public CompletableFuture<Boolean> replace(String entity, long revision, Set<ListEntry> entries) {
                return answer(() -> revision > 0 && kept(entity).head() == revision && lists.replace(entity, entries));
            }

            @Override
            public CompletableFuture<Set<ListEntry>> of(String entity) {
                return answer(() -> lists.of(entity));
            }

            @Override
            public CompletableFuture<ListPage> read(
                    long index, List<ListRange> ranges, boolean isDescending, String cursor, int max) {
                return answer(() -> lists.read(index, ranges, isDescending, cursor, max, id -> kept(id).extent(id)));
            }

            @Override
            public CompletableFuture<IndexTotals> totals(long index, TotalsPlan plan) {
                return answer(() -> lists.totals(index, plan));
            }
        });
    }

    @Override
    public Stats stats() {
        return counters.toStats(0, Duration.ZERO);
    }

    @Override
    public Optional<String> failure() {
        return Optional.empty();
    }

    @Override
    public synchronized void close() {
        closed = true;
        entities.clear();
        log.clear();
    }

    private synchronized <T> CompletableFuture<T> answer(Supplier<T> work) {
        if (closed) return CompletableFuture.failedFuture(new NotServing("the store is closed"));
        try {
            return CompletableFuture.completedFuture(work.get());
        } catch (LostCursor | Rejection refused) {
            return CompletableFuture.failedFuture(refused);
        }
    }

    private Kept kept(String entity) {
        return entities.computeIfAbsent(entity, id -> new Kept());
    }

    /** The provider of {@code memory:}. */
    public static final class Kind implements Provider {
        @Override
        public String scheme() {
            return "memory:";
        }

        @Override
        public boolean takes(String url) {
            return url.equals(scheme());
        }

        @Override
        public String example() {
            return "memory: for a store that loses all data when the process ends";
        }

        @Override
        public EventStore open(PersistenceSettings settings, Config config) {
            return new InMemoryStore(settings.verifySnapshots());
        }

        @Override
        public String migrate(PersistenceSettings settings, Config config) {
            return "memory: needs no tables";
        }
    }

    /** One entity: all its events, including deleted ones, and its snapshots by revision. */
    private static final class Kept {
        private final List<StoredEvent> events = new ArrayList<>();
        private final Map<String, List<StoredEvent>> eventsByKey = new HashMap<>();
        private final TreeMap<Long, Snapshot> snapshots = new TreeMap<>(Comparator.reverseOrder());
        private long deleted;

        long head() {
            return events.size();
        }

        EntityExtent extent(String entity) {
            return new EntityExtent(entity, head(), deleted);
        }

        AppendResult append(Append append, List<StoredEvent> log) {
            if (append.expectedRevision() != head())
                return isStored(append) ? new Appended(append.lastRevision()) : new Fenced(head());
            for (var record : append.records()) log.add(add(append, record));
            return new Appended(head());
        }

        private StoredEvent add(Append append, Record record) {
            var event = new StoredEvent(append.entity(), head() + 1, append.writer(), record.bytes());
            events.add(event);
            if (!record.key().isEmpty())
                eventsByKey
                        .computeIfAbsent(record.key(), key -> new ArrayList<>(1))
                        .add(event);
            return event;
        }

        List<StoredEvent> find(String key) {
            return Stream.of(key, KeySpelling.other(key))
                    .distinct()
                    .flatMap(spelling -> eventsByKey.getOrDefault(spelling, List.of()).stream())
                    .filter(event -> event.revision() > deleted)
                    .sorted(Comparator.comparingLong(StoredEvent::revision).reversed())
                    .toList();
        }

        List<StoredEvent> range(long from, long to, long max) {
            var first = Math.max(from, deleted + 1);
            var last = Math.min(to, head());
            if (first > last || max <= 0) return List.of();
            return List.copyOf(events.subList((int) first - 1, (int) Math.min(last, first - 1 + Math.min(max, last))));
        }

        long deleteTo(long revision) {
            deleted = Math.max(deleted, Math.min(revision, head()));
            return deleted;
        }

        int save(Snapshot snapshot, int keep) {
            snapshots.put(snapshot.revision(), snapshot);
            while (snapshots.size() > keep) snapshots.pollLastEntry();
            return snapshots.size();
        }

        Optional<Snapshot> load(SnapshotRange range, boolean verify) {
            for (var snapshot : snapshots.values()) {
                if (!range.contains(snapshot)) continue;
                if (!verify || isBacked(snapshot)) return Optional.of(snapshot);
                LoggerFactory.getLogger(InMemoryStore.class)
                        .warn("the snapshot of {} at revision {} is ignored", snapshot.entity(), snapshot.revision());
            }
            return Optional.empty();
        }

        private boolean isBacked(Snapshot snapshot) {
            if (snapshot.revision() > head()) return false;
            if (snapshot.revision() <= deleted || snapshot.writer().isEmpty()) return true;
            return events.get((int) snapshot.revision() - 1).writer().equals(snapshot.writer());
        }

        private boolean isStored(Append append) {
            if (append.writer().isEmpty() || head() < append.lastRevision() || append.expectedRevision() < deleted)
                return false;
            var index = (int) append.expectedRevision();
            for (var record : append.records()) {
                var stored = events.get(index++);
                if (!stored.writer().equals(append.writer()) || !stored.record().equals(record.bytes())) return false;
            }
            return true;
        }
    }
}
