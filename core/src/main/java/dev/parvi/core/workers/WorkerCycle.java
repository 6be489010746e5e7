package dev.parvi.core.workers;

import dev.parvi.core.delivery.WorkerHost;
import dev.parvi.core.time.Moment;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Holds the one thing that a {@link Worker} waits for, and the step that follows it. Each step ends by setting the next wait, so a worker never
 * blocks its thread. Not thread-safe.
 */
final class WorkerCycle {
    private final WorkerHost host;
    private final Consumer<Moment> load;
    private Phase phase;
    private volatile boolean isStopping;

    /** @param load the first step, which reads the stored position */
    WorkerCycle(WorkerHost host, Consumer<Moment> load) {
        this.host = host;
        this.load = load;
        this.phase = new Pause(() -> 0, load);
    }

    private sealed interface Phase {}

    private record Pause(LongSupplier until, Consumer<Moment> then) implements Phase {}

    private record Request<T>(CompletableFuture<T> result, BiConsumer<T, Moment> then) implements Phase {
        void finish(Moment now) {
            then.accept(result.join(), now);
        }
    }

    private record Deliveries(long until, BooleanSupplier isWaiting, Consumer<Moment> then) implements Phase {}

    /** Runs the next step if its wait is over. Returns when this method must be called again. */
    long advance(Moment now) {
        if (phase instanceof Request<?> request) {
            if (!request.result.isDone()) return Moment.NEVER;
            request.finish(now);
        } else if (phase instanceof Pause pause) {
            var until = pause.until.getAsLong();
            if (until > now.uptime() && !isStopping) return until;
            pause.then.accept(now);
        } else if (phase instanceof Deliveries deliveries) {
            if (deliveries.isWaiting.getAsBoolean() && deliveries.until > now.uptime()) return deliveries.until;
            deliveries.then.accept(now);
        }
        return now.uptime();
    }

    /** Waits until this uptime, unless the worker is stopping. */
    void pause(long until, Consumer<Moment> then) {
        pause(() -> until, then);
    }

    /** Waits until an uptime that may change meanwhile, unless the worker is stopping. */
    void pause(LongSupplier until, Consumer<Moment> then) {
        phase = new Pause(until, then);
    }

    /** Waits for the result. If the future fails, {@link #advance} throws. */
    <T> void await(CompletableFuture<T> result, BiConsumer<T, Moment> then) {
        phase = new Request<>(host.watch(result), then);
    }

    /** Waits while the condition holds, at most until this uptime. A stop does not end this wait. */
    void awaitDeliveries(long until, BooleanSupplier isWaiting, Consumer<Moment> then) {
        phase = new Deliveries(until, isWaiting, then);
    }

    /** Runs the first step again. */
    void reload(Moment now) {
        load.accept(now);
    }

    void stop() {
        isStopping = true;
    }

    boolean isStopping() {
        return isStopping;
    }
}
