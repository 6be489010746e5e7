package dev.parvi.testkit.simulation.loop;

import java.util.List;
import java.util.Locale;
import java.util.PriorityQueue;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Runs tasks in virtual time, until a check fails. Times are milliseconds since the start. */
public final class EventLoop {
    /** The time on a correct clock at the start: 2030-01-01. */
    public static final long START_MILLIS = 1_893_456_000_000L;

    private static final int STEPS_MAX = 1_000_000;
    private static final Pattern COPY = Pattern.compile("(export|standby):[-0-9a-f]{36}");

    private final PriorityQueue<Task> tasks = new PriorityQueue<>();
    private final long seed;
    private final SplittableRandom random;
    private final @Nullable List<String> trace;
    private long now;
    private long added;
    private int steps;
    private int stepsMax = STEPS_MAX;
    private boolean isOver;
    private @Nullable AssertionError violation;

    /** @param trace receives a line for everything that happens */
    public EventLoop(long seed, @Nullable List<String> trace) {
        this.seed = seed;
        this.random = new SplittableRandom(seed);
        this.trace = trace;
    }

    public long seed() {
        return seed;
    }

    public long now() {
        return now;
    }

    public long millis() {
        return START_MILLIS + now;
    }

    public void after(long delay, Runnable task) {
        tasks.add(new Task(now + Math.max(0, delay), added++, task));
    }

    /** Returns the first violation, or null if there is none. */
    @Nullable
    public AssertionError run() {
        runUntil(() -> false);
        return violation;
    }

    /** Runs the other tasks while the current one blocks. Throws if the run ends meanwhile. */
    public <T> CompletableFuture<T> await(CompletableFuture<T> work) {
        runUntil(work::isDone);
        if (isOver) throw new Network.Fault("the run has ended");
        return work;
    }

    public void sleep(long millis) {
        var passed = new CompletableFuture<Void>();
        after(millis, () -> passed.complete(null));
        var unused = await(passed);
    }

    private void runUntil(BooleanSupplier isDone) {
        try {
            while (!isOver && !isDone.getAsBoolean()) {
                var next = tasks.remove();
                now = next.time;
                next.code.run();
                countStep();
            }
        } catch (RuntimeException | AssertionError thrown) {
            if (violation == null)
                violation = new AssertionError(
                        thrown instanceof AssertionError ? thrown.getMessage() : thrown.toString(), thrown);
            end();
        }
    }

    /** Sets the limit for a run whose size is known. */
    public void allowSteps(int max) {
        stepsMax = max;
    }

    public void countStep() {
        if (++steps > stepsMax) throw new AssertionError("the run does not come to rest within " + stepsMax + " steps");
    }

    public void end() {
        isOver = true;
    }

    /** Ends the run. Does not throw, because futures and workers would catch it. */
    public void fail(String sentence) {
        if (violation == null) violation = new AssertionError(sentence);
        end();
    }

    public void trace(Supplier<String> line) {
        // Copies have random names.
        if (trace != null)
            trace.add(String.format(
                    Locale.ROOT,
                    "%8.3f  %s",
                    now / 1000.0,
                    COPY.matcher(line.get()).replaceAll("$1")));
    }

    public SplittableRandom random() {
        return random;
    }

    /** Returns a number from 0 to {@code bound - 1}. */
    public int below(int bound) {
        return random.nextInt(bound);
    }

    public boolean chance(int percent) {
        return percent > 0 && below(100) < percent;
    }

    public int oneOf(int... values) {
        return values[below(values.length)];
    }

    public <T> T oneOf(List<T> values) {
        return values.get(below(values.size()));
    }

    private record Task(long time, long number, Runnable code) implements Comparable<Task> {
        @Override
        public int compareTo(Task other) {
            return time != other.time ? Long.compare(time, other.time) : Long.compare(number, other.number);
        }
    }
}
