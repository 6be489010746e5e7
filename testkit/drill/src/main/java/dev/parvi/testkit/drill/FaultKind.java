package dev.parvi.testkit.drill;

import dev.parvi.runtime.management.Json;
import dev.parvi.testkit.cluster.Fault;
import dev.parvi.testkit.cluster.Needs;
import dev.parvi.testkit.drill.DrillOperator.Task;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** The kinds of faults that a drill can cause, each with its repair. */
enum FaultKind {
    KILL_ONE("one node is killed", 1, Needs.NODES, script -> killed(script, 1)),
    KILL_TWO("two nodes are killed at once", 3, Needs.NODES, script -> killed(script, 2)),
    KILL_ALL(
            "all nodes are killed at once",
            2,
            Needs.NODES,
            script -> killed(script, script.names().size())),
    FREEZE("one node is frozen", 1, Needs.PROCESSES, FaultKind::frozen),
    STARVE("one node gets almost no CPU time", 1, Needs.CPU, FaultKind::starved),
    ROLL("all nodes are stopped and started, one after the other", 2, Needs.NODES, FaultKind::rolled),
    SCALE("two more nodes join and leave again", 1, Needs.NODES, FaultKind::scaled),
    MINORITY("a minority is cut off", 3, Needs.NETWORK, FaultKind::minority),
    APART(
            "all nodes are isolated from each other",
            2,
            Needs.NETWORK,
            script -> cutOff(script, String.join(" | ", script.names()), 6, 20)),
    BRIDGE("two nodes can reach each other only through a third", 3, Needs.NETWORK, FaultKind::bridge),
    ONE_WAY(
            "packets from one node to another are lost, but not in the other direction",
            2,
            Needs.NETWORK,
            FaultKind::oneWay),
    LOSS("a share of the packets between two nodes is lost", 2, Needs.NETWORK, FaultKind::loss),
    FLAP("the link between two nodes fails and recovers repeatedly", 2, Needs.NETWORK, FaultKind::flapping),
    FREEZE_AND_CUT("a node is frozen, cut off, and wakes up inside the cut", 3, Needs.NETWORK, FaultKind::freezeAndCut),
    POWER_LOSS("the power fails, and data that was not synced is lost", 1, Needs.DISK, FaultKind::powerLoss),
    DISK_FULL("the disk is full", 1, Needs.DISK, FaultKind::diskFull),
    DISK_SLOW("the disk is slow", 1, Needs.DISK, FaultKind::diskSlow),
    DISK_ERROR("the disk fails", 1, Needs.DISK, FaultKind::diskError),
    CLOCK_JUMP("the clock of a node jumps", 1, Needs.CLOCK, FaultKind::clockJump),
    HEAP("the heap of a node is full", 1, Needs.PROCESSES, FaultKind::heap),
    RING("each node can reach only its two neighbours", 4, Needs.NETWORK, FaultKind::ring),
    DELAY("packets between two nodes are delayed", 2, Needs.PACKETS, FaultKind::delay),
    REORDER("packets between two nodes are reordered", 2, Needs.PACKETS, FaultKind::reorder),
    CORRUPT("bits flip in packets between two nodes", 2, Needs.PACKETS, FaultKind::corrupt),
    STORE_OUTAGE("the store stops, and starts again", 1, Needs.STORE, FaultKind::storeOutage),
    STORE_FREEZE("the store is frozen", 1, Needs.STORE, FaultKind::storeFrozen),
    RESET("consumers are reset to the first event", 1, Needs.NODES, script -> performed(script, Task.RESET)),
    RESTORE("the store is exported and imported into a new one", 1, Needs.NODES, FaultKind::restored),
    DELETE("entities are deleted while clients use them", 1, Needs.NODES, script -> performed(script, Task.DELETE)),
    RELEASE("nodes restart with a higher version, one after the other", 2, Needs.NODES, FaultKind::released),
    SERVER_LOSS("one of the store's three servers is killed", 1, Needs.STORE, FaultKind::serverLoss),
    SERVER_FREEZE("one of the store's three servers is frozen", 1, Needs.STORE, FaultKind::serverFrozen),
    LASTING_LINK("a link stays broken, and all entities must be served", 2, Needs.NETWORK, FaultKind::lastingLink),
    LASTING_LOSS(
            "a node keeps losing packets, and all entities must be served", 3, Needs.NETWORK, FaultKind::lastingLoss),
    LASTING_STORE(
            "a node stays without the store, and all entities must be served",
            2,
            Needs.STORE_LINKS,
            FaultKind::lastingStore);

    private final String description;
    private final int nodesMin;
    private final Needs needs;
    private final Consumer<Script> writer;

    FaultKind(String description, int nodesMin, Needs needs, Consumer<Script> writer) {
        this.description = description;
        this.nodesMin = nodesMin;
        this.needs = needs;
        this.writer = writer;
    }

