/**
 * Removes stored data: of deleted entities, what entities have erased, and what is older than their option {@code keep}.
 *
 * <p>All {@linkplain dev.parvi.core.logs.RemovalReason reasons} take the same steps, which {@code Remover} has in this order:
 *
 * <ol>
 *   <li>The {@linkplain dev.parvi.core.logs.DataKind catalogue} names the logs of the entity, and a {@code RemovalPlan} says how much of each goes.
 *       Events go only before one that contains the state; snapshots never replace them, because they depend on the code. Consumers must have handled
 *       that event, and those that have sent the commands must be done with the replies.
 *   <li>Every running export, backup and standby must have the data ({@link dev.parvi.core.removal.Copies}).
 *   <li>{@code Remains} stores what a retry needs of the outcomes, so that it is not executed again.
 *   <li>Consumers and copies are read again, and the starts of the logs are erased.
 * </ol>
 *
 * <p>The {@link dev.parvi.core.removal.Purger} finds deletions and erasures in the feed. A {@link dev.parvi.core.removal.RetentionPass} lists the logs
 * of a type, and {@link dev.parvi.core.removal.Aging} finds what is old. It also asks an idle entity to store an event with its state, or to expire.
 * An expiry is a checkpoint of the initial state at which the entity forgets its past, so the purger treats it like an erasure.
 *
 * <p>The claim of a stopped backup or standby expires after two minutes, and erasures and deletions continue. A removal by age never waits: it stops at
 * the first event that a consumer or a copy still needs.
 *
 * <p>Clocks decide only when data goes, never whether a command is executed.
 *
 * <p>A deletion stores a tombstone like any other event, because a late retry would otherwise run on a new entity. It comes first, or a
 * crash would leave an entity without its first events, and recovery accepts it whatever precedes it. The client does not wait for the
 * purge, which a failing consumer would block. The id is not used again: that would need generations in keys, streams and read models.
 */
@NullMarked
package dev.parvi.core.removal;

import org.jspecify.annotations.NullMarked;
