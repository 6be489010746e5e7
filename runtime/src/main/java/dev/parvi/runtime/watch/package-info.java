/**
 * Observes the other nodes. The {@linkplain dev.parvi.core.ownership rules of the roster} decide from these observations which node must go.
 *
 * <p>Heartbeats do not distinguish a lost host from a process that collects garbage, or a sick node from a sick observer. {@code FailureDetector}
 * therefore collects four other kinds of evidence.
 *
 * <p><b>File locks.</b> On one machine, the operating system releases the lock of a node when its process ends.
 *
 * <p><b>Ports.</b> While an answer is overdue, a node opens connections to the cluster port, which the kernel accepts even for a paused process. A
 * refusal suggests that the process has ended, unless its reports still arrive, and silence that the machine is lost.
 *
 * <p><b>Links.</b> A link fails while its probes take longer than {@code acceptable-pause}, and is broken when that has used up its {@code
 * Allowance}. Heartbeats that are all late by the same time would look healthy. But a shard coordinator allocates nothing until all nodes have
 * confirmed its last change in time, and a smaller quorum could give an entity two owners.
 *
 * <p><b>The store.</b> A node reports that it lacks the store. The others count that time only while the store answers them promptly.
 *
 * <p>A node sends a probe and its report to three neighbours in each round, and to the others in turn. While any node has a suspicion, all send to all.
 *
 * <h2>Starts</h2>
 *
 * <p>With little processor time, a node that has just joined can be silent for seconds, and would be so after each restart. Until a new member reports
 * that it has started, but for 30 seconds at most, its links therefore cannot break. File locks and ports still count. The price is that no shard is
 * allocated while that member is silent. Before a node joins at all, it passes its {@code Probation}.
 *
 * <h2>Pekko's resolver</h2>
 *
 * <p>The split-brain resolver removes both ends of a broken link, and every node outside a majority. A node that resumes after a pause also looks like
 * one with a broken link, until all observers have heard from it. The resolver therefore acts only where the store cannot decide.
 *
 * <p>A wrong removal costs time, not data: the store refuses the writes of a removed node. {@code StayingUpTest} simulates all of this.
 */
@NullMarked
package dev.parvi.runtime.watch;

import org.jspecify.annotations.NullMarked;
