package dev.parvi.runtime.risks;

import dev.parvi.core.removal.Copies;
import dev.parvi.persistence.RiskKind;
import dev.parvi.protobuf.NodeRisks;
import dev.parvi.protobuf.RetentionStatus;
import dev.parvi.protobuf.Risk;
import dev.parvi.protobuf.RiskReport;
import dev.parvi.protobuf.Top;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Combines the results of the nodes, and compares the nodes with each other. Pure. */
final class ClusterRisks {
    private static final int NODES_MIN = 3;
    private static final Duration COPY_AGE_MAX = Duration.ofMinutes(5);

    private ClusterRisks() {}

    /**
     * @param askedMillis the time before the nodes were asked
     * @param answeredMillis the time after their answers
     * @param expected the configured number of nodes, or 0
     */
    static List<Risk> of(Top answers, long askedMillis, long answeredMillis, int expected) {
        var risks = new ArrayList<Risk>();
        var nodes = new TreeMap<String, NodeRisks>();
        var unchecked = new TreeSet<>(answers.getSilentList());
        for (var node : answers.getNodesList()) nodes.put(node.getNode().getAddress(), node.getRisks());
        if (!unchecked.isEmpty())
            risks.add(RiskKind.UNCHECKED.found(
                    names(unchecked) + " did not answer", "Ask again when all nodes are ready."));
        risks.addAll(merged(nodes));
        risks.addAll(size(nodes.size() + unchecked.size(), expected));
        if (nodes.size() < 2) return risks;
        risks.add(clocks(nodes, askedMillis, answeredMillis));
        risks.add(settings(nodes.values()));
        var backups = nodes.values().stream().map(NodeRisks::getBackup).filter(id -> !id.isEmpty());
        if (backups.distinct().count() > 1)
            risks.add(RiskKind.BACKUP_FOLDER.found(
                    "the backup folder differs between nodes: each keeps its own, and none has all commands",
                    "Use one shared folder, or S3."));
        return risks;
    }

    private static String names(Collection<String> addresses) {
        return addresses.stream()
                .map(address -> address.substring(address.indexOf('@') + 1))
                .collect(Collectors.joining(", "));
    }

    /** A risk of only some nodes names them. */
    private static List<Risk> merged(Map<String, NodeRisks> nodes) {
        var places = new LinkedHashMap<Risk, List<String>>();
        nodes.forEach((address, node) -> node.getChecksList()
                .forEach(risk ->
                        places.computeIfAbsent(risk, first -> new ArrayList<>()).add(address)));
        var risks = new ArrayList<Risk>();
        places.forEach((risk, some) -> risks.add(
                risk.getRemedy().isEmpty() || some.size() == nodes.size()
                        ? risk
                        : risk.toBuilder()
                                .setWhat("on " + names(some) + ", " + risk.getWhat())
                                .build()));
        return risks;
    }

    private static List<Risk> size(int members, int expected) {
        var size = "the cluster has " + members + (members == 1 ? " node" : " nodes");
        var few = members < NODES_MIN
                ? RiskKind.FEW_NODES.found(size + ": the loss of one can stop the service", "Run three.")
                : RiskKind.FEW_NODES.absent(size);
        if (expected == 0 || members <= expected) return List.of(few);
        return List.of(
                few,
                RiskKind.MORE_NODES.found(
                        size + ", but its formation has " + expected
                                + ": while the store is away, a minority can answer queries with outdated states",
                        "Raise nodes or contact-points in parvi.node.formation, and restart the nodes one after the other."));
    }

    private static Risk clocks(Map<String, NodeRisks> nodes, long askedMillis, long answeredMillis) {
        var wrong = new ArrayList<String>();
        nodes.forEach((address, node) -> {
            var error = RiskKind.clockErrorMillis(node.getTimeMillis(), askedMillis, answeredMillis);
            if (error != 0)
                wrong.add(names(List.of(address)) + " is " + Math.abs(error) / 1_000
                        + (error > 0 ? " s ahead" : " s behind"));
        });
        return wrong.isEmpty()
                ? RiskKind.CLOCKS.absent("the clocks of the nodes agree")
                : RiskKind.CLOCKS.found(
                        "the clock of " + String.join(", ", wrong)
                                + ": scheduled commands, expiry and removal come early or late",
                        "Synchronize the clocks.");
    }

