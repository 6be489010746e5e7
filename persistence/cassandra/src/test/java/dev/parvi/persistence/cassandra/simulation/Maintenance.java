package dev.parvi.persistence.cassandra.simulation;

import dev.parvi.testkit.simulation.loop.EventLoop;
import java.util.List;
import java.util.stream.Stream;

/** Takes servers out of the ring for a while, as restarts and failures do. */
final class Maintenance {
    /** Longer than a node trusts a silent server. */
    private static final int LONG_MILLIS = 26_000;

    private final SimulatedRing ring;
    private final RingServers servers;
    private final EventLoop loop;
    private final Runnable work;
    private final Runnable judge;

    /** @param judge checks that the store serves what it can */
    Maintenance(SimulatedRing ring, Runnable work, Runnable judge) {
        this.ring = ring;
        this.servers = ring.servers();
        this.loop = ring.loop();
        this.work = work;
        this.judge = judge;
    }

    /** Returns when all servers accept clients again. */
    void any() {
        var one = loop.oneOf(servers.all());
        var other = loop.oneOf(servers.all());
        switch (loop.below(8)) {
            case 0, 1 -> restart(List.of(List.of(one)));
            case 2, 3 -> restart(List.of(rackOf(one)));
            case 4 -> restart(List.of(Stream.of(one, other).distinct().toList()));
            case 5 -> restart(servers.all().stream().limit(3).map(List::of).toList());
            case 6 ->
                restart(servers.all().stream().map(this::rackOf).distinct().toList());
            default -> cut(one, other);
        }
        loop.sleep(RingServer.START_MILLIS);
    }

    private List<RingServer> rackOf(RingServer one) {
        return servers.all().stream()
                .filter(server -> server.rack.equals(one.rack))
                .toList();
    }

    /** Some tools go on as soon as the other servers see one, before it accepts clients. */
    private void restart(List<List<RingServer>> groups) {
        var isDrained = loop.chance(30);
        var isAnnounced = isDrained || loop.chance(70);
        var waitsForClients = loop.chance(70);
        for (var group : groups) {
            if (isDrained) {
                group.forEach(server -> server.setRefusesClients(true));
                loop.sleep(LONG_MILLIS);
            }
            group.forEach(server -> server.stop(isAnnounced));
            work.run();
            if (loop.chance(60)) loop.sleep(LONG_MILLIS);
            judge.run();
            for (var server : group) {
                var hintsExpire = loop.chance(50);
                for (var hint : server.start())
                    if (!hintsExpire) loop.after(ring.faults().longDelay(), hint);
                if (loop.chance(30)) loop.sleep(loop.below(LONG_MILLIS));
            }
            if (loop.chance(30)) judge.run();
            if (waitsForClients) loop.sleep(RingServer.START_MILLIS);
        }
    }

    /** To their clients, two servers that are cut apart look as if the third one were down. A plain client fails too, so only safety is judged. */
    private void cut(RingServer one, RingServer other) {
        var silent = loop.oneOf(servers.all());
        if (one != other) one.cut(other);
        silent.setRefusesClients(true);
        work.run();
        silent.setRefusesClients(false);
        servers.all().forEach(server -> server.cutFrom.clear());
    }
}
