package dev.parvi.persistence.cassandra.simulation;

import dev.parvi.testkit.simulation.loop.EventLoop;
import java.util.stream.Stream;

/** What a database team does to a ring, while the nodes run or not. */
enum RingChange {
    ONE_TO_TWO_REPLICAS(1, 3),
    ONE_TO_THREE_REPLICAS(1, 3),
    TWO_TO_THREE_REPLICAS(2, 3),
    THREE_TO_TWO_REPLICAS(3, 3),
    THREE_TO_FOUR_REPLICAS(3, 4),
    THREE_TO_SIX_REPLICAS(3, 6),
    JOIN(3, 3),
    DECOMMISSION(3, 4),
    REPLACEMENT(3, 3),
    REPLACEMENT_AT_THE_SAME_ADDRESS(3, 3),
    REPLACEMENT_WITHOUT_DATA(3, 3),
    REMOVENODE(3, 4);

    private final int replicas;
    private final int serversMin;

    RingChange(int replicas, int serversMin) {
        this.replicas = replicas;
        this.serversMin = serversMin;
    }

    SimulatedRing ringBefore(EventLoop loop) {
        var shapes = Stream.of(RingShape.values())
                .filter(shape -> shape.racks.length() >= serversMin)
                .toList();
        return new SimulatedRing(loop, loop.oneOf(shapes), replicas);
    }

    /** Cassandra's own transactions are not atomic across such a change, so no entity may have two writers at its moment. */
    boolean addsSeveralReplicas() {
        return this == ONE_TO_THREE_REPLICAS || this == THREE_TO_SIX_REPLICAS;
    }

    /** Begins the change, and returns the time until the replicas are others. */
    long begin(SimulatedRing ring) {
        var operator = ring.operator();
        var server = ring.loop().oneOf(ring.servers().all());
        operator.setRepairsMeanwhile(
                (this == JOIN || this == DECOMMISSION) && ring.loop().chance(50));
        return switch (this) {
            case ONE_TO_TWO_REPLICAS, THREE_TO_TWO_REPLICAS -> soon(ring, () -> operator.alter(2));
            case ONE_TO_THREE_REPLICAS, TWO_TO_THREE_REPLICAS, THREE_TO_FOUR_REPLICAS, THREE_TO_SIX_REPLICAS ->
                soon(ring, () -> operator.alter(serversMin));
            case JOIN -> soon(ring, () -> operator.join(true));
            case DECOMMISSION -> soon(ring, () -> operator.decommission(server));
            case REPLACEMENT -> afterLoss(ring, server, () -> operator.replace(server, false, true));
            case REPLACEMENT_AT_THE_SAME_ADDRESS -> afterLoss(ring, server, () -> operator.replace(server, true, true));
            case REPLACEMENT_WITHOUT_DATA ->
                afterLoss(
                        ring, server, () -> operator.replace(server, ring.loop().chance(50), false));
            case REMOVENODE -> afterLoss(ring, server, () -> operator.remove(server));
        };
    }

    private static long soon(SimulatedRing ring, Runnable change) {
        var millis = ring.loop().below(20);
        ring.loop().after(millis, change);
        return millis;
    }

    private static long afterLoss(SimulatedRing ring, RingServer lost, Runnable change) {
        lost.stop(ring.loop().chance(50));
        var millis = RingOperator.RING_DELAY_MILLIS + 1 + ring.loop().below(5_000);
        ring.loop().after(millis, change);
        return millis;
    }
}
