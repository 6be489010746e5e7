package dev.parvi.process;

import com.google.protobuf.Message;
import dev.parvi.entity.EntityClient;
import dev.parvi.entity.ListQuery;
import dev.parvi.entity.Rejection;
import dev.parvi.entity.StepFailed;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BinaryOperator;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * What the function of a process can do. It is also the client for entities and other processes: {@code AccountClient.blocking(process)}. Each call
 * takes effect once, and has the same outcome whenever the function is replayed. Use it only on the thread of the function.
 *
 * <p>The function must make the same calls each time that it gets the same outcomes. So it takes the time and random numbers from here, and
 * everything else that may change from a {@linkplain #step(StepSpec) step}.
 *
 * <pre>{@code
 * process.step("screen", key -> payments.screen(key, buyer));  // right
 * payments.screen(process.id(), buyer);                        // wrong: each replay calls it again
 * }</pre>
 *
 * <p>A misuse throws no exception that the function can handle. It <em>holds</em> the process: the process stays {@code RUNNING}, no compensation
 * runs, and it continues when the code is corrected. Parvi stops the function with an {@link Error} at a hold and at a wait, so do not catch {@code
 * Throwable}, and undo work with {@link #onFailure} instead of {@code finally}. Besides the cases that each method names, these hold the process:
 *
 * <ul>
 *   <li>a replay whose calls differ from the recorded ones;
 *   <li>a call or wait on another thread, or in the code of a step. Only a query is allowed there: its reply is not recorded;
 *   <li>a step, task, wait, list, secret or marker in the code that {@code all}, {@code forEach} or {@code collect} runs for an item;
 *   <li>a step with the name and input of an earlier one, if signals or tasks decide the order of the two;
 *   <li>waiting for a query to meet a condition.
 * </ul>
 *
 * <p>A method without a documented exception throws none for valid arguments. The context that Parvi passes to a function implements all methods
 * that are declared here; their default bodies exist for test doubles.
 *
 * <p>Do not put a retry loop around a call through this context. Parvi retries the call itself, and applies each repetition in a loop as a new
 * command.
 *
 * <p>A held process might not react to a cancellation until it can continue. It then finishes the calls that it had begun, stops before its next
 * command, step or wait, and runs its compensations. If the function has no further call, the process completes instead.
 */
public interface ProcessContext extends EntityClient, Steps {
    /** Returns the id of the process. */
    String id();

    /** Returns who has started the process; empty if the caller was not authenticated. */
    String principal();

    /**
     * Returns the time at which the process has started, or last continued after a wait or its cancellation.
     *
     * <pre>{@code
     * var due = process.now().plusSeconds(60);  // right
     * var due = Instant.now().plusSeconds(60);  // wrong: each replay gets another time
     * }</pre>
     *
     * <p>The time does not advance while the function runs. A step with a {@link dev.parvi.entity.Limit} and a long step count as waits.
     */
    Instant now();

    /**
     * Returns numbers that follow from the id, principal and request of {@code Run}, also after a restore. Anyone who knows these can compute
     * the numbers, so take codes and tokens from {@link #secret}.
     *
     * <p>Drawing a number in a step or on another thread holds the process.
     *
     * <p>The numbers change if a restore changes the order of the runs that {@link #continueWith} begins.
     */
    RandomGenerator random();

    /**
     * Draws a secret, and records it in the journal. Each call returns a new one, and a replay gets the same again. Operators see only its name.
     *
     * <pre>{@code
     * var code = process.secret("pickup").digits(8);     // right
     * var code = process.random().nextInt(100_000_000);  // wrong: anyone who knows the request can compute it
     * }</pre>
     *
     * <p>If a restore loses the record, the process draws another secret. So pass the secret as the input of the step that sends it: the step then gets
     * another key too, and the other system does not drop it as a repetition.
     *
     * @param name what the secret is for
     */
    default Secret secret(String name) {
        throw new UnsupportedOperationException("this context has no secrets");
    }

    /**
     * Runs the undo of a step that has given up. Its request may have taken effect, so a function that catches {@link StepFailed} calls this method or
     * {@link #keep}. Otherwise {@code Get} lists the step under {@code unsettled} after the run, unless it was {@linkplain StepFailed#isRefused refused}.
     *
     * <pre>{@code
     * catch (StepFailed failed) { process.undo(failed); chargeOtherCard(); }  // right
     * catch (StepFailed failed) { chargeOtherCard(); }                        // wrong: both cards may be charged
     * }</pre>
     *
     * <p>The process is held if the exception is not from one of its steps, if that step has no undo, or if the undo fails.
     */
    default void undo(StepFailed failure) {
        throw new UnsupportedOperationException("this context has no steps with an undo");
    }

    /**
     * Says that the function accounts for the effect of a step that has given up, for example by asking the provider about {@link StepFailed#key}. The
     * undo still runs if the process fails later. A release may add this call without a marker.
     *
     * <p>The process is held if the exception is not from one of its steps.
     */
    default void keep(StepFailed failure) {}

    /**
     * Like {@link #undo(StepFailed)}, for a step whose code has thrown this rejection. An earlier attempt of that step may have taken effect.
     */
    default void undo(Rejection rejection) {
        throw new UnsupportedOperationException("this context has no steps with an undo");
    }

    /** Like {@link #keep(StepFailed)}, for a step whose code has thrown this rejection. Does nothing for the rejection of an entity or a child. */
    default void keep(Rejection rejection) {}

    /**
     * Starts another process, and does not wait for its result.
     *
     * <pre>{@code
     * var wire = process.startChild(() -> WireClient.of(process).run(id, request));    // right
     * var wire = process.startChild(() -> WireClient.of(process).start(id, request));  // wrong: it has no result
     * }</pre>
     *
     * <p>{@link Task#join} throws the rejection of the child. The process is held unless the code calls {@code run} of exactly one process and
     * returns its future, or if it has more than 1,000 tasks at once.
     */
    default <T> Task<T> startChild(Supplier<? extends CompletableFuture<T>> run) {
        throw new UnsupportedOperationException("this context has no tasks");
    }

    /**
     * Starts another process, and registers its undo. The undo gets the result of a child that has completed, when its task is cancelled or this
     * process fails. A child that has not completed runs its own compensations.
     *
     * <pre>{@code
     * process.startChild(() -> BookingClient.of(process).run(id, request), booked -> rooms.blocking().release(booked.getRoom(), stay));
     * }</pre>
     *
     * <p>In the undo, send commands with a blocking client, so that a rejection is thrown and not lost.
     *
     * @param undo is no step, but code like a {@linkplain #onFailure compensation}: it calls other systems through steps, and must wait for its commands
     */
    default <T> Task<T> startChild(Supplier<? extends CompletableFuture<T>> run, Consumer<? super T> undo) {
        throw new UnsupportedOperationException("this context has no tasks");
    }

    /**
     * Records how far the step of this thread has got, for operators and for its next attempt. It does not block, and stores at most one text a second,
     * so an attempt after a crash may get an earlier one.
     *
     * <p>A call outside of the thread of a step, or a longer text than allowed, holds the process.
     *
     * @param progress up to 1,000 characters, which {@code Get} shows too
     */
    default void recordProgress(String progress) {
        throw new UnsupportedOperationException("this context has no progress");
    }

    /**
     * Returns what the step of this thread has last {@linkplain #recordProgress recorded}, in any of its attempts.
     *
     * <p>A call outside of the thread of a step holds the process.
     */
    default Optional<String> lastProgress() {
        return Optional.empty();
    }

    /**
     * Sets what {@code Get} and lists show as {@code customStatus}, from the next command, step or wait on. It stays after {@link #continueWith} and
     * after the end. A release may add or move this call without a marker.
     *
     * <p>A message of another type or with more than 16 KiB holds the process. So does a call in a visit of {@link #forEach}.
     *
     * @param status the message that the option {@code status} of the process names, with up to 16 KiB
     */
    default void status(Message status) {
        throw new UnsupportedOperationException("this context has no status");
    }

    /**
     * Waits for this time without occupying a thread. The wait continues after a restart. If a release or a setting changes the duration, a wait that has begun keeps its deadline.
     *
     * <pre>{@code
     * process.sleep(Duration.ofDays(1));  // right
     * Thread.sleep(86_400_000);           // wrong: the process is held after about a minute
     * }</pre>
     *
     * <p>A wait must never take the deadline of another wait. So Parvi records which call in the code has begun each wait, and holds a process whose
     * wait has another duration and may be another wait. This applies to all waits with a time, in these cases:
     *
     * <ul>
     *   <li>An edit has changed the duration, and has also added, removed or swapped calls of the same kind, or has moved the wait to another method.
     *       Release such an edit behind a {@linkplain #isAfter marker}, and change the duration when the older processes have ended.
     *   <li>The duration is an element of a list, which may have got another element before it.
     *   <li>The wait has gained or lost its time, or another of its several times is now the earliest.
     *   <li>The journal has not recorded the call of the wait, and the wait is a sleep, or the code waits for the same signal again further down.
     * </ul>
     *
     * <p>For each such hold, the log of a starting node and {@code parvi verify} name the old and the new duration. If nothing else has changed,
     * {@code parvi processes TYPE/ID --force} continues the process with its recorded deadline.
     *
     * <p>Use a marker to remove the first of two waits for one signal. Otherwise a process that is in the first wait, and whose journal has not
     * recorded the call, ends the second wait at the deadline of the first.
     */
    void sleep(Duration time);

    /** Waits until this time, like {@link #sleep}. Compute it from {@link #now}. */
    void sleepUntil(Instant time);

    /**
     * Waits for the first of several signals, tasks and times. If several have happened before, it takes the oldest signal, or else the first of the
     * tasks that have ended. Other signals are kept for later waits, and other {@linkplain Task tasks} go on. Without a time, it waits for ever.
     *
     * <pre>{@code
     * var first = process.first(ON_UPGRADE, ON_STOP, process.until(due));
     * if (first.value() instanceof Upgrade upgrade) ...
     * }</pre>
     *
     * <p>It does not throw the failure of a task; {@link Task#join} does. The process is held if there is no argument, or if a signal or task
     * belongs to another process.
     *
     * <p>Any wait for a signal can return a signal that has arrived after its timeout, for example while all processes were paused.
     */
    default First first(Awaitable... any) {
        throw new UnsupportedOperationException("this context cannot wait for the first of several");
    }

    /**
     * Says that these signals do not matter if the process ends without taking them. Otherwise {@code Get} lists each unused signal under {@code unsettled},
     * because its sender has got an acknowledgement.
     *
     * <pre>{@code
     * process.discardUnused(ON_POSITION);  // right: a late position is harmless
     * process.discardUnused(ON_PAY);       // wrong: a late payment needs a refund
     * }</pre>
     *
     * <p>It covers the signals that arrive before and after the call, and waits can still take them. It lasts until {@link #continueWith}. A release may add or move
     * this call without a marker. An argument that is no signal of this process holds the process.
     */
    default void discardUnused(Awaitable... signals) {}

    /** Returns a time for {@link #first}. It does not wait. */
    default Awaitable until(Instant time) {
        return new Awaitable.Until(time);
    }

    /**
     * Ends this run of the function as a return does, and begins another one with an empty journal: {@code return process.continueWith(next)}. Signals
     * that wait and callers stay. Compensations and markers do not, and a repeated step gets a new key or holds the process, as within a run. If the process was cancelled during this run, its
     * compensations run instead.
     *
     * <p>The process is held if the request has another type or more than 448 KiB, or if a compensation calls this method.
     *
     * <p>A caller that retries {@code Run} sends its original request, and gets the result when the process ends. Give each child of each run a new
     * id, because running the same child again holds the process. To read the result of a child again, use {@code get}.
     *
     * <p>Parvi erases the events of finished runs when the process has not called this method for a day, and otherwise once a week. A client that
     * then retries an old {@code Run} or signal gets {@code key-expired}. Give the process type the option {@code keep}, or a record of each old
     * idempotency key stays for ever.
     *
     * @param request of the same type as the request of {@code Run}
     * @throws dev.parvi.entity.StepFailed if a step that it joins has given up; see {@link Task}
     * @throws dev.parvi.entity.Rejection if a task that it joins was rejected
     */
    default <R> R continueWith(Message request) {
        throw new UnsupportedOperationException("this context cannot continue");
    }

    /**
     * Returns a log that begins each line with the id of the process, and is silent while the function is replayed. Steps may use it too. A text with
     * values is a {@link java.text.MessageFormat}.
     *
     * <p>After a crash or a hold, the last lines may be repeated.
     */
    default System.Logger log() {
        return System.getLogger(ProcessContext.class.getName());
    }

    /**
     * Makes a call for each item, 64 at a time, and returns their results in the order of the items. If a future fails with a rejection, that is
     * thrown after the others of its group have ended, and no further group begins.
     *
     * <p>The process is held if the code waits for a future, or returns one that does not come from a call through this context.
     *
     * <pre>{@code
     * process.all(ids, id -> AccountClient.of(process).deposit(id, request));                    // right
     * ids.parallelStream().forEach(id -> AccountClient.blocking(process).deposit(id, request));  // wrong: other threads
     * }</pre>
     *
     * <p>Register the compensation of each call in a callback of its future. Otherwise a child that has completed is reported as unsettled if this
     * method does not return.
     *
     * @param call uses clients that do not block, such as {@code AccountClient.of(process)}. Callbacks of their futures may register compensations
     * @throws dev.parvi.entity.Rejection the first one that has failed a future
     */
    <T, R> List<R> all(Collection<T> items, Function<? super T, ? extends CompletableFuture<? extends R>> call);

    /**
     * Waits until all tasks have ended, and returns their results in their order. Then it throws the first failure, as {@link Task#join} does.
     *
     * <pre>{@code
     * var quotes = process.all(banks.stream().map(bank -> process.startStep("quote", bank, Long.class, retry, key -> ...)).toList());
     * }</pre>
     *
     * <p>A task of another process or replay holds the process.
     *
     * @throws dev.parvi.entity.StepFailed if the first task that has failed is a step that has given up or was cancelled
     * @throws dev.parvi.entity.Rejection if the first task that has failed was rejected
     */
    default <R> List<R> all(List<? extends Task<? extends R>> tasks) {
        throw new UnsupportedOperationException("this context has no tasks");
    }

    /**
     * Visits each entity of a list once, as {@link dev.parvi.entity.EventContext#forEach} does. It counts as one call, because the process does not
     * keep the replies.
     *
     * <p>A visit that registers a compensation, sets the status or waits for a process holds the process.
     *
     * <p>A visit returns the future of its command, or uses a blocking client. Do not call {@code join} on a {@code CompletableFuture.allOf} in a
     * visit: the function would hang, and the process would be held.
     *
     * <p>A cancellation does not interrupt the visits. To make them reversible, register one compensation for all of them. It needs to know which
     * entities were changed: return their ids through {@link #collect}, or let each entity store which process has changed it.
     *
     * @param visit only sends commands and queries. A replay skips it, so it must not change variables: use {@link #collect}
     * @throws dev.parvi.entity.Rejection after all visits, if it has failed the future of a visit
     */
    void forEach(ListQuery list, Function<String, ? extends CompletableFuture<?>> visit);

    /**
     * Visits each entity of a list once, combines what the visits return, and records that.
     *
     * <pre>{@code
     * long paid = process.collect(members, Long.class, 0L, Long::sum,
     *         id -> wallets.debit(id, fee).handle((reply, rejection) -> rejection == null ? cents : 0L));
     * }</pre>
     *
     * @param type as for the result of a step
     * @param visit must handle its rejections, or the process is held: they would end the function without what the others have returned
     */
    default <T> T collect(
            ListQuery list,
            Class<T> type,
            T initial,
            BinaryOperator<T> combine,
            Function<String, ? extends CompletableFuture<? extends T>> visit) {
        throw new UnsupportedOperationException("this context cannot collect");
    }

    /**
     * Registers code that runs if the process ends with a rejection or is cancelled. The last one runs first. It may do all that the function may,
     * except register another.
     *
     * <p>If a compensation throws, even a rejection, the process is held. Calling this method in a compensation or in a visit of {@link #forEach}
     * holds the process too.
     *
     * <pre>{@code
     * process.onFailure(() -> accounts.deposit(from, refund));                  // right
     * try { process.sleep(time); } finally { accounts.deposit(from, refund); }  // wrong: refunds on success, not on cancellation
     * }</pre>
     */
    void onFailure(Runnable compensation);

    /**
     * Marks a change of the code: {@code if (process.isAfter("fraud-check")) ...}. Returns false if the process has passed this place with code that
     * lacked the marker. Each run gets one answer for each name. To change the later passes of a loop, add the pass: {@code "tax-" + period}.
     *
     * <p>After {@link #continueWith}, the next run has none of the earlier answers, so a name that was false becomes true. To keep the earlier
     * answer, pass it in the next request: {@code next.setHasDeposit(process.isAfter("deposit"))}.
     *
     * <p>If the marker chooses which provider a step calls, add the provider to the input of the step. After a rollback, Parvi then holds the
     * processes that have used the new provider. Otherwise they would silently continue with the old provider.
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

    /** The code that takes back a step. It runs as a step of its own. */
    @FunctionalInterface
    interface Undo<T> {
        void run(StepOutcome<T> step) throws Exception;
    }
}
