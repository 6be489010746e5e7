package dev.parvi.persistence.cassandra;

import com.datastax.oss.driver.api.core.cql.Row;
import com.google.protobuf.ByteString;
import dev.parvi.entity.lists.ListEntry;
import dev.parvi.entity.lists.ListRange;
import dev.parvi.persistence.DamagedRecord;
import dev.parvi.persistence.EventStore.Append;
import dev.parvi.persistence.EventStore.AppendResult;
import dev.parvi.persistence.EventStore.Appended;
import dev.parvi.persistence.EventStore.EntityExtent;
import dev.parvi.persistence.EventStore.LostCursor;
import dev.parvi.persistence.EventStore.StoredEvent;
import dev.parvi.persistence.ListMerge;
import dev.parvi.persistence.ListMerge.Position;
import dev.parvi.persistence.ListStore;
import dev.parvi.persistence.cassandra.ListCql.Version;
import dev.parvi.persistence.cassandra.Requests.RequestFailure;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores entries in indexes with plain writes. There is no transaction over the partitions of an entity and an index, so an entry is written
 * before its event, and obsolete ones are deleted after it. A list is therefore never without an acknowledged event, but finds entities whose
 * state has changed, or that never had the entry because the append was fenced. Each is compared with the entries that belong to its last
 * event.
 *
 * <p>An entry is deleted with the timestamp with which it was written. An owner reads the versions of its predecessors before it writes, and
 * uses a later timestamp than all of them. A deletion therefore never hides an entry that was written again, whatever the clocks of nodes show.
 */
final class Lists implements ListStore {
    private static final Logger LOG = LoggerFactory.getLogger(Lists.class);

    private final Requests requests;
    private final ListCql cql;
    private final CassandraAppends appends;
    private final ConditionalWrites conditionalWrites;
    private final Histories histories;
    private final LongSupplier millis;
    private final WritePermit permit;
    private final AtomicLong lastTime = new AtomicLong();

    Lists(
            Requests requests,
            ListCql cql,
            CassandraAppends appends,
            ConditionalWrites conditionalWrites,
            Histories histories,
            LongSupplier millis,
            WritePermit permit) {
        this.permit = permit;
        this.requests = requests;
        this.cql = cql;
        this.appends = appends;
        this.conditionalWrites = conditionalWrites;
        this.histories = histories;
        this.millis = millis;
    }

    /** Executes an append like {@link CassandraAppends}. Appends of one entity must not run concurrently. */
    CompletableFuture<AppendResult> execute(Append append, Runnable onDoubt) {
        var entries = append.entries();
        if (entries == null) return appends.execute(append, onDoubt);
        var entity = append.entity();
        return permit.check(entity)
                .thenCompose(permitted -> versions(entity))
                .thenCompose(before -> {
                    var next = new Version(append.lastRevision(), append.writer(), timeAfter(before), entries);
                    return addEntries(entity, next)
                            .thenCombine(requests.send(cql.addVersion(entity, next)), (added, stored) -> before);
                })
                .exceptionallyCompose(failure -> CompletableFuture.failedFuture(RequestFailure.toContract(failure)))
                .thenCompose(before -> appends.execute(append, onDoubt).thenApply(result -> {
                    if (result instanceof Appended)
                        remove(entity, before, entries).exceptionally(failure -> {
                            LOG.debug("obsolete entries of {} remain until its next append", entity, failure);
                            return null;
                        });
                    return result;
                }));
    }

    private CompletableFuture<List<Version>> versions(String entity) {
        return requests.sendForAll(cql.findVersions(entity))
                .thenApply(rows -> rows.stream().map(Version::of).toList());
    }

    private CompletableFuture<Void> addEntries(String entity, Version version) {
        return CompletableFuture.allOf(version.entries().stream()
                .map(entry -> requests.send(cql.add(entity, entry, version.time())))
                .toArray(CompletableFuture[]::new));
    }

    private long timeAfter(List<Version> before) {
        var latest = before.stream().mapToLong(Version::time).max().orElse(0);
        var now = TimeUnit.MILLISECONDS.toMicros(millis.getAsLong());
        return lastTime.updateAndGet(last -> Math.max(Math.max(last, latest) + 1, now));
    }

    /** Deletes the entries of these versions, except the current ones, and then the versions. */
    private CompletableFuture<?> remove(String entity, List<Version> before, Set<ListEntry> current) {
        var removed = new ArrayList<CompletableFuture<?>>();
        for (var version : before) {
            var obsolete = version.entries().stream()
                    .filter(entry -> !current.contains(entry))
                    .map(entry -> requests.send(cql.remove(entity, entry, version.time())))
                    .toArray(CompletableFuture[]::new);
            removed.add(CompletableFuture.allOf(obsolete)
                    .thenCompose(done -> requests.send(cql.removeVersion(entity, version))));
        }
        return CompletableFuture.allOf(removed.toArray(CompletableFuture[]::new));
    }

    /**
     * Deletes only the entries of the version that counts. The owner of the entity has seen that one, and may use an earlier timestamp than
     * others.
     */
    @Override
    public CompletableFuture<Boolean> replace(String entity, long revision, Set<ListEntry> entries) {
        return contract(versions(entity)
                .thenCompose(before -> current(entity, before).thenCompose(current -> {
                    if (revision == 0 || current.extent.head() != revision)
                        return CompletableFuture.completedFuture(false);
                    // The event exists, so the version counts at once, and needs its entries.
                    return writer(entity, revision)
                            .thenCompose(writer -> permit.check(entity).thenApply(permitted -> writer))
                            .thenApply(writer -> new Version(revision, writer.orElse(""), timeAfter(before), entries))
                            .thenCompose(next -> addEntries(entity, next)
                                    .thenCompose(added -> requests.send(cql.addVersion(entity, next))))
                            .thenCompose(added -> remove(entity, current.versions, entries))
                            .thenApply(removed -> true);
                })));
    }

