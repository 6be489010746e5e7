package dev.parvi.runtime.management;

import dev.parvi.core.limits.HangingSteps;
import dev.parvi.protobuf.Finding;
import dev.parvi.tasks.LogBacklog;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;

/** What holds threads or memory of this JVM, and will not give them back by itself. */
final class JvmFindings {
    private static final Duration BLOCKED_AFTER = Duration.ofSeconds(5);
    private static final int STEPS_SHOWN = 3;

    private JvmFindings() {}

    static List<Finding> of(LogBacklog log, List<HangingSteps.Report> steps) {
        var findings = new ArrayList<Finding>();
        if (!log.hasRoom() || log.stalled().compareTo(BLOCKED_AFTER) >= 0) findings.add(ofLog(log));
        if (!steps.isEmpty()) findings.add(ofSteps(steps));
        return findings;
    }

    private static Finding ofLog(LogBacklog log) {
        return Finding.newBuilder()
                .setCode("blocked-log")
                .setWhat("The output of this node is not read. It has dropped " + log.dropped() + " lines"
                        + (log.hasRoom() ? "." : ", and refuses the requests that need an audit line."))
                .setNextStep("Check the collector of the log.")
                .build();
    }

    private static Finding ofSteps(List<HangingSteps.Report> steps) {
        return Finding.newBuilder()
                .setCode("hanging-steps")
                .setWhat(steps.stream()
                        .sorted(Comparator.comparingInt(HangingSteps.Report::attempts)
                                .reversed())
                        .limit(STEPS_SHOWN)
                        .map(each -> "The step \"" + each.step().name() + "\" of "
                                + each.step().owner()
                                + " ignores its time limit in " + each.attempts()
                                + (each.attempts() == 1 ? " attempt" : " attempts")
                                + (each.isFull() ? ", so its further attempts wait." : "."))
                        .collect(Collectors.joining(" ")))
                .setNextStep(
                        "Give the step's connections a time limit for reads. These attempts count for atOnce, and keep"
                                + " their threads, until their connections close or this node is restarted.")
                .build();
    }
}
