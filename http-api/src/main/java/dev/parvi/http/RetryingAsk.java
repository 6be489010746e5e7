package dev.parvi.http;

import dev.parvi.entity.CommandOutcome;
import dev.parvi.entity.EntityClient;
import dev.parvi.entity.EntityCommand;
import dev.parvi.entity.NotServing;
import dev.parvi.entity.OutcomeUnknown;
import dev.parvi.entity.Rejection;
import dev.parvi.entity.outcomes.RetryPolicy;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Sends one command and retries it until its outcome is definite or the deadline has passed. This is safe only because every attempt
 * carries the same idempotency key: if one attempt was stored, the others return its outcome. A definite outcome counts whenever it
 * arrives, even from an attempt that has timed out.
 *
 * <p>At the deadline, the outcome of the command is unknown if that of any attempt is unknown. Queries are an exception, because they store
 * nothing.
 */
final class RetryingAsk {
    private final EntityClient client;
    private final EntityCommand command;
    private final InFlight inFlight;
    private final HttpSettings.Waiting waiting;
    private final long deadlineNanos;
    private final Runnable onPause;
    private final Consumer<CommandOutcome> onSettled;

    private int attempt = -1;
    private boolean underWay;
    private long attemptDeadlineNanos;
    private boolean settled;
    private String reason = "no attempt was answered";
    private boolean unknown;

    RetryingAsk(
            EntityClient client,
            EntityCommand command,
            InFlight inFlight,
            HttpSettings.Waiting waiting,
            long deadlineNanos,
            Runnable onPause,
            Consumer<CommandOutcome> onSettled) {
        this.client = client;
        this.command = command;
        this.inFlight = inFlight;
        this.waiting = waiting;
        this.deadlineNanos = deadlineNanos;
        this.onPause = onPause;
        this.onSettled = onSettled;
    }

    void start() {
        inFlight.add(this);
        nextAttempt();
    }

    /**
     * Ends an attempt that has timed out. Ends the whole request if its deadline has passed or {@code isOver} is true. Called every few
     * milliseconds.
     */
    void sweep(long nowNanos, boolean isOver) {
        CommandOutcome last = null;
        var current = -1;
        synchronized (this) {
            if (settled) return;
            if (isOver || nowNanos - deadlineNanos >= 0) last = exhausted();
            else if (underWay && nowNanos - attemptDeadlineNanos >= 0) current = attempt;
        }
        if (last != null) settle(last);
        else if (current >= 0)
            tryAgainAfter(
                    current,
                    new OutcomeUnknown(
                            "no answer within " + waiting.attemptTimeout().toMillis() + " ms"));
    }

    /**
     * Starts the next attempt. A delay can end late, so this method checks the deadline: no one would receive the outcome of a later
     * attempt.
     */
    private void nextAttempt() {
        CommandOutcome last = null;
        int current;
        boolean mayBeStored;
        synchronized (this) {
            if (settled) return;
            var now = inFlight.nanoTime();
            if (attempt >= 0 && now - deadlineNanos >= 0) last = exhausted();
            else {
                attempt++;
                underWay = true;
                attemptDeadlineNanos = now + waiting.attemptTimeout().toNanos();
            }
            current = attempt;
            mayBeStored = unknown;
        }
        if (last != null) {
            settle(last);
            return;
        }
        try {
            var answer = client.ask(mayBeStored ? command.again() : command);
            answer.whenComplete((outcome, failure) -> onAnswer(current, outcome, failure));
        } catch (RuntimeException failure) {
            onAnswer(current, null, failure);
        }
    }

    /**
     * Handles the result of an attempt. An {@link EntityClient} must never fail. If it does, it is unknown whether the command was stored.
     */
    private void onAnswer(int current, @Nullable CommandOutcome outcome, @Nullable Throwable failure) {
        if (outcome == null) tryAgainAfter(current, new OutcomeUnknown("the client failed: " + failure));
        else
            outcome.fold(
                    this::settle,
                    this::settleRejected,
                    notServing -> tryAgainAfter(current, notServing),
                    lost -> tryAgainAfter(current, lost));
    }

    private boolean tryAgainAfter(int current, NotServing answer) {
        return tryAgainAfter(current, false, answer.reason());
    }

    private boolean tryAgainAfter(int current, OutcomeUnknown answer) {
        return tryAgainAfter(current, true, answer.reason());
    }

    private boolean tryAgainAfter(int current, boolean answerIsUnknown, String why) {
        CommandOutcome last = null;
        var pause = waiting.backoff(current, inFlight.jitter());
        synchronized (this) {
            unknown |= answerIsUnknown;
            if (settled || current != attempt || !underWay) return false;
            underWay = false;
            reason = why;
            var isTooLate = inFlight.nanoTime() + pause.toNanos() - deadlineNanos >= 0;
            // An earlier attempt may still be answered before the deadline, when the sweep ends the request.
            if (isTooLate && unknown) return true;
            if (isTooLate) last = exhausted();
        }
        if (last != null) return settle(last);
        onPause.run();
        inFlight.after(pause, this::nextAttempt);
        return true;
    }

    /**
     * Completes the request with a rejection. A rejection stores nothing. An earlier attempt that is still in progress, for example in a
     * frozen node, could therefore be executed after it. The outcome is then unknown, and only a later retry can determine it. After a
     * deletion, no command is executed.
     */
    private boolean settleRejected(Rejection rejection) {
        boolean mayStillRun;
        synchronized (this) {
            mayStillRun = unknown && RetryPolicy.mayBeOvertaken(command, rejection);
        }
        return settle(
                mayStillRun
                        ? new OutcomeUnknown("the retry was rejected (" + rejection.message()
                                + "), but an earlier attempt was not answered")
                        : rejection);
    }

    private CommandOutcome exhausted() {
        var attempts = (attempt + 1) + (attempt == 0 ? " attempt" : " attempts");
        var detail = reason + " (" + attempts + ")";
        return (unknown || underWay) && !command.method().isQuery()
                ? new OutcomeUnknown(detail)
                : new NotServing(detail);
    }

    private boolean settle(CommandOutcome outcome) {
        synchronized (this) {
            if (settled) return false;
            settled = true;
        }
        inFlight.remove(this);
        onSettled.accept(outcome);
        return true;
    }
}
