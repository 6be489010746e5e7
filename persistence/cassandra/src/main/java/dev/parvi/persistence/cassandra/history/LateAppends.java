package dev.parvi.persistence.cassandra.history;

import dev.parvi.core.logs.DataKind;
import dev.parvi.entity.NotServing;
import dev.parvi.entity.util.BoundedMaps;
import dev.parvi.entity.util.Futures;
import dev.parvi.persistence.cassandra.connection.Requests;
import dev.parvi.persistence.cassandra.connection.Requests.RequestFailure;
import dev.parvi.persistence.cassandra.epochs.AppendId;
import dev.parvi.persistence.cassandra.epochs.Epochs;
import dev.parvi.persistence.cassandra.epochs.FeedCql;
import dev.parvi.persistence.cassandra.epochs.Watermark;
import dev.parvi.persistence.cassandra.epochs.Watermarks;
import java.util.Collections;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Ensures that the change feed has the last append of a partition before a load or a read returns that append. An append is announced under an epoch,
 * a numbered period of the feed, before it is stored. A slow append may be stored only after the readers of the feed have passed that epoch. Its
 * writer then announces it again, but may fail before it can do so. This class therefore announces the append again, unless there is a <i>proof</i>
 * that the feed finds it. The package on {@linkplain dev.parvi.persistence.cassandra.epochs epochs} lists the proofs. Thread-safe.
 */
public final class LateAppends {
    private static final int TRIES_MAX = 5;
    private static final int PROVEN_MAX = 10_000;

    private final Requests requests;
    private final FeedCql cql;
    private final Epochs epochs;
    private final Watermarks watermarks;
    private final Partitions partitions;
    private final AppendTimings timings;

    /**
     * Caches the appends whose proof has needed reads, because all consumers ask for the same appends. An append whose only proof is that its epoch
     * is still open is not cached. That proof ends when the epoch closes, and the next reader must then find or store a lasting proof. A cached entry
     * would skip that step, and a load could announce the append again months later.
     */
    private final Set<AppendId> proven =
            Collections.synchronizedSet(Collections.newSetFromMap(BoundedMaps.lastAdded(PROVEN_MAX)));

    public LateAppends(
            Requests requests,
            FeedCql cql,
            Epochs epochs,
            Watermarks watermarks,
            Partitions partitions,
            AppendTimings timings) {
        this.timings = timings;
        this.requests = requests;
        this.cql = cql;
        this.epochs = epochs;
        this.watermarks = watermarks;
        this.partitions = partitions;
    }

    /**
     * Ensures that the feed has the last append before this store becomes the owner. The append must be committed, or have been found at a quorum.
     */
    CompletableFuture<Void> beforeLoad(String entity, PartitionState tail) {
        return ensure(entity, tail, true);
    }

    /**
     * Ensures that the feed has the last append before a reader gets it. There are two exceptions.
     *
     * <p>If the append's owner has no watermark, there is often no proof. Announcing all such appends would make one pass over the store repeat an
     * event of each such entity, so this method does not announce them. And a Cassandra role that may only read cannot announce anything, so it
     * leaves that to the nodes.
     */
    public CompletableFuture<Void> beforeRead(String entity, PartitionState tail) {
        if (!tail.endsWithAppend()) return Futures.done();
        return ensure(entity, tail, false)
                .exceptionallyCompose(failure ->
                        RequestFailure.isReadOnly(failure) ? Futures.done() : CompletableFuture.failedFuture(failure));
    }

    /**
     * Returns whether readers of the feed need the last append. They do not need deleted events, or logs that belong to one store, such as the
     * roster.
     */
    static boolean isNeeded(String entity, PartitionState tail) {
        return tail.lastCount() > 0
                && tail.head() > tail.deleted()
                && DataKind.of(entity).copy() == DataKind.Copy.ENTRIES;
    }

    private CompletableFuture<Void> ensure(String entity, PartitionState tail, boolean isLoad) {
        if (!isNeeded(entity, tail)) return Futures.done();
        var append = tail.lastAppend(entity);
        // The owner's watermark must reach the epoch of the append only if there is no other proof, such as an epoch
        // that is still open. If there is another proof, this asks for epoch 0. Any cached watermark reaches that
        // epoch, which saves a read.
        var found = epochs.recent()
                .thenCompose(seen -> watermarks.reaching(
                        append.owner(),
                        !tail.endsWithAppend() || seen.finds(append.epoch()) || proven.contains(append)
                                ? 0
                                : append.epoch()));
        return found.thenCompose(known -> {
            // An owner with a watermark ensures that the feed has the last append before it makes a write of another
            // kind, such as a takeover. So if the partition's last write was not an append, the last append needs no
            // further proof.
            boolean isSettled = known.map(watermark -> !tail.endsWithAppend() || watermark.covers(append.epoch()))
                    .orElse(!isLoad);
            if (isSettled || proven.contains(append)) return Futures.done();
            return epochs.read()
                    .thenCompose(seen -> seen.finds(append.epoch())
                            ? Futures.done()
                            : announceUnlessProven(append, tail, seen, 1).thenRun(() -> proven.add(append)));
        });
    }

    /**
     * Announces the append in the current epoch of {@code seen}, unless it has a proof.
     *
     * <p>This process may pause after it has found no proof, while another node announces the append. The caller must therefore read {@code seen}
     * before this method looks for proofs. A delayed announcement then goes into an old epoch that readers have already passed, and so does not
     * repeat the event.
     */
    private CompletableFuture<Void> announceUnlessProven(
            AppendId append, PartitionState tail, Epochs.Seen seen, int tries) {
        if (tries > TRIES_MAX)
            return CompletableFuture.failedFuture(
                    new NotServing("Cassandra is too slow to announce " + append.entity() + " in the change feed"));
        return watermarks
                .reaching(append.owner(), append.epoch())
                .thenCompose(watermark -> isProven(append, tail, watermark).thenCompose(isProven -> {
                    if (isProven) return Futures.done();
                    var mark = watermark.isPresent()
                            ? cql.markAgain(seen.current(), append.entity(), tail.from(), tail.lastBucket())
                            : cql.markWithoutWatermark(seen.current(), append, tail.from(), tail.lastBucket());
                    return requests.send(mark)
                            .thenCompose(marked -> epochs.read())
                            .thenCompose(later -> later.finds(seen.current())
                                    ? watermarks.noteAnnounced(append)
                                    : announceUnlessProven(append, tail, later, tries + 1));
                }));
    }

    private CompletableFuture<Boolean> isProven(AppendId append, PartitionState tail, Optional<Watermark> watermark) {
        var passed = watermark.filter(found -> found.epoch() >= append.epoch());
        var byOwner = watermark.isPresent()
                ? CompletableFuture.completedFuture(watermark.get().covers(append.epoch()))
                : timings.judge(append.entity(), tail).thenApply(AppendTimings.Timing.IN_TIME::equals);
        var byNote = or(
                byOwner,
                () -> watermarks
                        .noteOn(append)
                        .thenApply(note -> note == Watermarks.Note.ANNOUNCED
                                || note == Watermarks.Note.NONE && passed.isPresent()));
        return or(byNote, () -> partitions.at(append.entity(), tail.bucket()).thenApply(now -> now.isNewerThan(tail)));
    }

    private static CompletableFuture<Boolean> or(
            CompletableFuture<Boolean> first, Supplier<CompletableFuture<Boolean>> second) {
        return first.thenCompose(holds -> holds ? first : second.get());
    }
}
