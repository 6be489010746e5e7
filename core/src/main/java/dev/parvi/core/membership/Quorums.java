package dev.parvi.core.membership;

/**
 * How many nodes may act without the others.
 *
 * <p>By default, both numbers are a majority of the configured nodes. Lowering {@code formation.required-contact-points} lowers {@code founding}, but
 * raises {@code withoutStore}. If the setting is 1, a single node can found a cluster. But during an outage of the store, queries are then answered
 * only if all nodes are running.
 *
 * @param founding the number of nodes that are needed to replace the members of a store
 * @param withoutStore the number of nodes that must reach each other to keep their leases while the store is unavailable. The remaining nodes are
 *     then too few to found another cluster
 */
public record Quorums(int founding, int withoutStore) {
    /** For a process that does not know how many others there may be. */
    public static final Quorums ONE = new Quorums(1, 1);

    /** @param nodes the configured size of the cluster */
    public static Quorums of(int founding, int nodes) {
        return new Quorums(founding, Math.max(founding, nodes - founding + 1));
    }
}
