package dev.parvi.http.server;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.IntConsumer;

/**
 * The responses of one connection that are in memory, between the HTTP layer and the socket. TLS lies in between: it takes several responses at
 * once on another thread, and keeps each until its last part is encrypted. Thread-safe.
 */
final class UnreadResponses {
    private final IntConsumer onChange;
    private final Queue<Integer> sizes = new ArrayDeque<>();
    /** The part of the oldest response that the socket has taken, less what TLS has added so far. */
    private long sentBytes;

    private boolean hasEnded;
    private volatile int bytes;
    private volatile long sinceNanos;

    /** @param onChange receives each change of {@link #bytes()}, outside of any lock */
    UnreadResponses(IntConsumer onChange) {
        this.onChange = onChange;
        this.sinceNanos = System.nanoTime();
    }

    void add(int size) {
        synchronized (this) {
            if (hasEnded || size == 0) return;
            if (sizes.isEmpty()) sinceNanos = System.nanoTime();
            sizes.add(size);
            bytes += size;
        }
        onChange.accept(size);
    }

    /** A response of this size was sent or dropped, in any order. */
    void remove(int size) {
        synchronized (this) {
            if (!sizes.remove(size)) return;
            sinceNanos = System.nanoTime();
            bytes -= size;
        }
        onChange.accept(-size);
    }

    void onSent(int size) {
        int released = 0;
        synchronized (this) {
            sentBytes += size;
            while (!sizes.isEmpty() && sizes.element() + released <= sentBytes) released += sizes.remove();
            sentBytes -= released;
            if (released == 0) return;
            sinceNanos = System.nanoTime();
            bytes -= released;
        }
        onChange.accept(-released);
    }

    /** The responses will not be sent. */
    void end() {
        synchronized (this) {
            hasEnded = true;
        }
        onSent(Integer.MAX_VALUE);
    }

    int bytes() {
        return bytes;
    }

    /** Returns the time since a response last began to wait or was sent. */
    long nanos(long nowNanos) {
        return Math.max(0, nowNanos - sinceNanos);
    }
}
