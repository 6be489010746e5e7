package dev.parvi.http.admission;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * Limits the number of running requests, with a short queue in front. A refusal costs nearly as much as a response, and a client that is
 * refused immediately sends its next request immediately, so a short wait slows it down. The newest request is served first: under lasting
 * overload, most requests are then served early and the others are refused in time, instead of all being served late.
 */
final class RequestLimiter {
    private final int requestsMax;
    private final int queueMax;
    private final long queueNanos;
    private final AdaptiveLimit limit;
    private final Executor executor;
    private final ArrayDeque<Waiting> queue = new ArrayDeque<>();
    private int requests;
    private int running;

    RequestLimiter(AdmissionSettings settings, AdaptiveLimit limit, Executor executor) {
        this.requestsMax = settings.requestsMax() + settings.queueMax();
        this.queueMax = settings.queueMax();
        this.queueNanos = settings.queueWait().toNanos();
        this.limit = limit;
        this.executor = executor;
    }

    /**
     * Starts the request now in the caller's thread, or later in another one. Returns false if neither a slot nor a place in the queue is
     * available.
     */
    boolean enter(boolean isTimed, long nowNanos, Duration maxWait, Consumer<Permit> onPermit, Runnable onRefused) {
        synchronized (this) {
            if (!hasCapacity()) return false;
            requests++;
            if (running >= limit.get()) {
                var endNanos = nowNanos + Math.min(queueNanos, maxWait.toNanos());
                queue.addLast(new Waiting(isTimed, endNanos, onPermit, onRefused));
                return true;
            }
            running++;
        }
        onPermit.accept(new Permit(this, isTimed, nowNanos));
        return true;
    }

    synchronized boolean hasQueue() {
        return !queue.isEmpty();
    }

    synchronized boolean hasCapacity() {
        return requests < requestsMax && (running < limit.get() || queue.size() < queueMax);
    }

    /** Refuses requests that have waited too long. */
    void sweep(long nowNanos) {
        var over = new ArrayList<Waiting>();
        synchronized (this) {
            for (var waiting : queue) if (nowNanos - waiting.endNanos >= 0) over.add(waiting);
            queue.removeAll(over);
            requests -= over.size();
        }
        over.forEach(waiting -> executor.execute(waiting.onRefused));
    }

    /** Releases the slot of a request that waits for its entity. */
    void leaveWork() {
        List<Waiting> next;
        synchronized (this) {
            running--;
            next = takeNext();
        }
        begin(next);
    }

    /** Ends a running request. */
    void endWork(boolean isTimed, long startedNanos) {
        var now = System.nanoTime();
        List<Waiting> next;
        synchronized (this) {
            if (isTimed) limit.sample(now, now - startedNanos, running);
            running--;
            requests--;
            next = takeNext();
        }
        begin(next);
    }

    /** Ends a request that had released its slot. */
    synchronized void end() {
        requests--;
    }

    private List<Waiting> takeNext() {
        if (queue.isEmpty()) return List.of();
        var next = new ArrayList<Waiting>(1);
        while (running < limit.get() && !queue.isEmpty()) {
            next.add(queue.removeLast());
            running++;
        }
        return next;
    }

    /** Uses another thread, because each response would otherwise start the next request on its own stack. */
    private void begin(List<Waiting> next) {
        for (var waiting : next)
            executor.execute(() -> waiting.onPermit.accept(new Permit(this, waiting.isTimed, System.nanoTime())));
    }

    synchronized Load load() {
        return new Load(requests, running, queue.size(), limit.get());
    }

    private record Waiting(boolean isTimed, long endNanos, Consumer<Permit> onPermit, Runnable onRefused) {}
}
