package dev.parvi.persistence.cassandra.history;

import dev.parvi.entity.util.Futures;
import dev.parvi.persistence.cassandra.connection.Requests;
import dev.parvi.persistence.cassandra.epochs.Epochs;
import dev.parvi.persistence.cassandra.epochs.FeedCql;
import dev.parvi.persistence.cassandra.epochs.OwnWatermark;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongFunction;

/**
 * Announces the appends of this store in the change feed. The feed is divided into numbered periods, the <i>epochs</i>. Before an append, this class
 * writes an <i>announcement</i>: a row under the current epoch that names the entity, so that readers of the feed find its events. The package on
 * {@linkplain dev.parvi.persistence.cassandra.epochs epochs} explains the protocol.
 */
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
     * Announces that events are appended after this tail, and returns the state after the append.
     *
     * <p>This append may be the effect of an event that another node has just stored. With a cached epoch, the append could get an earlier epoch than
     * that event, and the feed would deliver the effect before its cause. This method therefore reads the current epoch from Cassandra.
     *
     * @param after computes the state of the partition after the append, given the epoch of the append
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
     * Returns whether the feed is certain to find an append that has just been stored. That requires the epoch of the append to be still open. The
     * clocks of a suspended machine stand still, so an old cached epoch could seem recent. This method therefore reads the current epoch from
     * Cassandra.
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
