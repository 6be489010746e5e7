package dev.parvi.http.admission;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Limits the number of running requests, with a short queue in front. A refusal costs nearly as much as a response, and a client that is
 * refused immediately sends its next request immediately, so a short wait slows it down. The newest request of a caller is served first: under lasting
 * overload, most requests are then served early and the others are refused in time, instead of all being served late.
 */
final class RequestLimiter {
    private final int requestsMax;
    private final int queueMax;
    private final long queueNanos;
    private final AdaptiveLimit limit;
    private final Executor executor;
    private final FairQueue<Waiting> queue = new FairQueue<>();
    private int requests;
    /** The places that running requests take. The last one to begin may exceed the limit. */
    private int running;

    RequestLimiter(AdmissionSettings settings, Executor executor) {
        this.requestsMax = settings.requestsMax() + settings.queueMax();
        this.queueMax = settings.queueMax();
        this.queueNanos = settings.queueWait().toNanos();
        this.limit = new AdaptiveLimit(settings, System.nanoTime());
        this.executor = executor;
    }

    /**
     * Starts the request now in the calling thread, or later in another one. Returns false if neither a slot nor a place in the queue is available.
     *
     * @param caller is asked only if the request must wait
     */
    boolean enter(
            Admission.Work work,
            Supplier<Object> caller,
            Duration maxWait,
            Consumer<Permit> onPermit,
            Runnable onRefused) {
        var now = System.nanoTime();
        synchronized (this) {
            if (!hasCapacity(caller)) return false;
            if (hasRoom()) requests++;
            else executor.execute(queue.makeRoom().onRefused);
            if (running >= limit.get()) {
                queue.add(
                        caller.get(),
                        new Waiting(work, now + Math.min(queueNanos, maxWait.toNanos()), onPermit, onRefused));
                return true;
            }
            running += work.places;
        }
        onPermit.accept(new Permit(this, work, now));
        return true;
    }

    synchronized boolean hasQueue() {
        return queue.size() > 0;
    }

    synchronized boolean hasCapacity(Supplier<Object> caller) {
        return hasRoom() || queue.canMakeRoomFor(caller.get());
    }

    private boolean hasRoom() {
        return requests < requestsMax && (running < limit.get() || queue.size() < queueMax);
    }

    /** Refuses requests that have waited too long. */
    void sweep(long nowNanos) {
        List<Waiting> over;
        synchronized (this) {
            over = queue.removeIf(waiting -> nowNanos - waiting.endNanos >= 0);
            requests -= over.size();
        }
        over.forEach(waiting -> executor.execute(waiting.onRefused));
    }

    /** Releases the slot of a request that waits for its entity. */
    void leaveWork(Admission.Work work) {
        List<Waiting> next;
        synchronized (this) {
            running -= work.places;
            next = takeNext();
        }
        begin(next);
    }

    /** Ends a running request. */
    void endWork(Admission.Work work, long startedNanos) {
        var now = System.nanoTime();
        List<Waiting> next;
        synchronized (this) {
            if (work == Admission.Work.TIMED) limit.sample(now, now - startedNanos, running);
            running -= work.places;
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
        if (queue.size() == 0) return List.of();
        var next = new ArrayList<Waiting>(1);
        while (running < limit.get() && queue.size() > 0) {
            next.add(queue.takeNext());
            running += next.getLast().work.places;
        }
        return next;
    }

    /** Uses another thread, because each response would otherwise start the next request on its own stack. */
    private void begin(List<Waiting> next) {
        for (var waiting : next)
            executor.execute(() -> waiting.onPermit.accept(new Permit(this, waiting.work, System.nanoTime())));
    }

    synchronized Load load() {
        return new Load(requests, running, queue.size(), limit.get());
    }

    private record Waiting(Admission.Work work, long endNanos, Consumer<Permit> onPermit, Runnable onRefused) {}
}
