package dev.parvi.core.process;

import dev.parvi.core.lists.ListPages;
import dev.parvi.entity.CommandOutcome;
import dev.parvi.entity.EntityCommand;
import dev.parvi.entity.ListQuery;
import dev.parvi.entity.util.Futures;
import dev.parvi.protobuf.ProcessCall;
import dev.parvi.protobuf.ProcessWrite;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** What a turn does outside of its function. The methods block, unless they return a future. */
interface TurnEffects {
    /** Stores changes of the journal, and perhaps ends the turn. Returns the position of the last event in the log of the process. */
    long write(ProcessWrite.Builder write);

    /** Like {@link #write}, but may return before the write is stored. Only commands may follow before {@link #awaitWrite}. */
    default void beginWrite(ProcessWrite.Builder write) {
        write(write);
    }

    /** Completes when the last write is stored, and fails if it is not. */
    default CompletableFuture<Void> written() {
        return Futures.done();
    }

    /** Ends the turn unless the last write is stored. */
    default long awaitWrite() {
        return 0;
    }

    /**
     * Sends a command until it has an outcome.
     *
     * @param call its record, or the default instance for a command of Parvi that is safe to repeat
     */
    CompletableFuture<CommandOutcome> send(EntityCommand command, ProcessCall call);

    ListQuery.Page list(ListQuery.Request request, ListPages pages);

    /**
     * Runs one attempt of a step on another thread. Returns its outcome, or nothing after the time limit.
     *
     * @param turn completes when the turn is over. A step that times out becomes a task, which is stored only at the end of the turn. So a result
     *     that arrives after the time limit is reported only then
     */
    Optional<ProcessCall> attempt(ProcessCall step, Duration timeout, StepCode code, CompletableFuture<Void> turn);

    /** Is called when the replay reaches a step that runs as a task and is still pending. Supplies the code of the step. */
    default void onTask(int place, Supplier<StepCode> code) {}

    /** Returns whether the replay stops after the function or compensation that has just ended, and runs no further compensations. */
    default boolean endsWithPart() {
        return false;
    }

    /** Asks the entity whether a cancellation has arrived. A function normally sees a cancellation in its next turn, but a held turn never ends. */
    boolean isCancelRequested();

    /** Returns whether a turn ends after it has added this much. */
    boolean isFull(int calls, int bytes);

    /** Returns the answer of {@code isAfter} for a marker that the journal lacks, when the replay has met all recorded calls. */
    default boolean isAfter(String marker) {
        return true;
    }

    /** Returns whether the turn ends instead of holding the process, so that the next turn runs into the same failure. */
    default boolean handsOver(Throwable failure) {
        return false;
    }

    /**
     * Returns whether an operator has abandoned this turn. Only a turn without a journal, which cannot store a hold, must ask. If the result is true,
     * the next write ends the turn with its open calls.
     */
    default boolean beginAbandonment(Throwable failure) {
        return false;
    }

    /** Returns whether nothing may take effect. */
    default boolean isRehearsal() {
        return false;
    }
}
