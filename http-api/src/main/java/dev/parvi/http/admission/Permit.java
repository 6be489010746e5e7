package dev.parvi.http.admission;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** The permit of a running request. It must be released with {@link #end}. */
public final class Permit {
    private static final int WORKS = 0;
    private static final int WAITS = 1;
    private static final int ENDED = 2;

    private final RequestLimiter limiter;
    private final Admission.Work work;
    private final long startedNanos;
    private final AtomicInteger phase = new AtomicInteger(WORKS);

    private volatile @Nullable CompletableFuture<?> lasting;

    Permit(RequestLimiter limiter, Admission.Work work, long startedNanos) {
        this.limiter = limiter;
        this.work = work;
        this.startedNanos = startedNanos;
    }

    /**
     * Releases the slot while the request waits for an entity that moves or whose node is lost, because it causes no load. It still counts
     * towards the total number of requests.
     */
    public void waits() {
        if (phase.compareAndSet(WORKS, WAITS)) limiter.leaveWork(work);
    }

    /** Keeps the slot until this work has ended, even if the request is answered earlier. */
    public void keepFor(CompletableFuture<?> begun) {
        lasting = begun;
    }

    /** Ends the request. Repeated calls have no effect. */
    public void end() {
        var begun = lasting;
        if (begun == null) release();
        else {
            var unused = begun.whenComplete((result, failure) -> release());
        }
    }

    private void release() {
        var before = phase.getAndSet(ENDED);
        if (before == WORKS) limiter.endWork(work, startedNanos);
        if (before == WAITS) limiter.end();
    }
}
