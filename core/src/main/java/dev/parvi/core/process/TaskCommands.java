package dev.parvi.core.process;

import dev.parvi.entity.CommandOutcome;
import dev.parvi.entity.EntityCommand;
import dev.parvi.entity.util.Failures;
import dev.parvi.process.journal.Tasks;
import dev.parvi.protobuf.ProcessCall;
import dev.parvi.protobuf.ProcessReport;
import dev.parvi.protobuf.ProcessState;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** Sends the reports of attempts to their processes. */
final class TaskCommands {
    static final Duration FAILURE_PAUSE = Duration.ofSeconds(2);

    private TaskCommands() {}

    static ProcessReport.Builder reportOn(ProcessState state, ProcessCall step) {
        var report = ProcessReport.newBuilder()
                .setRuns(state.getRuns())
                .setPlace(step.getPlace())
                .setIdentity(Tasks.identityOf(step));
        return step.getTask().hasClaim() ? report.setClaim(step.getTask().getClaim()) : report;
    }

    /**
     * Sends a report until it has an outcome. No other node attempts the step until this node reports the end of its attempt, so the report is
     * repeated for as long as this node runs. Completes with the revision of the process after the report, or with 0 if the report is outdated.
     */
    static CompletableFuture<Long> send(TurnHost host, EntityCommand report) {
        var revision = new CompletableFuture<Long>();
        send(host, report, revision);
        return revision;
    }

    private static void send(TurnHost host, EntityCommand report, CompletableFuture<Long> revision) {
        if (host.isEnding()) return;
        var unused = CommandRetries.ask(host, report).whenComplete((outcome, failure) -> {
            if (failure == null)
                revision.complete(outcome instanceof CommandOutcome.Completed stored ? stored.revision() : 0L);
            else {
                host.observer().warn("repeats the report of a step: " + Failures.cause(failure));
                host.after(FAILURE_PAUSE, () -> send(host, report, revision));
            }
        });
    }
}
