/**
 * Runs the workers of consumers on a node, and shows their positions. Their rules are in {@link dev.parvi.core.workers}.
 *
 * <p>All nodes compute from the cluster members which node runs which worker ({@code Assignment}), so no coordinator is needed. Members that run a
 * release or jars without the consumer are left out: nodes announce their consumers as cluster roles. While members disagree, two nodes may run the
 * same worker, which the rules allow.
 */
@NullMarked
package dev.parvi.runtime.consumers;

import org.jspecify.annotations.NullMarked;
