package dev.parvi.runtime.cluster;

import java.util.List;
import java.util.function.Consumer;

/** The faults of one node or one link. A node's fault concerns only the first machine. */
enum Ailment {
    CRASH(false),
    POWER_CUT(false),
    FREEZE(false),
    /** Paused for four fifths of the time. */
    GRAY(false),
    WITHOUT_STORE(false),
    CANNOT_WRITE(false),
    SLOW_STORE(false),
    BLOCKED_THREADS(false),
    BLOCKED_LOG(false),
    ISOLATED(false),
    ISOLATED_WITHOUT_STORE(false),
    DEAF(false),
    MUTE(false),
    REFUSES_ALL(false),
    LOSSY(false),
    SLOW(false),
    LINK_DROPS(true),
    LINK_DROPS_ONE_WAY(true),
    LINK_REFUSES(true),
    LINK_REFUSES_ONE_WAY(true),
    LINK_FLAPS(true);

    final boolean isOfLink;

    Ailment(boolean isOfLink) {
        this.isOfLink = isOfLink;
    }

    /** Returns the machines that may be lost. Of two nodes, a fault of the network cannot be told from one of their link. */
    List<SickMachine> sufferers(SickCluster cluster, SickMachine one, SickMachine other) {
        var isOfNetwork =
                List.of(ISOLATED, REFUSES_ALL, DEAF, MUTE, LOSSY, SLOW).contains(this);
        return isOfLink || (isOfNetwork && cluster.machines.size() == 2) ? List.of(one, other) : List.of(one);
    }

    /** Begins the fault, which lasts until the cluster is healed. */
    void strike(SickCluster cluster, SickMachine one, SickMachine other) {
        cluster.loop.trace(() -> this + " at " + one + (isOfLink ? " and " + other : ""));
        var peers = isOfLink ? List.of(other) : cluster.allBut(one);
        var out = peers.stream().map(one::to).toList();
        var in = peers.stream().map(peer -> peer.to(one)).toList();
        Consumer<Consumer<SickMachine.Connection>> both = fault -> {
            out.forEach(fault);
            in.forEach(fault);
        };
        switch (this) {
            case CRASH -> cluster.alternate(100, () -> cluster.kill(one), 100, () -> cluster.kill(one));
            case POWER_CUT -> {
                one.hasPower = false;
                cluster.kill(one);
            }
            case FREEZE -> one.pause(Integer.MAX_VALUE);
            case GRAY -> cluster.alternate(6_000, () -> one.pause(6_000), 1_500, () -> {});
            case WITHOUT_STORE -> one.hasStore = false;
            case CANNOT_WRITE -> one.canWrite = false;
            case SLOW_STORE -> one.storeDelayMillis = 2_000;
            case BLOCKED_THREADS -> one.threadDelayMillis = Integer.MAX_VALUE;
            case BLOCKED_LOG -> {
                one.isLogRead = false;
                one.hasRoomInLog = false;
            }
            case ISOLATED, LINK_DROPS -> both.accept(SickMachine.Connection::drop);
            case ISOLATED_WITHOUT_STORE -> {
                one.hasStore = false;
                both.accept(SickMachine.Connection::drop);
            }
            case DEAF -> in.forEach(SickMachine.Connection::drop);
            case REFUSES_ALL -> in.forEach(SickMachine.Connection::refuse);
            case MUTE, LINK_DROPS_ONE_WAY -> out.forEach(SickMachine.Connection::drop);
            case LOSSY -> both.accept(connection -> connection.lose(35));
            case SLOW -> both.accept(connection -> connection.delay(2_000));
            case LINK_REFUSES -> both.accept(SickMachine.Connection::refuse);
            case LINK_REFUSES_ONE_WAY -> out.forEach(SickMachine.Connection::refuse);
            case LINK_FLAPS ->
                cluster.alternate(
                        4_000,
                        () -> both.accept(SickMachine.Connection::drop),
                        3_000,
                        () -> both.accept(SickMachine.Connection::heal));
        }
    }
}
