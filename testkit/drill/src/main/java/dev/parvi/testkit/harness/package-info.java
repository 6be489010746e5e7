/**
 * The harness of all runs with real faults: scenarios, drills and measured waits. A {@link dev.parvi.testkit.harness.FaultRun} is {@linkplain
 * dev.parvi.testkit.harness.Workload workloads}, a list of faults and a judge.
 *
 * <pre>{@code
 * try (var run = FaultRun.withDeposits(cluster, 6, 40)) {
 *     run.add(new WireLoad(cluster));
 *     run.apply(Fault.kill("A"));
 *     run.apply(Fault.restart("A"));
 *     assertThat(run.judge(new Account()).sentences()).isEmpty();
 * }
 * }</pre>
 *
 * <p>The {@linkplain dev.parvi.testkit.harness.ClientGroup clients} of a run record their requests in one history. The judge compares that history with the
 * store, with the checkers of {@link dev.parvi.testkit.history} and with the checkers of each workload.
 *
 * <p>A run waits for progress and never for a time, so a slow machine only makes it longer. A fault lasts while the run waits, unless the
 * list has its repair.
 */
@NullMarked
package dev.parvi.testkit.harness;

import org.jspecify.annotations.NullMarked;
