/**
 * The rules by which consumers receive events and timers send commands. No class reads a clock, starts a thread, or blocks any thread other than the
 * consumer's: a {@link dev.parvi.core.workers.Worker} takes the time as an argument, and its {@link dev.parvi.core.delivery.WorkerHost} runs
 * everything else. Nodes, the testkit and the simulation therefore run the same code. Not for applications.
 *
 * <p><b>The parts of a worker.</b> {@code Worker} reads the stored position, and starts again from there after a failure. {@code WorkerRun} follows
 * the feed, {@code WorkerPosition} stores its progress, and {@code WorkerCycle} holds what the worker waits for.
 *
 * <p><b>The path of an event.</b> The change feed is divided among four workers for each consumer, or among 16 after a {@code Division}. A worker
 * reads a page, and adds each event to the {@code Lane} of its entity. A lane runs one {@code Delivery} at a time, which calls the consumer with a
 * {@link dev.parvi.core.delivery.DeliveryContext} and sends its commands. After the page, the worker stores the changes of timers, and then its
 * position. The position is the worker's stored progress: its cursor in the feed, and the entities that lag behind the cursor.
 *
 * <p><b>Hints</b> notify a worker that an event was stored. They affect when the worker reads the feed ({@code Polling}), and let it read further
 * pages while deliveries still run. They may be lost, repeated or late.
 *
 * <p><b>Early delivery.</b> The feed of some stores contains an event only after a delay. A hint names an entity and a revision, so the worker can
 * read the entity's history up to that revision instead ({@code EarlyReads}). It skips the read if hints have carried the events themselves. The read
 * begins after the last handled event of the entity. If the worker has no record of that event, it asks the store which event the feed has next. A
 * lane therefore gets what the feed would give it, only sooner. The cursor does not move. The position lists these events until the feed has passed
 * them ({@code EventsAhead}). An event is acknowledged before its hint is sent, and so before its early delivery has any effect. A backup that
 * contains a command, an outcome or a step of that delivery therefore contains the event too.
 *
 * <p><b>Failures.</b> A lane exists exactly while its entity has undelivered events. The position lists the lanes, so the cursor can pass an event
 * that fails or is slow. Such a lane reads its later events from the history of the entity.
 *
 * <p><b>Repetition.</b> Any event may be delivered again, also by two workers at once. Commands have the same keys each time, and their receivers
 * store the first outcome ({@link dev.parvi.core.outcomes}). A receiver notices if a command has other content, but not if the command goes to
 * another entity. Each command is therefore recorded ({@code ActionLog}). The record is called an <i>action</i>. On an SQL store, if a delivery has
 * only one command under way, the command carries its action, and the receiver stores the action with the outcome. Otherwise the sender stores the
 * action first. A new command is sent only after all recorded actions were repeated unchanged.
 *
 * <p><b>Results.</b> What could differ from one delivery to the next is recorded in the same log: the result of a step before the consumer gets it
 * ({@code StepRun}), and the answer to a query or list before anything that follows it takes effect ({@code RecordedAnswers}).
 *
 * <p><b>Fencing.</b> A position is an event of a log of its own ({@link dev.parvi.core.positions.PositionLog}). The store refuses the write of a
 * worker that has not read the last position. That worker then reads the position and continues from it. Operators change a position in the same way
 * ({@link dev.parvi.core.positions.Positions}). A {@link dev.parvi.core.workers.TransactionalConsumer} also fences the events that it handles.
 *
 * <p><b>Timers</b> ({@code DueTimers}) may be cancelled by any event of their entity. A due timer is therefore sent only after the events that the
 * entity has at that time are handled. A timer is removed only after its command has an outcome. After a crash, it may therefore be set or sent
 * again, but with the same key.
 */
@NullMarked
package dev.parvi.core.workers;

import org.jspecify.annotations.NullMarked;
