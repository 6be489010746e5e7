package dev.parvi.testkit.drill;

import dev.parvi.testkit.TestNode;
import dev.parvi.testkit.cluster.TestCluster;
import dev.parvi.testkit.drill.DrillLog.LogEntry;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;

/** Prints the progress of a drill: on a terminal with a status line that is updated, elsewhere with a line every ten seconds. */
final class ConsoleReporter {
    private static final Duration STATUS_IN_LOG = Duration.ofSeconds(10);

    private final PrintWriter out;
    private final boolean isTerminal;
    private final Set<String> frozen = new TreeSet<>();
    private boolean isStoreStopped;
    private Duration lastPrinted = Duration.ZERO;
    private int width;

    ConsoleReporter(PrintWriter out, boolean isTerminal) {
        this.out = out;
        this.isTerminal = isTerminal;
    }

    synchronized void print(String line) {
        clear();
        out.println(line);
        out.flush();
    }

    synchronized void onEntry(LogEntry entry) {
        var words = entry.text().split(" ");
        if (entry.isFault() && words[0].equals("freeze")) frozen.add(words[1]);
        if (entry.isFault() && words[0].matches("thaw|restart")) frozen.remove(words[1]);
        if (entry.isFault() && entry.text().equals("thaw store")) frozen.removeIf(name -> name.startsWith("server"));
        if (entry.isFault() && entry.text().matches("(stop|start) store")) isStoreStopped = words[0].equals("stop");
        print("  " + padded(entry.at()) + "  " + entry.text());
    }

    synchronized void status(DrillResult.Sample sample, List<TestNode> nodes) {
        if (!isTerminal && sample.at().minus(lastPrinted).compareTo(STATUS_IN_LOG) < 0) return;
        lastPrinted = sample.at();
        var line = String.format(
                Locale.ROOT,
                "  %s  %,d/s acknowledged, longest wait %.1f s, %s",
                padded(sample.at()),
                sample.acknowledged(),
                sample.waited().toMillis() / 1e3,
                up(nodes));
        if (isTerminal) {
            out.print('\r' + line + " ".repeat(Math.max(0, width - line.length())));
            width = line.length();
        } else {
            out.println(line);
        }
        out.flush();
    }

    private String up(List<TestNode> nodes) {
        var names = new TreeSet<String>();
        for (var n = 0; n < nodes.size(); n++)
            if (nodes.get(n).isAlive())
                names.add(TestCluster.names(nodes.size()).get(n));
        names.removeAll(frozen);
        var up = (names.isEmpty() ? "no node runs" : "running: " + String.join(" ", names))
                + (isStoreStopped ? ", stopped: store" : "");
        return frozen.isEmpty() ? up : up + ", frozen: " + String.join(" ", frozen);
    }

    private void clear() {
        if (width > 0) out.print('\r' + " ".repeat(width) + '\r');
        width = 0;
    }

    private static String padded(Duration at) {
        return String.format(Locale.ROOT, "%7s", DrillLog.clock(at));
    }
}
