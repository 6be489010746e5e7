/**
 * Detects lost nodes faster than heartbeats can.
 *
 * <p>Heartbeats do not distinguish a lost host from a process that collects garbage: a short timeout removes healthy nodes of a busy machine, a long
 * one makes every lost host an outage. On one machine, {@link dev.parvi.runtime.watch.ProcessCrashDetector} uses the file lock that the operating system
 * releases when a process ends. For other machines, {@link dev.parvi.runtime.watch.TcpFailureDetector} opens connections to their cluster ports, which
 * the kernel accepts even for a paused process:
 *
 * <ul>
 *   <li>refused twice: the process is gone, and the node is removed at once;
 *   <li>no answer three times, and missed by the failure detector: the host is unreachable, and the node is removed at once;
 *   <li>accepted: the process may come back.
 * </ul>
 *
 * <p>{@link dev.parvi.runtime.watch.DelayDetector} removes a node that has been paused or slow for too long. Pekko alone handles both badly:
 *
 * <ul>
 *   <li>Heartbeats that are all late by the same time look healthy. But a shard coordinator allocates nothing until all nodes have confirmed its
 *       last change within {@code acceptable-pause}. A smaller quorum could lose an allocation, and give an entity two owners.
 *   <li>Until all observers have heard from a node that resumes, it looks like a node with a broken link, and the split-brain resolver removes both
 *       ends of such links. The resolver is therefore delayed while a node is late for a majority, and its time starts when that node resumes.
 * </ul>
 *
 * <p>A node is removed in these ways only if more than half of the nodes remain; the resolver decides all other cases. Requests that were waiting
 * for the node are then sent again under their keys. A wrong removal costs time, not data: the store refuses the writes of a removed node.
 */
@NullMarked
package dev.parvi.runtime.watch;

import org.jspecify.annotations.NullMarked;
