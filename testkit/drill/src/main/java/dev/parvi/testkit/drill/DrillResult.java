package dev.parvi.testkit.drill;

import dev.parvi.testkit.drill.DrillLog.LogEntry;
import dev.parvi.testkit.history.Verdict;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * The result of a drill.
 *
 * @param took the time until all faults were repaired, without the final check
 * @param played completed episodes, of {@code planned}
 * @param wasStopped whether the drill was ended early
 * @param types the number of acknowledged commands by entity type
 * @param failures a sentence for each node that did not recover as it should
 * @param skipped a sentence for each fault and method left out, with the reason
 * @param oddities examples of responses with status 500, of {@code oddCount}
 * @param stalls the periods in which the machine stalled
 * @param broken the total time with faults
 * @param kept the folder with data and logs, or an empty list if it was removed
 */
record DrillResult(
        Plan plan,
        Machine machine,
        Instant begun,
        Duration took,
        int played,
        int planned,
        boolean wasStopped,
        Verdict verdict,
        Map<String, Long> types,
        Map<String, Long> refusals,
        List<String> failures,
        List<String> skipped,
        List<String> oddities,
        long oddCount,
        List<LogEntry> entries,
        List<Sample> samples,
        List<Stall> stalls,
        Duration longestWait,
        Duration broken,
        List<Path> kept) {

    /** One second: the commands acknowledged in it, and the longest wait of a command that was still open at its end. */
    record Sample(Duration at, long acknowledged, Duration waited) {}

    /** A period in which the machine or this process stalled. */
    record Stall(Duration from, Duration to) {}

    /** Returns a copy that refers to the folder with data and logs. */
    DrillResult keeping(Path folder) {
        return new DrillResult(
                plan,
                machine,
                begun,
                took,
                played,
                planned,
                wasStopped,
                verdict,
                types,
                refusals,
                failures,
                skipped,
                oddities,
                oddCount,
                entries,
                samples,
                stalls,
                longestWait,
                broken,
                List.of(folder));
    }

    /** Returns true if there are no violations, all nodes recovered, and at least one command was acknowledged. */
    boolean passed() {
        return verdict.holds() && failures.isEmpty() && wasTried();
    }

    private boolean wasTried() {
        return verdict.counts().acknowledged() > 0;
    }

    /** Returns the number of faults, without repairs. */
    long faults() {
        return entries.stream()
                .filter(entry -> entry.isFault()
                        && !entry.text().matches("(restart|thaw|feed|heal|remove|start |clear|mend|right).*"))
                .count();
    }

    /** Returns a sentence for each violation, limited for each checker. */
    List<String> violations() {
        var all = new ArrayList<>(failures);
        if (!wasTried()) all.add("no command was acknowledged, so nothing was tested");
        all.addAll(verdict.sentences());
        return all;
    }

    /** Returns what readers need to know to interpret the result, in sentences. */
    List<String> remarks() {
        var remarks = new ArrayList<>(skipped);
        if (wasStopped) remarks.add("The drill was ended early; the verdict covers the part that ran.");
        else if (played < planned)
            remarks.add(planned - played + " of " + planned
                    + " episodes were skipped, because nodes took longer to start than planned.");
        types.forEach((type, count) -> {
            if (count < 20)
                remarks.add("Only " + count + " commands of " + type
                        + " were accepted; set better ones with --send, or little is tested.");
        });
        if (oddCount > 0)
            remarks.add(String.format(
                    Locale.ROOT, "%,d requests were answered with 500, such as %s.", oddCount, oddities.get(0)));
        var stalled =
                stalls.stream().map(stall -> stall.to().minus(stall.from())).reduce(Duration.ZERO, Duration::plus);
        if (!stalls.isEmpty())
            remarks.add(String.format(
                    Locale.ROOT,
                    "The machine stalled %s, for %.1f s in total: waits during these periods say"
                            + " nothing about the cluster. Lost or repeated commands would still count.",
                    stalls.size() == 1 ? "once" : stalls.size() + " times",
                    stalled.toMillis() / 1e3));
        return remarks;
    }

    /** Returns the verdict in one or two sentences. */
    String sentence() {
        var counts = verdict.counts();
        if (passed())
            return String.format(
                    Locale.ROOT,
                    "PASSED: %,d commands acknowledged, none lost, none applied twice, all read as stored, with %,d %s.",
                    counts.acknowledged(),
                    faults(),
                    faults() == 1 ? "fault" : "faults");
        if (verdict.holds()) return "FAILED: " + violations().get(0) + '.';
        var found = new ArrayList<String>();
        verdict.violations().forEach((check, count) -> {
            if (count > 0) found.add(String.format(Locale.ROOT, "%s %,d", check, count));
        });
        return String.format(
                Locale.ROOT,
                "FAILED: %,d violations in %,d acknowledged commands: %s.",
                verdict.violationCount(),
                counts.acknowledged(),
                String.join(", ", found));
    }
}
