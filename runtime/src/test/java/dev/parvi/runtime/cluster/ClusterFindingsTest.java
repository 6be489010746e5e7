package dev.parvi.runtime.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.parvi.core.ownership.MembershipHost.Status;
import dev.parvi.core.ownership.MembershipHost.View;
import dev.parvi.core.ownership.Roster;
import dev.parvi.protobuf.Finding;
import dev.parvi.protobuf.MemberList;
import dev.parvi.protobuf.StoreMember;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class ClusterFindingsTest {
    private static final View TWO_NODES = new View(Status.UP, Set.of(2L));

    @Test
    void a_cluster_of_the_expected_size_that_the_store_lists_has_none() {
        assertThat(new ClusterFindings(1, 2).of(TWO_NODES, roster(1, 2))).isEmpty();
        assertThat(new ClusterFindings(1, 0).of(TWO_NODES, roster(1, 2))).isEmpty();
    }

    @Test
    void missing_nodes_and_members_of_another_cluster_are_named() {
        assertThat(new ClusterFindings(1, 3).of(TWO_NODES, roster(7)))
                .map(Finding::getWhat)
                .containsExactly(
                        "The store is used by node-7, which this node's cluster lacks.",
                        "The cluster has 2 of 3 nodes.");
    }

    private static Roster roster(long... ids) {
        var list = MemberList.newBuilder();
        for (var id : ids) list.addMembers(StoreMember.newBuilder().setId(id).setAddress("node-" + id));
        return new Roster(1, list.build());
    }
}