    /** A key that a node lacks belongs to a module that it does not have. */
    private static Risk settings(Collection<NodeRisks> nodes) {
        var first = new HashMap<String, String>();
        var different = new TreeSet<String>();
        for (var node : nodes)
            node.getSettingsMap().forEach((key, digest) -> {
                if (!first.computeIfAbsent(key, none -> digest).equals(digest)) different.add(key);
            });
        return different.isEmpty()
                ? RiskKind.DIFFERENT_SETTINGS.absent("the nodes have the same settings where it matters")
                : RiskKind.DIFFERENT_SETTINGS.found(
                        "the nodes differ in " + String.join(", ", different)
                                + ": a request or an event is handled as its node happens to be set",
                        "Give all nodes the same values.");
    }

    static List<Risk> ofCopies(Copies copies, long nowMillis) {
        var times = copies.times();
        var risks = new ArrayList<Risk>();
        if (times.keySet().stream().noneMatch(name -> name.startsWith("backup:")))
            risks.add(RiskKind.NO_BACKUP.found(
                    "the store has no backup: its loss, or a bad release, cannot be undone",
                    "Set parvi.backup.to, or run parvi backup. After a restore, it begins within two minutes."));
        times.forEach((name, millis) -> {
            var seconds = Math.max(0, nowMillis - millis) / 1_000;
            var what = name + " has all commands until " + seconds + " s ago";
            if (copies.stored().containsWithoutCut(name))
                risks.add(RiskKind.BACKUP_BEHIND.found(
                        name + " has no cut: nothing can be restored from it",
                        "Wait for its first copy, or read the log of its writer."));
            else
                risks.add(
                        seconds <= COPY_AGE_MAX.toSeconds()
                                ? RiskKind.BACKUP_BEHIND.absent(what)
                                : RiskKind.BACKUP_BEHIND.found(
                                        what + ": later ones would be lost with the store",
                                        "Start its writer again, or give it up with parvi retention --release."));
        });
        return risks;
    }

    /** Marks the accepted risks, and omits that a condition holds on one node if it fails on another. */
    static RiskReport report(List<Risk> all, Set<String> accepted) {
        var found = all.stream()
                .filter(risk -> !risk.getRemedy().isEmpty())
                .map(Risk::getName)
                .collect(Collectors.toSet());
        var order = Stream.of(RiskKind.values()).map(RiskKind::text).toList();
        var report = RiskReport.newBuilder();
        all.stream()
                .filter(risk -> !risk.getRemedy().isEmpty() || !found.contains(risk.getName()))
                .sorted(Comparator.comparingInt(risk -> order.indexOf(risk.getName())))
                .forEach(risk -> report.addChecks(risk.toBuilder()
                        .setAccepted(!risk.getRemedy().isEmpty() && accepted.contains(risk.getName()))));
        return report.build();
    }

    /** Data that a pass has just examined stays until the next pass gets there. */
    static List<Risk> ofRetention(String type, Duration window, RetentionStatus status, long nowMillis) {
        var isRunning = status.getBegunMillis() > 0 && status.getEndedMillis() == 0;
        var took = Duration.ofMillis(
                Math.max(status.getLastTookMillis(), isRunning ? nowMillis - status.getBegunMillis() : 0));
        if (took.compareTo(window) <= 0) return List.of();
        return List.of(RiskKind.SLOW_RETENTION.found(
                "a pass over " + type + " takes at least " + took.toSeconds()
                        + " s, but its data is to be kept for only " + window.toSeconds() + " s",
                "Give the store more capacity, or the type a longer time."));
    }
}
