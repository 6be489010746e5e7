package dev.parvi.core.process;

import dev.parvi.core.outcomes.RetryPolicy;
import dev.parvi.core.positions.Withheld;
import dev.parvi.entity.CommandOutcome;
import dev.parvi.entity.EntityCommand;
import dev.parvi.entity.NotServing;
import dev.parvi.entity.OutcomeKinds;
import dev.parvi.entity.OutcomeUnknown;
import dev.parvi.process.journal.Calls;
import dev.parvi.protobuf.HoldReason;
import dev.parvi.protobuf.ProcessReported;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;

/** Repeats a command of a process until it has an outcome. */
final class CommandRetries {
    /** How long a command is repeated. After this time the process is held, and a held process waits for its retry without occupying a thread. */
    private static final Duration REPEATED_FOR = Duration.ofSeconds(50);

    private static final NotServing BEHIND = new NotServing("the owner lacks an event");

    private CommandRetries() {}

    /** Fails with {@link Withheld} if the command gets no final outcome. */
    static CompletableFuture<CommandOutcome> ask(TurnHost host, EntityCommand command) {
        return ask(host, command, Long.MIN_VALUE);
    }

    /** Like {@link #ask(TurnHost, EntityCommand)}, but also repeats a query whose reply has a revision below {@code revisionMin}. */
    static CompletableFuture<CommandOutcome> ask(TurnHost host, EntityCommand command, long revisionMin) {
        return ask(host, command, revisionMin, 1, host.tick().after(REPEATED_FOR));
    }

    private static CompletableFuture<CommandOutcome> ask(
            TurnHost host, EntityCommand command, long revisionMin, int attempt, long until) {
        var deadline = Instant.ofEpochMilli(host.tick().millis()).plus(RetryPolicy.ATTEMPT_MAX);
        return host.client()
                .ask(command.withDeadline(deadline))
                .exceptionally(failure -> new OutcomeUnknown(failure.toString()))
                .thenApply(
                        outcome -> outcome instanceof CommandOutcome.Completed reply && reply.revision() < revisionMin
                                ? BEHIND
                                : outcome)
                .thenCompose(outcome -> {
                    if (OutcomeKinds.isMailboxFull(outcome)) throw Withheld.untilRoomIn(command.entity());
                    var verdict = RetryPolicy.of(command, outcome);
                    if (verdict == RetryPolicy.Verdict.FINAL) return CompletableFuture.completedFuture(outcome);
                    if (outcome == BEHIND && host.tick().uptime() >= until) forceLoad(host, command);
                    if (verdict == RetryPolicy.Verdict.FAILED || host.tick().uptime() >= until || host.isEnding())
                        throw noOutcome(command, String.valueOf(((Throwable) outcome).getMessage()));
                    var pause = new CompletableFuture<Void>();
                    host.after(RetryPolicy.pause(attempt), () -> pause.complete(null));
                    return pause.thenCompose(over -> ask(host, command, revisionMin, attempt + 1, until));
                });
    }

    /**
     * Makes the node that owns a process load the process again if its copy lacks an event. A commit with an unknown outcome can land after the owner
     * has loaded the process. The owner notices that only when the store refuses its next append, but an idle process may never append again. So this
     * method sends an empty report, whose only purpose is to cause an append.
     */
    private static void forceLoad(TurnHost host, EntityCommand query) {
        var unused = ask(host, Calls.own(query.type(), query.id(), ".Report", ProcessReported.getDefaultInstance()));
    }

    static Withheld noOutcome(EntityCommand command, String why) {
        return new Withheld(
                HoldReason.NO_OUTCOME,
                "the call " + Calls.nameOf(command.method().name(), command.entity()) + " has no outcome: " + why);
    }
}
