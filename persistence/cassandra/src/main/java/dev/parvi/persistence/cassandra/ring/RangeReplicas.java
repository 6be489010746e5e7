package dev.parvi.persistence.cassandra.ring;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.UUID;

/**
 * The replicas of a range, and which of them a read needs. A read is complete if it includes more reliable replicas than may lack an acknowledged
 * write. That must hold for the writes before a move, which only old replicas have for certain, and for those after it.
 *
 * @param factor the number of replicas that the keyspace asks for
 * @param unverified the replicas that may have been replaced at their address, and have not answered since
 */
record RangeReplicas(Set<UUID> replicas, int factor, Move move, Set<UUID> unverified) {
    int quorum() {
        return factor / 2 + 1;
    }

    /** Returns whether even the worst quorum is complete. */
    boolean trustsQuorum() {
        if (!move.isPending() && unverified.isEmpty()) return true;
        var doubtful = replicas.stream().filter(replica -> !isOld(replica)).count();
        return suffice(quorum() - doubtful, quorum() - unverified.size());
    }

    /** Returns just enough of these servers for a complete read, or none. */
    List<UUID> enoughOf(List<UUID> candidates) {
        var chosen = new ArrayList<UUID>();
        var verified = candidates.stream().filter(server -> !unverified.contains(server));
        for (var replica :
                verified.sorted(Comparator.comparing(server -> !isOld(server))).toList()) {
            chosen.add(replica);
            if (suffice(chosen.stream().filter(this::isOld).count(), chosen.size())) return chosen;
        }
        return List.of();
    }

    private boolean suffice(long old, int verified) {
        return old > move.lackingMax() && verified > factor - quorum();
    }

    private boolean isOld(UUID replica) {
        return !move.newReplicas().contains(replica) && !unverified.contains(replica);
    }
}
