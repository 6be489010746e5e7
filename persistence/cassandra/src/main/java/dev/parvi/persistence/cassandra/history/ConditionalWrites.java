package dev.parvi.persistence.cassandra.history;

import com.datastax.oss.driver.api.core.cql.Row;
import com.datastax.oss.driver.api.core.cql.Statement;
import dev.parvi.entity.NotServing;
import dev.parvi.entity.util.BoundedMaps;
import dev.parvi.entity.util.Futures;
import dev.parvi.persistence.cassandra.connection.Requests;
import dev.parvi.persistence.cassandra.epochs.AppendId;
import dev.parvi.persistence.cassandra.epochs.OwnWatermark;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes conditional writes, which are lightweight transactions at the end of a history. The store that made the last such write is the entity's
 * <i>owner</i>, and only the owner may append <i>plainly</i>, without a transaction. To take over an entity, this class first writes a fence, which
 * stops the current owner from acknowledging further appends. Its conditional write then decides for good whether the owner's last plain append is
 * kept. The package description explains the protocol.
 */
public final class ConditionalWrites {
    private static final Logger LOG = LoggerFactory.getLogger("dev.parvi.persistence.cassandra.ConditionalWrites");
    private static final int TRIES_MAX = 10;
    private static final long PAUSE_MILLIS = 500;
    private static final int PROVED_MAX = 1_000;

    private final Requests requests;
    private final Cql cql;
    private final Partitions partitions;
    private final Fences fences;
    private final LateAppends lateAppends;
    private final OwnWatermark watermark;
    private final WritePermit permit;

    /**
     * Before a reader gets the last plain append of a partition, further reads must prove that no takeover can discard it. This set caches the
     * appends with such a proof. Nodes read the roster and the positions of consumers again and again, and would otherwise repeat the proof each
     * time.
     */
    private final Set<AppendId> proved =
            Collections.synchronizedSet(Collections.newSetFromMap(BoundedMaps.lastUsed(PROVED_MAX)));

    public ConditionalWrites(
            Requests requests,
            Cql cql,
            Partitions partitions,
            Fences fences,
            LateAppends lateAppends,
            OwnWatermark watermark,
            WritePermit permit) {
        this.permit = permit;
        this.requests = requests;
        this.cql = cql;
        this.partitions = partitions;
        this.fences = fences;
        this.lateAppends = lateAppends;
        this.watermark = watermark;
    }

    /**
     * Fences the owner, and then sends the conditional write. Returns whether the write was applied, which is the case if the partition still has
     * the state {@code tail}.
     */
    CompletableFuture<Boolean> agree(String entity, PartitionState tail, Statement<?> change) {
        return raise(entity, tail)
                .thenCompose(raised -> permit.check(entity))
                .thenCompose(permitted -> requests.sendIf(cql.findTerm(entity, tail.bucket()), change));
    }

    /** Returns the end of the history for a caller that will append to it. This store then owns the entity, if it has events. */
    public CompletableFuture<PartitionState> recover(String entity) {
        var hold = fences.find(entity);
        if (hold == null) return takeOver(entity, 1);
        return fences.check()
                .thenCompose(checked -> fences.find(entity) == hold
                        ? CompletableFuture.completedFuture(hold.tail())
                        : takeOver(entity, 1));
    }

    /**
     * Returns the head, which may be a moment old. Another store must write a fence before it changes the entity. So if this store is the owner and
     * a recent check has found no fence, it returns the head from memory.
     */
    public CompletableFuture<Long> recentHead(String entity) {
        var checked = owns(entity) ? fences.checkRecently() : CompletableFuture.<Void>completedFuture(null);
        return checked.thenCompose(done -> {
                    var hold = fences.find(entity);
                    return hold == null ? read(entity, Long.MAX_VALUE) : CompletableFuture.completedFuture(hold.tail());
                })
                .thenApply(PartitionState::head);
    }

    /** Returns whether this store has made the last conditional write to the entity, as far as it knows. */
    public boolean owns(String entity) {
        return fences.find(entity) != null;
    }

