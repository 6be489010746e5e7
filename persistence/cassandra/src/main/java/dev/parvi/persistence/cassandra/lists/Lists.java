package dev.parvi.persistence.cassandra.lists;

import dev.parvi.core.lists.IndexTotals;
import dev.parvi.core.lists.ListEntry;
import dev.parvi.core.lists.ListRange;
import dev.parvi.core.lists.LongTotals;
import dev.parvi.core.lists.TotalsPlan;
import dev.parvi.entity.Rejection;
import dev.parvi.entity.util.Failures;
import dev.parvi.entity.util.Futures;
import dev.parvi.persistence.EntityListing.EntityExtent;
import dev.parvi.persistence.EventLog.Append;
import dev.parvi.persistence.EventLog.AppendResult;
import dev.parvi.persistence.EventLog.Appended;
import dev.parvi.persistence.EventStore.LostCursor;
import dev.parvi.persistence.ListMerge.Position;
import dev.parvi.persistence.ListStore;
import dev.parvi.persistence.StoredEvents;
import dev.parvi.persistence.cassandra.connection.CassandraSettings;
import dev.parvi.persistence.cassandra.connection.Clocks;
import dev.parvi.persistence.cassandra.connection.Requests;
import dev.parvi.persistence.cassandra.connection.Requests.RequestFailure;
import dev.parvi.persistence.cassandra.connection.Tombstones;
import dev.parvi.persistence.cassandra.history.CassandraAppends;
import dev.parvi.persistence.cassandra.history.ConditionalWrites;
import dev.parvi.persistence.cassandra.history.Histories;
import dev.parvi.persistence.cassandra.history.WritePermit;
import dev.parvi.persistence.cassandra.lists.ListCql.Version;
import dev.parvi.persistence.cassandra.lists.ListVersions.Newest;
import dev.parvi.persistence.cassandra.lists.PageScan.Candidate;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores entries in indexes with plain writes. There is no transaction over the partitions of an entity and an index, so an entry is written
 * before its event, and obsolete ones are deleted after it. A list is therefore never without an acknowledged event, but finds entities whose
 * state has changed, or that never had the entry because the append was fenced. Each is compared with the {@linkplain ListVersions version
 * that counts}, and a list deletes the obsolete entries that it finds.
 *
 * <p>Each version writes all its entries with its timestamp, which is later than that of every version that has counted before it. An entry is
 * only deleted with the timestamp of a version that has counted and does not contain it. Any node may do so at any time: the deletion cannot
 * hide an entry of that version or of a later one, whatever the clocks of nodes show.
 */
public final class Lists implements ListStore {
    private static final Logger LOG = LoggerFactory.getLogger("dev.parvi.persistence.cassandra.Lists");

    /** An append leaves timestamps free for index builds that replace the entries while it runs. Each of them needs one. */
    private static final long BUILDS_MAX = 100;

    /** The number of revisions whose deleted versions one request has to skip at most. */
    private static final long PURGED_AT_ONCE = 50_000;

    private final Requests requests;
    private final ListCql cql;
    private final CassandraAppends appends;
    private final ListVersions versions;
    private final ListSlices slices;
    private final ListSweep sweep;
    private final LongSupplier millis;
    private final WritePermit permit;
    private final LongTotals totals = new LongTotals();
    private final AtomicLong lastTime = new AtomicLong();

    public Lists(
            Requests requests,
            ListCql cql,
            CassandraAppends appends,
            ConditionalWrites conditionalWrites,
            Histories histories,
            CassandraSettings settings,
            Clocks clocks,
            Runnable excludeEarlierReleases,
            WritePermit permit) {
        this.permit = permit;
        this.requests = requests;
        this.cql = cql;
        this.appends = appends;
        this.versions = new ListVersions(requests, cql, conditionalWrites, histories, settings.liveEntitiesMax());
        this.slices = new ListSlices(requests, cql, clocks, settings.indexGrowth(), excludeEarlierReleases);
        this.millis = clocks.millis();
        this.sweep = new ListSweep(
                requests,
                cql,
                slices,
                (entity, entry) ->
                        versions.forList(entity).thenCompose(newest -> removeIfObsolete(entity, entry, newest)));
    }

