package dev.parvi.client;

import java.io.IOException;
import java.net.http.HttpRequest;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;

/**
 * One attempt of a call.
 *
 * @param unchanged the revision of a reply that has not met the condition, or {@link Call#ANY_REVISION}
 * @param answer the caller cancels it, or fails it when the time is over
 */
record CallAttempt(
        Call<?> call,
        String node,
        String token,
        long endNanos,
        long unchanged,
        CompletableFuture<AttemptResponse> answer) {
    private static final Duration LEFT_MIN = Duration.ofMillis(1);

    Duration left() {
        return Backoff.max(Duration.ofNanos(endNanos - System.nanoTime()), LEFT_MIN);
    }

    HttpRequest.Builder request() {
        return call.request(node, token, left(), unchanged);
    }

    /** Sends it in a request of its own, and does not wait. */
    void sendAlone() {
        if (!answer.isDone()) call.parvi().exchange(request().build(), answer);
    }

    /** Sends it in a request of its own, on this thread. */
    void sendHere() throws InterruptedException {
        try {
            answer.complete(call.parvi().exchangeHere(request(), left(), AttemptResponse::read));
        } catch (IOException | TimeoutException failure) {
            answer.completeExceptionally(failure);
        }
    }
}
