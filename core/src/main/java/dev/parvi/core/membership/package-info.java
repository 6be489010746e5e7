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
 * <p>If no node of its cluster is listed, a process <i>challenges</i> the roster: it appends a roster with a flag. Members read the roster every 400
 * ms, and answer a challenge with another append. If no member answers within three seconds, the challenger replaces all members. A store therefore
 * has only one living cluster.
 *
 * <p>A new node also uses a challenge to find its cluster. The roster alone is not enough, because a clone of the store lists the same members. These
 * members never read the clone, so a challenge there stays unanswered. An answer therefore proves to the new node that the listed members use its
 * store.
 *
 * <p>The members need the same proof about the new node. A node has a new id after each start, so no older clone lists that id. If the members find
 * the id in their own roster, the node therefore uses their store.
 *
 * <p>A switchover to a standby <i>seals</i> the old store: it removes all members from the roster, and records which store takes over. When the
 * leases of these members have ended, no node may write or answer, and no node is admitted.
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
 * <p><b>Links.</b> A <i>link</i> is the connection between two nodes. Heartbeats that are all late by the same time look healthy, so the detector
 * sends <i>probes</i>, which measure the round trip. A link fails while its probes take longer than {@code acceptable-pause}. It is <i>broken</i>
 * when these failures have used up its {@code Allowance}, a budget of time.
 *
 * <p>A node that is merely slow must be removed too. Pekko's shard coordinator allocates no shard until all nodes have confirmed its last change in
 * time, and requests for the entities of a new shard wait meanwhile. The coordinator cannot settle for fewer confirmations, because an entity could
 * then get two owners.
 *
 * <p><b>Work.</b> A node reports that it is <i>stuck</i> while its {@code WorkCheck} or its reads of the roster fail or take too long. The other
 * nodes then run the check too, and blame the stuck node only while their own checks do much better ({@code OwnWork}). A fault that affects all
 * nodes, such as a slow or read-only store, therefore removes none. The durations of real commands cannot replace the check: they depend on the
 * entity, on its code and on the load, and an idle node has no commands.
 *
 * <p>This comparison can go wrong in one case. A node writes its log output to a pipe, and notices that the output is blocked only when the pipe is
 * full. A quiet node takes longer to fill its pipe than a busy node. If the log collectors of all nodes stop, a busy node is therefore stuck while a
 * quiet node still seems healthy. The quiet node may then evict the busy node.
 *
 * <p>The detector works in <i>rounds</i> of 250 ms. In each round, a node sends a probe and a <i>report</i> of its observations to three neighbours,
 * and to a few of the other nodes in turn. While any node suspects a fault, all nodes send to all.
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
 * <p>The split-brain resolver removes more nodes than necessary: both ends of a broken link, and every node outside a majority. It would also remove
 * a node that resumes after a pause, because the links of that node seem broken until all observers have heard from it. The resolver may therefore
 * act only if the nodes cannot decide on an eviction through the store.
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
 * the judgement, the node opens a <i>roll call</i>: it writes all reports that it has into the roster. Another node <i>answers</i> by adding all
 * reports that it has itself, but only if they change the judgement. One answer thus covers a whole side of a partition, and most nodes never write.
 * After three seconds without an answer, a node that the judgement spares appends the eviction.
 *
 * <p>The survivors need not be a majority: even a single node may remain. That is safe, because a node needs a lease to answer requests without the
 * store, and a lease needs a promise from every member (see Answers, below). The survivors stop giving promises to the evicted nodes, so the leases
 * of these nodes end even if they are the majority.
 *
 * <h2>Quarantines</h2>
 *
 * <p>If the code of an entity crashes a node, its command is retried on another node, which would crash too. Such code is therefore
 * <i>quarantined</i>: no node runs it for some time. While code fills the heap or does not return, its node lists it in the roster as a
 * <i>suspect</i>. The node withdraws the entry when the code returns. If the node is lost first, the entry remains and counts as a quarantine,
 * without a further append.
 *
 * <p>No node can miss such a quarantine. Before a node loads the entities of the lost node, it must read a roster from which the lost node is
 * removed. That roster also contains the entry.
 *
 * <p>Each member measures the duration of a quarantine from the moment when it first reads the entry. The first member to find that the duration has
 * passed ends the quarantine with an append.
 *
 * <p>A quarantine is possible only if a node notices and records the code while the code is still running. So code that ends the JVM at once,
 * allocates on threads of its own, or fills the heap over many calls is not quarantined. A node also cannot record a suspect while the store is
 * unavailable.
 *
 * <h2>Answers</h2>
 *
 * <p>A node must not answer a request from memory if another node has taken over the entity. A takeover waits for the roster: no node loads an entity
 * while the roster still lists a node that its cluster has lost. As long as a node is listed, it therefore still owns its entities. So an answer is
 * current if the node was still listed at some moment after the request arrived and any events of the request were stored. To prove that without a
 * clock, the node can read the roster before it answers.
 *
 * <p>A <i>lease</i> saves this read. A node holds a lease while no other node can have removed it, which takes two conditions:
 *
 * <ul>
 *   <li>Every other node has promised not to remove it. The receiver relies on a promise for one second, and the giver keeps it a little longer.
 *   <li>Less than 2.5 seconds ago, the node has found itself in a roster without a challenge. A challenger must wait three seconds, so no challenger
 *       can have replaced the node since. A member that has joined since that read has given no promise. That is safe, because a member removes no
 *       node that it has known for less than three seconds.
 * </ul>
 *
 * <p>An idle node needs no lease, so it asks for no promises as long as the store answers.
 *
 * <p>While the store does not answer, a node cannot read the roster, and so cannot meet the second condition. That condition only guards against a
 * challenger, and a challenger needs a minimum number of nodes to found a cluster ({@code Quorums}). If fewer nodes than that minimum are outside
 * this cluster, the promises alone therefore suffice.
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
