/**
 * Allocates shards to nodes, and moves them away from a node before it leaves.
 *
 * <p>A region that shuts down releases all its shards at once. The coordinator then stores their new locations one after the other, and
 * other nodes confirm each: the last shard is unavailable for the total time of all moves. A draining node therefore announces that it will
 * leave and continues to serve ({@link dev.parvi.sharding.allocation.NodeAnnouncements}). The coordinator moves one shard at a time
 * ({@link dev.parvi.sharding.allocation.DrainingAllocationStrategy}), and each is unavailable only for its own move. The node shuts its
 * regions down when no shard is left, when none has moved for two seconds, or after {@code drain.hand-off}.
 *
 * <p>A region forgets the location of a shard that moves, and asks the coordinator with its next message. After the oldest node has left, no
 * coordinator answers for up to a second, of which 500 ms are a constant in Pekko. So each region asks the leaving node for all locations
 * first. Only shards that have never been used wait for the next coordinator.
 */
@NullMarked
package dev.parvi.sharding.allocation;

import org.jspecify.annotations.NullMarked;
