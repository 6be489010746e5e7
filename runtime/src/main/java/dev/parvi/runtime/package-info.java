/**
 * Assembles a node from the other modules: one process that finds its cluster, reports its state and shuts down gracefully.
 *
 * <p>Start with {@link dev.parvi.runtime.Node}, and with {@code NodeStarter}, which shows the order in which components start. User
 * errors are detected before the actor system exists. Each is reported in one sentence, as a {@link dev.parvi.runtime.StartFailure}.
 * Settings come in layers ({@code ConfigLayers}). The settings for Pekko are in {@code parvi-base.conf} and refer to {@code parvi.node}
 * keys, so that no code has to translate them.
 *
 * <p>Nodes with the same data folder find each other there. The process of each node locks its entry, and {@code MemberDirectory} uses this
 * lock as proof that the process exists. {@code FounderDecider} ensures that only one cluster is founded. {@code ProcessCrashDetector}
 * removes a crashed node immediately. Pekko's split-brain resolver handles the cases that neither of them can prove.
 */
@NullMarked
package dev.parvi.runtime;

import org.jspecify.annotations.NullMarked;
