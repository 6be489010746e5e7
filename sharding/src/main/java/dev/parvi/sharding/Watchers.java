package dev.parvi.sharding;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.apache.pekko.actor.ActorRef;
import org.jspecify.annotations.Nullable;

/**
 * Holds the requests that wait for the next event of one entity. They are few, because a node sends one request for all its streams. Most
 * entities have none.
 */
final class Watchers {
    /** The maximum number of waiting requests. The oldest one is dropped for a new one, and its sender repeats it. */
    private static final int WAITING_MAX = 100;

    private @Nullable List<Waiting> waiting;

    void add(ActorRef from, HeadWatch watch, long nowMillis) {
        if (waiting == null) waiting = new ArrayList<>(2);
        waiting.removeIf(each -> each.watch.deadlineMillis() < nowMillis);
        if (waiting.size() >= WAITING_MAX) waiting.remove(0);
        waiting.add(new Waiting(from, watch));
    }

    /** Removes the requests that this revision satisfies, and passes their senders to the consumer. */
    void onStored(long revision, boolean hasEnded, Consumer<ActorRef> onDue) {
        if (waiting == null) return;
        waiting.removeIf(each -> {
            if (!each.watch.isDue(revision, hasEnded)) return false;
            onDue.accept(each.from);
            return true;
        });
    }

    /** Removes all requests, and passes their senders to the consumer. */
    void abandon(Consumer<ActorRef> onAbandoned) {
        if (waiting != null) waiting.forEach(each -> onAbandoned.accept(each.from));
        waiting = null;
    }

    private record Waiting(ActorRef from, HeadWatch watch) {}
}
