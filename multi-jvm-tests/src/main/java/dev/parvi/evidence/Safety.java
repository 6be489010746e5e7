package dev.parvi.evidence;

import dev.parvi.testkit.cluster.Needs;
import dev.parvi.testkit.cluster.TestStore;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/**
 * Runs a drill for each fault, one with all faults if there are several, and two controls that must fail. Some drills run in parallel, each
 * with a cluster and a store of its own.
 */
final class Safety {
    private static final int NODES = 3;
    private static final List<TestStore> SERVERS = List.of(TestStore.POSTGRES, TestStore.CASSANDRA);
    private static final int CLIENTS = 16;
    /** Long enough for a frozen and isolated node to resume as a stale owner. */
    private static final Duration CONTROL = Duration.ofSeconds(50);

    /** A node that is frozen inside a transaction is killed by the others, and never becomes a stale owner. */
    private static final int CONTROL_TRIES_MAX = 10;

    private final Path folder;
    private final Duration each;
    private final long seed;
    private final PrintWriter err;

    /** @param each the duration of a drill */
    Safety(Path folder, Duration each, long seed, PrintWriter err) {
        this.folder = folder;
        this.each = each;
        this.seed = seed;
        this.err = err;
    }

    /** Runs all drills, up to {@code atOnce} in parallel, and returns the results in the order of the faults. */
    List<Row> run(List<FaultKinds.FaultKind> faultKinds, int atOnce) throws InterruptedException {
        var threads = Executors.newFixedThreadPool(atOnce);
        try {
            var begun = new ArrayList<Future<Row>>();
            for (var faultKind : faultKinds) {
                if (faultKind.needsRing()) begun.add(threads.submit(() -> onServer(faultKind, TestStore.CASSANDRA)));
                else if (faultKind.needsServer())
                    for (var server : SERVERS) begun.add(threads.submit(() -> onServer(faultKind, server)));
                else begun.add(threads.submit(() -> row(faultKind)));
            }
            if (faultKinds.size() > 1) begun.add(threads.submit(this::everything));
            for (var control : Control.values()) begun.add(threads.submit(() -> control(control)));
            return awaitAll(begun);
        } finally {
            threads.shutdownNow();
        }
    }

    /** Waits for all drills, even if one of them fails without a result. */
    private static List<Row> awaitAll(List<Future<Row>> begun) throws InterruptedException {
        var rows = new ArrayList<Row>();
        var failures = new ArrayList<Throwable>();
        for (var one : begun) {
            try {
                rows.add(one.get());
            } catch (ExecutionException failure) {
                failures.add(failure.getCause());
            }
        }
        if (!failures.isEmpty()) throw new IllegalStateException(failures.get(0));
        return rows;
    }

    private Row row(FaultKinds.FaultKind faultKind) throws InterruptedException {
        if (!faultKind.missing().isEmpty()) return Row.skipped(faultKind.description(), faultKind.missing());
        var nodes = Math.max(NODES, faultKind.nodesMin());
        var options = new ArrayList<>(options(each, nodes));
        options.addAll(List.of("--only", faultKind.name()));
        return report(faultKind.description(), drill(faultKind.name(), options), false);
    }

    private Row onServer(FaultKinds.FaultKind faultKind, TestStore server) throws InterruptedException {
        var name = server.name().toLowerCase(Locale.ROOT);
        var title = faultKind.description() + ", on " + name;
        if (!server.missing().isEmpty()) return Row.skipped(title, server.missing());
        var options = new ArrayList<>(options(each, NODES));
        options.addAll(List.of("--only", faultKind.name(), "--store", name));
        if (faultKind.needsRing()) options.add("--servers=3");
        return report(title, drill(faultKind.name() + '-' + name, options), false);
    }

    private Row everything() throws InterruptedException {
        return report("all faults, in random order", drill("everything", options(each, NODES)), false);
    }

    /** Repeats the drill until it detects the defect, because the defect needs a lost race to cause damage. */
    private Row control(Control control) throws InterruptedException {
        var missing = Needs.NETWORK.missing();
        if (!missing.isEmpty()) return new Row(control.title, null, true, missing);
        for (var attempt = 1; ; attempt++) {
            var name = "control-" + control.scheme() + "-" + attempt;
            var store = control.scheme() + ":sqlite:" + folder.resolve(name + ".db");
            var options = new ArrayList<>(options(CONTROL, NODES));
            options.addAll(List.of("--store", store));
            options.addAll(control.options);
            var outcome = drill(name, options);
            if (control.isDetected(outcome) || attempt == CONTROL_TRIES_MAX)
                return report(control.title, outcome, true);
        }
    }

    private DrillOutcome drill(String name, List<String> options) throws InterruptedException {
        return DrillProcess.run(folder, name, options);
    }

    private List<String> options(Duration duration, int nodes) {
        return List.of(
                "--seed",
                "" + seed,
                "--seconds",
                "" + duration.toSeconds(),
                "--nodes",
                "" + nodes,
                "--clients",
                "" + CLIENTS);
    }

    private Row report(String title, DrillOutcome outcome, boolean isControl) {
        err.printf(
                Locale.ROOT,
                "%-60s %7d acknowledged, %4d s of failure, %s%n",
                title,
                outcome.acknowledged(),
                outcome.broken().toSeconds(),
                outcome.passed()
                        ? "no violations"
                        : "violated: " + outcome.sentences().get(0));
        err.flush();
        return new Row(title, outcome, isControl, "");
    }

    /** A store with a defect that the drill must detect. */
    private enum Control {
        /** Has no consumers, because the drill would wait minutes for their effects on unreadable entities. */
        UNFENCED(
                "control: frozen and cut off, on a store without fencing",
                List.of("--only=freeze-and-cut", "--type=account", "--set=parvi.node.consumers=off")),
        SKIPPING("control: a node is killed, on a store that hides events from consumers", List.of("--only=kill-one"));

        final String title;
        final List<String> options;

        Control(String title, List<String> options) {
            this.title = title;
            this.options = options;
        }

        String scheme() {
            return name().toLowerCase(Locale.ROOT);
        }

        boolean isDetected(DrillOutcome outcome) {
            return this == UNFENCED ? outcome.lost() + outcome.twice() > 0 : outcome.hasViolations();
        }
    }

    /**
     * The result of one drill.
     *
     * @param outcome null if the drill was skipped
     * @param isControl whether violations are expected
     * @param missing the requirements that this machine does not meet; empty if the drill was run
     */
    record Row(String title, @Nullable DrillOutcome outcome, boolean isControl, String missing) {
        static Row skipped(String title, String missing) {
            return new Row(title, null, false, missing);
        }

        /** Returns whether the result is as expected. A skipped drill proves nothing, but is not a failure. */
        boolean isGood() {
            return outcome == null || (isControl ? outcome.hasViolations() : outcome.passed());
        }
    }
}
