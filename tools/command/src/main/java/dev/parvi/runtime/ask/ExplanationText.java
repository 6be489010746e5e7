package dev.parvi.runtime.ask;

import com.google.protobuf.util.Timestamps;
import dev.parvi.entity.util.EntityName;
import dev.parvi.protobuf.CommandView;
import dev.parvi.protobuf.CommandView.Stage;
import dev.parvi.protobuf.Explanation;
import dev.parvi.protobuf.LiveView;
import dev.parvi.protobuf.LiveView.Phase;
import dev.parvi.protobuf.NodeName;
import dev.parvi.protobuf.NodeView;
import dev.parvi.protobuf.PendingEvents;
import java.io.PrintWriter;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** Formats the diagnosis of an entity as text. */
final class ExplanationText {
    private final Explanation known;
    private final Instant now;
    private final String name;
    private String typeSize = "";

    ExplanationText(Explanation known, Instant now) {
        this.known = known;
        this.now = now;
        this.name = new EntityName(known.getEntityType(), known.getEntityId()).text();
    }

    ExplanationText withTypeSize(String size) {
        typeSize = size;
        return this;
    }

    void print(PrintWriter out) {
        out.println(headline());
        out.println();
        row(out, "shard", shard());
        row(out, "coordinator", known.getCoordinator());
        row(out, "stored", stored());
        if (!known.getStored().getRetention().isEmpty()) row(out, "retention", retention());
        if (!typeSize.isEmpty()) row(out, "all of its type", typeSize);
        for (var pending : known.getPendingList())
            row(out, "consumer", pending.getConsumer() + " has not handled " + events(pending));
        for (var command : known.getScheduledList())
            row(
                    out,
                    "scheduled",
                    command.getMethod() + " to " + command.getEntity() + " at " + Timestamps.toString(command.getTime())
                            + (command.hasRecurrence() ? " and every " + command.getRecurrence() : "")
                            + ", by " + command.getConsumer());
        for (var node : known.getNodesList()) if (node.hasLive()) print(node, out);
        for (var node : known.getNodesList())
            for (var failure : node.getFailuresList())
                row(
                        out,
                        "failed write",
                        TextFormats.age(failure.getTime(), now) + " ago on "
                                + node.getNode().getName() + ": " + failure.getWhat());
        for (var silent : known.getSilentList()) row(out, "no answer", silent);
        printFindings(out);
    }

    private String headline() {
        var live = known.getNodesList().stream().filter(NodeView::hasLive).toList();
        if (live.isEmpty()) {
            if (known.getStored().getRevision() == 0
                    && known.getStored().getProblem().isEmpty()) return name + " has no events and is not in memory.";
            return name + " is not in memory: its next command restores it from the store.";
        }
        var node = live.get(0);
        var at = " on " + text(node.getNode());
        return name
                + switch (node.getLive().getPhase()) {
                    case RECOVERING -> " is being restored" + at + ".";
                    case QUARANTINED -> " is quarantined" + at + ".";
                    case LEAVING -> " is being removed from memory" + at + ".";
                    default ->
                        " is in memory" + at + ", at revision "
                                + TextFormats.count(node.getLive().getRevision()) + ".";
                };
    }

    private String shard() {
        var owners = known.getNodesList().stream()
                .filter(NodeView::getRunsShard)
                .map(node -> text(node.getNode()))
                .toList();
        return known.getShard() + " of " + known.getShards() + ", by the hash of its id; "
                + (owners.isEmpty() ? noOwner() : "on " + String.join(" and ", owners));
    }

    private String noOwner() {
        return known.getSilentCount() == 0 ? "on no node yet" : "on no node that responds";
    }

    private String stored() {
        var stored = known.getStored();
        if (!stored.getProblem().isEmpty()) return "unknown: " + stored.getProblem();
        if (stored.getRevision() == 0) return "nothing";
        var snapshot = stored.getSnapshotRevision() == 0
                ? "no snapshot"
                : "snapshot at " + TextFormats.count(stored.getSnapshotRevision()) + ", "
                        + TextFormats.age(stored.getSnapshotTime(), now) + " old, "
                        + TextFormats.count(stored.getSnapshotBytes()) + " bytes";
        return "revision " + TextFormats.count(stored.getRevision()) + "; " + snapshot;
    }

