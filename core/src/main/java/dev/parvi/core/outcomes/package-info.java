/**
 * The ordering rules of one entity: when a command is decided, when its events are stored, and when it is answered. No class reads a clock,
 * blocks or starts a thread, so the actor of a node and the simulation run the same code. Not for applications.
 *
 * <p>Start with {@link dev.parvi.core.outcomes.Sequencer}. A client's command is decided at once, and only its events are stored.
 *
 * <p><b>One outcome.</b> A consumer, timer or connector acts on the outcome of its command, so a repeated command must get the same outcome. That
 * includes rejections and replies without events. These outcomes cannot be stored as events of the entity, because each would change the revision
 * that clients see. They are therefore stored in a second log, {@code .outcomes/TYPE/ID}. The <i>owner</i> of an entity is its live copy on one node.
 * A store <i>fences</i> (refuses) the append of an outdated owner, but for each log separately. A replaced owner could therefore store events for a
 * command, while its successor stores a rejection for it. To exclude this, both decisions must be appended to the second log ({@code FinalOutcomes}):
 *
 * <ol>
 *   <li>The owner looks the key up in both logs, and decides the command if neither has it.
 *   <li>It appends the decision to the second log. The append is fenced if any other owner has decided such a command since this owner read the log.
 *       For an outcome without events, the owner first checks that the store has no events that the owner lacks.
 * </ol>
 *
 * <p><b>In one transaction.</b> Some stores can append to several logs atomically ({@link dev.parvi.core.logs.Logs#appendsTogether}). There, an empty
 * entry in the second log is a <i>companion</i> of the events: both are stored, or neither. If the command carries a record for the log of its
 * sender, that record is a further companion.
 *
 * <p><b>With an intent.</b> On other stores, the entry contains the events as an <i>intent</i>. The owner appends them to the entity afterwards. One
 * log may safely have both empty entries and intents: on either path, an owner first completes an unfinished intent that it finds, and adds an entry
 * with each decision.
 *
 * <p>An intent is <i>open</i> while the entity is still at the revision of the intent, because the owner that stored the intent may still append the
 * events. Another owner cannot prevent this, so it appends the same events itself before it decides anything. One of the two appends is stored. If a
 * client's events take the revision first, the intent is void, and the command has no outcome yet. A restore makes it void too. Only the last entry
 * of the log can be open, because each owner completes an open intent before it adds an entry.
 *
 * <p><b>Retries of clients.</b> The last event of a command carries its outcome, so both are stored in one write. An entity keeps its last outcomes
 * in memory, and a Bloom filter of the older keys; snapshots include both. If the filter may contain a key, the key is looked up in the store, so a
 * command is never decided on a guess. The filter is full after 18,000 keys, and a growing share of new keys then costs a read. If a command has no
 * key, the HTTP server generates a key that begins with {@code ~}. No client repeats such a key, so it is normally not indexed. It is indexed if a
 * retry has stored the command, because the first attempt may then still arrive from a frozen node.
 *
 * <p>Rejected alternatives:
 *
 * <ul>
 *   <li>A separate table of keys is a second write to keep atomic and to fence.
 *   <li>Keeping only the latest keys, by count or by age, needs hundreds of thousands of outcomes for a busy entity. A limit by age also lets a clock
 *       decide about safety.
 *   <li>Storing the rejections of clients too would make every bad request cost a synchronous write.
 *   <li>If the sender stored the rejection instead of the receiver, an earlier attempt that waits in a paused node could still be accepted
 *       afterwards.
 *   <li>If the keys of webhooks were signed with a secret, a change of the secret would give the same event a second key.
 * </ul>
 */
@NullMarked
package dev.parvi.core.outcomes;

import org.jspecify.annotations.NullMarked;
