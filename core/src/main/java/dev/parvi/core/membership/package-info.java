/**
 * Decides which nodes are members, and makes these decisions binding through the store that all nodes share. No class here reads a clock or starts a thread.
 *
 * <h2>The roster</h2>
 *
 * <p>The log {@code .members} lists the nodes that may write. Each change is a conditional append, so all nodes agree on it. A node adds itself if its
 * cluster has a listed member. The members remove the nodes that their cluster has lost, and the store refuses the writes of a removed node.
 *
 * <p>A process whose cluster has no listed member <i>challenges</i> the roster. Members read the roster twice a second, and answer with another append.
 * If none does within three seconds, the challenger takes the place of all. A store therefore has one living cluster.
 *
 * <p>The same challenge shows a new node where its cluster is. A clone of the store lists the same members, but they never see a challenge there. In
 * the other direction, the entry of a node proves to the members that it uses their store, because its id is new with each start.
 *
 * <p>A switchover <i>seals</i> the old store: it removes all members and names a successor. After their leases, no node may write or answer, and none is admitted.
 *
 * <h2>Failure detection</h2>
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
 * <p><b>Work.</b> A node reports that it is <i>stuck</i> while its {@code WorkCheck} or its reads of the roster fail or take too long. The others then
 * run the check too, and count that time only while they do much better ({@code OwnWork}). The times of real commands would not do: they depend on the
 * entity, on its code and on the load, and an idle node has none.
 *
 * <p>A node sends a probe and its report to three neighbours in each round, and to the others in turn. While any node has a suspicion, all send to all.
 *
 * <h3>Starts</h3>
 *
 * <p>With little processor time, a node that has just joined can be silent for seconds, and would be so after each restart. Until a new member reports
 * that it has started, but for 30 seconds at most, its links therefore cannot break. File locks and ports still count. The price is that no shard is
 * allocated while that member is silent. Before a node joins at all, it passes its {@code Probation}.
 *
 * <h3>Pekko's resolver</h3>
 *
 * <p>The split-brain resolver removes both ends of a broken link, and every node outside a majority. A node that resumes after a pause also looks like
 * one with a broken link, until all observers have heard from it. The resolver therefore acts only where the store cannot decide.
 *
 * <p>A wrong removal costs time, not data: the store refuses the writes of a removed node. {@code StayingUpTest} simulates all of this.
 *
 * <h2>Evictions</h2>
 *
 * <p>Nodes send each other reports of whom they miss. {@code Judgement} is a pure function from such reports to the nodes that must go. A node appends
 * that <i>eviction</i> to the roster, so two nodes cannot evict each other, and a node without the store evicts nobody. All nodes then remove the
 * evicted one from their cluster, and from the roster as any lost node. A node that a majority finds gone is removed at once, and recorded afterwards.
 *
 * <p>A node cannot tell whether those from which it has no report are lost, or are the healthy side. If their reports could change the result, it opens
 * a <i>roll call</i>: it stores the reports that it has. Each node that reads them adds the reports that it has, if they change the result. One node
 * thus answers for its whole side, and most never write. After three seconds without an answer, a survivor appends the eviction.
 *
 * <p>Any number of survivors may remain. That is safe because a lease needs the promises of all members, including the last survivor.
 *
 * <h2>Quarantines</h2>
 *
 * <p>Code that has ended one node would end the next, because its command is repeated there. So a node enters code as a <i>suspect</i> while that code
 * fills its heap or does not return, and withdraws the entry when the code returns. An entry whose node is no member any more is a quarantine. No node
 * needs to append anything for that, and no node loads an entity before it has read the removal, and with it the entry.
 *
 * <p>Each member counts the pause from its first read of the quarantine. The first one whose count is over appends the end.
 *
 * <h2>Answers</h2>
 *
 * <p>An answer is current if the node was still listed at some moment after the request began, and after its events were stored. This is because a
 * node loads no entity while the roster lists a node that its cluster has lost. A read of the roster shows such a moment without any clock.
 *
 * <p>A lease saves this read. A node holds it while no other node can have removed it:
 *
 * <ul>
 *   <li>Every other node has promised, less than a second ago, not to remove it for a little longer than that.
 *   <li>The roster was not challenged less than 2.5 seconds ago. This also covers a node that was added since, because a node removes none that it
 *       has known for less than three seconds.
 * </ul>
 *
 * <p>A node asks for no promises while it has no requests and the store answers. While the store does not answer, the promises suffice if they come from so many nodes that too few are left to found another cluster.
 */
@NullMarked
package dev.parvi.core.membership;

import org.jspecify.annotations.NullMarked;
