package dev.parvi.persistence.cassandra.simulation;

import dev.parvi.persistence.cassandra.ring.RingSource;
import dev.parvi.persistence.cassandra.ring.Topology;
import dev.parvi.testkit.simulation.loop.EventLoop;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The servers of the ring, and what an operator does to them. The first ones are the replicas of all partitions. */
final class RingServers {
    /** Cassandra's wait before it replaces or removes a server. */
    static final int RING_DELAY_MILLIS = 30_000;

    private final EventLoop loop;
    private final List<Server> servers = new ArrayList<>();
    private List<Replica> replicas;
    private long alteredMillis;
    private long repairedMillis;
    private long ids;
    private int views;
    private boolean hasBootstrapped = true;

    /** For a {@link Flaw}: the system tables show a change only after this time. */
    private long lagMillis;

    private long laggingUntil;
    private RingSource.@Nullable View outdated;

    /** @param newsMillis when the others saw it start. It accepts clients a few seconds later */
    private record Server(UUID hostId, Replica data, long createdMillis, long newsMillis) {
        private static final int START_MILLIS = 8_000;
    }

    RingServers(EventLoop loop, int count, int factor) {
        this.loop = loop;
        for (var n = 0; n < count; n++) servers.add(new Server(newId(), new Replica(), 0, 0));
        replicas = first(factor);
    }

    List<Replica> replicas() {
        return replicas;
    }

    void lag(long millis) {
        lagMillis = millis;
    }

    /** Further replicas start empty. A new datacenter with the global scope is the same to a quorum. */
    void alter(int factor) {
        change("the keyspace gets " + factor + " replicas", () -> {});
        replicas = first(factor);
        alteredMillis = loop.millis();
    }

    /** The new server takes the place of a replica, with exactly its data and with the writes that are under way. */
    void join() {
        join(true);
    }

    /** A server that does not bootstrap, such as a seed, starts empty. */
    void join(boolean bootstraps) {
        hasBootstrapped = bootstraps;
        change("a server joins", () -> {
            var before = servers.get(0);
            servers.set(
                    0,
                    new Server(
                            newId(),
                            bootstraps ? before.data : new Replica(),
                            loop.millis() - RING_DELAY_MILLIS,
                            loop.millis()));
            servers.add(new Server(before.hostId, new Replica(), before.createdMillis, before.newsMillis));
        });
    }

    /** Returns whether the last server that has joined has got its data. */
    boolean hasBootstrapped() {
        return hasBootstrapped;
    }

    void decommission() {
        change("a server is decommissioned", () -> passToSpare(0, replicas.get(0)));
    }

    void replace(Replica lost, Replica copy, boolean hasSameAddress) {
        var place = replicas.indexOf(lost);
        var id = hasSameAddress ? servers.get(place).hostId : newId();
        change(
                "server " + place + " is replaced",
                () -> servers.set(place, new Server(id, copy, loop.millis() - RING_DELAY_MILLIS, loop.millis())));
    }

    void remove(Replica lost, Replica copy) {
        change("the lost server is removed", () -> passToSpare(replicas.indexOf(lost), copy));
    }

    private void passToSpare(int place, Replica data) {
        var spare = servers.remove(servers.size() - 1);
        servers.set(place, new Server(spare.hostId, data, spare.createdMillis, spare.newsMillis));
    }

    /** Returns false if a replica is down. */
    boolean repair() {
        if (!replicas.stream().allMatch(Replica::isUp)) return false;
        loop.trace(() -> "a full repair runs");
        for (var from : replicas) for (var to : replicas) if (from != to) from.streamTo(to);
        repairedMillis = loop.millis();
        return true;
    }

    boolean isRepairedSince(long millis) {
        return repairedMillis > millis;
    }

    List<RingSource.Identity> identities() {
        return servers.stream()
                .filter(server -> server.data.isUp() && loop.millis() >= server.newsMillis + Server.START_MILLIS)
                .map(server -> new RingSource.Identity(
                        RingSession.COORDINATOR, server.hostId, loop.now() < laggingUntil ? 0 : server.createdMillis))
                .toList();
    }

    int views() {
        return views;
    }

    RingSource.View view() {
        views++;
        if (loop.now() < laggingUntil) return Objects.requireNonNull(outdated);
        var news = servers.stream()
                .collect(Collectors.toMap(
                        Server::hostId, server -> Duration.ofMillis(loop.millis() - server.newsMillis)));
        return new RingSource.View(
                new Topology("{here=" + replicas.size() + "}", news.keySet()), loop.millis(), alteredMillis, news);
    }

    private void change(String what, Runnable change) {
        loop.trace(() -> what);
        outdated = view();
        laggingUntil = loop.now() + lagMillis;
        change.run();
        replicas = first(replicas.size());
    }

    private List<Replica> first(int count) {
        return servers.stream().limit(count).map(Server::data).toList();
    }

    private UUID newId() {
        return new UUID(0, ++ids);
    }
}
