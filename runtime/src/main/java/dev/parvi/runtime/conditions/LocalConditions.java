package dev.parvi.runtime.conditions;

import com.google.protobuf.util.Timestamps;
import dev.parvi.core.conditions.ConditionKind;
import dev.parvi.core.conditions.Conditions;
import dev.parvi.core.limits.HangingSteps;
import dev.parvi.persistence.StoreHealth;
import dev.parvi.protobuf.Condition;
import dev.parvi.runtime.health.Readiness;
import dev.parvi.runtime.management.NodeComponents;
import dev.parvi.tasks.BackgroundTask;
import dev.parvi.tasks.LogBacklog;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Finds the conditions that only this node can see, without any wait. Thread-safe. */
final class LocalConditions {
    private static final Duration BLOCKED_AFTER = Duration.ofSeconds(5);
    private static final Duration FAILED_WRITES_SHOWN = Duration.ofMinutes(1);
    private static final int TASKS_MAX = 20;

    private final NodeComponents node;
    private final Readiness readiness;
    private final String address;
    private final String name;

    private StoreHealth.Stats lastStats;

    /** When the node has last seen a write fail while none succeeded. */
    private Instant failedAt = Instant.MIN;

    LocalConditions(NodeComponents node, Readiness readiness, String address) {
        this.node = node;
        this.readiness = readiness;
        this.address = address;
        this.name = node.settings().name();
        this.lastStats = node.store().stats();
    }

    List<Condition> all() {
        var conditions = new ArrayList<Condition.Builder>();
        var verdict = readiness.latest();
        if (!verdict.isReady())
            conditions.add(
                    ConditionKind.UNREADY_NODE.ofNode(address, name + " is not ready: " + verdict.reason() + "."));
        for (var type : node.entities().typesWithoutCoordinator())
            conditions.add(ConditionKind.UNSERVED_TYPE.of(
                    type, "No node serves " + type + ", because the oldest node of the cluster lacks this type."));
        ofWrites().ifPresent(conditions::add);
        ofLog().ifPresent(conditions::add);
        // The positions in the store show held events.
        BackgroundTask.failing().stream()
                .filter(task -> !task.name().startsWith("held/"))
                .limit(TASKS_MAX)
                .map(this::of)
                .forEach(conditions::add);
        HangingSteps.OF_PROCESS.reports().stream()
                .sorted(Comparator.comparingInt(HangingSteps.Report::attempts).reversed())
                .limit(Conditions.EXAMPLES_MAX)
                .map(this::of)
                .forEach(conditions::add);
        return Stream.of(
                        conditions.stream().map(Condition.Builder::build).toList(),
                        node.entities().quarantinedHistories(),
                        node.failures().timers().conditions(),
                        node.failures().givenUp())
                .flatMap(List::stream)
                .toList();
    }

    private synchronized Optional<Condition.Builder> ofWrites() {
        var stats = node.store().stats();
        if (stats.appends() > lastStats.appends()) failedAt = Instant.MIN;
        else if (stats.failed() > lastStats.failed()) failedAt = Instant.now();
        lastStats = stats;
        if (stats.stalled().compareTo(BLOCKED_AFTER) > 0)
            return Optional.of(ConditionKind.STALLED_STORE.ofNode(
                    address,
                    "A transaction of " + name + " has been running for "
                            + stats.stalled().toSeconds() + " s."));
        return failedAt.isAfter(Instant.now().minus(FAILED_WRITES_SHOWN))
                ? Optional.of(
                        ConditionKind.FAILING_WRITES.ofNode(address, "The writes of " + name + " to the store fail."))
                : Optional.empty();
    }

    private Optional<Condition.Builder> ofLog() {
        var log = LogBacklog.now();
        if (log.hasRoom() && log.stalled().compareTo(BLOCKED_AFTER) < 0) return Optional.empty();
        return Optional.of(ConditionKind.BLOCKED_LOG.ofNode(
                address,
                "The output of " + name + " is not read. It has dropped " + log.dropped() + " lines"
                        + (log.hasRoom() ? "." : ", and refuses the requests that need an audit line.")));
    }

    private Condition.Builder of(BackgroundTask.State task) {
        return ConditionKind.FAILING_TASK
                .ofNode(address, "The task " + task.name() + " of " + name + " fails: " + task.reason() + ".")
                .setSince(Timestamps.fromMillis(
                        System.currentTimeMillis() - task.failingFor().toMillis()));
    }

    private Condition.Builder of(HangingSteps.Report report) {
        return ConditionKind.HANGING_STEPS.of(
                report.step().owner(),
                "On " + name + ", the step \"" + report.step().name() + "\" of "
                        + report.step().owner() + " ignores its time limit in " + report.attempts()
                        + (report.attempts() == 1 ? " attempt" : " attempts")
                        + (report.isFull() ? ", so its further attempts wait." : "."));
    }
}
