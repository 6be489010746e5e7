package dev.parvi.sharding.allocation;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntSupplier;
import org.apache.pekko.actor.ActorSystem;

/** Waits until a leaving node has no shards any more. */
public final class Departure {
    /** Each check sends a request to every shard of this node. */
    private static final Duration CHECK_EVERY = Duration.ofMillis(250);

    /**
     * The time without a move after which the wait ends. No node takes the shards then: the coordinator is unavailable, or its release does
     * not support this procedure.
     */
    private static final long STALLED_NANOS = Duration.ofSeconds(2).toNanos();

    private final ActorSystem system;
    private final NodeAnnouncements nodes;
    private final IntSupplier shards;
    private final CompletableFuture<Integer> over = new CompletableFuture<>();
    private int fewest = Integer.MAX_VALUE;
    private long fewerNanos = System.nanoTime();

    private Departure(ActorSystem system, IntSupplier shards) {
        this.system = system;
        this.nodes = NodeAnnouncements.of(system);
        this.shards = shards;
    }

    /**
     * Completes with the number of remaining shards, when there are none, when no more of them move, or when no other node can take them.
     *
     * @param shards returns the current number of shards on this node
     */
    public static CompletableFuture<Integer> await(ActorSystem system, IntSupplier shards) {
        var departure = new Departure(system, shards);
        departure.check();
        return departure.over;
    }

    private void check() {
        var now = System.nanoTime();
        var left = shards.getAsInt();
        if (left < fewest) fewerNanos = now;
        fewest = Math.min(fewest, left);
        if (left == 0 || !nodes.isAnyoneStaying() || now - fewerNanos > STALLED_NANOS) over.complete(left);
        else system.scheduler().scheduleOnce(CHECK_EVERY, this::check, system.dispatcher());
    }
}
