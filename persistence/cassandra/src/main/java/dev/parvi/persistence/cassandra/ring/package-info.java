/**
 * Keeps reads complete while the replicas of the keyspace change. Not for applications.
 *
 * <p>All protocols of the store assume that a read at a quorum finds each write at a quorum. That is false for a replica that starts empty, as after
 * a change of the replication, or as a copy of one survivor, as after a replacement or {@code removenode}. A takeover commits what it has read, so
 * no repair could bring the missed events back. This package restores the assumption for all statements, so no protocol needs a rule of its own.
 *
 * <h2>The rule</h2>
 *
 * <p>A read must include more reliable replicas of its range than may lack an acknowledged write: two of three. A replica is not reliable if it is
 * <i>new</i> since the last repair of the range, or <i>unverified</i>. {@code RangeReplicas} has the arithmetic.
 *
 * <p>A client cannot choose the replicas of a read. If a quorum may have too few reliable ones, {@code CompleteReads} asks for all replicas. If some
 * are down, it repeats the read with each reliable replica as the coordinator, at the level that asks for all that are alive: the coordinator must
 * then read its own data, and its read repair passes that on to the next read. A statement for several ranges is split if it cannot reach all
 * replicas. Paxos cannot ask more than a quorum, so such a read follows each serial read, and precedes each conditional write.
 *
 * <h2>New replicas</h2>
 *
 * <p>The store keeps a {@code RingRecord}: the tokens and racks of its servers, its replication, and a {@code Move} for each range that waits for a
 * repair. {@code RingWatch} compares it with the ring before the first read, and every few seconds. {@code LayoutChange} finds the moves. A replica
 * that has got the data of its predecessor, as in a join or a decommission, is as reliable as that one was.
 *
 * <h2>Before a change is noticed</h2>
 *
 * <p>A server writes a change to its system tables before it routes requests by it. A read was therefore complete if its coordinator still shows
 * the recorded ring <i>afterwards</i>. Concurrent reads share that check, and it is left out while no harmful change can have happened:
 *
 * <ul>
 *   <li>A replacement or {@code removenode} ends at least 30 s after the loss of a server. The servers need no check while each has answered
 *       more recently.
 *   <li>The replication needs no check on a ring of up to three servers that all are replicas.
 *   <li>On a repaired ring with three replicas or more, the reads of epochs and fences do not check the replication, because each append waits for
 *       them. One more replica leaves the quorums overlapping.
 * </ul>
 *
 * <p>A replacement at the same address keeps the host id, and serves as a replica before it accepts clients. A server is therefore unverified while
 * a coordinator has news that may be its start, and it does not answer here. The age of its data then shows whether it is new. The
 * epoch and the fences need no verified server while a store reads them more often than a server can be replaced, so owners keep appending.
 *
 * <h2>What no client can ensure</h2>
 *
 * <p>Cassandra's transactions are not atomic across a change that adds two replicas at once. An entity that has two writers at that moment can
 * lose an event, so the manual adds replicas one at a time. No consistency level asks for some numbers of replicas, such as five
 * of six with a second datacenter, and the coordinator may then leave itself out. A range that has moved or has an unverified server is refused
 * in that case, although such a server has nearly always only restarted.
 *
 * <h2>While a server starts</h2>
 *
 * <p>A starting server could be an empty replacement, so its ranges are read like moved ranges. If a replica in another datacenter is down at the
 * same time, there may be no consistency level for those reads. Loads of entities, indexes and the change feed then wait until the server accepts
 * clients, or for five minutes if it dies first ({@code RingSource.START_MAX}). Entities in memory continue, unless a command changes an index. If
 * a restarted server freezes before it accepts clients, reads of its ranges fail for about 25 seconds.
 */
@NullMarked
package dev.parvi.persistence.cassandra.ring;

import org.jspecify.annotations.NullMarked;
