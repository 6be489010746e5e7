package dev.parvi.persistence.cassandra.history;

import dev.parvi.entity.util.Futures;
import dev.parvi.persistence.cassandra.connection.Requests;
import dev.parvi.persistence.cassandra.epochs.Epochs;
import dev.parvi.persistence.cassandra.epochs.FeedCql;
import dev.parvi.persistence.cassandra.epochs.OwnWatermark;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongFunction;

/** Announces the appends of this store in the change feed. The {@linkplain dev.parvi.persistence.cassandra.epochs epochs} explain the protocol. */
public final class Announcements {
    private final Requests requests;
    private final FeedCql cql;
    private final Epochs epochs;
    private final OwnWatermark watermark;

    public Announcements(Requests requests, FeedCql cql, Epochs epochs, OwnWatermark watermark) {
        this.requests = requests;
        this.cql = cql;
        this.epochs = epochs;
        this.watermark = watermark;
    }

    /**
     * Announces that events are appended after this tail, and returns the state after the append. A cached epoch may be behind the epoch in which
     * another node has just stored the cause of this append. The effect would then precede its cause in the feed, and the end of an epoch would not
     * be a consistent cut. This method therefore reads the epoch anew.
     *
     * @param after returns the state after the append under an epoch
     */
    CompletableFuture<PartitionState> announce(String entity, PartitionState tail, LongFunction<PartitionState> after) {
        return epochs.read()
                .thenCompose(seen -> watermark.begin(
                        seen,
                        epoch -> after.apply(Math.max(epoch, tail.epoch())).lastAppend(entity)))
                .thenCompose(append -> {
                    // An announcement covers all later events of its epoch. If the previous append has the same epoch,
                    // no further announcement is needed.
                    var marked = append.epoch() == tail.epoch()
                            ? Futures.done()
                            : requests.send(cql.mark(append.epoch(), entity, tail.head() + 1, tail.bucket()));
                    return marked.thenApply(done -> after.apply(append.epoch()));
                });
    }

    /**
     * Returns whether the feed is certain to find an append that has just been stored. The clocks of a suspended machine stand still, so an old
     * cached epoch could seem recent. This method therefore reads the epoch anew.
     */
    CompletableFuture<Boolean> confirm(String entity, PartitionState after) {
        return epochs.read()
                .thenApply(seen -> seen.finds(after.epoch()) && watermark.confirm(after.lastAppend(entity)));
    }

    /** Records that an announced append was not sent, or that its condition has failed. */
    void withdraw(String entity, PartitionState after) {
        watermark.withdraw(after.lastAppend(entity));
    }
}
