/**
 * Runs a node inside an application. Start with {@link dev.parvi.node.ParviNode}.
 *
 * <pre>{@code
 * try (var node = ParviNode.builder().entity(new Account()).start()) {
 *     AccountClient.of(node.client()).deposit("alice", request).join();
 * }
 * }</pre>
 *
 * <p>The process belongs to the application. A node in it reads only the settings that its builder gets, installs no shutdown hook, never
 * ends the JVM, and logs through SLF4J without configuring it. Otherwise it is the node of {@code parvi run}, and joins a cluster of such nodes.
 */
@NullMarked
package dev.parvi.node;

import org.jspecify.annotations.NullMarked;
