/**
 * The engine of processes. Nodes, the testkit, the simulation and {@code parvi verify} run it through a {@link dev.parvi.core.process.TurnHost}. Not
 * for applications.
 *
 * <p>A process is an entity that runs its own function. Its history is its <i>journal</i>: the only record of the function's <i>calls</i>, which are
 * commands, queries, steps, waits and markers. The <i>place</i> of a call is its index in the journal. A <i>step</i> is code of the user that calls
 * another system. The function runs in <i>turns</i>. Each turn replays it from its start, and goes on until a wait, the end, or a hundred further
 * calls. The replay <i>meets</i> a recorded call when the code makes that call again. A <i>rehearsal</i> is a replay in which nothing may take
 * effect.
 *
 * <h2>One wire</h2>
 *
 * <p>The sample {@code Wire} withdraws and deposits. The entity's side is in the module {@code entity}: {@code ProcessEntity}, and the package {@link
 * dev.parvi.process.journal}, whose {@code ProcessEvents} applies the events.
 *
 * <ol>
 *   <li>{@code Run} reaches {@code ProcessEntity}, and {@code JournalWrites} decides the event <b>started</b>. The event has the <i>name</i> of the
 *       process, which is a digest of id, principal and request. {@code ProcessKeys} derives keys and random numbers from the name. The entity is not
 *       read first: if the process exists already, this append is fenced ({@code NewProcesses}).
 *   <li>When the event is stored, {@code EntityActor} passes the state through {@code NodeTurns} to {@code OwnedTurns}, which starts a
 *       {@code TurnRunner} on a thread.
 *   <li>The function calls {@code withdraw} on its {@code FunctionContext}. {@code ProcessCommands} finds no such call in the {@code CallJournal},
 *       and adds an open one. {@code JournalEffects} stores it with the command {@code .Record}, as the event <b>recorded</b>, and only then sends
 *       the command. The receiver stores one outcome for its key ({@link dev.parvi.core.outcomes}).
 *   <li>{@code deposit} takes the same path. Its event <b>recorded</b> also has the outcome of {@code withdraw}.
 *   <li>The function returns. The event <b>ended</b> has the result and the last outcome, and {@code ReplyWait} answers the caller.
 * </ol>
 *
 * <p>A large wire first waits for its approval. The wait unwinds the function with a {@code Stop}, and ends the turn with the event <b>waiting</b>.
 * The entity alone decides how a wait ends ({@code ProcessWaits}). Its event <b>continued</b> has the signal, the timeout or the cancellation, and
 * begins a turn. After {@code continueWith}, that event has a new request instead, and empties the journal. The {@code Mailbox} of the entity decides
 * about a signal that no wait takes.
 *
 * <h2>Tasks</h2>
 *
 * <p>A step is a <i>task</i> if it has a limit or a long time limit, or comes from {@code startStep}. A task runs outside of turns. The turn only
 * records the task, and ends with a wait ({@code TaskWaits}). The worker's {@code WorkerTasks} queues it for its
 * {@linkplain dev.parvi.core.limits limit}. A {@code TaskAttempt} then claims it, replays the function up to the step, runs the step's code, and
 * reports the outcome. The entity stores each report as the event <b>attempted</b> ({@code TaskReports}). A report may arrive during a turn. That
 * does not affect the turn, because the function reads an outcome only after a wait has <i>closed</i> the task.
 *
 * <h2>The end of a run</h2>
 *
 * <p>A <i>run</i> is the execution of the function with one request, and {@code continueWith} begins the next run. {@code RunEffects} notes which
 * effects the function has taken, kept or undone. All other effects are <i>unsettled</i>. Before the run ends, {@code RunEffects} marks their calls,
 * and the entity keeps a list of them beyond the run ({@code Unsettled}). At the end of the process, the entity adds the unused signals to that list.
 * Before the next run begins, the event <b>counted</b> adds the steps of this run to {@code EarlierUses}. The count is part of a step's key, so a
 * step that the next run repeats gets a new key. {@code Races} decides when the count is not enough to distinguish two steps.
 *
 * <h2>Failures</h2>
 *
 * <p>A turn needs only a state and a client, so any node can run it, and two nodes may run it at once. Each write names the number of records that
 * its runner has seen, and the entity rejects the write if it has more records. A new call takes effect only after its record is stored. A second
 * runner can therefore only repeat open calls, with their keys.
 *
 * <p>The consumer {@code TYPE-process} is a {@code ProcessWorker}. It sets timers, passes results and cancellations between processes, and watches
 * each turn ({@code TurnWatch}). It runs a turn itself if no node does: after a crash, after a failure has <i>held</i> (suspended) the process, or if
 * the node that owns the entity runs no consumers. The event that begins a turn counts as handled when the turn is over, and is the origin of its
 * commands. A receiver keeps the outcome of a command at least until the origin is handled, so an open call that is sent again still finds its
 * outcome. A held process is retried and listed like any held event. Most turns are already over when the worker reads their events, and the worker
 * then skips the delivery.
 *
 * <h2>Changed code</h2>
 *
 * <p>A replay must make the recorded calls in their order, with at least as many compensations between them, and must be able to read their outcomes.
 * Nothing takes effect before the replay has met all recorded calls. If the code differs, the process is held, as it is for a bug, a limit or a
 * misuse. Parvi then unwinds the function with a {@code Stop}, so only a decision of the business reaches the function as a {@code Rejection}.
 *
 * <p>The time of a wait may differ, if {@code ChangedWaits} finds that it is still the same wait. The wait then keeps the deadline that is in the
 * state.
 *
 * <p>The function and each compensation are the <i>parts</i> of a process. Compensations are code, so the replay registers them again. The journal
 * records the failure of the function with the number of its compensations, and no release can revoke that failure. An operator can <i>abandon</i>
 * the part that is held. The rest of that part is then skipped, and the next part follows.
 *
 * <p>An operator can also <i>force</i> code that differs. The recorded calls that the new code has not made become <i>optional</i>: the code may make
 * them later, and then gets their outcomes. At the end of the run, {@code RunEffects} marks the effects whose outcomes the code has never got, and
 * {@code Compensations} finds the recorded compensations that the code lacks. {@code Cancellation} decides from when a function sees its
 * cancellation.
 *
 * <h2>The earlier form</h2>
 *
 * <p>A history without a journal has the <i>earlier form</i>. There, a turn is the delivery of the event <b>started</b> or <b>resumed</b>, and stores
 * its calls at its end. No node begins such a turn, but {@code DeliveryEffects} completes those that are under way. The process changes to the
 * journal between two turns. Its event <b>started</b> has no name, so the process keeps the earlier formulas for its keys and random numbers until
 * its next run.
 */
@NullMarked
package dev.parvi.core.process;

import org.jspecify.annotations.NullMarked;
