package dev.parvi.persistence.sql;

import dev.parvi.entity.NotServing;
import dev.parvi.tasks.Daemons;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The reader threads of an SQL store behind a bounded queue.
 *
 * @param <R> the queries on one connection
 */
public final class ReaderPool<R> implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ReaderPool.class);

    private final ConnectionPool<Reader<R>> connections;
    private final ThreadPoolExecutor threads;

    /** Starts one thread for each reader. */
    public ReaderPool(List<? extends Reader<R>> readers, int queueMax) {
        this(readers, queueMax, () -> {});
    }

    /** @param onStarved as in {@link ConnectionPool} */
    public ReaderPool(List<? extends Reader<R>> readers, int queueMax, Runnable onStarved) {
        this.connections = new ConnectionPool<>(readers, onStarved);
        var names = new AtomicInteger();
        this.threads = new ThreadPoolExecutor(
                readers.size(),
                readers.size(),
                0,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(queueMax),
                work -> Daemons.of("parvi-store-reader-" + names.incrementAndGet(), work));
    }

    public <T> CompletableFuture<T> read(Query<R, T> query) {
        var future = new CompletableFuture<T>();
        try {
            threads.execute(() -> run(query, future));
        } catch (RejectedExecutionException full) {
            future.completeExceptionally(new NotServing(
                    threads.isShutdown() ? "the store is closed" : "too many reads wait for the store", full));
        }
        return future;
    }

    public void yieldConnection() {
        connections.yieldOne();
    }

    /** Refuses new reads. */
    public void stop() {
        threads.shutdown();
    }

    /** Waits for the accepted reads, up to a time limit. */
    @Override
    public void close() {
        stop();
        if (!StoreThreads.await(threads)) LOG.warn("the store was closed before some reads were answered");
        connections.close();
    }

    private <T> void run(Query<R, T> query, CompletableFuture<T> future) {
        var reader = connections.take();
        try {
            reader.release(answer(query, reader.connected(), future), future);
        } catch (SQLException failure) {
            reader.disconnect();
            future.completeExceptionally(new NotServing(reader.sentence(failure), failure));
        } catch (RuntimeException | Error failure) {
            future.completeExceptionally(failure);
        } finally {
            connections.give(reader);
        }
    }

    /** Runs the query, and returns what completes the future. A refusal, such as that of a cursor, depends on the data like a result. */
    private <T> Runnable answer(Query<R, T> query, R reads, CompletableFuture<T> future) throws SQLException {
        try {
            var result = query.of(reads);
            return () -> future.complete(result);
        } catch (RuntimeException refusal) {
            return () -> future.completeExceptionally(refusal);
        }
    }

    /** A query of a reader. */
    @FunctionalInterface
    public interface Query<R, T> {
        @Nullable
        T of(R reads) throws SQLException;
    }

    /** The defaults are for a file, which has no shortage of connections. */
    public interface Reader<R> extends ConnectionPool.Holder {
        @Override
        default void connect() throws SQLException {}

        @Override
        default boolean isConnected() {
            return true;
        }

        /** Returns the queries on a working connection, and opens one if there is none. */
        R connected() throws SQLException;

        /** Runs the answer to a read as soon as the data that it has seen can no longer be lost, or fails its future. */
        default void release(Runnable answer, CompletableFuture<?> future) throws SQLException {
            answer.run();
        }

        /** Describes the failure of a read in one sentence. */
        String sentence(SQLException failure);
    }
}
