/**
 * Removes old data of the entity types that have the option {@code keep} or {@code expire_after}.
 *
 * <p><b>Events</b> are removed only up to an event that contains the state, a checkpoint. Snapshots never replace them: they are a cache that
 * depends on the code. The checkpoint must be older than {@code keep}, all consumers must have handled it, and all backups and standbys must have the
 * events before it. An idle entity is asked to store an event for this purpose.
 *
 * <p><b>Outcomes</b> go with their events, so a retry could be executed again. These writes precede a removal, and readers look for them after the outcome:
 *
 * <ol>
 *   <li>the {@link dev.parvi.core.positions.HandledMarks marks} of the consumers that have sent the commands, when they are done with them;
 *   <li>the {@link dev.parvi.core.outcomes.RemovedKeys digests} of the keys that have no time;
 *   <li>the latest time of the other keys, in the {@link dev.parvi.core.outcomes.RemovalLog}. The entity refuses unknown keys up to this time.
 * </ol>
 *
 * <p>Each step can be repeated, and is fenced or only adds. So a pass may stop at any point, and two may run at the same time. Clocks decide
 * only when data goes, never whether a command is executed.
 *
 * <p><b>Expiry</b> is a command with an expected revision. Its event is a checkpoint of the initial state at which the entity forgets its past, and
 * the {@link dev.parvi.core.removal.Purger} then treats it like an erasure.
 */
@NullMarked
package dev.parvi.core.removal;

import org.jspecify.annotations.NullMarked;
