/**
 * Keeps reads complete while the replicas of the keyspace change. Not for applications.
 *
 * <p>All protocols of the store assume that a read at a quorum finds each write at a quorum. That is false for a replica that starts empty, as after
 * a change of the replication, or as a copy of one survivor, as after a replacement or {@code removenode}. A takeover commits what it has read, so
 * no repair could bring the missed events back. This package restores the assumption for all statements, so no protocol needs a rule of its own.
 *
 * <h2>A changed ring</h2>
 *
 * <p>The store keeps a {@code RingRecord}: its servers, its replication, and whether they were repaired since they changed. {@code RingWatch}
 * compares it with the ring before the first read, and every few seconds. Until the repair, {@code CompleteReads} asks all replicas, which also
 * repairs what it reads. Paxos cannot ask all, so such a read follows each serial read, and precedes each conditional write.
 *
 * <h2>Before the change is noticed</h2>
 *
 * <p>A server writes a change to its system tables before it routes requests by it. A read was therefore complete if its coordinator still shows
 * the repaired ring <i>afterwards</i>. Concurrent reads share that check, and it is left out while no harmful change can have happened:
 *
 * <ul>
 *   <li>A replacement or {@code removenode} ends at least 30 s after the loss of a server. The servers need no check while each has answered
 *       more recently.
 *   <li>The replication needs no check on a ring of up to three servers that all are replicas.
 *   <li>With three replicas or more, the reads of epochs and fences do not check the replication, because each append waits for them. One more
 *       replica leaves the quorums overlapping.
 * </ul>
 *
 * <p>A replacement at the same address keeps the host id, and serves as a replica before it accepts clients. While a coordinator has news of a
 * server that does not answer here, reads therefore ask all replicas if these are available. The age of its data then identifies the new server.
 *
 * <h2>What no client can ensure</h2>
 *
 * <p>Cassandra's transactions are not atomic across a change that adds two replicas at once. An entity that has two writers at that moment can
 * lose an event, so the manual adds replicas one at a time. A replacement at the same address also goes unseen until it accepts clients
 * if another replica is cut off from the coordinator but not from the node, or is down in another datacenter.
 */
@NullMarked
package dev.parvi.persistence.cassandra.ring;

import org.jspecify.annotations.NullMarked;
