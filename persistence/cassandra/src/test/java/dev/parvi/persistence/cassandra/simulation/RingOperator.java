package dev.parvi.persistence.cassandra.simulation;

import dev.parvi.persistence.cassandra.ring.RingSource;
import dev.parvi.persistence.cassandra.ring.TokenMap;
import dev.parvi.testkit.simulation.loop.EventLoop;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;

/** Changes and repairs the ring as a database team does, and moves the data as Cassandra does. */
final class RingOperator {
    /** Cassandra's wait before it replaces or removes a server. */
    static final int RING_DELAY_MILLIS = 30_000;

    final UnrepairedSectors unrepaired = new UnrepairedSectors();

    private final SimulatedRing ring;
    private final RingServers servers;
    private final EventLoop loop;
    /** The data that incremental repairs have marked, and no longer compare. */
    private final Replica marked = new Replica();

    private final List<TokenMap.Span<RingSource.Repaired>> repairs = new ArrayList<>();

    private boolean repairsMeanwhile;

    /** Where a new replica gets its data. */
    private enum Source {
        NOWHERE,
        /** The replica that it follows, also for the writes that are under way. */
        PREDECESSOR,
        /** One of the other replicas. It gets none of the lost server's hints. */
        SURVIVOR
    }

    RingOperator(SimulatedRing ring) {
        this.ring = ring;
        this.servers = ring.servers();
        this.loop = ring.loop();
    }

    /** Lets an incremental repair of the old replicas run while a server joins or leaves, after its data was streamed. */
    void setRepairsMeanwhile(boolean repairs) {
        repairsMeanwhile = repairs;
    }

    /** A new datacenter with the global scope is the same to a quorum. */
    void alter(int factor) {
        change("the keyspace gets " + factor + " replicas", Source.NOWHERE, () -> servers.alter(factor));
    }

    /** A server that does not bootstrap, such as a seed, starts empty. */
    RingServer join(boolean bootstraps) {
        var added = servers.newServer(loop.oneOf(servers.all()).rack, true);
        added.hasBootstrapped = bootstraps;
        change(added + " joins", bootstraps ? Source.PREDECESSOR : Source.NOWHERE, () -> servers.exchange(added, null));
        return added;
    }

    void decommission(RingServer server) {
        change(server + " is decommissioned", Source.PREDECESSOR, () -> servers.exchange(null, server));
    }

    RingServer replace(RingServer lost, boolean hasSameAddress, boolean bootstraps) {
        var added = new RingServer(loop, hasSameAddress ? lost.hostId : servers.newId(), lost.rack, lost.sectors, true);
        added.hasBootstrapped = bootstraps;
        change(
                lost + " is replaced by " + added,
                bootstraps ? Source.SURVIVOR : Source.NOWHERE,
                () -> servers.exchange(added, lost));
        return added;
    }

    void remove(RingServer lost) {
        change(lost + " is removed", Source.SURVIVOR, () -> servers.exchange(null, lost));
    }

    private void change(String what, Source source, Runnable change) {
        loop.trace(() -> what);
        ring.systemTables().beforeChange();
        var before = IntStream.range(0, RingServers.SECTORS)
                .mapToObj(servers::replicas)
                .toList();
        var earlierServers = servers.all();
        change.run();
        for (var sector = 0; sector < RingServers.SECTORS; sector++) {
            var old = before.get(sector);
            var now = servers.replicas(sector);
            var fresh = now.stream().filter(server -> !old.contains(server)).toList();
            for (var server : fresh) fill(server.data, sector, source, old);
            if (fresh.isEmpty() && old.size() == now.size()) continue;
            if (source == Source.PREDECESSOR && repairsMeanwhile) exchange(sector, old, false);
            var hasCopy = source == Source.SURVIVOR && Collections.disjoint(fresh, earlierServers);
            unrepaired.onChange(sector, old.size(), fresh, source == Source.PREDECESSOR, hasCopy);
        }
    }

    private void fill(Replica replica, int sector, Source source, List<RingServer> old) {
        var survivors = new ArrayList<Replica>();
        for (var server : old) {
            if (servers.replicas(sector).contains(server)) survivors.add(server.data);
            else if (source == Source.PREDECESSOR) {
                server.data.streamTo(replica, ring.isIn(sector));
                ring.handOver(sector, server.data, replica);
            }
        }
        if (source != Source.SURVIVOR) return;
        ring.finishTransactions(sector, survivors);
        loop.oneOf(survivors).streamTo(replica, ring.isIn(sector));
    }

    void repair() {
        for (var sector = 0; sector < RingServers.SECTORS; sector++) repair(sector, true);
    }

    void repair(int sector, boolean isFull) {
        if (!exchange(sector, servers.replicas(sector), isFull)) return;
        var end = RingServers.lastToken(sector);
        var fullMillis = isFull
                ? loop.millis()
                : repairs().byEnd().ceilingEntry(end).getValue().fullMillis();
        repairs.add(new TokenMap.Span<>(
                RingServers.lastToken(sector - 1), end, new RingSource.Repaired(fullMillis, loop.millis())));
        unrepaired.onRepair(sector, isFull);
    }

    /** Fails if a replica is down. */
    private boolean exchange(int sector, List<RingServer> among, boolean isFull) {
        var replicas = among.stream().map(server -> server.data).toList();
        if (!replicas.stream().allMatch(Replica::isUp)) return false;
        loop.trace(() -> (isFull ? "a full" : "an incremental") + " repair of sector " + sector + " runs");
        var found = new Replica();
        for (var from : replicas)
            from.streamTo(found, ring.isIn(sector).and((table, key) -> isFull || !marked.hasAllOf(from, table, key)));
        for (var to : replicas) found.streamTo(to, (table, key) -> true);
        if (!isFull) found.streamTo(marked, (table, key) -> true);
        return true;
    }

    TokenMap<RingSource.Repaired> repairs() {
        return TokenMap.of(RingSource.Repaired.NEVER, repairs);
    }
}
