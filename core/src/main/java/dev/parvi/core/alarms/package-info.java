/**
 * Runs the alarms of entities. Not for applications.
 *
 * <p><b>The state decides.</b> An alarm is due while its time in the state has passed, and its events must end that ({@link dev.parvi.entity.Alarms}). So it
 * takes effect once and never after its cancellation, no matter which worker asks, or how often. Everything here only ensures that the entity is asked in time.
 *
 * <p><b>The invariant:</b> an entity with an alarm has a timer that is not later, unless the feed or the pass is yet to set one. The timers belong to the
 * workers of a built-in consumer ({@code AlarmWorker}), so copies, imports, pauses and divisions treat them like all others.
 *
 * <ul>
 *   <li>The owner writes into an event whether it makes the alarm new or earlier, replaces an overdue one, or clears it. Only such an event changes the timer.
 *   <li>A timer that is due asks its entity ({@code DueAlarms}), and is moved to the time in the answer. The answer is from a revision that is not before the
 *       timer's. A later event with an earlier time has a higher revision, so its timer wins.
 *   <li>Other code may compute other states from the same events. An event or an answer from other code therefore only means "ask again". A worker whose
 *       position is from other code or from before a restore sets its timers from the current states ({@code AlarmPass}).
 * </ul>
 */
@NullMarked
package dev.parvi.core.alarms;

import org.jspecify.annotations.NullMarked;
