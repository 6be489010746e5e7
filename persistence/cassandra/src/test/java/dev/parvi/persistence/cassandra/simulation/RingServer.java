package dev.parvi.persistence.cassandra.simulation;

import com.datastax.oss.driver.api.core.metadata.Node;
import dev.parvi.testkit.simulation.loop.EventLoop;
import java.lang.reflect.Proxy;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;

/** A server with its place in the ring, and its process. Its data is a {@link Replica}. */
final class RingServer {
    /** A server is a replica for this long before it accepts clients. */
    static final int START_MILLIS = 8_000;

    final UUID hostId;
    final String rack;
    /** The sectors at whose ends it has its tokens. */
    final List<Integer> sectors;

    final Replica data = new Replica();
    final long createdMillis;
    final Node node;
    /** The servers that take it for dead, although it runs. */
    final Set<RingServer> cutFrom = new HashSet<>();

    boolean hasBootstrapped;

    private final EventLoop loop;
    private long startedMillis;
    private long announcedStopMillis;
    private boolean refusesClients;

    /** @param isNew false for the servers that the ring has had for long */
    RingServer(EventLoop loop, UUID hostId, String rack, List<Integer> sectors, boolean isNew) {
        this.loop = loop;
        this.hostId = hostId;
        this.rack = rack;
        this.sectors = sectors;
        this.createdMillis = isNew ? loop.millis() - RingOperator.RING_DELAY_MILLIS : 0;
        this.startedMillis = isNew ? loop.millis() : 0;
        this.node = (Node) Proxy.newProxyInstance(
                Node.class.getClassLoader(),
                new Class<?>[] {Node.class},
                (self, method, arguments) -> switch (method.getName()) {
                    case "equals" -> self == arguments[0];
                    case "hashCode" -> hostId.hashCode();
                    case "toString" -> toString();
                    default -> null;
                });
    }

    boolean acceptsClients() {
        return data.isUp() && !refusesClients && loop.millis() >= startedMillis + START_MILLIS;
    }

    boolean isAliveFor(RingServer coordinator) {
        return data.isUp() && !cutFrom.contains(coordinator);
    }

    /** As after {@code nodetool disablebinary}. */
    void setRefusesClients(boolean refuses) {
        loop.trace(() -> this + (refuses ? " refuses" : " accepts") + " clients");
        refusesClients = refuses;
    }

    void cut(RingServer other) {
        loop.trace(() -> this + " is cut from " + other);
        cutFrom.add(other);
        other.cutFrom.add(this);
    }

    void stop(boolean isAnnounced) {
        loop.trace(() -> this + (isAnnounced ? " stops" : " is killed"));
        data.setRuns(false);
        if (isAnnounced) announcedStopMillis = loop.millis();
    }

    /** Returns the writes that it has missed. */
    List<Runnable> start() {
        loop.trace(() -> this + " starts");
        data.setRuns(true);
        refusesClients = false;
        startedMillis = loop.millis();
        announcedStopMillis = 0;
        return data.takeHints();
    }

    boolean hasAnnouncedStop() {
        return announcedStopMillis > 0;
    }

    /** A coordinator that starts gets news of all servers. */
    long newsMillisAt(RingServer coordinator) {
        return coordinator == this
                ? loop.millis()
                : Math.max(Math.max(startedMillis, announcedStopMillis), coordinator.startedMillis);
    }

    @Override
    public String toString() {
        return "server " + hostId.getLeastSignificantBits() + rack;
    }
}
