package dev.parvi.persistence.cassandra.simulation;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Remembers which replicas may be incomplete, as far as running nodes can know it. The judge of availability relies on this, and not on the store. */
final class UnrepairedSectors {
    private static final int ANY = 99;

    private final Map<Integer, Gap> gaps = new HashMap<>();
    /** The sectors in which a replica may lack data that an incremental repair has marked. */
    private final Set<Integer> handedOver = new HashSet<>();

    private boolean isWitnessed = true;
    private boolean isPreviousKnown = true;

    /** @param lackingMax how many of the other replicas may lack an acknowledged write */
    private record Gap(Set<RingServer> incomplete, int lackingMax, boolean needsFullRepair) {}

    /** Nodes that are stopped or disturbed cannot tell a decommission from a removal, and may see several changes as one. */
    void setWitnessed(boolean witnessed) {
        isWitnessed = witnessed;
    }

    /** The next change follows before nodes have seen the last one, so they know nothing of either. */
    void beforeHastyChange() {
        isPreviousKnown = false;
        gaps.replaceAll((sector, gap) -> new Gap(Set.of(), ANY, true));
    }

    void onChange(int sector, int oldFactor, List<RingServer> fresh, boolean isHandedOver, boolean hasCopy) {
        // A quorum of new replicas hides the record of the ring too, so a new node may not know which replicas are old.
        var lackingMax = isPreviousKnown && fresh.size() <= oldFactor ? oldFactor - (oldFactor / 2 + 1) : ANY;
        var earlier = gaps.get(sector);
        if (earlier != null) {
            var incomplete =
                    Stream.concat(earlier.incomplete.stream(), fresh.stream()).collect(Collectors.toSet());
            gaps.put(sector, new Gap(incomplete, Math.max(lackingMax, earlier.lackingMax), true));
        } else if (!isHandedOver || !isWitnessed)
            gaps.put(
                    sector,
                    new Gap(
                            Set.copyOf(fresh),
                            lackingMax,
                            !hasCopy || !isPreviousKnown || handedOver.contains(sector)));
        if (isHandedOver) handedOver.add(sector);
    }

    void onRepair(int sector, boolean isFull) {
        gaps.computeIfPresent(sector, (same, gap) -> isFull || !gap.needsFullRepair ? null : gap);
    }

    /**
     * Returns whether a client can read all acknowledged writes. It can ask for a quorum or for all replicas, but cannot choose them, unless the
     * others are down.
     */
    boolean canRead(int sector, RingServers servers) {
        var replicas = servers.replicas(sector);
        var up = replicas.stream().filter(server -> server.data.isUp()).count();
        if (up == servers.factor()) return true;
        var answering = replicas.stream().filter(RingServer::acceptsClients).toList();
        var gap = gaps.get(sector);
        if (answering.size() < servers.quorum() || gap == null) return answering.size() >= servers.quorum();
        var incomplete = replicas.stream().filter(gap.incomplete::contains).count();
        var complete = answering.stream()
                .filter(server -> !gap.incomplete.contains(server))
                .count();
        return servers.quorum() - incomplete > gap.lackingMax || (up == servers.quorum() && complete > gap.lackingMax);
    }
}