    boolean hasAcknowledged(String entity, PartitionState tail) {
        return fences.hasAcknowledged(entity, tail.bucket(), tail.term(), tail.head());
    }

    /**
     * Returns the end of the history for a reader that needs the events up to this revision. The reader gets no event that a takeover may still
     * discard. If the reader needs the last append, this method also ensures that the feed has that append.
     */
    public CompletableFuture<PartitionState> read(String entity, long revision) {
        return partitions
                .reaching(entity, revision)
                .thenCompose(tail -> read(entity, revision, tail, 1))
                .thenCompose(tail -> revision < tail.from() || hasAcknowledged(entity, tail)
                        ? CompletableFuture.completedFuture(tail)
                        : lateAppends.beforeRead(entity, tail).thenApply(inFeed -> tail));
    }

    private CompletableFuture<PartitionState> read(String entity, long revision, PartitionState tail, int tries) {
        var last = Math.min(revision, tail.head());
        var term = tail.term();
        if (!tail.isUncertain(last)
                || fences.hasAcknowledged(entity, tail.bucket(), term, last)
                || proved.contains(tail.lastAppend(entity))) return CompletableFuture.completedFuture(tail);
        if (tries > TRIES_MAX)
            return CompletableFuture.failedFuture(new NotServing("other nodes take over " + entity + " continuously"));
        return findAdded(entity, tail)
                .thenCompose(added -> added.isEmpty()
                        ? readAgain(entity, revision, tail, true, tries)
                        : keeps(entity, tail.bucket(), term, last)
                                .thenCompose(isKept -> isKept
                                        ? onProved(entity, tail)
                                        : readAgain(entity, revision, tail, false, tries)));
    }

    private CompletableFuture<PartitionState> onProved(String entity, PartitionState tail) {
        proved.add(tail.lastAppend(entity));
        return CompletableFuture.completedFuture(tail);
    }

    /**
     * Reads the tail again. Events of the last append can seem to be missing because a takeover has rewritten them, but a takeover starts a new term.
     * If the term is unchanged, the missing events never reached a quorum and were never acknowledged, so the result leaves that append out.
     */
    private CompletableFuture<PartitionState> readAgain(
            String entity, long revision, PartitionState tail, boolean isMissing, int tries) {
        return partitions
                .fresh(entity)
                .thenCompose(fresh -> isMissing && fresh.isIn(tail.bucket(), tail.term())
                        ? CompletableFuture.completedFuture(tail.withoutLast())
                        : read(entity, revision, fresh, tries + 1));
    }

    /**
     * Returns whether plainly appended events of this term are certain to be kept. The caller must have read them from a quorum. A takeover that
     * starts from now on finds these events. A takeover that has already started may have missed them. In that case, this method waits until the
     * takeover is decided, and returns false.
     */
    public CompletableFuture<Boolean> keeps(String entity, long bucket, Term term, long revision) {
        return fences.hasAcknowledged(entity, bucket, term, revision)
                ? CompletableFuture.completedFuture(true)
                : keeps(entity, bucket, term, false);
    }

    private CompletableFuture<Boolean> keeps(String entity, long bucket, Term term, boolean hasWaited) {
        return requests.send(cql.findTerm(entity, bucket)).thenCompose(rows -> {
            var row = rows.one();
            if (row == null || !Cql.term(row).equals(term)) return CompletableFuture.completedFuture(false);
            if (row.getLong("taken") < term.number()) return CompletableFuture.completedFuture(true);
            return hasWaited
                    ? settle(entity, bucket, term).thenApply(settled -> false)
                    : requests.host().after(PAUSE_MILLIS).thenCompose(paused -> keeps(entity, bucket, term, true));
        });
    }

    /**
     * Takes over the entity, because another store has begun a takeover in this term and has not finished it. This decides whether the last append is
     * kept. The node that serves the entity takes it back with its next append.
     */
    private CompletableFuture<Void> settle(String entity, long bucket, Term term) {
        return partitions
                .fresh(entity)
                .thenCompose(tail -> tail.isIn(bucket, term) && !tail.isSealed()
                        ? takeOver(entity, tail).thenApply(after -> null)
                        : CompletableFuture.<Void>completedFuture(null));
    }

