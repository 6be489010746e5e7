/**
 * The parts of {@link dev.parvi.testkit.Simulation}. Not for applications.
 *
 * <p>A {@code Run} executes one seed on an {@code EventLoop}, which is the only source of time and of random numbers. The rules under test are those
 * of nodes: an {@code EntityCopy} runs a {@link dev.parvi.core.outcomes.Sequencer}, a {@code WorkerCopy} runs a {@link
 * dev.parvi.core.workers.Worker}, a {@code Member} runs a {@link dev.parvi.core.ownership.StoreMembership}, and the {@code Operator} calls {@link
 * dev.parvi.core.positions.Positions}. Only what surrounds them is a model: the {@code Disk} with its {@code SimulatedFeed}, the {@code Network}, and the {@code
 * Cluster} with its {@code Sharding}.
 *
 * <p>A restore replaces the cluster, its disk and its {@code Checks}. Requests that are under way therefore cannot reach the new store, and the checks
 * forget what happened after the backup.
 *
 * <p>Iterate only over collections with a fixed order, and draw no random number for the trace: a failed seed is run again to record it.
 */
@NullMarked
package dev.parvi.testkit.simulation;

import org.jspecify.annotations.NullMarked;
