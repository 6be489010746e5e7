package dev.parvi.client;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/** A query for an entity. It changes nothing, so it can be sent any number of times. */
public final class Query<R> {
    private final Call<R> call;

    Query(Call<R> call) {
        this.call = call;
    }

    /**
     * Sets the timeout, including all attempts.
     *
     * @throws IllegalArgumentException if the timeout is zero or negative
     */
    public Query<R> within(Duration timeout) {
        return new Query<>(call.within(timeout));
    }

    /**
     * Accepts an outdated reply rather than wait for a failover, if it has at least this revision: 0 for any, or that of an earlier reply to see one's
     * own commands.
     *
     * @throws IllegalArgumentException if the revision is negative
     */
    public Query<Approximate<R>> atLeast(long revision) {
        return new Query<>(call.ifRevision(revision).approximate());
    }

    /** Waits until the reply meets a condition, which is tested at each change of the entity. The timeout applies to the whole wait. */
    public Query<R> until(Predicate<R> condition) {
        return new Query<>(call.until(condition));
    }

    /**
     * Sends the query and waits for the reply.
     *
     * @throws RejectedException if the query was rejected
     * @throws NotServingException if no node has served the query, or the thread is interrupted
     * @throws StillWaitingException if no reply has met the condition of {@link #until} within the timeout
     * @throws IllegalStateException if the client is closed
     */
    public Reply<R> send() {
        return call.send();
    }

    /**
     * Sends the query. The future fails with the exceptions of {@link #send}. Cancelling it ends all attempts.
     *
     * @throws IllegalStateException if the client is closed
     */
    public CompletableFuture<Reply<R>> sendAsync() {
        return call.sendAsync();
    }

    Call<R> call() {
        return call;
    }

    @Override
    public String toString() {
        return call.toString();
    }
}
