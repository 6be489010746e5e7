package dev.parvi.persistence.cassandra.simulation;

import dev.parvi.persistence.cassandra.ring.Layout;
import dev.parvi.persistence.cassandra.ring.RingSource;
import dev.parvi.persistence.cassandra.ring.Topology;
import dev.parvi.testkit.simulation.loop.EventLoop;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The system tables of the servers. All of them learn of a change at the same moment. */
final class SimulatedTables {
    private final RingServers servers;
    private final EventLoop loop;
    private boolean showsStops = true;
    private int views;

    /** For a {@link Flaw}: the tables show a change only after this time. */
    private long lagMillis;

    private long laggingUntil;
    private RingSource.@Nullable View outdated;

    SimulatedTables(RingServers servers, EventLoop loop) {
        this.servers = servers;
        this.loop = loop;
    }

    /** As for a role that may not read the state of gossip. */
    void hideStops() {
        showsStops = false;
    }

    void lag(long millis) {
        lagMillis = millis;
    }

    void beforeChange() {
        if (lagMillis == 0) return;
        var last = view(servers.all().get(0));
        outdated = new RingSource.View(last.layout(), last.nowMillis(), last.alteredMillis(), Map.of(), Set.of());
        laggingUntil = loop.now() + lagMillis;
    }

    int views() {
        return views;
    }

    List<RingSource.Identity> identities() {
        return servers.all().stream()
                .filter(RingServer::acceptsClients)
                .map(server -> new RingSource.Identity(
                        server.node, server.hostId, loop.now() < laggingUntil ? 0 : server.createdMillis))
                .toList();
    }

    RingSource.View view(RingServer coordinator) {
        views++;
        if (loop.now() < laggingUntil) return Objects.requireNonNull(outdated);
        var places = new HashMap<UUID, Layout.Place>();
        var news = new HashMap<UUID, Duration>();
        var stopped = new HashSet<UUID>();
        for (var server : servers.all()) {
            var tokens = server.sectors.stream().map(RingServers::lastToken).collect(Collectors.toSet());
            places.put(server.hostId, new Layout.Place("here", server.rack, tokens));
            news.put(server.hostId, Duration.ofMillis(loop.millis() - server.newsMillisAt(coordinator)));
            if (showsStops && server.hasAnnouncedStop()) stopped.add(server.hostId);
        }
        var topology = new Topology("{here=" + servers.factor() + "}", places.keySet());
        return new RingSource.View(new Layout(topology, places), loop.millis(), servers.alteredMillis(), news, stopped);
    }
}
