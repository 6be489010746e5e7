package dev.parvi.testkit.harness;

import dev.parvi.testkit.history.Checker;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;

/** Clients that use one feature during the faults of a {@link FaultRun}, with the checks of that feature. */
public abstract class Workload implements AutoCloseable {
    private static final Duration BACKOFF_MAX = Duration.ofSeconds(1);

    /** Bounds a client whose run does not end. */
    private static final int STEPS_MAX = 100_000;

    private final ExecutorService threads = Executors.newCachedThreadPool(
            Thread.ofPlatform().name("client-", 0).daemon().factory());
    private final List<CompletableFuture<Void>> clients = new CopyOnWriteArrayList<>();
    private final CountDownLatch stopped = new CountDownLatch(1);

    /** An action that may block. */
    public interface Step {
        void run() throws Exception;
    }

    /** Called at the start and after each fault. Returns a condition that holds once enough further work has succeeded. */
    protected Callable<Boolean> nextGoal() throws Exception {
        return () -> true;
    }

    /** Called when the clients have stopped, while the nodes still run. It may throw an {@link AssertionError}. */
    protected void check() throws Exception {}

    /** Returns the rules that the judge applies besides its own. Called after {@link #check}. */
    protected List<Checker> checkers() {
        return List.of();
    }

    /** Starts a client that does its work once. If it throws, the run fails. */
    protected final CompletableFuture<Void> start(Step work) {
        var client = new CompletableFuture<Void>();
        clients.add(client);
        threads.execute(() -> {
            try {
                work.run();
                client.complete(null);
            } catch (Exception | Error failure) {
                client.completeExceptionally(failure);
            }
        });
        return client;
    }

    /** Starts a client. It pauses longer if answers are slow, so that the load leaves processor time for nodes that start. */
    protected final void repeat(Duration pause, Step step) {
        start(() -> {
            for (var n = 0; n < STEPS_MAX && isRunning(); n++) {
                var took = timed(step);
                pause(pause.plusNanos(Math.min(3 * took.toNanos(), BACKOFF_MAX.toNanos())));
            }
        });
    }

    /** Starts a client that begins a step in each period, unless its previous step is still under way. */
    protected final void pace(Duration delay, Duration period, long steps, Step step) {
        start(() -> {
            pause(delay);
            for (var n = 0L; n < steps && isRunning(); n++) pause(period.minus(timed(step)));
        });
    }

    private static Duration timed(Step step) throws Exception {
        var begun = System.nanoTime();
        step.run();
        return Duration.ofNanos(System.nanoTime() - begun);
    }

    protected final boolean isRunning() {
        return stopped.getCount() > 0;
    }

    /** Waits for this time, or until the workload stops. */
    protected final void pause(Duration time) throws InterruptedException {
        stopped.await(time.toNanos(), TimeUnit.NANOSECONDS);
    }

    /** Lets each client complete its step, and begin no further one. */
    final void stop() {
        stopped.countDown();
    }

    final boolean isBusy() {
        return !clients.stream().allMatch(CompletableFuture::isDone);
    }

    final void throwFailureOfClient() {
        for (var client : clients) if (client.isDone()) client.join();
    }

    @Override
    public void close() {
        stop();
        threads.shutdownNow();
    }
}
