package dev.parvi.core.outcomes;

import dev.parvi.core.logs.LogAppend;
import dev.parvi.core.logs.Logs;
import dev.parvi.entity.CommandOutcome;
import dev.parvi.entity.CommandPipeline;
import dev.parvi.entity.EntityCommand;
import dev.parvi.protobuf.EventRecord;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * One live copy of an entity, which executes the decisions of its {@link Sequencer}.
 *
 * @param <P> a command with what is needed to answer it
 */
public interface Owner<P> {
    /** Returns the name of the entity, which consists of its type and its id. */
    String entity();

    Logs logs();

    CommandPipeline.Archive archive();

    Instant now();

    EntityCommand command(P pending);

    /** Reports that the command no longer waits for a look-up of its key. */
    default void onLookedUp(P pending) {}

    /** Passes the command to the pipeline. */
    CommandPipeline.Decision decide(P pending);

    /**
     * Prepares one atomic append of the events that have just led from {@code before} to the current version of the pipeline. Running the result
     * starts the append. Appends are stored in the order in which they start, and each stored event is reported to {@link Sequencer#onStored}.
     *
     * @param companions appends to other logs that are stored atomically with the events
     */
    Runnable prepare(List<EventRecord> events, List<LogAppend> companions, CommandPipeline.Version<?, ?> before);

    /**
     * Sends the outcome of a decision. All events on which it depends are stored.
     *
     * @param events the number of events of the command itself
     */
    void answer(P pending, CommandOutcome outcome, int events);

    /** Sends the reason why a command has no outcome. */
    void refuse(P pending, CommandOutcome reason);

    /** Calls back on the entity's thread, with the result or with the failure. Does not call back after the entity has stopped. */
    <T> void when(CompletableFuture<T> work, BiConsumer<@Nullable T, @Nullable Throwable> then);

    /** Stops this copy, because its state may differ from the store. The owner must then call {@link Sequencer#abandon}. */
    void fail(Throwable cause);
}
