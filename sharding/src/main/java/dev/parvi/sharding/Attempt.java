package dev.parvi.sharding;

import dev.parvi.entity.CommandOutcome;
import dev.parvi.entity.EntityCommand;
import dev.parvi.entity.NotServing;
import dev.parvi.entity.OutcomeUnknown;
import dev.parvi.tasks.Deadlines;
import java.util.concurrent.CompletableFuture;

/** One message of this node to an entity, from its departure to the reply or the time limit. */
final class Attempt implements Deadlines.Timed {
    private final CompletableFuture<CommandOutcome> answer = new CompletableFuture<>();
    private final Deadlines deadlines;
    private final EntityCommand command;
    private final long endNanos;

    private Attempt(Deadlines deadlines, EntityCommand command, long endNanos) {
        this.deadlines = deadlines;
        this.command = command;
        this.endNanos = endNanos;
    }

    /** @param endNanos the time limit, in {@link System#nanoTime()} */
    static Attempt begin(Deadlines deadlines, EntityCommand command, long endNanos) {
        var attempt = new Attempt(deadlines, command, endNanos);
        deadlines.add(attempt);
        return attempt;
    }

    EntityCommand command() {
        return command;
    }

    long endNanos() {
        return endNanos;
    }

    CompletableFuture<CommandOutcome> answer() {
        return answer;
    }

    void complete(CommandOutcome outcome) {
        deadlines.remove(this);
        answer.complete(outcome);
    }

    @Override
    public void endIfLate(long nowNanos) {
        if (nowNanos - endNanos > 0) end(command.entity() + " did not answer in time");
    }

    /** Ends without a reply. The message or its reply may be lost, and it is unknown which. */
    @Override
    public void end(String reason) {
        complete(command.method().isQuery() ? new NotServing(reason) : new OutcomeUnknown(reason));
    }
}
