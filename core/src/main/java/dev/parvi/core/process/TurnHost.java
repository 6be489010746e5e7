package dev.parvi.core.process;

import dev.parvi.core.delivery.WorkerHost;
import dev.parvi.core.time.Moment;
import dev.parvi.entity.util.Failures;
import dev.parvi.process.DurableProcess;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;

/** The environment in which the turns of processes run. It provides the clock, the threads and the connection to entities. */
public interface TurnHost extends WorkerHost {
    /**
     * The number of calls after which a turn ends. A turn without a journal stores all its calls with one command, {@code .Advance}, and a repetition
     * of the turn must send exactly the same command. So a release that changes this number would hold such turns if they are under way during the
     * upgrade.
     */
    int CALLS_PER_TURN = 100;

    Moment tick();

    /** Runs a quick task after a pause, as {@link dev.parvi.core.limits.LimitsHost#after} does. The tasks of both methods run one at a time. */
    Runnable after(Duration pause, Runnable task);

    /**
     * Blocks code that {@link #run} has started until the work is complete. The host decides when such code runs, so the thread is also woken through
     * the host.
     */
    default <T> T await(CompletableFuture<T> work) {
        return Failures.await(work.whenCompleteAsync((result, failure) -> {}, this::run));
    }

    /** Returns the code of a process type, if this host runs its tasks. */
    default Optional<DurableProcess<?, ?>> process(String type) {
        return Optional.empty();
    }

    /** Returns after how many calls a turn ends. Tests have fewer, and so replay more often. */
    default int callsPerTurn() {
        return CALLS_PER_TURN;
    }

    /** Returns whether this is a test, in which pauses have no jitter, and a replay compares what steps have captured. */
    default boolean isStrict() {
        return false;
    }

    /**
     * Returns whether this is a dry run. A dry run cannot ask a process for its progress. It must also see each failure, so a turn without a journal
     * does not leave its failure to the next turn.
     */
    default boolean isDryRun() {
        return false;
    }

    /** Returns the source of {@link dev.parvi.process.ProcessContext#secret}. Only a simulation has a repeatable source. */
    default RandomGenerator secrets() {
        return new SecureRandom();
    }

    /** Identifies this node among the members of its cluster. */
    default long nodeId() {
        return 0;
    }

    /** Returns whether the node has interrupted its code, because it stops. */
    default boolean isEnding() {
        return false;
    }
}
