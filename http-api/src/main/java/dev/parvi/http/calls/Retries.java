package dev.parvi.http.calls;

import dev.parvi.entity.CommandOutcome;
import dev.parvi.entity.EntityClient;
import dev.parvi.entity.EntityCommand;
import dev.parvi.http.exchange.HttpSettings;
import dev.parvi.tasks.Deadlines;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.actor.ActorSystem;

/** Runs a {@link RetryingAsk} for each request that waits for an entity, and ends them when the node stops. */
public final class Retries {
    private static final String STOPPING = "this node is stopping";

    private final Deadlines asks;
    private final ActorSystem system;
    private final HttpSettings.Waiting waiting;

    private volatile boolean isEnding;
    private volatile boolean isStopped;

    public Retries(ActorSystem system, HttpSettings.Waiting waiting) {
        this.system = system;
        this.waiting = waiting;
        this.asks = new Deadlines("request-deadlines", this::afterSweepPause);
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
        isEnding = true;
        after(limit, this::endAll);
    }

    public boolean isEnding() {
        return isEnding;
    }

    /** Stops the sweep, and ends all waiting requests now. Works without the actor system. */
    public void stop() {
        isStopped = true;
        asks.endAll(STOPPING);
    }

    public void afterSweepPause(Runnable task) {
        after(Deadlines.SWEEP_EVERY, task);
    }

    /** Open connections may still bring requests. */
    private void endAll() {
        asks.endAll(STOPPING);
        if (!isStopped) afterSweepPause(this::endAll);
    }
}
