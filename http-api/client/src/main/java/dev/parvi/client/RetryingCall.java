package dev.parvi.client;

import java.io.IOException;
import java.net.ConnectException;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpTimeoutException;
import java.nio.channels.UnresolvedAddressException;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Sends a call, with retries if necessary, until its outcome is definite or its time is over. All attempts have the same key. There is only
 * one attempt at a time. If its outcome is unknown, it remains unknown until another attempt completes.
 */
final class RetryingCall<R> {
    private static final Duration WAITING_EVERY = Duration.ofMillis(500);

    /** A shorter attempt would only time out, and make the outcome unknown. */
    private static final Duration RETRY_MIN = Duration.ofMillis(100);

    /** How long a request without a node's response may still be on its way. A node that is frozen for longer has been removed from its cluster. */
    private static final Duration IN_TRANSIT_MAX = Duration.ofMinutes(1);

    private static final int CAUSES_MAX = 20;

    private final Call<R> call;
    private final Mode mode;
    private final Executor completions;
    private final ParviClient parvi;
    private final NodeRotation nodes;
    private final long startNanos = System.nanoTime();
    private final CompletableFuture<Reply<R>> result = new CompletableFuture<>();

    private int attempts;
    private boolean isUnknown;

    /** Whether a node has answered that the process still runs, or with a reply that does not meet the condition. */
    private boolean isWaiting;

    private long unchanged = Call.ANY_REVISION;
    private long attemptNanos;
    private long attemptEndNanos;
    private Problem latest = Problem.ofSilence("no attempt was made");
    private @Nullable Future<?> current;

    private State state = State.OPEN;
    private long notBeforeNanos = startNanos;

    enum Mode {
        ASYNC,
        /** The thread of the caller makes the attempts. */
        BLOCKING,
        /** A batch sends the attempts, and reports their ends. */
        IN_BATCH
    }

    enum State {
        OPEN,
        /** The call has an outcome, or has started its process. */
        SETTLED,
        /** The call has ended, and may still take effect or be sent again. */
        ABANDONED
    }

    /** @param completions runs the callbacks of the result */
    RetryingCall(Call<R> call, Mode mode, Executor completions) {
        this.mode = mode;
        this.completions = completions;
        this.call = call;
        this.parvi = call.parvi();
        this.nodes = new NodeRotation(parvi.nodes(), call.receiver());
    }

    CompletableFuture<Reply<R>> start() {
        Runnable onClose = this::close;
        parvi.register(onClose);
        result.whenComplete((reply, failure) -> {
            parvi.unregister(onClose);
            if (failure instanceof CancellationException) onUnknown(false);
            cancel();
        });
        if (mode == Mode.ASYNC) attemptInBackground();
        return result;
    }

    Call<R> call() {
        return call;
    }

    synchronized State state() {
        return state == State.OPEN && result.isDone() ? State.ABANDONED : state;
    }

    /** Returns how long the next attempt must wait. */
    synchronized Duration pause() {
        return Duration.ofNanos(notBeforeNanos - System.nanoTime());
    }

    synchronized String selectNode() {
        return nodes.select();
    }

    /** Returns false if the call has ended or must wait. A delay may end late, so the remaining time is checked first. */
    synchronized boolean mayAttempt() {
        if (state() != State.OPEN) return false;
        if (!left().isPositive()) {
            giveUp();
            return false;
        }
        var obstacle = parvi.nodes().obstacle();
        if (obstacle.isEmpty()) return true;
        latest = Problem.ofSilence(obstacle.get());
        after(Backoff.OBSTACLE);
        return false;
    }

    synchronized void onSending(String node, Duration time) {
        nodes.use(node);
        attempts++;
        attemptNanos = System.nanoTime();
        attemptEndNanos = attemptNanos + time.toNanos();
    }

    /** Returns the next attempt, or null if the call has ended or must wait. */
    private synchronized @Nullable CallAttempt nextAttempt() {
        if (!mayAttempt()) return null;
        var token = parvi.token();
        onSending(nodes.select(), Backoff.attempt(left()));
        var attempt =
                new CallAttempt(call, nodes.current(), token, attemptEndNanos, unchanged, new CompletableFuture<>());
        current = attempt.answer();
        return attempt;
    }

    /** Returns the action that frees the lane if this call must send the attempt, or null. A retry goes alone, so that no fault of batches can fail a call. */
    private @Nullable Runnable admit(CallAttempt attempt) {
        return isFirstAttempt() && call.isCombinable() ? parvi.combiner().admit(attempt) : () -> {};
    }

    private synchronized boolean isFirstAttempt() {
        return attempts == 1;
    }

