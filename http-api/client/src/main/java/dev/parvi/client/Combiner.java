package dev.parvi.client;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Decides which concurrent calls share a request. Thread-safe.
 *
 * <p>The calls with one node and token have two <i>lanes</i>. A call takes a free lane and leaves at once. Otherwise it waits, and the next free lane takes
 * all waiting calls. With one lane, the client would be idle while the node works. A request gives up its lane after a {@linkplain LaneTime short time} even without a response, so
 * slow entities block none.
 */
final class Combiner {
    private static final int LANES = 2;

    private static final long REFUSAL_NANOS = TimeUnit.MINUTES.toNanos(1);

    /** Together with {@link Call#COMBINED_BYTES_MAX}, these stay below the default limits of a node. */
    private static final int CALLS_MAX = 256;

    private static final int BYTES_MAX = 128 << 10;

    private final ParviClient parvi;

    /** Only the routes that have a request under way. */
    private final Map<List<String>, Route> routes = new HashMap<>();

    /** When a node or its proxy has last refused a batch. */
    private final Map<String, Long> refusedNanos = new HashMap<>();

    Combiner(ParviClient parvi) {
        this.parvi = parvi;
    }

    /** Returns the action that frees a lane, if the caller must send the attempt now. Returns null if the attempt will be sent with others. */
    synchronized @Nullable Runnable admit(CallAttempt attempt) {
        refusedNanos.values().removeIf(time -> System.nanoTime() - time > REFUSAL_NANOS);
        if (refusedNanos.containsKey(attempt.node())) return () -> {};
        var route = routes.computeIfAbsent(List.of(attempt.node(), attempt.token()), Route::new);
        if (route.waiting.isEmpty() && route.hasFreeLane()) return route.takeLane();
        route.waiting.add(attempt);
        route.advance();
        return null;
    }

    synchronized void onRefused(String node) {
        refusedNanos.put(node, System.nanoTime());
    }

    /** The lock of the combiner guards it. */
    private final class Route {
        final List<String> key;
        final Queue<CallAttempt> waiting = new ArrayDeque<>();

        /** The lanes in use, the oldest first. */
        final Queue<Lane> lanes = new ArrayDeque<>(LANES);

        final LaneTime laneTime = new LaneTime();
        boolean hasTimer;

        Route(List<String> key) {
            this.key = key;
        }

        boolean hasFreeLane() {
            while (!lanes.isEmpty() && lanes.element().nanosLeft() <= 0) lanes.remove();
            return lanes.size() < LANES;
        }

        Lane takeLane() {
            var lane = new Lane(this);
            lanes.add(lane);
            return lane;
        }

        void advance() {
            while (!waiting.isEmpty() && hasFreeLane())
                parvi.executor().execute(new CombinedRequest(Combiner.this, takeWaiting(), takeLane()));
            if (waiting.isEmpty() && lanes.isEmpty()) routes.remove(key, this);
            if (waiting.isEmpty() || hasTimer) return;
            hasTimer = true;
            CompletableFuture.delayedExecutor(lanes.element().nanosLeft(), TimeUnit.NANOSECONDS, Runnable::run)
                    .execute(this::onTimer);
        }

        private void onTimer() {
            synchronized (Combiner.this) {
                hasTimer = false;
                advance();
            }
        }

        private List<CallAttempt> takeWaiting() {
            var taken = new ArrayList<CallAttempt>();
            for (var bytes = 0;
                    !waiting.isEmpty() && taken.size() < CALLS_MAX && bytes < BYTES_MAX;
                    bytes += taken.getLast().call().combinedBytes()) taken.add(waiting.remove());
            return taken;
        }
    }

    /** Running it frees the lane. */
    private final class Lane implements Runnable {
        private final Route route;
        private final long startNanos = System.nanoTime();
        private boolean isFree;

        Lane(Route route) {
            this.route = route;
        }

        long nanosLeft() {
            return startNanos + route.laneTime.nanos() - System.nanoTime();
        }

        @Override
        public void run() {
            synchronized (Combiner.this) {
                if (isFree) return;
                isFree = true;
                route.laneTime.onResponse(System.nanoTime() - startNanos);
                if (route.lanes.remove(this)) route.advance();
            }
        }
    }
}
