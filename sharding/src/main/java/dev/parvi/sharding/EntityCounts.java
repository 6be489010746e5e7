package dev.parvi.sharding;

/**
 * The entity counters of this node.
 *
 * @param live the number of entities in memory now
 * @param recovered the number of entities recovered from the store since the node started
 * @param unstored the number of entities stopped since then because a write failed, including writes refused by fencing
 * @param quarantined the number of entities in quarantine now
 */
public record EntityCounts(long live, long recovered, long unstored, long quarantined) {}
