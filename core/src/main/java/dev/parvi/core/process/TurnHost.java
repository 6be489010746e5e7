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

/** Everything around the turns of processes. */
public interface TurnHost extends WorkerHost {
    /**
     * The number of calls after which a turn ends. In the earlier form, it determines the request of {@code .Advance}, which a repeated turn must
     * match. So a release with another number would hold the turns that are under way during the upgrade.
     */
    int CALLS_PER_TURN = 100;

    Moment tick();

    /** Runs a quick task after a pause, as {@link dev.parvi.core.limits.LimitsHost#after} does and in turn with its tasks. */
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

    /** Returns whether this is a dry run, which cannot ask a process for its progress, and must see the failure of a turn in the earlier form. */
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
