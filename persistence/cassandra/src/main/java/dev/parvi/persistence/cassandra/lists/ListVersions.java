package dev.parvi.persistence.cassandra.lists;

import dev.parvi.core.lists.ListEntry;
import dev.parvi.entity.util.Failures;
import dev.parvi.persistence.DamagedRecord;
import dev.parvi.persistence.EntityListing.EntityExtent;
import dev.parvi.persistence.EventStore.StoredEvent;
import dev.parvi.persistence.cassandra.connection.Requests;
import dev.parvi.persistence.cassandra.history.ConditionalWrites;
import dev.parvi.persistence.cassandra.history.Histories;
import dev.parvi.persistence.cassandra.history.RecentEntities;
import dev.parvi.persistence.cassandra.lists.ListCql.Version;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Finds the version of an entity that counts: the newest one whose event was stored by the same writer. Others belong to appends that are
 * running or were fenced.
 *
 * <p>The deleted versions of an entity follow its live ones, so a read with a limit ends before them. It must find as many rows as it asks
 * for. A replaced version therefore remains, without its entries, until the next one is replaced too.
 */
public final class ListVersions {
    private final Requests requests;
    private final ListCql cql;
    private final ConditionalWrites conditionalWrites;
    private final Histories histories;

    /** Saves the read of an event for the entities to which this store appends. */
    private final RecentEntities<Acknowledged> acknowledged;

    /** @param entitiesMax of each type */
    public ListVersions(
            Requests requests, ListCql cql, ConditionalWrites conditionalWrites, Histories histories, int entitiesMax) {
        this.acknowledged = new RecentEntities<>(entitiesMax);
        this.requests = requests;
        this.cql = cql;
        this.conditionalWrites = conditionalWrites;
        this.histories = histories;
    }

    /** Finds the version that counts, and the current head. */
    CompletableFuture<Newest> forList(String entity) {
        return find(entity, 1, true);
    }

    /** Also finds the version that was replaced last, and the current head. */
    CompletableFuture<Newest> forReplacement(String entity) {
        return find(entity, 2, true);
    }

    /** Also finds the version that was replaced last. The head may be outdated. */
    CompletableFuture<Newest> forAppend(String entity) {
        return find(entity, 2, false);
    }

    synchronized void onAppended(String entity, Version version) {
        acknowledged.put(entity, new Acknowledged(version.revision(), version.writer()));
    }

    private synchronized boolean isAcknowledged(String entity, Version version) {
        return new Acknowledged(version.revision(), version.writer()).equals(acknowledged.get(entity));
    }

    /** Each attempt begins with the newest version, and reads the head afterwards, because an append deletes earlier versions. */
    private CompletableFuture<Newest> find(String entity, int max, boolean needsHead) {
        return requests.sendForAll(cql.findVersions(entity, max)).thenCompose(rows -> {
            var versions = rows.stream().map(Version::of).toList();
            if (versions.isEmpty() && !needsHead)
                return CompletableFuture.completedFuture(new Newest(new EntityExtent(entity, 0, 0), versions, null));
            return conditionalWrites
                    .read(entity, needsHead ? Long.MAX_VALUE : versions.get(0).revision())
                    .thenCompose(tail -> firstKept(entity, versions, tail.head())
                            .thenCompose(counting -> counting.isEmpty() && versions.size() == max
                                    ? find(entity, max + Math.max(1, max / 2), needsHead)
                                    : CompletableFuture.completedFuture(new Newest(
                                            new EntityExtent(entity, tail.head(), tail.deleted()),
                                            versions,
                                            counting.orElse(null)))));
        });
    }

    private CompletableFuture<Optional<Version>> firstKept(String entity, List<Version> versions, long head) {
        var stored = versions.stream().filter(each -> each.revision() <= head).toList();
        if (stored.isEmpty()) return CompletableFuture.completedFuture(Optional.empty());
        var first = stored.get(0);
        if (isAcknowledged(entity, first)) return CompletableFuture.completedFuture(Optional.of(first));
        return writer(entity, first.revision())
                .thenCompose(writer -> writer.isEmpty()
                        ? CompletableFuture.completedFuture(Optional.of(first))
                        : stored.stream()
                                .filter(each -> each.isOf(first.revision(), writer.get()))
                                .findAny()
                                .map(kept -> CompletableFuture.completedFuture(Optional.of(kept)))
                                .orElseGet(() -> firstKept(entity, stored, first.revision() - 1)));
    }

    /** Returns the writer of an event, or an empty result if the event was deleted or is damaged. */
    CompletableFuture<Optional<String>> writer(String entity, long revision) {
        return storedWriter(entity, revision)
                .exceptionallyCompose(failure -> Failures.cause(failure) instanceof DamagedRecord
                        ? CompletableFuture.completedFuture(Optional.empty())
                        : CompletableFuture.failedFuture(failure));
    }

    /** Fails if the event is damaged: its version was then a guess, and may be that of a fenced append. */
    CompletableFuture<Boolean> isProven(String entity, Version version) {
        return storedWriter(entity, version.revision())
                .thenApply(writer -> writer.map(version.writer()::equals).orElse(true));
    }

    private CompletableFuture<Optional<String>> storedWriter(String entity, long revision) {
        var found = new ArrayList<StoredEvent>(1);
        return histories
                .replay(entity, revision, revision, 1, found::add)
                .thenApply(done -> found.stream().map(StoredEvent::writer).findFirst());
    }

    /**
     * The newest versions of an entity.
     *
     * @param versions newest first, at least down to the one that counts
     */
    record Newest(
            EntityExtent extent,
            List<Version> versions,
            @Nullable Version kept) {
        Optional<Version> counting() {
            return Optional.ofNullable(kept);
        }

        Set<ListEntry> entries() {
            return counting().map(Version::entries).orElse(Set.of());
        }

        /** Returns the versions without those of appends that may still be running. */
        List<Version> settled() {
            return versions.stream()
                    .filter(version -> version.revision() <= extent.head())
                    .toList();
        }
    }

    private record Acknowledged(long revision, String writer) {}
}
