package dev.parvi.runtime.cluster;

import dev.parvi.core.ownership.EvictionText;
import dev.parvi.core.ownership.MembershipHost.View;
import dev.parvi.core.ownership.Roster;
import dev.parvi.protobuf.Finding;
import dev.parvi.protobuf.StoreMember;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;

/**
 * What is wrong with the cluster as a whole, for the status, the console and {@code parvi explain}.
 *
 * @param self the id of this node in the roster
 * @param expected the configured number of nodes, or 0
 */
public record ClusterFindings(long self, int expected) {
    /** How long an eviction is shown if no node takes its place, and none is expected to. */
    private static final Duration EVICTION_SHOWN = Duration.ofHours(1);

    public List<Finding> of(View view, Roster roster, Instant now) {
        var findings = new ArrayList<Finding>();
        var foreign = roster.list().getMembersList().stream()
                .filter(member -> member.getId() != self && !view.others().contains(member.getId()))
                .map(StoreMember::getAddress)
                .map(address -> address.isEmpty() ? "an import" : address)
                .toList();
        if (!foreign.isEmpty())
            findings.add(finding(
                    "other-members",
                    "The store is used by " + String.join(", ", foreign) + ", which this node's cluster lacks.",
                    "This node loads no entity meanwhile. If it lasts longer than a failover, check that the store accepts"
                            + " writes, and look for a second cluster."));
        var nodes = view.others().size() + 1;
        for (var eviction : roster.list().getEvictionsList()) {
            var time = Instant.ofEpochMilli(eviction.getTimeMillis()).truncatedTo(ChronoUnit.SECONDS);
            var matters = expected > 0 ? nodes < expected : now.isBefore(time.plus(EVICTION_SHOWN));
            if (matters && !eviction.getIsReplaced())
                findings.add(finding(
                        "removed-node", EvictionText.of(eviction) + " (" + time + ").", EvictionText.remedy(eviction)));
        }
        if (nodes < expected)
            findings.add(
                    finding(
                            "missing-nodes",
                            "The cluster has " + nodes + " of " + expected + " nodes.",
                            "Read the logs of the missing ones. If they were removed, change nodes or contact-points in parvi.node.formation."));
        return findings;
    }

    private static Finding finding(String code, String what, String todo) {
        return Finding.newBuilder()
                .setCode(code)
                .setWhat(what)
                .setNextStep(todo)
                .build();
    }
}
