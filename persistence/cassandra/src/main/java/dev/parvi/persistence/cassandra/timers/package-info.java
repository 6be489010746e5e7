/**
 * The timers of consumers. {@code Timers} explains why a late write of a replaced worker loses no timer. Not for applications.
 *
 * <p>If a worker stores a timer just as its work moves to another node, the row can land before the time at which the new worker begins to read. A
 * sweep looks for such rows every ten minutes ({@code OpenTimes}), so the timer's command can be sent up to ten minutes late.
 *
 * <p>A keyspace can still have rows of cancelled timers, until {@code TimerCleaning} has deleted them. A bounded read stops after a limited number
 * of such rows, so {@code GET /scheduled} may meanwhile list only the commands that are due first.
 */
@NullMarked
package dev.parvi.persistence.cassandra.timers;

import org.jspecify.annotations.NullMarked;