    /** Returns the name for the command line, such as {@code kill-one}. */
    String option() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** Returns the description, such as {@code one node is killed}. */
    String description() {
        return description;
    }

    /** Returns what the fault requires of the machine. */
    Needs needs() {
        return needs;
    }

    /** Returns whether the fault needs three servers of Cassandra. */
    boolean needsRing() {
        return this == SERVER_LOSS || this == SERVER_FREEZE;
    }

    private boolean needsServer() {
        return needs == Needs.STORE || needs == Needs.STORE_LINKS;
    }

    /** Returns whether a cluster of this size is large enough. */
    boolean fits(int nodes) {
        return nodes >= nodesMin;
    }

    /** Returns the line for {@code --list}, such as {@code kill-two  two nodes are killed at once (3 nodes)}. */
    String line() {
        var missing = needs.missing();
        return String.format(
                Locale.ROOT,
                "%-16s %s%s%s%s",
                option(),
                description,
                nodesMin > 1 ? "; " + nodesMin + " nodes or more" : "",
                needsRing()
                        ? "; with --store cassandra --servers 3"
                        : needsServer() ? "; with --store postgres or --store cassandra" : "",
                missing.isEmpty() ? "" : "; not available here: requires " + missing);
    }

    /** Returns all kinds as JSON. */
    static String toJson() {
        return Json.object(object -> {
            object.writeArrayFieldStart("mishaps");
            for (var kind : values()) {
                object.writeStartObject();
                object.writeStringField("name", kind.option());
                object.writeStringField("description", kind.description);
                object.writeNumberField("nodesMin", kind.nodesMin);
                object.writeBooleanField("needsServer", kind.needsServer());
                object.writeBooleanField("needsRing", kind.needsRing());
                object.writeStringField("missing", kind.needs.missing());
                object.writeEndObject();
            }
            object.writeEndArray();
        });
    }

    void write(Script script) {
        writer.accept(script);
    }

    private static void killed(Script script, int count) {
        var names = script.names().subList(0, count);
        for (var name : names) script.then(Fault.kill(name));
        script.pause(1, 10);
        script.restart(names.stream().sorted().toList());
    }

    private static void frozen(Script script) {
        var name = script.names().get(0);
        script.then(Fault.freeze(name));
        script.pause(2, 30);
        script.then(Fault.thaw(name));
        script.pause(3, 5);
    }

    private static void starved(Script script) {
        var name = script.names().get(0);
        script.then(Fault.starve(name, (5 + script.random().nextInt(26)) / 100.0));
        script.pause(5, 20);
        script.then(Fault.feed(name));
        script.pause(2, 4);
    }

    private static void rolled(Script script) {
        for (var name : script.names()) {
            script.terminate(name);
            script.restart(List.of(name));
            script.pause(1, 3);
        }
    }

    private static void scaled(Script script) {
        script.add(2);
        script.pause(4, 15);
        script.removeAdded();
    }

    private static void minority(Script script) {
        var names = script.names();
        var size = 1 + script.random().nextInt((names.size() - 1) / 2);
        cutOff(script, side(script, 0, size) + " | " + side(script, size, names.size()), 4, 25);
    }

    private static void cutOff(Script script, String sides, double min, double max) {
        script.then(Fault.partition(sides));
        script.pause(min, max);
        script.then(Fault.heal());
    }

    private static void bridge(Script script) {
        var names = script.names();
        script.then(Fault.bridge(names.get(0), names.get(1), names.get(2)));
        script.pause(5, 25);
        script.then(Fault.heal());
    }

    private static void oneWay(Script script) {
        script.then(Fault.cut(script.names().get(0), script.names().get(1)));
        script.pause(5, 20);
        script.then(Fault.heal());
    }

    private static void loss(Script script) {
        var share = (5 + script.random().nextInt(46)) / 100.0;
        script.then(Fault.lose(script.names().get(0), script.names().get(1), share));
        script.then(Fault.lose(script.names().get(1), script.names().get(0), share));
        script.pause(5, 20);
        script.then(Fault.heal());
    }

    private static void flapping(Script script) {
        var times = 5 + script.random().nextInt(11);
        var period = Duration.ofMillis(200 + script.random().nextInt(1_000));
        script.then(Fault.flap(script.names().get(0), script.names().get(1), times, period));
        var takes = times * period.toMillis() / 1e3;
        script.pause(takes, takes);
    }

    /** Freezes the node until other nodes own its entities, and keeps it cut off until it should notice. */
    private static void freezeAndCut(Script script) {
        var name = script.names().get(0);
        script.then(Fault.freeze(name));
        script.then(
                Fault.partition(name + " | " + side(script, 1, script.names().size())));
        script.pause(18, 26);
        script.then(Fault.thaw(name));
        script.pause(10, 14);
        script.then(Fault.heal());
    }

