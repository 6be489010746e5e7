/**
 * The ordering rules of one entity: when a command is decided, when its events are stored, and when it is answered. No class reads a clock,
 * blocks or starts a thread, so the actor of a node and the simulation run the same code. Not for applications.
 *
 * <p>Start with {@link dev.parvi.core.outcomes.Sequencer}. A client's command is decided at once, and only its events are stored.
 *
 * <p><b>One outcome.</b> A consumer, timer or connector acts on a rejection and on a reply without events, so these must be as final as events.
 * They cannot be events of the entity, because clients would see other revisions. They are stored in a second log, {@code .outcomes/TYPE/ID}. A
 * store fences each log on its own. An owner that was replaced could therefore accept a command while its successor rejects it. To exclude this,
 * the second log decides in both cases ({@code FinalOutcomes}):
 *
 * <ol>
 *   <li>The owner looks the key up in both logs, and decides the command if neither has it.
 *   <li>It waits until all earlier events are stored. For an outcome without events, it also checks that the store has no later ones.
 *   <li>It appends the decision to the second log: the outcome, or the events as an <i>intent</i>. The append is fenced if any other owner has
 *       decided such a command since this one read the log.
 *   <li>It appends the events of the intent to the entity, and answers when they are stored.
 * </ol>
 *
 * <p>An intent is open while the entity is at its revision: its owner may still append the events. Another owner cannot prevent this, so it
 * appends the same events itself before it decides anything. One of the two appends is stored. If a client's events take the revision first, the
 * intent is void, and the command has no outcome yet. A restore makes it void too. Only the last entry of the log can be open, because each owner settles it before it adds one.
 */
@NullMarked
package dev.parvi.core.outcomes;

import org.jspecify.annotations.NullMarked;
