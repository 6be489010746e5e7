/**
 * Detects lost nodes faster than heartbeats can.
 *
 * <p>Heartbeats do not distinguish a lost host from a process that collects garbage: a short timeout removes healthy nodes of a busy machine, a long
 * one makes every lost host an outage. {@code FailureDetector} therefore uses three other sources of evidence.
 *
 * <p><b>File locks.</b> On one machine, the operating system releases the lock of a node when its process ends.
 *
 * <p><b>Ports.</b> While an answer is overdue, a node opens connections to the cluster ports, which the kernel accepts even for a paused process:
 *
 * <ul>
 *   <li>refused twice: the process is gone, and the node is removed at once;
 *   <li>no answer three times, and no heartbeats: the host is unreachable, and the node is removed at once;
 *   <li>accepted: the process may come back.
 * </ul>
 *
 * <p><b>Delays.</b> A node is removed if it has been paused or slow for too long. Pekko alone handles both badly:
 *
 * <ul>
 *   <li>Heartbeats that are all late by the same time look healthy. But a shard coordinator allocates nothing until all nodes have confirmed its
 *       last change within {@code acceptable-pause}. A smaller quorum could lose an allocation, and give an entity two owners.
 *   <li>Until all observers have heard from a node that resumes, it looks like a node with a broken link, and the split-brain resolver removes both
 *       ends of such links. The resolver is therefore delayed while a node is late for a majority, and its time starts when that node resumes.
 * </ul>
 *
 * <p><b>Starts.</b> With little processor time, a node that has just joined can be silent for seconds, and would be so after each restart. Until a
 * new member reports that it has started, but for 30 seconds at most, its delays therefore do not count, and the resolvers of all nodes wait. File
 * locks and ports still count. The price is that no shard is allocated and no other removal completes while that member is silent.
 *
 * <p>Ports and delays remove a node only if more than half of the nodes remain; the resolver decides all other cases. Requests that were waiting
 * for the node are then sent again under their keys. A wrong removal costs time, not data: the store refuses the writes of a removed node.
 */
@NullMarked
package dev.parvi.runtime.watch;

import org.jspecify.annotations.NullMarked;
