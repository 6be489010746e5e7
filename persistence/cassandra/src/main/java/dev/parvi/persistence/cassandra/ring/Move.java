package dev.parvi.persistence.cassandra.ring;

import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * What has happened to the replicas of a range since its last repair.
 *
 * @param newReplicas those that may lack any earlier write
 * @param lackingMax how many of the other replicas may lack an acknowledged write
 * @param sinceMillis only a repair that begins later counts
 */
record Move(Set<UUID> newReplicas, int lackingMax, long sinceMillis, Remedy remedy) {
    static final Move NONE = new Move(Set.of(), 0, 0, Remedy.NOTHING);

    /** More than any keyspace has replicas. */
    private static final int ANY = 1_000;

    /** The least that makes the new replicas complete. */
    enum Remedy {
        /** The former replica has passed on its own data. */
        NOTHING,
        /** The former replica has passed on its own data if the new server has bootstrapped. */
        BOOTSTRAP,
        /** A replacement that has bootstrapped has all data that is marked as repaired, which an incremental repair leaves out. */
        BOOTSTRAP_AND_REPAIR,
        FULL_REPAIR
    }

    /** Returns a move after which no replica is known to be complete. */
    static Move unknown(long sinceMillis) {
        return new Move(Set.of(), ANY, sinceMillis, Remedy.FULL_REPAIR);
    }

    /**
     * Returns a move that waits for nothing, but after which a replica may lack data that is marked as repaired. An incremental repair can mark data
     * while a replica passes on its own, and never compares it again. The next move therefore needs a full repair.
     */
    static Move settled(long sinceMillis) {
        return new Move(Set.of(), 0, sinceMillis, Remedy.NOTHING);
    }

    boolean isPending() {
        return remedy != Remedy.NOTHING;
    }

    /** A replica that may be incomplete passes that on to its successor. */
    Move then(Move next) {
        if (next.equals(NONE)) return this;
        if (!isPending() && !next.isPending()) return settled(next.sinceMillis);
        if (equals(NONE) || (!isPending() && next.remedy == Remedy.BOOTSTRAP)) return next;
        return new Move(
                Set.copyOf(Stream.concat(newReplicas.stream(), next.newReplicas.stream())
                        .toList()),
                Math.max(lackingMax, next.lackingMax),
                next.sinceMillis,
                Remedy.FULL_REPAIR);
    }

    /** @param bootstrapped the answers of new servers. The first "no" is final, because a later {@code nodetool rebuild} looks like a bootstrap */
    Move after(RingSource.Repaired repaired, Map<UUID, Boolean> bootstrapped) {
        if (repaired.fullMillis() > sinceMillis) return NONE;
        if (!isPending()
                || remedy == Remedy.FULL_REPAIR
                || !bootstrapped.keySet().containsAll(newReplicas)) return this;
        if (!newReplicas.stream().allMatch(bootstrapped::get))
            return new Move(newReplicas, lackingMax, sinceMillis, Remedy.FULL_REPAIR);
        if (remedy == Remedy.BOOTSTRAP) return settled(sinceMillis);
        return repaired.anyMillis() > sinceMillis ? NONE : this;
    }
}
