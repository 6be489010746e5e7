package dev.parvi.http.calls;

import dev.parvi.core.outcomes.RetryPolicy;
import dev.parvi.entity.CommandOutcome;
import dev.parvi.entity.EntityClient;
import dev.parvi.entity.EntityCommand;
import dev.parvi.entity.NotServing;
import dev.parvi.entity.OutcomeUnknown;
import dev.parvi.entity.Rejection;
import dev.parvi.entity.keys.WebhookKeys;
import dev.parvi.http.exchange.HttpSettings;
import dev.parvi.tasks.Deadlines;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Sends one command and retries it until its outcome is definite or the deadline has passed. This is safe only because every attempt
 * carries the same idempotency key: if one attempt was stored, the others return its outcome. A definite outcome counts whenever it
 * arrives, even from an attempt that has timed out here, unless the client has ended that attempt.
 *
 * <p>At the deadline, the outcome of the command is unknown if that of any attempt is unknown. Queries are an exception, because they store
 * nothing.
 */
final class RetryingAsk implements Deadlines.Timed {
    private final CompletableFuture<CommandOutcome> answer = new CompletableFuture<>();
    private final EntityClient client;
    private final EntityCommand command;
    private final Deadlines deadlines;
    private final HttpSettings.Waiting waiting;
    private final long deadlineNanos;
    private final BiConsumer<Duration, Runnable> afterPause;

    private int attempt = -1;
    private boolean underWay;
    private long attemptDeadlineNanos;
    private boolean settled;
    private String reason = "no attempt was answered";
    private boolean unknown;

    RetryingAsk(
            EntityClient client,
            EntityCommand command,
            Deadlines deadlines,
            HttpSettings.Waiting waiting,
            long deadlineNanos,
            BiConsumer<Duration, Runnable> afterPause) {
        this.client = client;
        this.command = WebhookKeys.withOrigin(command);
        this.deadlines = deadlines;
        this.waiting = waiting;
        this.deadlineNanos = deadlineNanos;
        this.afterPause = afterPause;
    }

    CompletableFuture<CommandOutcome> start() {
        deadlines.add(this);
        nextAttempt();
        return answer;
    }

    /** Ends the request if its deadline has passed, and otherwise an attempt that has timed out. */
    @Override
    public void endIfLate(long nowNanos) {
        if (nowNanos - deadlineNanos >= 0) {
            settleExhausted();
            return;
        }
        int current;
        synchronized (this) {
            if (!underWay || nowNanos - attemptDeadlineNanos < 0) return;
            current = attempt;
        }
        tryAgainAfter(
                current, true, "no answer within " + waiting.attemptTimeout().toMillis() + " ms");
    }

    @Override
    public void end(String why) {
        synchronized (this) {
            reason = why;
        }
        settleExhausted();
    }

    /**
     * Starts the next attempt. A delay can end late, so this method checks the deadline: no one would receive the outcome of a later
     * attempt.
     */
    private void nextAttempt() {
        var now = System.nanoTime();
        int current;
        boolean mayBeStored;
        synchronized (this) {
            if (settled) return;
            current = attempt >= 0 && now - deadlineNanos >= 0 ? -1 : ++attempt;
            underWay = current >= 0;
            attemptDeadlineNanos = now + waiting.attemptTimeout().toNanos();
            mayBeStored = unknown;
        }
        if (current < 0) settleExhausted();
        else send(current, mayBeStored ? command.again() : command);
    }

    private void send(int current, EntityCommand sent) {
        try {
            client.ask(sent).whenComplete((outcome, failure) -> onAnswer(current, outcome, failure));
        } catch (RuntimeException failure) {
            onAnswer(current, null, failure);
        }
    }

    /**
     * Handles the result of an attempt. An {@link EntityClient} must never fail. If it does, it is unknown whether the command was stored.
     */
    private void onAnswer(int current, @Nullable CommandOutcome outcome, @Nullable Throwable failure) {
        if (outcome == null) tryAgainAfter(current, true, "the client failed: " + failure);
        else
            outcome.fold(
                    completed -> settle(WebhookKeys.forClient(completed)),
                    this::settleRejected,
                    notServing -> tryAgainAfter(current, false, notServing.reason()),
                    lost -> tryAgainAfter(current, true, lost.reason()));
    }

    private boolean tryAgainAfter(int current, boolean answerIsUnknown, String why) {
        var pause = waiting.backoff(current, ThreadLocalRandom.current().nextDouble());
        var isTooLate = System.nanoTime() + pause.toNanos() - deadlineNanos >= 0;
        synchronized (this) {
            unknown |= answerIsUnknown;
            if (settled || current != attempt || !underWay) return false;
            underWay = false;
            reason = why;
            // An earlier attempt may still be answered before the deadline, when the sweep ends the request.
            if (isTooLate && unknown) return true;
        }
        if (isTooLate) settleExhausted();
        else afterPause.accept(pause, this::nextAttempt);
        return true;
    }

    /**
     * Completes the request with a rejection. Unless it is stored, an earlier attempt that is still in progress, for example in a
     * frozen node, could be executed after it. The outcome is then unknown, and only a later retry can determine it. After a
     * deletion, no command is executed.
     */
    private boolean settleRejected(Rejection rejection) {
        if (command.hasFinalOutcome() && RetryPolicy.of(command, rejection) == RetryPolicy.Verdict.FINAL)
            return settle(rejection);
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

    /** Judges and settles under one lock, so that no attempt can start in between. */
    private void settleExhausted() {
        CommandOutcome outcome;
        synchronized (this) {
            if (settled) return;
            settled = true;
            var detail = reason + " (" + (attempt + 1) + (attempt == 0 ? " attempt)" : " attempts)");
            outcome = (unknown || underWay) && !command.method().isQuery()
                    ? new OutcomeUnknown(detail)
                    : new NotServing(detail);
        }
        settle(outcome);
    }

    /** Only the first outcome counts. */
    private boolean settle(CommandOutcome outcome) {
        synchronized (this) {
            settled = true;
        }
        deadlines.remove(this);
        return answer.complete(outcome);
    }
}
