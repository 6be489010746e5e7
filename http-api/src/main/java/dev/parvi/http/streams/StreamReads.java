package dev.parvi.http.streams;

import dev.parvi.entity.util.Futures;
import dev.parvi.http.admission.ReadQueue;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** The reads of one stream, which end with it. Thread-safe. */
final class StreamReads {
    private final ReadQueue queue;
    private volatile CompletableFuture<?> awaited = Futures.done();
    private volatile boolean isClosed;

    StreamReads(ReadQueue queue) {
        this.queue = queue;
    }

    <T> CompletableFuture<T> run(Supplier<CompletableFuture<T>> read) {
        return queue.run(() -> isClosed ? CompletableFuture.failedFuture(new CancellationException()) : read.get());
    }

    /** The callback of this future refers to all stages of the connection, and so keeps their unsent data in memory until it has run. */
    <T> CompletableFuture<T> cancelAtClose(CompletableFuture<T> next) {
        awaited = next;
        if (isClosed) next.cancel(false);
        return next;
    }

    void close() {
        isClosed = true;
        awaited.cancel(false);
    }
}
