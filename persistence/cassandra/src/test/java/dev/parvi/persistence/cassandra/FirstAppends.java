package dev.parvi.persistence.cassandra;

import static org.assertj.core.api.Assertions.assertThat;

import dev.parvi.entity.OutcomeUnknown;
import dev.parvi.entity.util.Failures;
import dev.parvi.persistence.EventLog.AppendResult;
import dev.parvi.persistence.EventStore;
import dev.parvi.persistence.StoreClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Sends first appends to new entities, a few at a time, without waiting for earlier responses, as external callers do.
 * Each needs a read from the cluster before it can be sent.
 */
final class FirstAppends extends Thread {
    static final int BURST = 36;
    private static final long PAUSE_MILLIS = 900;

    private final EventStore store;
    private final List<Arrival> arrivals = new ArrayList<>();
    private volatile boolean isOver;

    FirstAppends(EventStore store) {
        super("newcomers");
        this.store = store;
    }

    @Override
    public void run() {
        try {
            while (!isOver) {
                arriveTogether();
                Thread.sleep(PAUSE_MILLIS);
            }
        } catch (InterruptedException end) {
            Thread.currentThread().interrupt();
        }
    }

    /** Enough appends for the driver to send some to each node, even to one that has responded slowly. */
    void arriveTogether() {
        for (var n = 0; n < BURST; n++) arrive().append(store);
    }

    private Arrival arrive() {
        synchronized (arrivals) {
            var arrival = new Arrival("new/" + arrivals.size(), System.nanoTime());
            arrivals.add(arrival);
            return arrival;
        }
    }

    /** Stops sending, and returns when all appends are answered. */
    void end() throws InterruptedException {
        isOver = true;
        join();
        for (var arrival : all()) arrival.answered.join();
    }

    List<Arrival> all() {
        return since(Long.MIN_VALUE);
    }

    List<Arrival> since(long from) {
        return between(from, Long.MAX_VALUE);
    }

    /** Returns the appends that started in this period, measured by {@link System#nanoTime}. */
    List<Arrival> between(long from, long to) {
        synchronized (arrivals) {
            return arrivals.stream()
                    .filter(arrival -> arrival.at >= from && arrival.at < to)
                    .toList();
        }
    }

    /** Verifies that acknowledged events exist once, and refused ones do not exist. */
    void verify() {
        var client = new StoreClient(store);
        for (var arrival : all()) {
            var stored = client.records(arrival.entity);
            if (arrival.failure instanceof OutcomeUnknown) assertThat(stored).isIn(List.of(), List.of(arrival.entity));
            else if (arrival.failure != null)
                assertThat(stored).as(arrival.toString()).isEmpty();
            else assertThat(stored).as(arrival.toString()).containsExactly(arrival.entity);
        }
    }

    /** One append and its result. */
    static final class Arrival {
        private final String entity;
        private final long at;
        private final CompletableFuture<Duration> answered = new CompletableFuture<>();
        private volatile @Nullable Throwable failure;

        Arrival(String entity, long at) {
            this.entity = entity;
            this.at = at;
        }

        private void append(EventStore store) {
            var unused = store.append(StoreClient.appendOf(entity, 0, "newcomer", entity))
                    .whenComplete(this::onAnswer);
        }

        private void onAnswer(@Nullable AppendResult result, @Nullable Throwable cause) {
            failure = cause == null ? null : Failures.cause(cause);
            answered.complete(Duration.ofNanos(System.nanoTime() - at));
        }

        /** Returns the failure, if any. A pending append has none. */
        Optional<Throwable> failure() {
            return Optional.ofNullable(failure);
        }

        boolean isAnswered() {
            return answered.isDone();
        }

        /** Returns the time until the response. The append must have been answered. */
        Duration latency() {
            return answered.join();
        }

        @Override
        public String toString() {
            return entity + (isAnswered() ? " after " + latency() + ": " + failure : " waits");
        }
    }
}