    private CompletableFuture<PartitionState> takeOver(String entity, int tries) {
        if (tries > TRIES_MAX)
            return CompletableFuture.failedFuture(new NotServing("other nodes write to " + entity + " continuously"));
        return partitions.fresh(entity).thenCompose(tail -> {
            // There are no plain appends to a missing or a sealed partition.
            if (!tail.exists() || tail.isSealed())
                return lateAppends.beforeLoad(entity, tail).thenApply(done -> tail);
            return takeOver(entity, tail)
                    .thenCompose(after -> after.isPresent()
                            ? CompletableFuture.completedFuture(after.get())
                            : takeOver(entity, tries + 1));
        });
    }

    /** Returns an empty result if another store was faster. */
    private CompletableFuture<Optional<PartitionState>> takeOver(String entity, PartitionState tail) {
        var hold = fences.begin(entity);
        return permit.check(entity)
                .thenCompose(permitted -> take(entity, tail))
                .thenCompose(taken -> findAdded(entity, tail))
                .thenCompose(added -> decide(entity, tail, added))
                .thenApply(decided -> {
                    decided.ifPresent(after -> {
                        if (!after.isSealed()) fences.move(entity, hold, after);
                        partitions.remember(entity, after);
                    });
                    return decided;
                });
    }

    /** Ensures that the owner finds a fence if it appends to this tail, and that no feed delivers events that may be discarded. */
    private CompletableFuture<Void> take(String entity, PartitionState tail) {
        // A partition without a term has no plain appends. No event can be discarded, so readers need no mark in the
        // column "taken".
        return tail.term().equals(Term.NONE)
                ? raise(entity, tail)
                : raise(entity, tail).thenCombine(requests.send(cql.take(entity, tail)), (raised, taken) -> raised);
    }

    /**
     * Commits whether the last append is kept. Returns an empty result if another store was faster.
     *
     * <p>The proof that the feed has the last append is usually the watermark of the partition's owner. This write replaces the owner, so later
     * readers cannot find that watermark. Before it keeps the append, this method therefore ensures that the feed has it.
     */
    private CompletableFuture<Optional<PartitionState>> decide(String entity, PartitionState tail, List<Row> added) {
        var after = tail.takenOver(!added.isEmpty(), fences.self());
        return (after.head() < tail.head() ? Futures.done() : lateAppends.beforeLoad(entity, tail))
                .thenCompose(inFeed ->
                        requests.sendIf(cql.findTerm(entity, tail.bucket()), cql.repeat(entity, tail, after, added)))
                .thenApply(isApplied -> {
                    if (isApplied && after.head() < tail.head())
                        LOG.info(
                                "{}: the append from revision {} on never reached a quorum and is discarded",
                                entity,
                                tail.from());
                    return isApplied ? Optional.of(after) : Optional.empty();
                });
    }

    private CompletableFuture<Void> raise(String entity, PartitionState tail) {
        return watermark
                .establish()
                .thenCompose(established -> fences.raise(entity, tail))
                .exceptionallyCompose(failure -> CompletableFuture.failedFuture(new NotServing(
                        "Cassandra did not store the fence for " + entity + ": " + failure.getMessage(), failure)));
    }

    /**
     * Returns the events of the last plain append, or none if a quorum does not have all of them. In that case, the append has not been
     * acknowledged, and will not be once the fence is written.
     */
    public CompletableFuture<List<Row>> findAdded(String entity, PartitionState tail) {
        if (!tail.cas().isPlain()) return CompletableFuture.completedFuture(List.of());
        return requests.sendForAll(cql.findAdded(entity, tail)).thenApply(rows -> {
            // If a revision was discarded and used again, a replica may still have the old event. So only rows with a
            // timestamp of this term count.
            var added = rows.stream()
                    .filter(row -> tail.isOfTerm(row.getLong("number"), row.getLong("time")))
                    .toList();
            return added.size() == tail.lastCount() ? added : List.of();
        });
    }
}
