package dev.parvi.runtime.cluster;

import com.google.protobuf.util.Timestamps;
import dev.parvi.core.conditions.ConditionKind;
import dev.parvi.core.membership.EvictionText;
import dev.parvi.core.membership.MembershipHost.View;
import dev.parvi.core.membership.Pauses;
import dev.parvi.core.membership.Roster;
import dev.parvi.core.membership.SuspectText;
import dev.parvi.entity.util.EntityName;
import dev.parvi.protobuf.Condition;
import dev.parvi.protobuf.Suspect;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Finds the conditions in the roster and the members of the cluster. Pure.
 *
 * @param self the id of this node in the roster
 * @param expected the number of nodes that the cluster should have, or 0
 */
public record ClusterConditions(long self, int expected) {
    /** How long an eviction is shown if no node takes its place, and none is expected to. */
    private static final Duration EVICTION_SHOWN = Duration.ofHours(1);

    public List<Condition> of(View view, Roster roster, Instant now) {
        var conditions = new ArrayList<Condition>();
        for (var member : roster.list().getMembersList()) {
            if (member.getId() == self || view.others().contains(member.getId())) continue;
            var user = member.getAddress().isEmpty() ? "an import" : member.getAddress();
            conditions.add(ConditionKind.OTHER_MEMBERS
                    .ofNode(member.getAddress(), "The store is used by " + user + ", which this node's cluster lacks.")
                    .build());
        }
        var nodes = view.others().size() + 1;
        for (var eviction : roster.list().getEvictionsList()) {
            var time = Instant.ofEpochMilli(eviction.getTimeMillis()).truncatedTo(ChronoUnit.SECONDS);
            var matters = expected > 0 ? nodes < expected : now.isBefore(time.plus(EVICTION_SHOWN));
            if (matters && !eviction.getIsReplaced())
                conditions.add(ConditionKind.REMOVED_NODE
                        .ofNode(eviction.getAddress(), EvictionText.of(eviction) + " (" + time + ").")
                        .setSince(Timestamps.fromMillis(eviction.getTimeMillis()))
                        .setRemedy(EvictionText.remedy(eviction))
                        .build());
        }
        if (nodes < expected)
            conditions.add(ConditionKind.MISSING_NODES
                    .of("", "The cluster has " + nodes + " of " + expected + " nodes.")
                    .build());
        return conditions;
    }

    /** Returns the cases of quarantined code, and of dangerous code that runs. The subject is the type of the entity. */
    public static List<Condition> ofCode(Roster roster, Pauses pauses) {
        return Stream.concat(
                        roster.quarantines().stream()
                                .map(each -> of(
                                        ConditionKind.QUARANTINED_CODE,
                                        each,
                                        SuspectText.quarantined(each, pauses.of(each)))),
                        roster.runningSuspects().stream()
                                .map(each -> of(ConditionKind.DANGEROUS_CODE, each, SuspectText.running(each))))
                .toList();
    }

    private static Condition of(ConditionKind kind, Suspect suspect, String sentence) {
        return kind.of(EntityName.parse(suspect.getEntity()).type(), sentence + ".")
                .setSince(Timestamps.fromMillis(suspect.getTimeMillis()))
                .addEntities(suspect.getEntity())
                .build();
    }
}
