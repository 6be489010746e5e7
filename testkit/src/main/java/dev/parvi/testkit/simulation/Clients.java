package dev.parvi.testkit.simulation;

import dev.parvi.core.outcomes.RetryPolicy;
import dev.parvi.entity.CommandOutcome;
import dev.parvi.entity.EntityClient;
import dev.parvi.entity.EntityCommand;
import dev.parvi.entity.KeyTimes;
import dev.parvi.entity.NotServing;
import dev.parvi.entity.OutcomeUnknown;
import dev.parvi.entity.util.Futures;
import dev.parvi.testkit.simulation.checks.Lines;
import dev.parvi.testkit.simulation.nodes.SimulatedNode;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;

/** Sends the commands of clients, and repeats each with its key until it has an outcome, also across restores. After one, it first repeats what was lost. */
final class Clients implements EntityClient {
    private final Run run;
    private final SimulatedNode machine;
    /** In the order of their replies. */
    private final List<EntityCommand> acknowledged = new ArrayList<>();

    private boolean isRepeating;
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
        var unused = answer.thenAccept(outcome -> {
            if (outcome instanceof CommandOutcome.Completed && !keyed.method().isQuery()) acknowledged.add(keyed);
        });
        send(keyed, 1, false, answer);
        return answer;
    }

    /** Repeats the acknowledged commands that the store lacks, in their order. Other commands wait meanwhile. */
    CompletableFuture<Void> repeatLost(boolean mayLose) {
        var lost = acknowledged.stream()
                .filter(command -> mayLose && run.cluster().checks().hasLost(command))
                .toList();
        isRepeating = true;
        return Futures.inTurn(lost, command -> {
                    run.loop().trace(() -> "a client repeats " + Lines.of(command));
                    var answer = new CompletableFuture<CommandOutcome>();
                    open++;
                    send(command.again(), 1, true, answer);
                    return answer.thenAccept(outcome -> {});
                })
                .thenRun(() -> isRepeating = false);
    }

    private String nextKey(EntityCommand command) {
        sent++;
        return command.type().retention().isDeclared()
                ? KeyTimes.newKey(Instant.ofEpochMilli(machine.millis()), new UUID(0, Long.MIN_VALUE + sent))
                : Integer.toString(sent);
    }

    private void send(EntityCommand command, int attempts, boolean wasLost, CompletableFuture<CommandOutcome> answer) {
        if (isRepeating && !wasLost) {
            machine.after(500, () -> send(command, attempts, false, answer));
            return;
        }
        var deadline = Instant.ofEpochMilli(machine.millis()).plus(RetryPolicy.ATTEMPT_MAX);
        var asked = run.cluster();
        var unused = asked.send(machine, command.withDeadline(deadline)).thenAccept(outcome -> {
            // A late answer from before a restore has missed the repetition of lost commands.
            if (outcome instanceof NotServing || outcome instanceof OutcomeUnknown || asked != run.cluster()) {
                machine.after(
                        RetryPolicy.pause(attempts).toMillis(),
                        () -> send(command.again(), attempts + 1, wasLost, answer));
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
