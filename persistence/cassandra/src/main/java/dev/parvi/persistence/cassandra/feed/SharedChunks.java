package dev.parvi.persistence.cassandra.feed;

import dev.parvi.core.time.Clocks;
import dev.parvi.core.time.Moment;
import dev.parvi.entity.util.BoundedMaps;
import dev.parvi.persistence.cassandra.feed.EntityFeedReader.FeedChunk;
import dev.parvi.persistence.cassandra.feed.EntityFeedReader.Part;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * Lets the consumer workers of a node share their reads of the events in closed epochs. A shared result can be a moment old, and so lack an append
 * that was stored since. That is safe: the epoch of such an append was already closed, so the append is announced again in a later epoch, and the
 * worker gets it there. Thread-safe.
 */
final class SharedChunks {
    private static final Duration SHARED_FOR = Duration.ofSeconds(2);
    private static final int CHUNKS_MAX = 4_096;

    /** A larger chunk is shared only while it is being read. */
    private static final int KEPT_BYTES_MAX = 4 << 10;

    private final EntityFeedReader reader;
    private final Clocks clocks;
    private final Map<Part, Read> reads = BoundedMaps.lastAdded(CHUNKS_MAX);

    private record Read(Moment begun, CompletableFuture<FeedChunk> chunk) {}

    SharedChunks(EntityFeedReader reader, Clocks clocks) {
        this.reader = reader;
        this.clocks = clocks;
    }

    /**
     * Reads a chunk, or shares a recent read. Another worker may have asked with a higher maximum, so the result may have more than {@code max}
     * events.
     */
    synchronized CompletableFuture<FeedChunk> read(Part part, int max) {
        var now = clocks.now();
        var known = reads.get(part);
        if (known != null && known.begun.isWithin(SHARED_FOR, now))
            return known.chunk.thenCompose(chunk -> chunk.isWhole() ? known.chunk : reader.readChunk(part, max));
        var read = new Read(now, reader.readChunk(part, max));
        reads.put(part, read);
        return read.chunk.whenComplete((chunk, failure) -> {
            if (failure != null
                    || chunk.events().stream()
                                    .mapToLong(event -> event.record().size())
                                    .sum()
                            > KEPT_BYTES_MAX) forget(part);
        });
    }

    private synchronized void forget(Part part) {
        reads.remove(part);
    }
}
