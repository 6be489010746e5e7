/**
 * Processes: functions that run to their end exactly once. Applications use {@link dev.parvi.process.ProcessContext}.
 *
 * <p>A process is an entity with a consumer. The function runs in <i>turns</i>, and each turn is the delivery of one event, {@code started} or {@code
 * resumed}. Within a turn, commands and steps take effect once, as those of any consumer do. A turn ends with the command {@code .Advance}, which
 * stores its calls and their outcomes in the entity, and says what follows: a wait, the next turn, or the end.
 *
 * <p>No thread waits. The next turn calls the function again from its start, and the {@code CallJournal} answers the calls of earlier turns from the
 * state. The entity alone decides when a wait is over, so a signal, a timer and a cancellation that arrive together resume a process once.
 *
 * <p>Compensations are not stored. The replay registers them again, and their calls are in the journal like any others.
 */
@NullMarked
package dev.parvi.process;

import org.jspecify.annotations.NullMarked;
