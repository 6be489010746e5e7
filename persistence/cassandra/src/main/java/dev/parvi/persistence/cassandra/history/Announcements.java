package dev.parvi.persistence.cassandra.history;

import dev.parvi.entity.OutcomeUnknown;
import dev.parvi.entity.util.Failures;
import dev.parvi.persistence.EventStore.Slices;
import dev.parvi.persistence.cassandra.connection.CassandraSettings;
import dev.parvi.persistence.cassandra.connection.Requests;
import dev.parvi.persistence.cassandra.epochs.Epochs;
import dev.parvi.persistence.cassandra.epochs.FeedCql;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Ensures that the change feed finds every append. An entity is announced in an epoch before events are appended to it. An append is
 * acknowledged only when it is certain that no reader has read the announcements of that epoch without finding it.
 */
public final class Announcements {
    /** Limits the size of a partition of announcements if no reader of the feed advances the epoch. */
    private static final long MARKS_MAX = 100_000;

    private static final long PAUSE_MILLIS = 100;

    private final Requests requests;
    private final FeedCql cql;
    private final Epochs epochs;
    private final CassandraSettings settings;
    private final AtomicLong marks = new AtomicLong();

    public Announcements(Requests requests, FeedCql cql, Epochs epochs, CassandraSettings settings) {
        this.requests = requests;
        this.cql = cql;
        this.epochs = epochs;
        this.settings = settings;
    }

    /**
     * Announces that events are appended to the entity after this tail. Returns the epoch under which the append must be stored. The epoch is read
     * anew: with a recent one, an effect could get an earlier epoch than its cause on another node, and the end of an epoch would be no cut.
     */
    CompletableFuture<Long> announce(String entity, PartitionState tail) {
        return epochs.read().thenCompose(seen -> {
            // Events that other nodes stored under a later epoch are already announced there, and the epochs of a
            // history only grow.
            if (tail.epoch() >= seen.current()) return CompletableFuture.completedFuture(tail.epoch());
            return mark(seen, entity, tail.firstUnannounced(), tail.unannouncedBucket());
        });
    }

    /**
     * Completes when the feed is certain to deliver the events that were stored from this revision on. The epoch is read anew here too:
     * the clocks of a suspended machine would let an old one seem recent, and a later announcement could follow the effects of the append.
     *
     * @param epoch the epoch in which they were announced, 0 if it is unknown
     */
    CompletableFuture<Void> confirm(String entity, long revision, long bucket, long epoch) {
        return confirm(
                new Stored(entity, revision, bucket), epoch, requests.host().nanos());
    }

    private CompletableFuture<Void> confirm(Stored stored, long epoch, long since) {
        return epochs.read()
                .thenCompose(seen -> seen.finds(epoch)
                        ? CompletableFuture.completedFuture(0L)
                        : mark(seen, stored.entity, stored.revision, stored.bucket))
                .handle((next, failure) -> {
                    if (failure == null && next == 0) return CompletableFuture.<Void>completedFuture(null);
                    if (requests.host().nanos() - since
                            > settings.resolveTimeout().toNanos())
                        return CompletableFuture.<Void>failedFuture(unconfirmed(stored, failure));
                    if (failure == null) return confirm(stored, next, since);
                    return requests.host().after(PAUSE_MILLIS).thenCompose(paused -> confirm(stored, epoch, since));
                })
                .thenCompose(next -> next);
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
}
