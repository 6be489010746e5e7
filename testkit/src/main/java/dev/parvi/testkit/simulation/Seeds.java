package dev.parvi.testkit.simulation;

import dev.parvi.testkit.simulation.application.Application;
import dev.parvi.testkit.simulation.loop.ConsumerThreads;
import dev.parvi.testkit.simulation.loop.EventLoop;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/** Runs seeds on a thread of its own, and watches it, so that code which blocks cannot hang a test. */
public final class Seeds {
    private static final System.Logger LOG = System.getLogger(Seeds.class.getName());
    private static final int TRACE_LINES = 60;
    private static final Duration LOOKED_AT_EVERY = Duration.ofMillis(50);
    private static final Duration SEED_MAX = Duration.ofMinutes(1);
    private static final Duration REPORTED_EVERY = Duration.ofSeconds(30);

    private final Application application;
    private volatile long current;
    private volatile boolean mayBlock;

    public Seeds(Application application) {
        this.application = application;
    }

    /** Runs the seeds from the first to the last. Throws at the first violation, with the end of its trace. */
    public void run(long first, long last) {
        var begun = System.nanoTime();
        current = first;
        watch(() -> {
            var reportedAt = begun;
            for (var seed = current; seed <= last; seed++) {
                var violation = execute(seed, null);
                if (violation != null) throw explained(seed, violation);
                if (System.nanoTime() - reportedAt < REPORTED_EVERY.toNanos() && (seed < last || reportedAt == begun))
                    continue;
                reportedAt = System.nanoTime();
                var perSecond = (seed - first + 1)
                        * 1_000
                        / Duration.ofNanos(reportedAt - begun).toMillis();
                LOG.log(
                        System.Logger.Level.INFO,
                        "seeds " + first + " to " + seed + " have no violation (" + perSecond + " a second)");
            }
        });
    }

    /** Returns the trace of one seed. Throws if it has a violation, with the whole trace. */
    public List<String> trace(long seed) {
        var trace = new ArrayList<String>();
        watch(() -> {
            trace.clear();
            var violation = execute(seed, trace);
            if (violation != null) throw failure(seed, violation, String.join("\n", trace));
        });
        return trace;
    }

    private @Nullable AssertionError execute(long seed, @Nullable List<String> trace) {
        current = seed;
        return new Run(application, new EventLoop(seed, trace), new ConsumerThreads(mayBlock)).execute();
    }

    private AssertionError explained(long seed, AssertionError violation) {
        var trace = new ArrayList<String>();
        if (execute(seed, trace) == null)
            return failure(
                    seed,
                    violation,
                    "The seed passed when it was run again. Does the code read a clock, draw a number or keep state?");
        var omitted = Math.max(0, trace.size() - TRACE_LINES);
        return failure(
                seed,
                violation,
                "The end of its trace; repeat(" + seed + ") shows all " + trace.size() + " lines:\n"
                        + String.join("\n", trace.subList(omitted, trace.size())));
    }

    private static AssertionError failure(long seed, AssertionError violation, String details) {
        return new AssertionError(
                "seed " + seed + ": " + violation.getMessage() + "\n" + details, violation.getCause());
    }

    /** If the thread waits for a future, a consumer may be the reason. The thread is abandoned, and the work starts again with threads for consumers. */
    private void watch(Runnable work) {
        var task = new FutureTask<>(work, true);
        var thread = new Thread(task, "parvi-simulation");
        thread.setDaemon(true);
        thread.start();
        var seed = current;
        var since = System.nanoTime();
        for (var waits = 0; !hasEnded(task); ) {
            if (seed != current) since = System.nanoTime();
            waits = seed == current && ConsumerThreads.awaitsFuture(thread) ? waits + 1 : 0;
            seed = current;
            if (System.nanoTime() - since > SEED_MAX.toNanos()) throw stuck(thread, "it has not ended within a minute");
            if (waits < 3) continue;
            if (mayBlock)
                throw stuck(thread, "only consumers may wait for a future; let clients continue with thenCompose");
            mayBlock = true;
            watch(work);
            return;
        }
    }

    private static boolean hasEnded(FutureTask<Boolean> task) {
        try {
            return task.get(LOOKED_AT_EVERY.toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException running) {
            return false;
        } catch (ExecutionException failed) {
            throw failed.getCause() instanceof AssertionError violation
                    ? violation
                    : new AssertionError(failed.getCause());
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new AssertionError("the simulation was interrupted", interrupted);
        }
    }

    private AssertionError stuck(Thread thread, String sentence) {
        var failure = new AssertionError("seed " + current + ": " + sentence);
        failure.setStackTrace(thread.getStackTrace());
        return failure;
    }
}
