package dev.parvi.core.membership;

import dev.parvi.protobuf.Eviction;
import dev.parvi.protobuf.Eviction.Cause;
import dev.parvi.protobuf.PeerReport;
import dev.parvi.protobuf.StoreMember;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * Chooses the nodes to evict so that no broken link is left. The <i>trouble</i> of a link measures its recent failures, from 0 to
 * {@link Observations#BROKEN}. Both ends report it, and the higher value counts.
 *
 * <p>Among the nodes with a broken link, a stuck node (see {@link WorkCheck}) is evicted first, then the node with the most trouble on all its links
 * together, and then the youngest. A node that loses packets has some trouble on every link, so it is chosen rather than its peer, even if only one
 * of its links is broken at the moment.
 *
 * <p>Nodes are identified by their indexes in the list of members.
 */
final class BrokenLinks {
    /** A link with at least this much trouble counts as bad when an eviction is explained. A few slow answers stay below this value. */
    private static final int SERIOUS = Observations.BROKEN / 2;

    /** The maximum number of peers that an eviction names as the other ends of bad links. */
    private static final int PEERS_MAX = 5;

    private final List<StoreMember> members;
    private final Map<Long, PeerReport> reports;
    private final int[][] trouble;

    /** @param members oldest first */
    BrokenLinks(List<StoreMember> members, Map<Long, PeerReport> reports) {
        this.members = members;
        this.reports = reports;
        this.trouble = new int[members.size()][members.size()];
        var places = new HashMap<Long, Integer>();
        nodes().forEach(node -> places.put(members.get(node).getId(), node));
        nodes().forEach(node -> reportOf(node).getTroubleMap().forEach((id, percent) -> {
            var other = places.get(id);
            if (other == null) return;
            trouble[node][other] = Math.max(trouble[node][other], percent);
            trouble[other][node] = trouble[node][other];
        }));
    }

    /** @param isAbsenceGuilt whether nodes without a report are evicted first; true assumes that these nodes will not answer a roll call either */
    List<Eviction> evictions(boolean isAbsenceGuilt) {
        var remaining = new Remaining();
        var order = Comparator.<Integer, Boolean>comparing(node -> isAbsenceGuilt && !hasReport(node))
                .thenComparing(this::hasOwnFault)
                .thenComparingInt(node -> remaining.totals[node])
                .thenComparingInt(node -> node);
        var evicted = new ArrayList<Integer>();
        for (var next = remaining.last(order); next.isPresent(); next = remaining.last(order)) {
            remaining.remove(next.get());
            evicted.add(next.get());
        }
        var survivors = nodes().filter(node -> !evicted.contains(node)).boxed().toList();
        return evicted.stream().map(node -> explain(node, survivors)).toList();
    }

    private Eviction explain(int node, List<Integer> survivors) {
        var isSilent = !hasReport(node) || trouble[node][node] >= SERIOUS;
        if (isSilent && survivors.stream().allMatch(other -> trouble[node][other] >= SERIOUS))
            return Judgement.eviction(members.get(node), Cause.LATE).build();
        return Judgement.eviction(members.get(node), Cause.BROKEN_LINKS)
                .addAllPeers(nodes().filter(other -> other != node && trouble[node][other] >= SERIOUS)
                        .mapToObj(other -> members.get(other).getAddress())
                        .limit(PEERS_MAX)
                        .toList())
                .build();
    }

    private IntStream nodes() {
        return IntStream.range(0, members.size());
    }

    /**
     * Returns whether the node is stuck through its own fault. A slow store does not count, because the node at the other end of a broken link can
     * cause the slowness by holding a lock in the store.
     */
    private boolean hasOwnFault(int node) {
        return reportOf(node).getIsStuck() && reportOf(node).getObstacle() != Cause.SLOW_STORE;
    }

    private boolean hasReport(int node) {
        return reports.containsKey(members.get(node).getId());
    }

    private PeerReport reportOf(int node) {
        return reports.getOrDefault(members.get(node).getId(), PeerReport.getDefaultInstance());
    }

    private boolean isBroken(int node, int other) {
        return node != other && trouble[node][other] >= Observations.BROKEN;
    }

    /** The total trouble and the number of broken links of each node, without the links to nodes that are already evicted. */
    private final class Remaining {
        private final int[] totals =
                nodes().map(node -> Arrays.stream(trouble[node]).sum()).toArray();
        private final int[] broken = nodes().map(node ->
                        (int) nodes().filter(other -> isBroken(node, other)).count())
                .toArray();

        Optional<Integer> last(Comparator<Integer> order) {
            return nodes().filter(node -> broken[node] > 0).boxed().max(order);
        }

        void remove(int node) {
            broken[node] = 0;
            for (var other = 0; other < members.size(); other++) {
                totals[other] -= trouble[node][other];
                if (isBroken(node, other)) broken[other]--;
            }
        }
    }
}