    /** Executes an append like {@link CassandraAppends}. Appends of one entity must not run concurrently. */
    public CompletableFuture<AppendResult> execute(Append append, Runnable onDoubt) {
        var entries = append.entries();
        if (entries == null) return appends.execute(append, onDoubt);
        var entity = append.entity();
        return contract(permit.check(entity).thenCompose(permitted -> versions.forAppend(entity)))
                .thenCompose(before -> {
                    // The append will be fenced, or it was stored with its entries by an earlier attempt.
                    if (before.counting().map(Version::revision).orElse(0L) > append.expectedRevision())
                        return appends.execute(append, onDoubt);
                    var next = new Version(append.lastRevision(), append.writer(), timeAfter(before), entries);
                    return contract(CompletableFuture.allOf(
                                    addEntries(entity, next), requests.send(cql.addVersion(entity, next))))
                            .thenCompose(added -> appends.execute(append, onDoubt))
                            .thenApply(result -> {
                                if (result instanceof Appended) onAppended(append, before, next);
                                return result;
                            });
                });
    }

    private void onAppended(Append append, Newest before, Version next) {
        var entity = append.entity();
        versions.onAppended(entity, next);
        var erased = StoredEvents.forgets(append) ? erase(entity, before.versions(), next) : Futures.done();
        var unused = ignoringFailure(
                entity, erased.thenCompose(done -> retire(entity, before.versions(), before.counting(), next)));
    }

    /** A repair would bring an entry back from a replica that has missed its deletion, so the tombstone then has to last. */
    private CompletableFuture<Void> erase(String entity, List<Version> obsolete, Version counting) {
        return all(entriesOnlyIn(obsolete, counting)
                .map(entry -> slices.recent(entry.index())
                        .thenCompose(width -> all(width.possibleSlicesOf(entity).map(slice -> {
                            var deletion = cql.remove(entity, entry, slice, counting.time());
                            return requests.reachesAllReplicas(deletion)
                                    .thenCompose(hasReachedAll -> hasReachedAll
                                            ? CompletableFuture.completedFuture(null)
                                            : requests.send(Tombstones.lasting(deletion, millis.getAsLong())));
                        })))));
    }

    private static Stream<ListEntry> entriesOnlyIn(List<Version> obsolete, Version counting) {
        return obsolete.stream()
                .flatMap(version -> version.entries().stream())
                .filter(entry -> !counting.entries().contains(entry))
                .distinct();
    }

    private CompletableFuture<?> addEntries(String entity, Version version) {
        return all(version.entries().stream()
                .map(entry -> slices.recent(entry.index())
                        .thenCompose(width ->
                                requests.send(cql.add(entity, entry, width.sliceOf(entity), version.time())))));
    }

    /**
     * Looks into the slices of other widths first. Otherwise the first 16 slices would get a tombstone for each deletion in the whole index.
     *
     * @param mayBeHidden whether the entry may be on fewer replicas than a quorum, where a read can miss it
     */
    private CompletableFuture<Void> remove(String entity, ListEntry entry, long time, boolean mayBeHidden) {
        return slices.recent(entry.index())
                .thenCompose(width -> all(width.possibleSlicesOf(entity).map(slice -> {
                    var deletion = cql.remove(entity, entry, slice, time);
                    return mayBeHidden || slice == width.sliceOf(entity)
                            ? requests.send(deletion)
                            : requests.sendForAll(cql.find(entity, entry, slice))
                                    .thenCompose(rows -> rows.isEmpty()
                                            ? CompletableFuture.completedFuture(null)
                                            : requests.send(deletion));
                })));
    }

    private long timeAfter(Newest before) {
        var latest = before.versions().stream().mapToLong(Version::time).max().orElse(0);
        var now = now();
        return lastTime.updateAndGet(last -> Math.max(Math.max(last, latest + BUILDS_MAX) + 1, now));
    }

    private long now() {
        return TimeUnit.MILLISECONDS.toMicros(millis.getAsLong());
    }

