package dev.parvi.core.workers;

import dev.parvi.core.delivery.Tick;
import dev.parvi.core.delivery.WorkerHost;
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
    private final Consumer<Tick> load;
    private Phase phase;
    private boolean isStopping;

    /** @param load the first step, which reads the stored position */
    WorkerCycle(WorkerHost host, Consumer<Tick> load) {
        this.host = host;
        this.load = load;
        this.phase = new Pause(() -> 0, load);
    }

    private sealed interface Phase {}

    private record Pause(LongSupplier until, Consumer<Tick> then) implements Phase {}

    private record Request<T>(CompletableFuture<T> result, BiConsumer<T, Tick> then) implements Phase {
        void finish(Tick now) {
            then.accept(result.join(), now);
        }
    }

    private record Deliveries(long until, BooleanSupplier isWaiting, Consumer<Tick> then) implements Phase {}

    /** Runs the next step if its wait is over. Returns when this method must be called again. */
    long advance(Tick now) {
        if (phase instanceof Request<?> request) {
            if (!request.result.isDone()) return Tick.NEVER;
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
    void pause(long until, Consumer<Tick> then) {
        pause(() -> until, then);
    }

    /** Waits until an uptime that may change meanwhile, unless the worker is stopping. */
    void pause(LongSupplier until, Consumer<Tick> then) {
        phase = new Pause(until, then);
    }

    /** Waits for the result. If the future fails, {@link #advance} throws. */
    <T> void await(CompletableFuture<T> result, BiConsumer<T, Tick> then) {
        phase = new Request<>(host.watch(result), then);
    }

    /** Waits while the condition holds, at most until this uptime. A stop does not end this wait. */
    void awaitDeliveries(long until, BooleanSupplier isWaiting, Consumer<Tick> then) {
        phase = new Deliveries(until, isWaiting, then);
    }

    /** Runs the first step again. */
    void reload(Tick now) {
        load.accept(now);
    }

    void stop() {
        isStopping = true;
    }

    boolean isStopping() {
        return isStopping;
    }
}
