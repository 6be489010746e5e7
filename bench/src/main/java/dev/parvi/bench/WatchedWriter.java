package dev.parvi.bench;

import com.typesafe.config.Config;
import dev.parvi.persistence.EventStore;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Reads the feed beside a writer, like the consumer of another type. Without a reader, epochs last long, and most appends need no announcement. */
final class WatchedWriter implements MeasuredWriter {
    private static final long POLL_NANOS = Duration.ofMillis(100).toNanos();

    private final MeasuredWriter writer;
    private final EventStore store;
    private CompletableFuture<String> cursor;
    private long polledNanos = System.nanoTime();

    WatchedWriter(Function<Config, MeasuredWriter> writer, Config config) {
        this.writer = writer.apply(config);
        this.store = EventStore.open(config);
        this.cursor = store.recentCursor();
    }

    @Override
    public CompletableFuture<?> write(String entity, long revision) {
        poll();
        return writer.write(entity, revision);
    }

    /** Only writes cause reads, so that the turns of other writers are not disturbed. */
    private synchronized void poll() {
        if (!cursor.isDone() || System.nanoTime() - polledNanos < POLL_NANOS) return;
        polledNanos = System.nanoTime();
        cursor = cursor.thenCompose(at -> store.feed(EventStore.Slices.ALL, "other/", at, 500))
                .thenApply(page -> page.next());
    }

    /** Fails if a read has failed, because the later appends were too cheap then. */
    @Override
    public synchronized void close() {
        try (writer;
                store) {
            cursor.join();
        }
    }
}
