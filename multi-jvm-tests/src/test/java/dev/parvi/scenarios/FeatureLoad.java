package dev.parvi.scenarios;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;

/** Clients that use one feature during the faults of {@link FaultSeriesScenario}, with the checks of that feature. */
@NullMarked
abstract class FeatureLoad implements AutoCloseable {
    private static final Duration PAUSE_MAX = Duration.ofSeconds(1);

    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final List<Future<?>> clients = new ArrayList<>();
    private volatile boolean isOver;

    interface Step {
        void run() throws Exception;
    }

    /** Called at the start and after each fault. Returns a condition that holds once enough further work has succeeded. */
    abstract Callable<Boolean> nextGoal() throws Exception;

    /** Called when the clients have stopped. */
    abstract void check() throws Exception;

    /** Starts a client. It pauses longer if answers are slow, so that the load leaves processor time for nodes that start. */
    final void repeat(Duration pause, Step step) {
        clients.add(threads.submit(() -> {
            while (!isOver) {
                var begun = System.nanoTime();
                step.run();
                var took = System.nanoTime() - begun;
                TimeUnit.NANOSECONDS.sleep(pause.toNanos() + Math.min(3 * took, PAUSE_MAX.toNanos()));
            }
            return null;
        }));
    }

    /** Throws the failure of a client at once. */
    final void await(Callable<Boolean> goal) {
        NodeApi.eventually().alias(getClass().getSimpleName()).until(() -> {
            for (var client : clients) if (client.isDone()) client.get();
            return goal.call();
        });
    }

    /** Lets each client complete its step. */
    final void stop() throws InterruptedException, ExecutionException {
        isOver = true;
        for (var client : clients) client.get();
    }

    @Override
    public void close() {
        isOver = true;
        threads.shutdownNow();
    }
}
