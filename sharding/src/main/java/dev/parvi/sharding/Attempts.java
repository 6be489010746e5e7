package dev.parvi.sharding;

import dev.parvi.entity.CommandOutcome;
import dev.parvi.entity.EntityCommand;
import dev.parvi.entity.NotServing;
import dev.parvi.entity.OutcomeUnknown;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Holds the requests of this node to entities that have no reply yet. One periodic sweep ends the late ones. A cancelled timer would stay in
 * Pekko's timer wheel until it is due, and prolong each pause of the garbage collector.
 */
final class Attempts {
    private final Map<CompletableFuture<CommandOutcome>, Open> open = new ConcurrentHashMap<>();

    /**
     * Registers a request that {@link #endLate} ends if it has no reply in time.
     *
     * @param endNanos the deadline, in {@link System#nanoTime()}
     */
    CompletableFuture<CommandOutcome> begin(EntityCommand command, long endNanos) {
        var answer = new CompletableFuture<CommandOutcome>();
        open.put(answer, new Open(command, endNanos));
        return answer;
    }

    void end(CompletableFuture<CommandOutcome> answer, CommandOutcome outcome) {
        open.remove(answer);
        answer.complete(outcome);
    }

    /**
     * Ends all requests. Their messages or replies may be lost, and it is unknown which. Requests that were not lost are retried without
     * need, and get the same outcome.
     */
    void endAll(String reason) {
        open.forEach((answer, attempt) -> end(answer, unanswered(attempt.command(), reason)));
    }

    /** Ends the requests whose deadline has passed. */
    void endLate(long nowNanos) {
        open.forEach((answer, attempt) -> {
            if (nowNanos - attempt.endNanos() > 0) end(answer, late(attempt.command()));
        });
    }

    /** Returns the outcome of a request that has timed out. */
    static CommandOutcome late(EntityCommand command) {
        return unanswered(command, command.type() + "/" + command.id() + " did not answer in time");
    }

    private static CommandOutcome unanswered(EntityCommand command, String reason) {
        return command.method().isQuery() ? new NotServing(reason) : new OutcomeUnknown(reason);
    }

    private record Open(EntityCommand command, long endNanos) {}
}
