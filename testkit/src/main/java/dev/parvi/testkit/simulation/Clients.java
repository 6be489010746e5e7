package dev.parvi.testkit.simulation;

import dev.parvi.core.outcomes.RetryPolicy;
import dev.parvi.entity.CommandOutcome;
import dev.parvi.entity.EntityClient;
import dev.parvi.entity.EntityCommand;
import dev.parvi.entity.KeyTimes;
import dev.parvi.entity.NotServing;
import dev.parvi.entity.OutcomeUnknown;
import java.time.Instant;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;

/** Sends the commands of clients, and repeats each with its key until it has an outcome, also across restores. */
final class Clients implements EntityClient {
    private final Run run;
    private final SimulatedNode machine;
    private int sent;
    private int open;

    Clients(Run run) {
        this.run = run;
        this.machine = new SimulatedNode("client", run.cluster());
    }

    /** A generated key is random, so it is replaced. */
    @Override
    public CompletableFuture<CommandOutcome> ask(EntityCommand command) {
        run.application().entity(command.type().name());
        var isGenerated = command.idempotencyKey().startsWith(EntityCommand.GENERATED_KEY_PREFIX);
        var keyed =
                isGenerated ? command.withKey(EntityCommand.GENERATED_KEY_PREFIX + nextKey(command), true) : command;
        run.loop().trace(() -> "a client sends " + Lines.of(keyed));
        var answer = new CompletableFuture<CommandOutcome>();
        open++;
        send(keyed, 1, answer);
        return answer;
    }

    private String nextKey(EntityCommand command) {
        sent++;
        return command.type().retention().isDeclared()
                ? KeyTimes.newKey(Instant.ofEpochMilli(machine.millis()), new UUID(0, Long.MIN_VALUE + sent))
                : Integer.toString(sent);
    }

    private void send(EntityCommand command, int attempts, CompletableFuture<CommandOutcome> answer) {
        var deadline = Instant.ofEpochMilli(machine.millis()).plus(RetryPolicy.ATTEMPT_MAX);
        var unused = run.cluster().send(machine, command.withDeadline(deadline)).thenAccept(outcome -> {
            if (outcome instanceof NotServing || outcome instanceof OutcomeUnknown) {
                machine.after(
                        RetryPolicy.pause(attempts).toMillis(), () -> send(command.again(), attempts + 1, answer));
            } else {
                open--;
                answer.complete(outcome);
            }
        });
    }

    boolean areWaiting() {
        return open > 0;
    }
}