    /**
     * Deletes the entries of these versions that the one that counts does not have, and then the versions.
     *
     * @param kept the version whose row remains, so that it ends the next read
     */
    private CompletableFuture<?> retire(
            String entity, List<Version> obsolete, Optional<Version> kept, Version counting) {
        var others = obsolete.stream()
                .filter(version -> !version.isOf(counting.revision(), counting.writer()))
                .toList();
        // The appends of these versions have failed, perhaps while they wrote their entries.
        var uncounted = others.stream()
                .filter(version -> kept.map(last -> !version.equals(last) && version.revision() >= last.revision())
                        .orElse(version.revision() >= counting.revision()))
                .flatMap(version -> version.entries().stream())
                .toList();
        return all(entriesOnlyIn(obsolete, counting)
                        .map(entry -> remove(entity, entry, counting.time(), uncounted.contains(entry))))
                .thenCompose(removed -> others.isEmpty()
                        ? CompletableFuture.completedFuture(null)
                        : requests.send(cql.removeVersions(entity, others, kept)));
    }

    /** Deletes what failures have left of earlier versions. Must run while their events exist, by which fenced versions are recognized. */
    public CompletableFuture<Void> purge(String entity) {
        return versions.forAppend(entity)
                .thenCompose(newest -> newest.counting()
                        .map(counting -> purge(entity, newest.settled(), counting)
                                .thenCompose(retired -> purgeBefore(newest.extent(), counting.revision(), counting)))
                        .orElseGet(() -> CompletableFuture.completedFuture(null)));
    }

    private CompletableFuture<?> purge(String entity, List<Version> obsolete, Version counting) {
        return erase(entity, obsolete, counting)
                .thenCompose(erased -> retire(entity, obsolete, Optional.empty(), counting));
    }

    /** The versions of deleted events were purged with them. */
    private CompletableFuture<Void> purgeBefore(EntityExtent extent, long revision, Version counting) {
        if (revision <= extent.deleted() + 1) return CompletableFuture.completedFuture(null);
        var entity = extent.entity();
        var from = Math.max(extent.deleted(), revision - PURGED_AT_ONCE);
        return requests.sendForAll(cql.findVersions(entity, from, revision))
                .thenCompose(
                        rows -> purge(entity, rows.stream().map(Version::of).toList(), counting))
                .thenCompose(retired -> purgeBefore(extent, from, counting));
    }

    /** Takes the timestamp from the version that counts, not from the clock: it must be earlier than that of an append that is running. */
    @Override
    public CompletableFuture<Boolean> replace(String entity, long revision, Set<ListEntry> entries) {
        return contract(versions.forReplacement(entity).thenCompose(before -> {
            if (revision == 0 || before.extent().head() != revision) return CompletableFuture.completedFuture(false);
            var time = before.counting().map(Version::time).orElse(0L)
                    + (before.entries().equals(entries) ? 0 : 1);
            return versions.writer(entity, revision)
                    .thenCompose(writer -> permit.check(entity).thenApply(permitted -> writer))
                    .thenCompose(
                            writer -> replace(entity, before, new Version(revision, writer.orElse(""), time, entries)))
                    .thenApply(replaced -> true);
        }));
    }

    /** The event exists, so the version counts at once, and needs its entries. */
    private CompletableFuture<?> replace(String entity, Newest before, Version next) {
        var replaced = before.settled();
        var kept = replaced.stream()
                .filter(version -> !version.isOf(next.revision(), next.writer()))
                .findFirst();
        return addEntries(entity, next)
                .thenCompose(added -> Requests.forEach(List.copyOf(next.entries()), entry -> reveal(entity, entry)))
                .thenCompose(added -> requests.send(cql.addVersion(entity, next)))
                .thenCompose(added -> retire(entity, replaced, kept, next));
    }

    /**
     * Writes an entry with the time of the clock if a deletion hides it. A restored index can have deletions of versions that the restored
     * events lack. A later timestamp loses no entry: at worst, an obsolete one remains until the entity changes again.
     */
    private CompletableFuture<Boolean> reveal(String entity, ListEntry entry) {
        return slices.recent(entry.index())
                .thenCompose(width -> Requests.forEach(
                                width.possibleSlicesOf(entity).toList(),
                                slice -> requests.sendForAll(cql.find(entity, entry, slice)))
                        .thenCompose(found -> found.stream().allMatch(List::isEmpty)
                                ? requests.send(cql.add(entity, entry, width.sliceOf(entity), now()))
                                        .thenApply(added -> true)
                                : CompletableFuture.completedFuture(false)));
    }

    @Override
    public void grow(long index) {
        slices.grow(index);
    }

