/**
 * The parts of {@link dev.parvi.testkit.Simulation}, and the {@code MemoryNode} of the other tests. Not for applications.
 *
 * <p>A {@code Run} executes one seed on an {@code EventLoop}, which is the only source of time and of random numbers. The rules under test are those
 * of nodes: an {@code EntityCopy} runs a {@link dev.parvi.core.outcomes.Sequencer}, a {@code WorkerCopy} runs a {@link dev.parvi.core.workers.Worker}
 * or a {@link dev.parvi.core.removal.Purger}, a {@code Member} runs a {@link dev.parvi.core.ownership.StoreMembership}, and a {@code Recovery} runs an
 * export, a backup or a standby. Only what surrounds them is a model: the {@code SimulatedFeed} of the store in memory, the {@code Network}, and the
 * {@code Cluster} with its {@code Sharding}.
 *
 * <p>A recovery replaces the cluster, its {@code Disk} and its {@code Checks}. Requests that are under way therefore cannot reach the new store, and
 * the checks forget what happened after the cut. Providers, read models, clients and the {@code FeedFollower} forget nothing.
 *
 * <p>Iterate only over collections with a fixed order, and draw no random number for the trace: a failed seed is run again to record it.
 */
@NullMarked
package dev.parvi.testkit.simulation;

import org.jspecify.annotations.NullMarked;
