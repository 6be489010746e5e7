package dev.parvi.client;

import java.io.IOException;
import java.net.HttpURLConnection;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeoutException;

/** Sends the attempts that share a lane of the {@link Combiner}, and gives each the response that it would have got alone. */
final class CombinedRequest implements Runnable {
    private static final int TOO_MANY_REQUESTS = 429;

    private final Combiner combiner;
    private final List<CallAttempt> attempts;
    private final Runnable freeLane;
    private int answered;

    CombinedRequest(Combiner combiner, List<CallAttempt> attempts, Runnable freeLane) {
        this.combiner = combiner;
        this.attempts = attempts;
        this.freeLane = freeLane;
    }

    @Override
    public void run() {
        var open =
                attempts.stream().filter(attempt -> !attempt.answer().isDone()).toList();
        try {
            if (open.size() == 1) open.getFirst().sendHere();
            else if (!open.isEmpty()) send(open);
        } catch (IOException | TimeoutException | InterruptedException | RuntimeException failure) {
            open.forEach(attempt -> attempt.answer().completeExceptionally(failure));
        } finally {
            freeLane.run();
        }
    }

    private void send(List<CallAttempt> open) throws IOException, TimeoutException, InterruptedException {
        var first = open.getFirst();
        var calls = open.stream()
                .map(attempt -> attempt.call()
                        .toBatchCall()
                        .setUnordered(true)
                        .setTimeoutMillis(
                                (int) Math.max(1, Backoff.atNode(attempt.left()).toMillis()))
                        .build())
                .toList();
        var time = Collections.max(open.stream().map(CallAttempt::left).toList());
        var whole = new BatchRequest(first.call().parvi(), first.node(), first.token(), calls, time)
                .send((outcome, index) -> {
                    // The slowest entities must not keep the lane.
                    if (++answered == open.size() / 2 + 1) freeLane.run();
                    // A proxy may send the path of the call to another service than the batch.
                    if (outcome.status() == HttpURLConnection.HTTP_NOT_FOUND
                            && outcome.problem().code().startsWith("unknown-"))
                        open.get(index).sendAlone();
                    else open.get(index).answer().complete(outcome);
                });
        if (whole.isPresent()) onRefusal(open, whole.get());
    }

    /** A problem that a call would also have alone is its response. Any other means that the node or its proxy serves no batches. */
    private void onRefusal(List<CallAttempt> open, AttemptResponse refusal) throws IOException {
        var advice = RetryAdvice.of(refusal, ParviClient.PROTOBUF);
        var isFromNode = !refusal.problem().code().isEmpty();
        if (isFromNode && (advice != RetryAdvice.REFUSED || refusal.status() == HttpURLConnection.HTTP_UNAUTHORIZED)
                || refusal.status() == TOO_MANY_REQUESTS) {
            open.forEach(attempt -> attempt.answer().complete(refusal));
            return;
        }
        combiner.onRefused(open.getFirst().node());
        if (advice != RetryAdvice.REFUSED) throw BatchRequest.foreign();
        open.forEach(CallAttempt::sendAlone);
    }
}
