package dev.parvi.process;

import dev.parvi.entity.EntityClient;
import dev.parvi.entity.ListQuery;
import dev.parvi.entity.Retry;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.random.RandomGenerator;

/**
 * What the function of a process can do. It is also the client for entities and other processes: {@code AccountClient.blocking(process)}. Each call
 * takes effect once, and has the same outcome whenever the function is replayed. Use it only on the thread of the function.
 *
 * <p>The function must make the same calls each time that it gets the same outcomes. So it takes the time and random numbers from here, and
 * everything else that may change from a {@link #step}.
 */
public interface ProcessContext extends EntityClient {
    String id();

    /** Returns who has started the process; empty if the caller was not authenticated. */
    String principal();

    /** Returns the time at which the process has started, or last continued after a wait. */
    Instant now();

    /** Returns numbers that are the same in each replay. They can be guessed, so create secrets in a step. */
    RandomGenerator random();

    /** Runs a step until it succeeds or throws {@link dev.parvi.entity.StepFailed}. Its pauses start at one second, and double up to five minutes. */
    <T> T step(String name, Class<T> type, Step<T> code);

    /**
     * Runs code that calls another system, and records its result.
     *
     * @param type as for {@link dev.parvi.entity.EventContext#once}
     * @throws dev.parvi.entity.StepFailed if the last attempt has failed, or the code has thrown this exception
     */
    <T> T step(String name, Class<T> type, Retry retry, Step<T> code);

    /** Runs a step without a result until it succeeds or throws {@link dev.parvi.entity.StepFailed}. */
    void step(String name, Action code);

    void sleep(Duration time);

    void sleepUntil(Instant time);

    /**
     * Makes a call for each item, 64 at a time, and returns their results in the order of the items. If a future fails with a rejection, that is
     * thrown after the others of its group have ended, and no further group begins.
     *
     * @param call uses clients that do not block, such as {@code AccountClient.of(process)}. Callbacks of their futures may register compensations
     */
    <T, R> List<R> all(Collection<T> items, Function<? super T, ? extends CompletableFuture<? extends R>> call);

    /**
     * Visits each entity of a list once, as {@link dev.parvi.entity.EventContext#forEach} does. It counts as one call, because the process does not
     * keep the replies.
     *
     * @param visit only sends commands and queries
     */
    void forEach(ListQuery list, Function<String, ? extends CompletableFuture<?>> visit);

    /** Registers code that runs if the process ends with a rejection or is cancelled. The last one runs first. It may do all that the function may. */
    void onFailure(Runnable compensation);

    /**
     * Marks a change of the code: {@code if (process.isAfter("fraud-check")) ...}. Returns false if the process has passed this place with code that
     * lacked the marker. A process gets one answer for each name.
     */
    boolean isAfter(String change);

    /** The code of a step. */
    @FunctionalInterface
    interface Step<T> {
        /** @param key for the other system, which must recognise a repetition by it. It is the same in each attempt, also after a restore */
        T run(String key) throws Exception;
    }

    /** The code of a step without a result. */
    @FunctionalInterface
    interface Action {
        /** @param key as for {@link Step#run} */
        void run(String key) throws Exception;
    }
}
