package dev.parvi.persistence.cassandra;

import dev.parvi.entity.OutcomeUnknown;
import dev.parvi.entity.util.Failures;
import dev.parvi.persistence.EventStore.Slices;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Ensures that the change feed finds every append. An entity is announced in an epoch before events are appended to it. An append is
 * acknowledged only when it is certain that no reader has read the announcements of that epoch without finding it.
 */
final class Announcements {
    /** Limits the size of a partition of announcements if no reader of the feed advances the epoch. */
    private static final long MARKS_MAX = 100_000;

    private static final long PAUSE_MILLIS = 100;

    private final Requests requests;
    private final FeedCql cql;
    private final Epochs epochs;
    private final CassandraSettings settings;
    private final AtomicLong marks = new AtomicLong();
    private final Queue<Settling> unsettled = new ConcurrentLinkedQueue<>();

    /** By entity, the announcements that {@link #settle} is repeating. */
    private final Map<String, CompletableFuture<Void>> repeated = new ConcurrentHashMap<>();

    Announcements(Requests requests, FeedCql cql, Epochs epochs, CassandraSettings settings) {
        this.requests = requests;
        this.cql = cql;
        this.epochs = epochs;
        this.settings = settings;
        epochs.listen(this::settle);
    }

    /**
     * Announces that events are appended to the entity after this tail. Returns the epoch under which the append must be stored. The epoch is read
     * anew: with a recent one, an effect could get an earlier epoch than its cause on another node, and the end of an epoch would be no cut.
     */
    CompletableFuture<Long> announce(String entity, PartitionState tail) {
        return epochs.read().thenCompose(seen -> afterRepeated(entity, seen)).thenCompose(seen -> {
            // Events that other nodes stored under a later epoch are already announced there, and the epochs of a
            // history only grow.
            if (tail.epoch() >= seen.current()) return CompletableFuture.completedFuture(tail.epoch());
            return mark(seen, entity, tail.firstUnannounced(), tail.unannouncedBucket());
        });
    }

    /** The announcements of an entity are stored in the order of its events, or {@link Feed#next} would pass one. */
    private CompletableFuture<Epochs.Seen> afterRepeated(String entity, Epochs.Seen seen) {
        var running = repeated.get(entity);
        return running == null ? CompletableFuture.completedFuture(seen) : running.thenCompose(done -> epochs.read());
    }

    /**
     * Completes when the feed is certain to deliver the events that were stored from this revision on.
     *
     * @param epoch the epoch in which they were announced, 0 if it is unknown
     */
    CompletableFuture<Void> confirm(String entity, long revision, long bucket, long epoch) {
        return confirm(new Stored(entity, revision, bucket), epoch, System.nanoTime());
    }

    private CompletableFuture<Void> confirm(Stored stored, long epoch, long since) {
        return epochs.recent()
                .thenCompose(seen -> seen.finds(epoch)
                        ? CompletableFuture.completedFuture(0L)
                        : mark(seen, stored.entity, stored.revision, stored.bucket))
                .handle((next, failure) -> {
                    if (failure == null && next == 0) {
                        unsettled.add(new Settling(stored, epoch, epochs.nanoTime()));
                        return CompletableFuture.<Void>completedFuture(null);
                    }
                    if (System.nanoTime() - since > settings.resolveTimeout().toNanos())
                        return CompletableFuture.<Void>failedFuture(unconfirmed(stored, failure));
                    if (failure == null) return confirm(stored, next, since);
                    return Requests.after(PAUSE_MILLIS).thenCompose(paused -> confirm(stored, epoch, since));
                })
                .thenCompose(next -> next);
    }

    /**
     * Checks acknowledged appends again, with an epoch that was read after they were stored. Both clocks may have stopped with the process,
     * so that an outdated epoch was considered recent. In that case, the entity is announced again, although the caller already has its
     * response.
     */
    private void settle(Epochs.Seen seen) {
        for (var next = unsettled.peek();
                next != null && next.storedNanos < seen.begun().nanos();
                next = unsettled.peek()) {
            unsettled.remove(next);
            if (seen.finds(next.epoch)) continue;
            var entity = next.stored.entity;
            var confirmed = confirm(next.stored, next.epoch, System.nanoTime()).exceptionally(failure -> null);
            var all = repeated.merge(entity, confirmed, (earlier, later) -> CompletableFuture.allOf(earlier, later));
            var unused = all.thenRun(() -> repeated.remove(entity, all));
        }
    }

    private CompletableFuture<Long> mark(Epochs.Seen seen, String entity, long revision, long bucket) {
        if (marks.incrementAndGet() % MARKS_MAX == 0) epochs.move(seen, settings.feedEpochsKept());
        return requests.send(cql.mark(seen.current(), Slices.of(entity), entity, revision, bucket))
                .thenApply(marked -> seen.current());
    }

    private static OutcomeUnknown unconfirmed(Stored stored, @Nullable Throwable failure) {
        var message = stored.entity + " is stored from revision " + stored.revision
                + " on, but Cassandra has not confirmed that the change feed will deliver it";
        return failure == null ? new OutcomeUnknown(message) : new OutcomeUnknown(message, Failures.cause(failure));
    }

    private record Stored(String entity, long revision, long bucket) {}

    /** An acknowledged append, and a time by which it was stored. */
    private record Settling(Stored stored, long epoch, long storedNanos) {}
}
