package dev.parvi.evidence;

import dev.parvi.testkit.harness.Waits;
import java.io.PrintWriter;
import java.time.Duration;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;

/** Prints the results as a page of documentation. */
final class SurveyPage {
    private static final Duration ROLL_GOAL = Duration.ofMillis(500);

    private final PrintWriter out;
    private final String options;

    /** @param options the options of the command */
    SurveyPage(PrintWriter out, String options) {
        this.out = out;
        this.options = options;
    }

    void begin() {
        out.println("# Evidence");
        out.println();
        out.println("Printed by `" + command() + "`; " + machine());
        out.println();
    }

    /** Prints the violations of each drill. Only the control may have any. */
    void safety(List<Safety.Row> rows, long seed) {
        out.println("## Nothing is lost, nothing is applied twice");
        out.println();
        out.println("Each row is a [drill](../../testkit/drill/README.md) with seed " + seed
                + " on a cluster and a store of its own, under the load of 16 clients.");
        out.println(
                "At the end, the clients' answers are compared with the journal. *Failure* is the total duration of faults; *others* are");
        out.println(
                "violations of all other checks, and nodes that did not recover. A control has a defective store and must show violations.");
        out.println();
        out.println(
                "| what goes wrong | faults | failure | acknowledged | lost | twice | order | wrong entity | others | longest wait |");
        out.println("|---|---|---|---|---|---|---|---|---|---|");
        rows.stream().filter(row -> row.outcome() != null).forEach(this::row);
        total(rows);
        out.println();
        for (var row : rows)
            if (row.outcome() == null)
                out.println(
                        "Skipped, not passed: " + row.title() + "; missing: " + row.missing() + System.lineSeparator());
        out.flush();
    }

    private void row(Safety.Row row) {
        var outcome = Objects.requireNonNull(row.outcome());
        row(row.title(), outcome);
    }

    private void row(String title, DrillOutcome outcome) {
        out.printf(
                Locale.ROOT,
                "| %s | %,d | %d s | %,d | %d | %d | %d | %d | %d | %.1f s |%n",
                title,
                outcome.faults(),
                outcome.broken().toSeconds(),
                outcome.acknowledged(),
                outcome.lost(),
                outcome.twice(),
                outcome.order(),
                outcome.wrongEntity(),
                outcome.others(),
                outcome.longestWait().toMillis() / 1e3);
    }

    private void total(List<Safety.Row> rows) {
        rows.stream()
                .filter(row -> !row.isControl() && row.outcome() != null)
                .map(row -> Objects.requireNonNull(row.outcome()))
                .reduce(DrillOutcome::plus)
                .ifPresent(sum -> row("**all but the control**", sum));
    }

    /** Prints the waiting times of clients. */
    void waits(Map<Failure, List<Waits>> failures, List<Waits> rolling, List<String> skipped) {
        out.println("## How long clients wait when nodes fail");
        out.println();
        out.println("Three nodes on one store; 40 entities, each written to ten times");
        out.println(
                "a second through the remaining nodes, by clients that repeat a failed request. *Failed* is every answer that");
        out.println(
                "is not a 200. The *worst answer* is the longest that a request waited, the *gap* the longest that one entity went");
        out.println(
                "without an acknowledgement, the tenth of a second between its requests included. A frozen node and a");
        out.println(
                "lost host keep the lock of their data folder, so the other nodes detect them only by missing responses.");
        out.println();
        out.println(
                "| failure | runs | requests | failed | worst answer: median, worst | longest gap: median, worst | wanted |");
        out.println("|---|---|---|---|---|---|---|");
        failures.forEach((failure, waits) -> row(failure.title(), waits, failure.goal()));
        if (!rolling.isEmpty()) row("rolling restart of all three", rolling, ROLL_GOAL);
        out.println();
        skipped.forEach(sentence -> out.println(sentence + System.lineSeparator()));
        out.flush();
    }

    private void row(String title, List<Waits> waits, Duration goal) {
        out.printf(
                Locale.ROOT,
                "| %s | %d | %d | %d | %s | %s | %s |%n",
                title,
                waits.size(),
                waits.stream().mapToLong(Waits::requests).sum(),
                waits.stream().mapToLong(Waits::failed).sum(),
                medianAndWorst(waits, Waits::worst),
                medianAndWorst(waits, Waits::gap),
                seconds(goal));
    }

    private String command() {
        return ("multi-jvm-tests/evidence/run " + options).strip();
    }

    private static String machine() {
        return LocalDate.now(ZoneOffset.UTC) + ", " + Runtime.getRuntime().availableProcessors() + " cores, "
                + System.getProperty("os.name") + ' ' + System.getProperty("os.arch") + ", JDK "
                + Runtime.version().feature() + ". Nodes, clients and stores share the machine.";
    }

    private static String medianAndWorst(List<Waits> waits, Function<Waits, Duration> figure) {
        var sorted = waits.stream().map(figure).sorted().toList();
        return seconds(sorted.get(sorted.size() / 2)) + ", " + seconds(sorted.get(sorted.size() - 1));
    }

    private static String seconds(Duration time) {
        return String.format(Locale.ROOT, "%.2f s", time.toMillis() / 1000.0);
    }
}
