package dev.parvi.core.delivery;

import dev.parvi.core.limits.Limits;
import dev.parvi.core.logs.Logs;
import dev.parvi.core.positions.DeliveryStore;
import dev.parvi.core.timers.Schedule;
import dev.parvi.entity.Entity;
import dev.parvi.entity.EntityClient;
import dev.parvi.entity.EntityCommand;
import dev.parvi.entity.EntityType;
import dev.parvi.entity.Rejection;
import dev.parvi.protobuf.HeldEntity;
import dev.parvi.protobuf.SnapshotRecord;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The environment of one {@link dev.parvi.core.workers.Worker}: a node, or the simulation. */
public interface WorkerHost {
    Duration REST = Duration.ofSeconds(30);

    DeliveryStore store();

    /** Returns the same instance for all workers that share their reads. */
    default HintedReads hintedReads() {
        return new HintedReads(store());
    }

    /** Returns the client for lists, and for one attempt of a command. Each attempt ends, at the latest at its deadline. */
    EntityClient client();

    /** Returns the entity of this release whose type has this name, or null. */
    @Nullable
    Entity<?, ?> entity(String type);

    /** Returns the entity type of this release with this name, or null. */
    default @Nullable EntityType<?, ?> type(String name) {
        var entity = entity(name);
        return entity == null ? null : entity.type();
    }

    /** Returns the last snapshot up to this revision that this release can use. */
    default CompletableFuture<Optional<SnapshotRecord>> snapshot(String entity, long revisionMax) {
        return CompletableFuture.completedFuture(Optional.empty());
    }

    /** Returns the names of this release's consumers of the worker's entity type. */
    List<String> consumers();

    int idBytesMax();

    /** Returns the number of events that the worker may deliver at a time, at least 2. */
    int deliveriesMax();

    /** Returns why the code of the consumer must not run for this entity now, or null if it may. */
    default @Nullable String quarantine(String consumer, String entity) {
        return null;
    }

    /** Returns whether {@link dev.parvi.core.workers.Worker#hint} is usually called for the events of all nodes. */
    default boolean getsAllHints() {
        return false;
    }

    /**
     * Returns whether nothing has been appended to the store since this uptime, as far as the host has seen. The host wakes the worker within about a
     * second after the next append, so a worker needs to read only every {@link #REST} while the store is quiet.
     */
    default boolean isQuietSince(long uptime) {
        return false;
    }

    /**
     * Returns whether a command may carry its entry for the {@link ActionLog} in {@link EntityCommand#step}. That requires that each receiver of the
     * {@link #client} either stores the entry or refuses the command, and never ignores the entry.
     */
    default boolean carriesActions() {
        return false;
    }

    /** Returns whether a worker that reads a quarter of the feed replaces itself with four workers when it starts. See {@code Division}. */
    default boolean divides() {
        return false;
    }

    /**
     * Reports that a {@code Division} has replaced this worker with four others. The worker has nothing left to do, and ends. Called on any thread.
     */
    default void onReplaced() {}

    /**
     * Returns how long the worker for alarms may delay storing its position if no alarm has changed. Most events change no alarm, so the delay saves
     * writes.
     */
    default Duration alarmPositionLag() {
        return Duration.ofSeconds(5);
    }

    /** Returns the limits of this node. */
    default Limits limits() {
        throw new UnsupportedOperationException("steps with a limit cannot run here");
    }

    /** Returns how much virtual time each attempt of a step takes in a test. */
    default Duration lengthOf(String step) {
        return Duration.ZERO;
    }

    /**
     * Returns the pause with a small random addition, so that the clients of another system do not all retry at the same moment. Tests add nothing.
     */
    default Duration withJitter(Duration pause) {
        return pause;
    }

    /**
     * Runs the task when the full mailbox of a process may have room. Only the host of a test can observe a mailbox. Other hosts return false, and
     * the worker then retries after a pause.
     */
    default boolean watchMailbox(String process, Runnable onRoom) {
        return false;
    }

    /** Throws if the code of steps must not run here. */
    default void beforeStep() {}

    /**
     * Runs code that may block, such as a consumer's code, outside of {@link dev.parvi.core.workers.Worker#advance}. Running the returned task
     * interrupts the code.
     */
    Runnable run(Runnable code);

