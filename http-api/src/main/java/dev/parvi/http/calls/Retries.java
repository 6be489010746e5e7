package dev.parvi.http.calls;

import dev.parvi.entity.CommandOutcome;
import dev.parvi.entity.EntityClient;
import dev.parvi.entity.EntityCommand;
import dev.parvi.http.exchange.HttpSettings;
import dev.parvi.tasks.BackgroundTask;
import dev.parvi.tasks.Deadlines;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongConsumer;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.Cancellable;

/** Runs a {@link RetryingAsk} for each request that waits for an entity, and ends them when the node stops. */
public final class Retries {
    private static final String STOPPING = "this node is stopping";

    private final Deadlines asks = new Deadlines();
    private final ActorSystem system;
    private final HttpSettings.Waiting waiting;
    private final Cancellable sweeper;
    private volatile long endNanos = Long.MAX_VALUE;

    /** @param alsoSweep receives the time at each sweep of the deadlines */
    public Retries(ActorSystem system, HttpSettings.Waiting waiting, LongConsumer alsoSweep) {
        this.system = system;
        this.waiting = waiting;
        this.sweeper = system.scheduler()
                .scheduleWithFixedDelay(
                        Deadlines.SWEEP_EVERY,
                        Deadlines.SWEEP_EVERY,
                        BackgroundTask.guarded("request-deadlines", () -> sweep(alsoSweep)),
                        system.dispatcher());
    }

    /**
     * Completes with a definite outcome, or with what is known at the deadline. The future never fails.
     *
     * @param onPause runs before each pause between two attempts
     */
    public CompletableFuture<CommandOutcome> ask(
            EntityClient client, EntityCommand command, long deadlineNanos, Runnable onPause) {
        return new RetryingAsk(client, command, asks, waiting, deadlineNanos, (pause, next) -> {
                    onPause.run();
                    after(pause, next);
                })
                .start();
    }

    public void after(Duration pause, Runnable task) {
        system.scheduler().scheduleOnce(pause, task, system.dispatcher());
    }

    /** Ends the requests that are still waiting after this time. */
    public void endAfter(Duration limit) {
        endNanos = System.nanoTime() + limit.toNanos();
    }

    public boolean isEnding() {
        return endNanos != Long.MAX_VALUE;
    }

    /** Stops the sweep, and ends all waiting requests now. Works without the actor system. */
    public void stop() {
        sweeper.cancel();
        asks.endAll(STOPPING);
    }

    private void sweep(LongConsumer alsoSweep) {
        var now = System.nanoTime();
        if (endNanos != Long.MAX_VALUE && now - endNanos >= 0) asks.endAll(STOPPING);
        else asks.endLate(now);
        alsoSweep.accept(now);
    }
}
