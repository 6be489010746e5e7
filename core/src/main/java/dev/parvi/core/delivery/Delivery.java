package dev.parvi.core.delivery;

import dev.parvi.core.time.Moment;
import dev.parvi.core.timers.Schedule;
import dev.parvi.entity.util.Failures;
import dev.parvi.entity.util.MemoryErrors;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/** One attempt to deliver an event. It ends when the consumer's method and everything that it started have ended, or after a time limit. */
public final class Delivery {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final CommandSender sender;
    private final DeliveryContext context;
    private final Runnable interrupt;
    private long endsAt;

    private volatile boolean hasReturned;
    private boolean isLate;
    private boolean isOver;
    private @Nullable Throwable failure;

    public Delivery(WorkerHost host, CommandSender sender, boolean isForced, Moment now) {
        this.sender = sender;
        this.context = sender.context();
        this.endsAt = now.after(TIMEOUT);
        if (isForced) context.force();

        host.watch(context.end());
        this.interrupt = sender.run(() -> {
            try {
                context.deliver();
            } catch (Exception | Error thrown) {
                MemoryErrors.note(thrown);
                context.fail(thrown);
            }
            hasReturned = true;
            host.wake();
        });
    }

    /** Continues the delivery. Returns when this method must be called again. */
    public long advance(Moment now) {
        var next = Moment.NEVER;
        try {
            if (context.takeProgress()) endsAt = now.after(TIMEOUT);
            if (!isLate && now.uptime() >= endsAt) timeOut();
            var hasEnded = context.end().isDone();
            // Commands that the consumer's code has sent before it failed still get their outcomes.
            if (failure == null) next = sender.advance(now);
            if (failure == null && hasEnded && sender.isIdle()) failure = Failures.of(context.end());

            isOver = hasEnded && hasReturned && failure == null && sender.isIdle() && sender.isRecorded();

        } catch (RuntimeException failed) {
            fail(Failures.cause(failed));
        }
        if (failure != null || isOver) sender.close(failure);
        // The next event of the entity must not start while the consumer's method still runs.
        isOver |= failure != null && hasReturned;
        return isLate ? next : Math.min(next, endsAt);
    }

    private void timeOut() {
        isLate = true;
        var what = hasReturned ? "the event was not handled within " : "the consumer's method took more than ";
        var problem = sender.lastProblem();
        if (context.end().isCompletedExceptionally()) failure = failure != null ? failure : Failures.of(context.end());
        fail(new TimeoutException(what + TIMEOUT.toSeconds() + " s" + (problem.isEmpty() ? "" : "; " + problem)));
        if (!hasReturned) interrupt.run();
    }

    private void fail(Throwable cause) {
        if (failure == null) failure = cause;
        context.fail(cause);
    }

    public Activity activity() {
        return sender.activity();
    }

    /** Reports that the entity has stored a later event. */
    public void onLaterEvent() {
        sender.onNews(false);
    }

    /** Reports that the worker has given up this delivery, so that its result no longer counts. */
    public void onOutdated() {
        sender.onNews(true);
    }

    public boolean isOver() {
        return isOver;
    }

    /**
     * Returns whether the delivery only waits, for example for an unavailable receiver, and so does not count against the worker's limit of
     * deliveries. But a receiver may be slow because the store is overloaded, and starting more deliveries would add to that load. So for each slow
     * receiver, the first delivery still counts.
     *
     * @param slowReceivers the slow receivers for which a delivery already counts; this method adds to the set
     */
    public boolean isStalled(Set<String> slowReceivers) {
        return hasReturned && sender.isStalled(slowReceivers);
    }

    /** Returns why the event must be delivered again, or null if it is handled. */
    public @Nullable Throwable failure() {
        return failure instanceof HandledBefore ? null : failure;
    }

    public List<Schedule.Change> timers() {
        return failure instanceof HandledBefore before ? before.timers() : context.timers();
    }
}
