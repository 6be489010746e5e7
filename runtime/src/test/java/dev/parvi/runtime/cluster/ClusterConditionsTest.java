package dev.parvi.runtime.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.parvi.core.membership.MembershipHost.Status;
import dev.parvi.core.membership.MembershipHost.View;
import dev.parvi.core.membership.Roster;
import dev.parvi.protobuf.Condition;
import dev.parvi.protobuf.Eviction;
import dev.parvi.protobuf.MemberList;
import dev.parvi.protobuf.StoreMember;
import java.time.Duration;
import java.time.Instant;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class ClusterConditionsTest {
    private static final Instant NOW = Instant.parse("2030-01-02T03:04:05Z");
    private static final View TWO_NODES = new View(Status.UP, Set.of(2L));

    @Test
    void a_cluster_of_the_expected_size_that_the_store_lists_has_none() {
        assertThat(new ClusterConditions(1, 2).of(TWO_NODES, roster(1, 2), NOW)).isEmpty();
        assertThat(new ClusterConditions(1, 0).of(TWO_NODES, roster(1, 2), NOW)).isEmpty();
    }

    @Test
    void missing_nodes_and_members_of_another_cluster_are_named() {
        assertThat(new ClusterConditions(1, 3).of(TWO_NODES, roster(7), NOW))
                .map(Condition::getWhat)
                .containsExactly(
                        "The store is used by node-7, which this node's cluster lacks.",
                        "The cluster has 2 of 3 nodes.");
    }

    @Test
    void the_cause_of_an_eviction_is_named_until_the_node_is_replaced() {
        var eviction = Eviction.newBuilder()
                .setAddress("node-3")
                .setCause(Eviction.Cause.WITHOUT_STORE)
                .setTimeMillis(NOW.toEpochMilli());
        var missing = new Roster(
                2, roster(1, 2).list().toBuilder().addEvictions(eviction).build());
        var replaced = new Roster(
                3,
                roster(1, 2).list().toBuilder()
                        .addEvictions(eviction.setIsReplaced(true))
                        .build());
        var later = NOW.plus(Duration.ofDays(1));

        assertThat(new ClusterConditions(1, 3).of(TWO_NODES, missing, later))
                .map(Condition::getWhat)
                .contains(
                        "Node node-3 is removed: it does not reach the store, although other nodes do (2030-01-02T03:04:05Z).");
        assertThat(new ClusterConditions(1, 0).of(TWO_NODES, missing, NOW)).hasSize(1);
        assertThat(new ClusterConditions(1, 0).of(TWO_NODES, missing, later)).isEmpty();
        assertThat(new ClusterConditions(1, 0).of(TWO_NODES, replaced, NOW)).isEmpty();
    }

    private static Roster roster(long... ids) {
        var list = MemberList.newBuilder();
        for (var id : ids) list.addMembers(StoreMember.newBuilder().setId(id).setAddress("node-" + id));
        return new Roster(1, list.build());
    }
}
