package dev.parvi.persistence.sql;

import dev.parvi.tasks.Daemons;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Hands out the holders of connections to as many threads. While any holder has a connection, the threads share those, and the others connect in the
 * background. A server that is short of connections thus makes the store slower, and fails nothing. Thread-safe.
 */
public final class ConnectionPool<H extends ConnectionPool.Holder> {
    private static final Logger LOG = LoggerFactory.getLogger(ConnectionPool.class);
    private static final Duration PAUSE = Duration.ofSeconds(1);

    /** A connection that was given up stays free for this long. */
    private static final Duration YIELDED_FOR = Duration.ofSeconds(10);

    private final int size;
    private final Runnable onStarved;
    private final Queue<H> idle = new ArrayDeque<>();
    private final Queue<H> unconnected = new ArrayDeque<>();

    /** The holders that had a connection when they were last returned. */
    private final Set<H> working = new HashSet<>();

    private long nextConnectAt = System.nanoTime();
    private boolean isConnecting;
    private boolean isShort;
    private boolean yields;
    private boolean isClosed;

    /** Holds one connection, which is replaced after a failure. Used by one thread at a time. */
    public interface Holder {
        /** Opens a connection unless it has one that works. */
        void connect() throws SQLException;

        boolean isConnected();

        void disconnect();
    }

    /** @param onStarved runs when no holder has a connection, and none can be opened */
    public ConnectionPool(List<? extends H> holders, Runnable onStarved) {
        this.size = holders.size();
        this.onStarved = onStarved;
        holders.forEach(this::give);
    }

    /** Returns a holder, which lacks a connection only if the server is not available. */
    public H take() {
        var begun = System.nanoTime();
        for (var tries = 1; ; tries++) {
            var holder = next();
            if (failureOf(holder) == null) return holder;
            if (!hasOtherThan(holder)) onStarved.run();
            if (!hasOtherThan(holder) || tries == size || System.nanoTime() - begun > PAUSE.toNanos()) return holder;
            give(holder);
        }
    }

    public synchronized void give(H holder) {
        if (isClosed || yields && working.size() > 1) holder.disconnect();
        yields = false;
        if (holder.isConnected()) working.add(holder);
        else working.remove(holder);
        (holder.isConnected() ? idle : unconnected).add(holder);
        notifyAll();
    }

    /** Closes a connection that it can do without, so that another pool may get it. */
    public synchronized void yieldOne() {
        nextConnectAt = System.nanoTime() + YIELDED_FOR.toNanos();
        yields = true;
        if (!idle.isEmpty()) give(idle.remove());
    }

    public synchronized void close() {
        isClosed = true;
        idle.forEach(Holder::disconnect);
    }

    private synchronized boolean hasOtherThan(H holder) {
        return working.size() > (working.contains(holder) ? 1 : 0);
    }

    /** A failed read or write ends within its time limit, and so does this wait. */
    private synchronized H next() {
        while (true) {
            if (working.isEmpty() && !unconnected.isEmpty()) {
                nextConnectAt = System.nanoTime();
                return unconnected.remove();
            }
            if (!unconnected.isEmpty() && !isConnecting && System.nanoTime() - nextConnectAt >= 0) {
                var holder = unconnected.remove();
                isConnecting = true;
                Daemons.of("parvi-store-connector", () -> onConnected(holder, failureOf(holder)))
                        .start();
            }
            if (!idle.isEmpty()) return idle.remove();
            try {
                wait(PAUSE.toMillis());
            } catch (InterruptedException ignored) {
                LOG.debug("a thread of the store ends only when its work is done");
            }
        }
    }

    private synchronized void onConnected(H holder, @Nullable Throwable failure) {
        isConnecting = false;
        give(holder);
        if (failure != null && System.nanoTime() + PAUSE.toNanos() - nextConnectAt > 0)
            nextConnectAt = System.nanoTime() + PAUSE.toNanos();
        if (failure != null && !isShort && !working.isEmpty())
            LOG.warn(
                    "the store has only {} of {} connections of one kind: {}",
                    working.size(),
                    size,
                    failure.getMessage());
        isShort = failure != null;
    }

    private static @Nullable Throwable failureOf(Holder holder) {
        try {
            holder.connect();
            return null;
        } catch (SQLException | RuntimeException | Error failure) {
            holder.disconnect();
            return failure;
        }
    }
}
