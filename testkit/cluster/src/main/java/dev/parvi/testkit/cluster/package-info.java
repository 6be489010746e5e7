/**
 * Starts a cluster of real nodes for a JUnit test, and injects faults. Start with {@link dev.parvi.testkit.cluster.ClusterTest}, then {@link
 * dev.parvi.testkit.cluster.Fault}. In a class with {@code @ClusterTest(nodes = 3)}, each test with a parameter gets its own cluster:
 *
 * <pre>{@code
 * void a_night_has_one_guest_on_both_sides_of_a_partition(TestCluster cluster) {
 *     cluster.apply(Fault.partition("A | B C"));
 *     // Send commands to both sides, and check their answers.
 * }
 * }</pre>
 *
 * <p>A fault has a textual notation, so that a run can be recorded and repeated, and a known undo. A machine that cannot inject a fault skips the
 * test and names what is missing. Faults of the store need a server that belongs to this cluster alone, because other tests share the default one.
 */
@NullMarked
package dev.parvi.testkit.cluster;

import org.jspecify.annotations.NullMarked;