    @Override
    public void sweep(long index) {
        sweep.advance(index);
    }

    @Override
    public CompletableFuture<IndexTotals> totals(long index, TotalsPlan plan) {
        return totals.read(
                index,
                plan,
                max -> contract(new TotalsScan(requests, cql, index, plan, max)
                        .run(
                                slices.recent(index),
                                (entity, found) -> versions.forList(entity)
                                        .thenCompose(newest -> Futures.inTurn(
                                                        found, entry -> removeIfObsolete(entity, entry, newest))
                                                .thenApply(removed -> newest.entries())))));
    }

    @Override
    public CompletableFuture<Set<ListEntry>> of(String entity) {
        return contract(versions.forList(entity).thenApply(Newest::entries));
    }

    @Override
    public CompletableFuture<ListPage> read(
            long index, List<ListRange> ranges, boolean isDescending, String cursor, int max) {
        try {
            return read(
                    index,
                    ranges,
                    isDescending,
                    max,
                    new PageScan(requests, cql, index, ranges, isDescending, cursor, max));
        } catch (LostCursor wrong) {
            return CompletableFuture.failedFuture(wrong);
        }
    }

    private CompletableFuture<ListPage> read(
            long index, List<ListRange> ranges, boolean isDescending, int max, PageScan scan) {
        return contract(scan.run(slices.recent(index))
                .thenCompose(merge -> Requests.forEach(
                                List.copyOf(merge.page().entrySet()),
                                each -> check(ranges, each)
                                        .thenApply(extent -> extent.map(current -> Map.entry(each.getKey(), current))))
                        .thenCompose(checked -> {
                            var current = new TreeMap<Position, EntityExtent>(
                                    merge.page().comparator());
                            checked.forEach(
                                    each -> each.ifPresent(entry -> current.put(entry.getKey(), entry.getValue())));
                            return current.isEmpty() && !merge.next().isEmpty()
                                    ? read(index, ranges, isDescending, merge.next(), max)
                                    : CompletableFuture.completedFuture(ListPage.of(current, merge.next()));
                        })));
    }

    /** Returns the entity if its current entries contain the one that was found. Deletes that entry otherwise. */
    private CompletableFuture<Optional<EntityExtent>> check(
            List<ListRange> ranges, Map.Entry<Position, Candidate> found) {
        var key = found.getKey().key();
        var entity = found.getValue().entity();
        var entry = found.getValue().entry();
        return versions.forList(entity).thenApply(newest -> {
            var isListed = ranges.stream()
                    .map(range -> new ListEntry(entry.index(), range.prefix().concat(key)))
                    .anyMatch(newest.entries()::contains);
            if (isListed) return Optional.of(newest.extent());
            var unused = removeIfObsolete(entity, entry, newest);
            return Optional.empty();
        });
    }

    private CompletableFuture<Void> removeIfObsolete(String entity, ListEntry entry, Newest newest) {
        // An index build of an earlier release may have a later timestamp than an append that is running.
        var isPending = newest.versions().stream()
                .anyMatch(version -> version.revision() > newest.extent().head()
                        && version.entries().contains(entry));
        var counting = newest.counting().orElse(null);
        if (counting == null || isPending || counting.entries().contains(entry)) return Futures.done();
        return ignoringFailure(
                entity,
                versions.isProven(entity, counting)
                        .thenCompose(isProven -> isProven
                                ? remove(entity, entry, counting.time(), true)
                                : CompletableFuture.completedFuture(null)));
    }

    private static CompletableFuture<Void> all(Stream<CompletableFuture<?>> sent) {
        return CompletableFuture.allOf(sent.toArray(CompletableFuture[]::new));
    }

    private static CompletableFuture<Void> ignoringFailure(String entity, CompletableFuture<?> deletion) {
        return deletion.thenRun(() -> {}).exceptionally(failure -> {
            LOG.debug("obsolete entries of {} remain until a list finds them", entity, failure);
            return null;
        });
    }

    private static <T> CompletableFuture<T> contract(CompletableFuture<T> result) {
        return result.exceptionallyCompose(failure -> CompletableFuture.failedFuture(
                Failures.cause(failure) instanceof Rejection tooLarge ? tooLarge : RequestFailure.toContract(failure)));
    }
}
