package dev.parvi.core.membership;

import dev.parvi.protobuf.PeerReport;
import dev.parvi.protobuf.StoreMember;
import java.util.List;
import java.util.Map;

/**
 * What one node knows about the health of its cluster.
 *
 * @param members the nodes that should answer, including this one, oldest first
 * @param reports the report of this node and the recent reports of other nodes, by the id of the reporting node
 */
public record Observations(List<StoreMember> members, Map<Long, PeerReport> reports) {
    public static final Observations NONE = new Observations(List.of(), Map.of());

    /** The value of {@link PeerReport#getTroubleMap} at which a link is broken. */
    public static final int BROKEN = 100;
}