    @Override
    public CompletableFuture<Set<ListEntry>> of(String entity) {
        return contract(current(entity).thenApply(Current::entries));
    }

    @Override
    public CompletableFuture<ListPage> read(
            long index, List<ListRange> ranges, boolean isDescending, String cursor, int max) {
        try {
            return read(index, ranges, isDescending, max, new ListMerge<>(isDescending, cursor, max));
        } catch (LostCursor wrong) {
            return CompletableFuture.failedFuture(wrong);
        }
    }

    private CompletableFuture<ListPage> read(
            long index, List<ListRange> ranges, boolean isDescending, int max, ListMerge<String> merge) {
        var parts = ranges.stream()
                .filter(range -> !merge.isDone(range))
                .flatMap(range -> IntStream.range(0, ListCql.SLICES).mapToObj(slice -> new Part(range, slice)))
                .toList();
        return contract(Requests.forEach(
                        parts,
                        part -> requests.sendForAll(cql.read(
                                        index,
                                        part.slice,
                                        isDescending,
                                        merge.start(part.range),
                                        merge.end(part.range),
                                        max))
                                .thenApply(rows -> new Found(part.range, rows)))
                .thenCompose(found -> {
                    found.forEach(each -> each.addTo(merge));
                    return Requests.forEach(List.copyOf(merge.page().entrySet()), each -> check(index, ranges, each));
                })
                .thenCompose(checked -> {
                    var current = checked.stream().flatMap(Optional::stream).toList();
                    return current.isEmpty() && !merge.next().isEmpty()
                            ? read(index, ranges, isDescending, merge.next(), max)
                            : CompletableFuture.completedFuture(new ListPage(current, merge.next()));
                }));
    }

    /** Returns the entity if its current entries contain the one that was found. */
    private CompletableFuture<Optional<EntityExtent>> check(
            long index, List<ListRange> ranges, Map.Entry<Position, String> found) {
        var key = found.getKey().key();
        return current(found.getValue())
                .thenApply(current -> ranges.stream()
                        .map(range -> new ListEntry(index, range.prefix().concat(key)))
                        .filter(current.entries()::contains)
                        .map(entry -> current.extent)
                        .findAny());
    }

    private CompletableFuture<Current> current(String entity) {
        return versions(entity).thenCompose(versions -> current(entity, versions));
    }

    /** Finds the version that counts. The versions must have been read before, because an append deletes earlier ones. */
    private CompletableFuture<Current> current(String entity, List<Version> versions) {
        return conditionalWrites.read(entity, Long.MAX_VALUE).thenCompose(tail -> {
            var extent = new EntityExtent(entity, tail.head(), tail.deleted());
            var stored = versions.stream()
                    .filter(version -> version.revision() <= tail.head())
                    .toList();
            return firstKept(entity, stored).thenApply(version -> new Current(extent, version));
        });
    }

    /** Returns only the first version whose event was stored by the same writer. Others belong to appends that were fenced. */
    private CompletableFuture<List<Version>> firstKept(String entity, List<Version> versions) {
        if (versions.isEmpty()) return CompletableFuture.completedFuture(versions);
        var first = versions.get(0);
        return writer(entity, first.revision())
                .thenCompose(writer -> writer.isEmpty() || writer.get().equals(first.writer())
                        ? CompletableFuture.completedFuture(List.of(first))
                        : firstKept(entity, versions.subList(1, versions.size())));
    }

    /** Returns the writer of an event, or an empty result if the event was deleted or is damaged. */
    private CompletableFuture<Optional<String>> writer(String entity, long revision) {
        var found = new ArrayList<StoredEvent>(1);
        return histories
                .replay(entity, revision, revision, 1, found::add)
                .thenApply(done -> found.stream().map(StoredEvent::writer).findFirst())
                .exceptionallyCompose(failure -> Requests.unwrap(failure) instanceof DamagedRecord
                        ? CompletableFuture.completedFuture(Optional.empty())
                        : CompletableFuture.failedFuture(failure));
    }

    private static <T> CompletableFuture<T> contract(CompletableFuture<T> result) {
        return result.exceptionallyCompose(
                failure -> CompletableFuture.failedFuture(RequestFailure.toContract(failure)));
    }

    /** The part of a range that is in one partition. */
    private record Part(ListRange range, int slice) {}

    private record Found(ListRange range, List<Row> rows) {
        void addTo(ListMerge<String> merge) {
            for (var row : rows) {
                var entity = String.valueOf(row.getString("entity"));
                var key = Histories.bytes(row.getByteBuffer("key"));
                merge.add(range, new Position(key, ByteString.copyFromUtf8(entity)), entity);
            }
        }
    }

    /**
     * An entity and its entries.
     *
     * @param versions the version that counts; empty if the entity has none
     */
    private record Current(EntityExtent extent, List<Version> versions) {
        Set<ListEntry> entries() {
            return versions.isEmpty() ? Set.of() : versions.get(0).entries();
        }
    }
}