    private String retention() {
        var stored = known.getStored();
        var first = stored.getFirstRevision() == 0
                ? ""
                : "; the first stored event is " + TextFormats.count(stored.getFirstRevision()) + ", "
                        + TextFormats.age(stored.getFirstTime(), now) + " old";
        return stored.getRetention()
                + first
                + (stored.getExpired() ? "; it has expired" : "")
                + (stored.getErasing() ? "; forgotten events wait for their removal" : "");
    }

    private void print(NodeView node, PrintWriter out) {
        var live = node.getLive();
        row(out, "in memory", "for " + TextFormats.age(live.getSince(), now) + ", " + reading(live));
        if (!node.getQuarantined().isEmpty()) row(out, "quarantined", node.getQuarantined());
        row(out, "state", TextFormats.count(live.getStateBytes()) + " bytes");
        if (live.hasMemoryBytes()) row(out, "memory", TextFormats.count(live.getMemoryBytes()) + " bytes, not stored");
        row(
                out,
                "commands",
                TextFormats.count(live.getCommands()) + "; recently " + TextFormats.rate(live.getCommandsPerSecond())
                        + " per second, " + TextFormats.percent(live.getShare()) + " of its node; "
                        + TextFormats.count(live.getMailbox()) + " wait");
        var oldest = live.hasOldestOutcome() ? ", the oldest for " + TextFormats.age(live.getOldestOutcome(), now) : "";
        row(
                out,
                "outcomes",
                live.getOutcomes() + " of at most " + live.getOutcomesMax() + " kept for retries" + oldest);
        printCommands(live.getLastCommandsList(), out);
    }

    private static String reading(LiveView live) {
        var from = live.getRestoredRevision() == 0
                ? ""
                : " from a snapshot at " + TextFormats.count(live.getRestoredRevision()) + " on";
        return (live.getPhase() == Phase.RECOVERING ? "reading for " : "read in ")
                + TextFormats.seconds(live.getRecovery())
                + from;
    }

    private static void printCommands(List<CommandView> commands, PrintWriter out) {
        if (commands.isEmpty()) return;
        out.println();
        out.printf(
                Locale.ROOT,
                "  %-12s  %-16s  %-20s  %9s  %9s  %9s  %9s%n",
                "last (UTC)",
                "command",
                "outcome",
                "mailbox",
                "lookup",
                "code",
                "store");
        for (var command : commands)
            out.printf(
                    Locale.ROOT,
                    "  %-12s  %-16s  %-20s  %9s  %9s  %9s  %9s%n",
                    TextFormats.clock(command.getTime()),
                    command.getMethod(),
                    command.getStage() == Stage.ANSWERED ? command.getOutcome() : "in progress",
                    TextFormats.seconds(command.getMailbox()),
                    TextFormats.seconds(command.getLookUp()),
                    TextFormats.seconds(command.getCode()),
                    TextFormats.seconds(command.getStore()));
    }

    private static String events(PendingEvents pending) {
        if (pending.getRevision() == 0) return "all events, and many others come first";
        var held = pending.getHeld();
        var revision = "revision " + TextFormats.count(pending.getRevision());
        if (held.getAttempts() == 0) return revision;
        return revision + "; " + TextFormats.count(held.getAttempts()) + " attempts failed"
                + (held.hasNextAttempt() ? ", the next is at " + TextFormats.clock(held.getNextAttempt()) : "");
    }

    private void printFindings(PrintWriter out) {
        out.println();
        if (known.getConditionsCount() == 0) out.println("No problems found.");
        known.getConditionsList().forEach(condition -> ConditionText.print(condition, now, out));
    }

    private static String text(NodeName node) {
        return Optional.of(node.getManagement())
                .filter(url -> !url.isEmpty())
                .map(url -> node.getName() + " (" + url + ")")
                .orElse(node.getName());
    }

    private static void row(PrintWriter out, String title, String value) {
        out.printf(Locale.ROOT, "  %-12s  %s%n", title, value);
    }
}