    private void attemptInBackground() {
        try {
            var attempt = nextAttempt();
            if (attempt == null) return;
            var freeLane = admit(attempt);
            var ended = attempt.answer().orTimeout(attempt.left().toNanos(), TimeUnit.NANOSECONDS);
            // A condition is code of the application, and may block.
            ended.whenCompleteAsync(this::onEnd, call.condition() == null ? Runnable::run : parvi.executor());
            if (freeLane == null) return;
            ended.whenComplete((answer, failure) -> freeLane.run());
            attempt.sendAlone();
        } catch (RuntimeException noToken) {
            fail(noToken);
        }
    }

    /** Makes the attempts of a blocking call, until it has ended. */
    void attemptUntilEnd() throws InterruptedException {
        try {
            while (state() == State.OPEN) {
                if (pause().isPositive()) await(result, pause());
                var attempt = nextAttempt();
                if (attempt != null) attemptHere(attempt);
            }
        } catch (RuntimeException noToken) {
            fail(noToken);
        }
    }

    private void attemptHere(CallAttempt attempt) throws InterruptedException {
        var answer = attempt.answer();
        var freeLane = admit(attempt);
        if (freeLane == null) {
            if (!await(answer, attempt.left())) answer.completeExceptionally(new TimeoutException());
        } else
            try {
                attempt.sendHere();
            } finally {
                freeLane.run();
            }
        // The answer is complete, so this thread judges it.
        answer.whenComplete(this::onEnd);
    }

    /** Returns whether the future has ended in time. */
    private static boolean await(Future<?> future, Duration time) throws InterruptedException {
        try {
            future.get(time.toNanos(), TimeUnit.NANOSECONDS);
        } catch (ExecutionException | CancellationException | TimeoutException _) {
            // The caller reads the result from the future.
        }
        return future.isDone();
    }

    synchronized void onEnd(@Nullable AttemptResponse answer, @Nullable Throwable failure) {
        if (state() != State.OPEN) return;
        try {
            if (answer != null) onAnswer(answer);
            else onFailure(failure instanceof CompletionException wrapped ? wrapped.getCause() : failure);
        } catch (RuntimeException unexpected) {
            fail(unexpected);
        }
    }

    private void onAnswer(AttemptResponse answer) {
        parvi.learn(nodes.current(), call.receiver(), answer);
        var verdict = RetryAdvice.of(answer, call.mediaType());
        if (verdict != RetryAdvice.COMPLETED && verdict != RetryAdvice.WAITING) latest = answer.problem();
        var isFinal = verdict == RetryAdvice.REFUSED || verdict == RetryAdvice.BROKEN;
        if (isFinal && latest.code().isEmpty() && parvi.nodes().areDiscovered()) {
            parvi.nodes().onFailed(nodes.current());
            verdict = verdict == RetryAdvice.REFUSED ? RetryAdvice.AGAIN : RetryAdvice.AGAIN_UNKNOWN;
        }
        if (verdict == RetryAdvice.REFUSED && nodes.mayServeElsewhere(latest)) verdict = RetryAdvice.AGAIN;
        switch (verdict) {
            case COMPLETED -> onReply(answer);
            case WAITING -> {
                if (call.onlyStarts()) onReply(answer);
                else waitOn(answer);
            }
            case REFUSED -> onRefusal(answer);
            case BROKEN -> {
                onUnknown(!latest.code().isEmpty());
                giveUp();
            }
            case AGAIN -> {
                parvi.nodes().onUnavailable(nodes.current());
                again(answer.retryAfter());
            }
            case AGAIN_UNKNOWN -> {
                onUnknown(!latest.code().isEmpty());
                again(answer.retryAfter());
            }
        }
    }

    /** @param isFromNode whether a node has responded. Entities refuse its command after the time limit of the attempt */
    private synchronized void onUnknown(boolean isFromNode) {
        isUnknown = true;
        parvi.unsettled().onUnknown(call, isFromNode ? attemptEndNanos : System.nanoTime() + IN_TRANSIT_MAX.toNanos());
    }

    private void onReply(AttemptResponse answer) {
        parvi.unsettled().onSettled(call);
        var value = call.reading().apply(answer);
        var condition = call.condition();
        if (condition == null || condition.test(value))
            complete(new Reply<>(value, answer.revision(), call.key(), answer.isReplayed()));
        else waitOn(answer);
    }

    /** A node that has answered at once without a change does not wait for this request, so the client does. */
    private void waitOn(AttemptResponse answer) {
        var isNew = call.isQuery() && unchanged != answer.revision();
        if (call.isQuery()) unchanged = answer.revision();
        isWaiting = true;
        attempts = 1;
        latest = Problem.ofSilence(call.isQuery() ? "no reply has met the condition" : "the process still runs");
        after(isNew ? Duration.ZERO : WAITING_EVERY.minusNanos(System.nanoTime() - attemptNanos));
    }