    private static void powerLoss(Script script) {
        script.then(Fault.losePower());
        script.pause(1, 4);
        restartAll(script);
    }

    private static void diskFull(Script script) {
        script.then(Fault.fillDisk());
        script.pause(4, 10);
        script.then(Fault.clearDisk());
        script.pause(2, 4);
    }

    private static void diskSlow(Script script) {
        script.then(Fault.slowDisk(Duration.ofMillis(2 + script.random().nextInt(40))));
        script.pause(5, 12);
        script.then(Fault.mendDisk());
        script.pause(2, 4);
    }

    /** The file system is mounted again, because a disk that failed is not reliable. */
    private static void diskError(Script script) {
        script.then(Fault.failDisk());
        script.pause(2, 8);
        script.then(Fault.mendDisk());
        restartAll(script);
    }

    private static void clockJump(Script script) {
        var name = script.names().get(0);
        var seconds = 1 + script.random().nextInt(7_200);
        script.then(Fault.jumpClock(name, Duration.ofSeconds(script.random().nextBoolean() ? seconds : -seconds)));
        script.pause(5, 12);
        script.then(Fault.setClockRight(name));
        script.pause(2, 4);
    }

    private static void heap(Script script) {
        var name = script.names().get(0);
        script.then(Fault.exhaustHeap(name));
        script.pause(3, 8);
        script.restart(List.of(name));
    }

    private static void restartAll(Script script) {
        script.restart(script.names().stream().sorted().toList());
    }

    private static void ring(Script script) {
        script.then(Fault.ring(script.names().toArray(String[]::new)));
        script.pause(5, 25);
        script.then(Fault.heal());
    }

    private static void delay(Script script) {
        var min = Duration.ofMillis(1 + script.random().nextInt(200));
        var max = min.plusMillis(script.random().nextInt(500));
        bothWays(script, (from, to) -> Fault.delay(from, to, min, max));
    }

    private static void reorder(Script script) {
        var share = (5 + script.random().nextInt(46)) / 100.0;
        bothWays(script, (from, to) -> Fault.reorder(from, to, share));
    }

    private static void corrupt(Script script) {
        var share = (5 + script.random().nextInt(26)) / 100.0;
        bothWays(script, (from, to) -> Fault.corrupt(from, to, share));
    }

    private static void bothWays(Script script, BiFunction<String, String, Fault> fault) {
        script.then(fault.apply(script.names().get(0), script.names().get(1)));
        script.then(fault.apply(script.names().get(1), script.names().get(0)));
        script.pause(5, 15);
        script.then(Fault.heal());
    }

    private static void storeOutage(Script script) {
        script.then(Fault.stopStore());
        script.pause(3, 15);
        script.startStore();
    }

    private static void storeFrozen(Script script) {
        script.then(Fault.freezeStore());
        script.pause(3, 15);
        script.then(Fault.thawStore());
        script.pause(3, 5);
    }

    /** A node is killed meanwhile, so that the two other servers must agree on the takeover of its entities. */
    private static void serverLoss(Script script) {
        script.then(Fault.killServer(1 + script.random().nextInt(3)));
        script.pause(5, 15);
        killed(script, 1);
        script.pause(5, 15);
        script.startStore();
    }

    private static void serverFrozen(Script script) {
        script.then(Fault.freezeServer(1 + script.random().nextInt(3)));
        script.pause(10, 30);
        script.then(Fault.thawStore());
        script.pause(3, 5);
    }

    private static void lastingLink(Script script) {
        var ends = script.names().subList(0, 2);
        script.then(Fault.cut(ends.get(0), ends.get(1)));
        script.checkService(ends);
        script.then(Fault.heal());
    }

    private static void lastingLoss(Script script) {
        var name = script.names().get(0);
        var share = (20 + script.random().nextInt(31)) / 100.0;
        for (var other : script.names().subList(1, script.names().size())) {
            script.then(Fault.lose(name, other, share));
            script.then(Fault.lose(other, name, share));
        }
        script.checkService(List.of(name));
        script.then(Fault.heal());
    }

    private static void lastingStore(Script script) {
        script.then(Fault.cutStore(script.names().get(0)));
        script.checkService(script.names().subList(0, 1));
        script.then(Fault.heal());
    }

    private static void performed(Script script, Task task) {
        script.then(task);
        script.pause(3, 8);
    }

    private static void restored(Script script) {
        script.names().forEach(script::terminate);
        script.then(Task.RESTORE);
        script.pause(4, 6);
        restartAll(script);
        script.pause(3, 8);
    }

    private static void released(Script script) {
        script.then(Task.RELEASE);
        rolled(script);
    }

    private static String side(Script script, int from, int to) {
        return script.names().subList(from, to).stream().sorted().collect(Collectors.joining(" "));
    }
}
