/**
 * The {@code parvi drill} command: random failures from a seed against a real cluster under load, with a verdict. Start with {@link
 * dev.parvi.testkit.drill.FaultSchedule}, then {@link dev.parvi.testkit.drill.Drill}.
 *
 * <p>The schedule and the requests are pure functions of the seed, so a run can be repeated; the cluster's reaction is not repeatable. Each
 * failure starts with all nodes up and ends with its repair, because with independent failures nothing would work most of the time. Faults
 * that the machine does not support are skipped and reported, never counted as passed. Only violations and broken nodes fail a drill; times are printed but
 * depend on the machine.
 */
@NullMarked
package dev.parvi.testkit.drill;

import org.jspecify.annotations.NullMarked;
