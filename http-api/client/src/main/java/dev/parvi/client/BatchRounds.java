package dev.parvi.client;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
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
        var calls = open.stream().map(call -> call.call().toBatchCall().build()).toList();
        var request = new BatchRequest(parvi, node, parvi.token(), calls, time);
        open.forEach(call -> call.onSending(node, time));
        var unanswered = new LinkedHashSet<>(open);
        try {
            var whole = request.send((outcome, index) -> {
                unanswered.remove(open.get(index));
                open.get(index).onEnd(outcome, null);
            });
            if (whole.isEmpty()) return;
            if (whole.get().isSuccess()) throw BatchRequest.foreign();
            // A problem of the whole batch is the response to each call.
            unanswered.forEach(call -> call.onEnd(whole.get(), null));
        } catch (IOException | TimeoutException failure) {
            unanswered.forEach(call -> call.onEnd(null, failure));
        }
    }
}
