/**
 * Runs the workers of consumers on a node, and shows their positions. Their rules are in {@link dev.parvi.core.workers}.
 *
 * <p>All nodes compute from the cluster members which node runs which worker ({@code Assignment}), so no coordinator is needed. Members that run a
 * release or jars without the consumer are left out: nodes announce their consumers as cluster roles.
 *
 * <p><b>Handover.</b> Nodes learn of a change of members at different times, and a worker needs time to stop. The next worker must wait for
 * that, or it repeats events ({@code Handover}). It first creates a <i>claim</i> on its node: an empty actor with the worker's name. Then it asks
 * all other members for that actor, and reads its position when none has it. It gives up the claim after it has stored its last position. Each
 * worker claims before it asks, so at least one of two finds the other. If both wait, one is stopped as soon as their nodes agree on the members.
 *
 * <p>A worker does not wait for members that are down or unreachable, nor beyond a time limit. Two nodes may then run the same worker, which the
 * rules allow. Pekko itself answers the question, so a node without consumers delays no worker. A lease in the
 * store was rejected: it would be a new kind of stored data, and would outlive a node that has crashed.
 */
@NullMarked
package dev.parvi.runtime.consumers;

import org.jspecify.annotations.NullMarked;