    /**
     * Most rejections are not stored, so an earlier attempt without an answer could still be executed after it. The exception is a key that
     * belongs to another command, because that follows from stored data. If that attempt is from an earlier call, the caller now wants a definite
     * outcome, so this call continues until the attempt cannot be executed any more.
     */
    private void onRefusal(AttemptResponse answer) {
        // An earlier call with this key may have been executed.
        isUnknown |= latest.code().equals("key-expired");
        var otherwise = call.otherwise();
        isUnknown |= isWaiting;
        isWaiting = false;
        if (otherwise != null && latest.code().equals("unknown-key"))
            complete(new Reply<>(otherwise, answer.revision(), "", false));
        else if (call.isQuery() || latest.code().equals("key-reused") || answer.isResultOfProcess()) reject();
        // A node that does not accept the token has not looked for the key.
        else if (isUnknown
                || latest.code().equals("unauthenticated") && parvi.unsettled().mayBeStored(call)) giveUp();
        else if (parvi.unsettled().mayRunAfter(call, attemptNanos)) again(Duration.ZERO);
        else reject();
    }

    private void reject() {
        parvi.unsettled().onSettled(call);
        fail(new RejectedException(description(), latest, call.key()));
    }

    private void onFailure(@Nullable Throwable failure) {
        if (failure instanceof CancellationException) return;
        latest = Problem.ofSilence(description(failure));
        // Other failures of a handshake can follow the request, because TLS may renew its keys at any time.
        var wasSent = !(failure instanceof ConnectException
                || failure instanceof HttpConnectTimeoutException
                || hasCause(failure, CertificateException.class));
        if (wasSent) onUnknown(false);
        if (wasSent && !(failure instanceof IOException || failure instanceof TimeoutException))
            throw new IllegalStateException(call + " failed: " + failure, failure);
        parvi.nodes().onFailed(nodes.current());
        again(Duration.ZERO);
    }

    private void again(Duration asked) {
        var random = ThreadLocalRandom.current().nextDouble();
        var pause = Backoff.max(Backoff.atLeast(asked, random), Backoff.pause(attempts - 1, random));
        var now = System.nanoTime();
        nodes.leave(pause, now);
        after(nodes.pause(now));
    }

    private void after(Duration wait) {
        if (wait.plus(isWaiting ? Duration.ZERO : RETRY_MIN).compareTo(left()) >= 0) {
            giveUp();
            return;
        }
        notBeforeNanos = System.nanoTime() + wait.toNanos();
        if (mode != Mode.ASYNC) return;
        var end = new CompletableFuture<@Nullable Void>();
        end.completeOnTimeout(null, wait.toNanos(), TimeUnit.NANOSECONDS)
                .thenRunAsync(this::attemptInBackground, parvi.executor());
        current = end;
    }

    private void giveUp() {
        isUnknown |= parvi.unsettled().mayBeStored(call);
        if (isWaiting) fail(new StillWaitingException(call + ": " + latest, latest, call.key()));
        else
            fail(
                    isUnknown && !call.isQuery()
                            ? new OutcomeUnknownException(
                                    description()
                                            + (latest.code().equals("key-expired")
                                                    ? ""
                                                    : "; it may have been executed, send it again with the key "
                                                            + call.key()),
                                    latest,
                                    call.key())
                            : new NotServingException(description() + "; nothing was stored", latest, call.key()));
    }

    private synchronized void close() {
        isUnknown |= attempts > 0;
        giveUp("the client was closed");
    }

    synchronized void giveUp(String reason) {
        if (state() != State.OPEN) return;
        latest = Problem.ofSilence(reason);
        giveUp();
    }

    /** Runs the caller's code outside of this object's lock. */
    private void complete(Reply<R> reply) {
        state = State.SETTLED;
        completions.execute(() -> result.complete(reply));
    }

    synchronized void fail(RuntimeException failure) {
        state = failure instanceof RejectedException || failure instanceof StillWaitingException
                ? State.SETTLED
                : State.ABANDONED;
        completions.execute(() -> result.completeExceptionally(failure));
    }

    Duration left() {
        return call.timeout().minusNanos(System.nanoTime() - startNanos);
    }

    private String description() {
        return call + ": " + latest + " (" + attempts + (attempts == 1 ? " attempt)" : " attempts)");
    }

    private static String description(@Nullable Throwable failure) {
        if (failure instanceof TimeoutException || failure != null && failure.getClass() == HttpTimeoutException.class)
            return "no response in time";
        if (hasCause(failure, UnresolvedAddressException.class)) return "the host name was not found";
        var message = failure == null ? null : failure.getMessage();
        return message == null ? "no connection" : message;
    }

    private static boolean hasCause(@Nullable Throwable failure, Class<? extends Throwable> type) {
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                .limit(CAUSES_MAX)
                .anyMatch(type::isInstance);
    }

    private synchronized void cancel() {
        if (current != null) current.cancel(true);
    }
}
