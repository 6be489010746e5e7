/**
 * Decides which nodes are members, and makes these decisions binding through the store that all nodes share. No class here reads a clock or starts a
 * thread.
 *
 * <h2>The roster</h2>
 *
 * <p>The log {@code .members} lists the nodes that may write. Each change is a conditional append, so all nodes agree on the list. A node adds itself
 * if another node of its Pekko cluster is already listed. The members remove the nodes that their cluster has lost, and the store refuses the writes
 * of a removed node.
 *
 * <p>If no node of its cluster is listed, a process <i>challenges</i> the roster: it appends a roster with a flag. Members read the roster twice a
 * second, and answer a challenge with another append. If no member answers within three seconds, the challenger replaces all members. A store
 * therefore has only one living cluster.
 *
 * <p>A new node also uses a challenge to find its cluster: if the challenge is answered, the listed members use the same store as the node. A clone
 * of the store lists the same members, but they never read the clone, so a challenge there stays unanswered. The members also get a proof. A node has
 * a new id after each start, so no older clone lists that id. An entry with that id in their own roster therefore shows that the node uses their
 * store.
 *
 * <p>A switchover <i>seals</i> the old store: it removes all members and names a successor. When the leases of these members have ended, no node may
 * write or answer, and no node is admitted.
 *
 * <h2>Failure detection</h2>
 *
 * <p>Heartbeats do not distinguish a lost host from a process that collects garbage, or a sick node from a sick observer. {@code FailureDetector}
 * therefore collects four other kinds of evidence.
 *
 * <p><b>File locks.</b> On one machine, the operating system releases the lock of a node when its process ends.
 *
 * <p><b>Ports.</b> While an answer is overdue, a node opens connections to the cluster port of its peer. The kernel accepts them even for a paused
 * process. A refusal therefore suggests that the process has ended, unless the peer's reports still arrive. Silence suggests that the machine is
 * lost.
 *
 * <p><b>Links.</b> A link fails while its probes take longer than {@code acceptable-pause}, and is broken when these failures have used up its
 * {@code Allowance}. Heartbeats that are all late by the same time look healthy, so the detector uses probes, which measure the round trip. A slow
 * node cannot be tolerated, because a shard coordinator allocates no shard until all nodes have confirmed its last change in time. Meanwhile,
 * requests for the entities of a new shard wait. The coordinator cannot settle for fewer confirmations, because an entity could then get two owners.
 *
 * <p><b>Work.</b> A node reports that it is <i>stuck</i> while its {@code WorkCheck} or its reads of the roster fail or take too long. The other
 * nodes then run the check too, and count the time against the stuck node only while they do much better ({@code OwnWork}). A fault that affects all
 * nodes, such as a slow or read-only store, therefore removes none. The durations of real commands cannot replace the check: they depend on the
 * entity, on its code and on the load, and an idle node has no commands.
 *
 * <p>One such comparison can go wrong. A node notices that its log is blocked only when the pipe is full, which takes a quiet node longer. If the log
 * collectors of all nodes stop, a busy node is therefore stuck while a quiet node still seems healthy. The quiet node may then evict the busy node.
 *
 * <p>In each round, a node sends a probe and its report to three neighbours, and to a few of the other nodes in turn. While any node suspects a
 * fault, all nodes send to all.
 *
 * <h3>Starts</h3>
 *
 * <p>With little processor time, a node that has just joined can be silent for seconds. An eviction would not help, because the node would be as slow
 * after each restart. The links of a new member therefore cannot break until it reports that it has started, or 30 seconds have passed. File locks
 * and ports still count. The price is that no shard is allocated while that member is silent. Before a node joins at all, it must pass its
 * {@code Probation}.
 *
 * <h3>Pekko's resolver</h3>
 *
 * <p>The split-brain resolver removes both ends of a broken link, and every node outside a majority. That is more than necessary. A node that resumes
 * after a pause seems to have broken links until all observers have heard from it, so the resolver would remove that node too. The resolver may
 * therefore act only if the nodes cannot decide through the store.
 *
 * <p>A wrong removal costs time, not data: the store refuses the writes of a removed node. {@code StayingUpTest} simulates all of this.
 *
 * <h2>Evictions</h2>
 *
 * <p>Nodes send each other reports of the peers that they miss. {@code Judgement} is a pure function from such reports to the nodes that must go. A
 * node appends this <i>eviction</i> to the roster. Appends are conditional, so two nodes cannot evict each other, and a node without the store can
 * evict no node. All nodes then remove the evicted node from their cluster, and afterwards from the roster, like any lost node. There is one
 * shortcut: if a majority finds that a node is gone, it is removed from the cluster at once, and the eviction is recorded afterwards.
 *
 * <p>If a node has no reports from some peers, these peers may be lost, or they may be the healthy side of a partition. If their reports could change
 * the result, the node opens a <i>roll call</i>: it stores the reports that it has in the roster. Each node that reads them adds its own collection
 * of reports, if that changes the result. One node thus answers for its whole side, and most nodes never write. After three seconds without an
 * answer, a node that is not to be evicted appends the eviction.
 *
 * <p>The survivors need not be a majority: even a single node may remain. That is safe because a lease needs the promises of all members. The
 * survivors stop giving promises to the evicted nodes, so the leases of these nodes end even if they are the majority.
 *
 * <h2>Quarantines</h2>
 *
 * <p>Code that has ended one node would end the next, because its command is repeated there. So a node enters code in the roster as a <i>suspect</i>
 * while that code fills its heap or does not return, and withdraws the entry when the code returns. If the node is lost meanwhile, the entry remains,
 * and an entry whose node is no longer a member counts as a quarantine. No further append is needed for that. A node loads no entity before it has
 * read the removal of the lost node, and the same roster contains the entry.
 *
 * <p>Each member measures the duration of a quarantine from the moment when it first reads the entry. The first member to find that the duration has
 * passed ends the quarantine with an append.
 *
 * <p>Code must be noticed and recorded while it runs. So code that ends the JVM at once, allocates on threads of its own, or fills the heap over many
 * calls is not quarantined. A node also cannot record a suspect while the store is unavailable.
 *
 * <h2>Answers</h2>
 *
 * <p>No node loads an entity while the roster still lists a node that its cluster has lost. As long as a node is listed, no other node can therefore
 * have taken over its entities. So an answer is current if its node was still listed at some moment after the request began and its events were
 * stored. A read of the roster proves such a moment without any clock.
 *
 * <p>A <i>lease</i> saves this read. A node holds a lease while no other node can have removed it, which takes two conditions:
 *
 * <ul>
 *   <li>Every other node has promised not to remove it. A promise counts for one second, and its giver keeps it a little longer.
 *   <li>Less than 2.5 seconds ago, the node has found itself in a roster without a challenge. A challenger must wait three seconds, so no challenger
 *       can have replaced the node since. A member that was added since has given no promise, but it removes no node that it has known for less than
 *       three seconds.
 * </ul>
 *
 * <p>A node asks for no promises while it has no requests and the store answers. While the store does not answer, the second condition cannot be met.
 * That condition guards against a challenger, and a challenger needs a minimum number of nodes to found a cluster ({@code Quorums}). So the promises
 * alone suffice if the nodes outside this cluster are fewer than that minimum.
 *
 * <p>Answers under a lease are current only on these conditions:
 *
 * <ul>
 *   <li>The monotonic clocks of two nodes differ in speed by less than a tenth.
 *   <li>While a machine is suspended, either its monotonic clock or its time of day keeps running.
 *   <li>While the store is unavailable, no more nodes run than {@code parvi.node.formation} specifies, and no import is started.
 * </ul>
 */
@NullMarked
package dev.parvi.core.membership;

import org.jspecify.annotations.NullMarked;
