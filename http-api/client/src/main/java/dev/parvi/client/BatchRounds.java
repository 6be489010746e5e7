package dev.parvi.client;

import com.google.protobuf.CodedInputStream;
import dev.parvi.protobuf.BatchCalls;
import dev.parvi.protobuf.BatchOutcome;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Sends the open calls of a batch together until none is left. Each call judges its outcomes as if it had been sent alone. */
record BatchRounds(ParviClient parvi, List<RetryingCall<?>> calls) implements Runnable {
    @Override
    public void run() {
        try {
            for (var open = openCalls(); !open.isEmpty(); open = openCalls()) {
                Thread.sleep(
                        Collections.max(open.stream().map(RetryingCall::pause).toList()));
                if (open.stream().allMatch(RetryingCall::mayAttempt)) send(open);
            }
        } catch (InterruptedException | RuntimeException failure) {
            var cause = failure instanceof RuntimeException own ? own : new IllegalStateException(failure);
            for (var call : calls) if (call.state() == RetryingCall.State.OPEN) call.fail(cause);
        }
    }

    /** An abandoned call may still take effect, so the later calls for its entity must not. */
    private List<RetryingCall<?>> openCalls() {
        var open = new ArrayList<RetryingCall<?>>();
        var blocked = new HashSet<List<String>>();
        for (var call : calls) {
            var entity = call.call().requireRpc().entity();
            if (blocked.contains(entity)) call.giveUp("an earlier call for this entity has no outcome");
            if (call.state() == RetryingCall.State.ABANDONED) blocked.add(entity);
            else if (call.state() == RetryingCall.State.OPEN) open.add(call);
        }
        return open;
    }

    private void send(List<RetryingCall<?>> open) throws InterruptedException {
        var node = open.getFirst().selectNode();
        var time = Backoff.attempt(
                Collections.min(open.stream().map(RetryingCall::left).toList()));
        if (!time.isPositive()) return;
        var request = request(open, node, time);
        var unanswered = new HashMap<Integer, RetryingCall<?>>();
        for (var call : open) {
            call.onSending(node, time);
            unanswered.put(unanswered.size(), call);
        }
        var ended = new CompletableFuture<Void>().completeOnTimeout(null, time.toNanos(), TimeUnit.NANOSECONDS);
        try {
            var response = parvi.stream(request);
            // The time limit of a request ends with the head of its response.
            var _ = ended.thenRun(() -> close(response.body()));
            read(response, unanswered);
        } catch (IOException failure) {
            unanswered
                    .values()
                    .forEach(call -> call.onEnd(
                            null,
                            ended.isDone() && failure.getClass() == IOException.class
                                    ? new TimeoutException()
                                    : failure));
        } finally {
            ended.complete(null);
        }
    }

    private HttpRequest request(List<RetryingCall<?>> open, String node, Duration time) {
        var body = BatchCalls.newBuilder();
        open.forEach(call -> body.addCalls(call.call().toBatchCall()));
        var request = HttpRequest.newBuilder(URI.create(node + "/_batch"))
                .timeout(time)
                .setHeader("Request-Timeout", Call.seconds(Backoff.atNode(time)))
                .setHeader("Content-Type", ParviClient.PROTOBUF)
                .setHeader("Accept", ParviClient.PROTOBUF)
                .POST(HttpRequest.BodyPublishers.ofByteArray(body.build().toByteArray()));
        parvi.addHeaders(request);
        return request.build();
    }

    /** A problem of the whole batch is the response to each call. */
    private static void read(HttpResponse<InputStream> response, Map<Integer, RetryingCall<?>> unanswered)
            throws IOException {
        var head = new AttemptResponse(response.statusCode(), response.headers(), new byte[0]);
        if (!head.isSuccess()) {
            var refusal = new AttemptResponse(
                    head.status(), head.headers(), response.body().readAllBytes());
            unanswered.values().forEach(call -> call.onEnd(refusal, null));
            return;
        }
        if (!head.is(ParviClient.PROTOBUF)) throw new IOException("the response is not from a node of Parvi");
        var input = CodedInputStream.newInstance(response.body());
        while (input.readTag() != 0) {
            var outcome = BatchOutcome.parseFrom(input.readBytes());
            var call = unanswered.remove(outcome.getIndex());
            if (call != null) call.onEnd(head.of(outcome), null);
        }
        if (!unanswered.isEmpty()) throw new IOException("the response has ended without this outcome");
    }

    private static void close(InputStream body) {
        try {
            body.close();
        } catch (IOException _) {
            // The connection is given up anyway.
        }
    }
}