    /** Like {@link #run}, for the code of a step. On a node, it shares no thread-local values with other steps or deliveries. */
    default Runnable runIsolated(Runnable code) {
        return run(code);
    }

    /** Requests a call of {@link dev.parvi.core.workers.Worker#advance}. Thread-safe. */
    void wake();

    /** Returns the future, and requests a call of {@link dev.parvi.core.workers.Worker#advance} when the future completes. */
    default <T> CompletableFuture<T> watch(CompletableFuture<T> work) {
        var unused = work.whenComplete((result, failure) -> wake());
        return work;
    }

    Observer observer();

    /** How an attempt of a step has ended. */
    enum AttemptEnd {
        /** With a result or a rejection. */
        ANSWERED,
        /** With a failure, after which another attempt follows. */
        FAILED,
        /** With {@link dev.parvi.entity.RetryAfter}, so that the attempt does not count. */
        POSTPONED,
        GIVEN_UP
    }

    /** Receives what belongs in the log and in the metrics. */
    interface Observer {
        /** Reports the start of an attempt to deliver an event. */
        default Activity onDelivery(Logs.Entry event) {
            return Activity.within(event.event().getTrace());
        }

        /** Reports that the worker of a process or of alarms handles an event without a delivery. {@link #onHandled} follows. */
        default void onPassed(Logs.Entry event) {}

        default void onHandled() {}

        /** Reports that a delivery has ended because its step waits. */
        default void onWaiting(String entity) {}

        /** Reports that the event of {@link #onHandled} was handled before the feed contained it. */
        default void onHandledEarly() {}

        /** @param held the record of the held entity after the failure; its revision is the shown revision of the failed event */
        default void onFailed(HeldEntity held, Throwable failure) {}

        /** Reports that a command was rejected. A repeated delivery reports the rejection again. */
        default void onRejected(EntityCommand command, Rejection rejection, boolean isAwaited) {}

        /** Reports that the last attempt of a step has failed. */
        default void onGivenUp(String entity, String event, String step, String reason) {}

        /**
         * Reports the end of an attempt of a step of a process. A worker that takes over a step reports its last failed attempt again.
         *
         * @param place the place of the step in the journal
         */
        default void onAttemptEnded(String process, int place, String step, AttemptEnd end) {}

        /**
         * Reports a failed attempt of a step of a process.
         *
         * @param cause null if its stack trace is not worth repeating
         */
        default void onAttemptFailed(String sentence, @Nullable Throwable cause, boolean isLast) {}

        /** Reports an effect that a run of a process has neither accepted nor undone. A repeated delivery reports it again. */
        default void onUnsettled(String sentence) {}

        /** Reports code that works, but should be changed. Each replay reports it again. */
        default void onAdvice(String sentence) {}

        /** Reports the start of an attempt to send the command of a timer. */
        default Activity onTimer(Schedule.Timer timer, EntityCommand command, long latenessMillis) {
            return Activity.within(command.trace());
        }

        /** Reports that the command of a timer has had no outcome, and is sent again after the pause. */
        default void onTimerFailed(Schedule.Timer timer, Duration pause) {}

        /** Reports that the command of a timer has had its outcome. */
        default void onTimerAnswered(Schedule.Timer timer) {}

        /** Reports that an entity has rejected its alarm, which is tried again. */
        default void onAlarmFailed(String entity, Rejection rejection) {}

        /** Reports the number of entities that wait because an event has failed. */
        default void onHeld(int entities) {}

        /** Reports whether the worker waits for an operator, and delivers nothing. */
        default void onStopped(boolean isStopped) {}

        /** Reports that this worker has just completed its division. Called on any thread. */
        default void onDivided() {}

        /** @param sentence without the name of the worker */
        default void warn(String sentence) {}

        /** Reports the progress of long work, in a sentence as for {@link #warn}. */
        default void inform(String sentence) {}

        /** Reports that a part of the worker has made progress. {@link Part#EVENTS} is reported regularly, even if there are no events. */
        default void onProgress(Part part) {}

        /** Reports that a part has failed, and will be repeated. */
        default void onBlocked(Part part, String sentence) {
            warn(sentence);
        }

        /** The parts of a worker that fail independently. */
        enum Part {
            EVENTS,
            TIMERS
        }
    }
}
