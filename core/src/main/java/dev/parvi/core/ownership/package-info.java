/**
 * Makes the decisions of the cluster binding, through the store that all nodes share. No class here reads a clock or starts a thread.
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
package dev.parvi.core.ownership;

import org.jspecify.annotations.NullMarked;
