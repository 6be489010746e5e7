package dev.parvi.core.process;

import dev.parvi.core.positions.Withheld;
import dev.parvi.entity.util.Failures;
import dev.parvi.protobuf.HoldReason;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Keeps the function of a process to one thread, stops it, and notices if it never returns. Thread-safe. */
final class FunctionGuard {
    private static final Duration CHECKED_EVERY = Duration.ofSeconds(10);
    private static final int IDLE_CHECKS_MAX = 6;
    private static final Duration SPIN_PAUSE = Duration.ofMillis(100);
    private static final ThreadLocal<@Nullable InStep> IN_STEP = new ThreadLocal<>();

    private final TurnHost host;
    private final Set<Thread> dismissed = ConcurrentHashMap.newKeySet(1);
    private @Nullable Thread thread;
    private @Nullable Stop stop;
    private Runnable cancelCheck = () -> {};
    private int idleChecks;
    private int waits;
    private boolean hasLateCall;

    private record InStep(FunctionGuard guard, StepProgress progress) {}

    FunctionGuard(TurnHost host) {
        this.host = host;
    }

    /**
     * Lets the current thread run the function or a compensation. If that code does not return, {@code onEndless} gets the failure on another thread.
     */
    synchronized void begin(Consumer<Throwable> onEndless) {
        thread = Thread.currentThread();
        stop = null;
        idleChecks = 0;
        cancelCheck = host.after(CHECKED_EVERY, () -> check(onEndless));
    }

    /**
     * Gives up the thread of a function that has made no call for too long. By the clock, a pause of the whole JVM would look like an endless loop.
     * So this method counts its periodic checks instead of measuring time.
     */
    private synchronized void check(Consumer<Throwable> onEndless) {
        if (thread == null) return;
        if (waits > 0 || ++idleChecks <= IDLE_CHECKS_MAX) {
            cancelCheck = host.after(CHECKED_EVERY, () -> check(onEndless));
            return;
        }
        var endless = new Withheld(
                HoldReason.ENDLESS_FUNCTION,
                "the function has neither made a call nor returned for a minute; move slow work into a step, wait with process.sleep, return futures instead of joining allOf, and do not catch Throwable");
        dismissed.add(thread);
        thread.interrupt();
        thread = null;
        stop = null;
        host.run(() -> onEndless.accept(endless));
    }

    /** Returns false if another thread has taken over the turn. */
    synchronized boolean end() {
        if (dismissed.remove(Thread.currentThread())) return false;
        cancelCheck.run();
        thread = null;
        return true;
    }

    /** Throws unless the current thread may use the context now. */
    void enter() {
        if (dismissed.contains(Thread.currentThread())) {
            // This thread was given up, but Java cannot kill it. Its code may be a loop that catches every error, so
            // the pause keeps that loop from taking a whole core.
            var unused = Thread.interrupted();
            LockSupport.parkNanos(SPIN_PAUSE.toNanos());
            throw new Stop(Stop.Kind.LOST, null);
        }
        synchronized (this) {
            if (progress().isPresent())
                throw misuse(
                        "a step cannot use its process, except for queries, because a replay skips it; return a result instead");
            if (thread != Thread.currentThread())
                throw misuse(
                        "the process is used on another thread, so a replay could have another order; use a loop, or process.all");
            hasLateCall |= stop != null && stop.kind == Stop.Kind.PART;
            requireRunning();
        }
    }

    /** Throws if the function is stopped. It throws a new error each time, because try-with-resources cannot add an error to itself as suppressed. */
    synchronized void requireRunning() {
        if (stop != null) throw new Stop(stop.kind, stop.getCause());
    }

    /**
     * Returns whether the current thread runs code that is not being replayed. On the thread of the function, that requires that the function is not
     * stopped and that {@code ofFunction} is true. A replay skips steps, so the result is always true within a step, and on any other thread.
     */
    synchronized boolean isLive(BooleanSupplier ofFunction) {
        return progress().isPresent()
                || !Thread.currentThread().equals(thread)
                || stop == null && ofFunction.getAsBoolean();
    }

    /** Returns whether the code has made a call after its cancellation, as a {@code finally} block does. */
    synchronized boolean hasLateCall() {
        return hasLateCall;
    }

    /** Returns and clears the reason why Parvi has stopped the function or compensation. Returns null if that code has ended by itself. */
    synchronized @Nullable Stop takeStop() {
        var taken = stop;
        stop = null;
        return taken;
    }

    /**
     * Stops the function, and returns the error to throw. If the function is already stopped, the first reason stays, except that a failure replaces
     * the normal end of a turn.
     */
    synchronized Stop stop(Stop.Kind kind, @Nullable Throwable cause) {
        if (dismissed.contains(Thread.currentThread())) return new Stop(Stop.Kind.LOST, null);
        if (stop == null || stop.kind == Stop.Kind.TURN && cause != null) stop = new Stop(kind, cause);
        return new Stop(stop.kind, stop.getCause());
    }

    Stop hold(Throwable cause) {
        return stop(Stop.Kind.HELD, cause);
    }

    Stop misuse(String sentence) {
        return hold(new Withheld(HoldReason.MISUSE, sentence));
    }

    Stop differ(String how) {
        return hold(new Withheld(HoldReason.CODE_DIFFERS, "the code differs from the journal: " + how));
    }

    /**
     * Runs work of Parvi, which may block without counting as an endless function. A failure of the work holds the process. If the function could
     * catch the failure, it would take a path that a replay does not take.
     */
    <T> T guarded(Supplier<T> work) {
        countWait(1);
        try {
            return uncatchable(work);
        } finally {
            countWait(-1);
        }
    }

    /** Runs code whose failure holds the process, whatever the function catches. */
    <T> T uncatchable(Supplier<T> code) {
        try {
            return code.get();
        } catch (Stop stopped) {
            throw stop(stopped.kind, stopped.getCause());
        } catch (RuntimeException | Error failure) {
            throw hold(Failures.cause(failure));
        }
    }

    private synchronized void countWait(int change) {
        waits += change;
        idleChecks = 0;
    }

    /** Returns the progress of the step that the current thread runs. */
    Optional<StepProgress> progress() {
        return Optional.ofNullable(IN_STEP.get())
                .filter(step -> step.guard == this)
                .map(InStep::progress);
    }

    /** Runs the code of a step, perhaps on the thread of the function. */
    <T> T inStep(StepProgress progress, Callable<T> code) throws Exception {
        IN_STEP.set(new InStep(this, progress));
        try {
            return code.call();
        } finally {
            IN_STEP.remove();
        }
    }
}
