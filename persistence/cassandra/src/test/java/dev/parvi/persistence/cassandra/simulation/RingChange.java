package dev.parvi.persistence.cassandra.simulation;

import dev.parvi.testkit.simulation.loop.EventLoop;
import java.util.ArrayList;
import java.util.function.BiConsumer;

/** What a database team does to a repaired ring, while the nodes run or not. */
enum RingChange {
    ONE_TO_TWO_REPLICAS(3, 1),
    ONE_TO_THREE_REPLICAS(3, 1),
    TWO_TO_THREE_REPLICAS(3, 2),
    THREE_TO_TWO_REPLICAS(3, 3),
    THREE_TO_FOUR_REPLICAS(4, 3),
    THREE_TO_SIX_REPLICAS(6, 3),
    JOIN(3, 3),
    DECOMMISSION(4, 3),
    REPLACEMENT(3, 3),
    REPLACEMENT_AT_THE_SAME_ADDRESS(3, 3),
    REMOVENODE(4, 3);

    private final int servers;
    private final int replicas;

    RingChange(int servers, int replicas) {
        this.servers = servers;
        this.replicas = replicas;
    }

    SimulatedRing ringBefore(EventLoop loop) {
        return new SimulatedRing(loop, servers, replicas);
    }

    /** Cassandra's own transactions are not atomic across such a change, so no entity may have two writers at its moment. */
    boolean addsSeveralReplicas() {
        return this == ONE_TO_THREE_REPLICAS || this == THREE_TO_SIX_REPLICAS;
    }

    /** Begins the change, and returns the time until the replicas are others. */
    long begin(SimulatedRing ring) {
        var all = ring.servers();
        return switch (this) {
            case ONE_TO_TWO_REPLICAS, THREE_TO_TWO_REPLICAS -> soon(ring, () -> all.alter(2));
            case ONE_TO_THREE_REPLICAS, TWO_TO_THREE_REPLICAS, THREE_TO_FOUR_REPLICAS, THREE_TO_SIX_REPLICAS ->
                soon(ring, () -> all.alter(servers));
            case JOIN -> soon(ring, all::join);
            case DECOMMISSION -> soon(ring, all::decommission);
            case REPLACEMENT -> afterLoss(ring, (lost, copy) -> all.replace(lost, copy, false));
            case REPLACEMENT_AT_THE_SAME_ADDRESS -> afterLoss(ring, (lost, copy) -> all.replace(lost, copy, true));
            case REMOVENODE -> afterLoss(ring, all::remove);
        };
    }

    private static long soon(SimulatedRing ring, Runnable change) {
        var millis = ring.loop().below(20);
        ring.loop().after(millis, change);
        return millis;
    }

    /** The successor is a copy of one survivor, and gets none of the lost server's hints. */
    private static long afterLoss(SimulatedRing ring, BiConsumer<Replica, Replica> succeed) {
        var loop = ring.loop();
        var survivors = new ArrayList<>(ring.servers().replicas());
        var lost = survivors.remove(loop.below(survivors.size()));
        loop.trace(() -> "server " + ring.servers().replicas().indexOf(lost) + " is lost");
        lost.lose();
        var millis = RingServers.RING_DELAY_MILLIS + 1 + loop.below(5_000);
        loop.after(millis, () -> {
            ring.finishTransactions(survivors);
            var copy = new Replica();
            loop.oneOf(survivors).streamTo(copy);
            succeed.accept(lost, copy);
        });
        return millis;
    }
}
