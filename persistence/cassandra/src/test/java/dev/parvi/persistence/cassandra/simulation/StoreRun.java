package dev.parvi.persistence.cassandra.simulation;

import dev.parvi.entity.util.Futures;
import dev.parvi.persistence.EventStore.StoredEvent;
import dev.parvi.testkit.simulation.loop.EventLoop;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * One seed of the stores alone. Nodes append, load, read and delete at random, in most seeds under faults. In some seeds, servers are maintained and repaired, and the {@link AvailabilityJudge} checks each state. Then the feed must come to rest with all
 * that was shown, although no entity is touched again. At last, a release restarts the nodes, adds a reader and loads each entity.
 */
final class StoreRun {
    /** Longer than any call of the store without faults. */
    private static final int CALL_MILLIS_MAX = 120_000;

    private final EventLoop loop;
    private final SimulatedRing ring;
    private final RingStores stores;
    private final Ledger ledger;
    private final Flaw flaw;
    private final @Nullable RingChange change;
    private final boolean hasFaults;
    private final boolean isIndexed;
    private final List<String> entities;
    private final List<StoreUser> nodes = new ArrayList<>();
    private final Map<String, StoreUser> owners = new HashMap<>();
    private final List<CheckingReader> readers = new ArrayList<>();
    private final Map<CheckingReader, Call> reads = new HashMap<>();
    private final List<Call> calls = new ArrayList<>();
    private boolean isFaulty;
    private boolean isPolling = true;
    private boolean isJudging;
    private int pollMillis = 600;
    private int started;

    private record Call(StoreUser node, CompletableFuture<?> result) {}

    private StoreRun(EventLoop loop, Flaw flaw, @Nullable RingChange change) {
        this.change = change;
        this.loop = loop;
        this.flaw = flaw;
        ring = flaw.applyTo(
                change == null
                        ? new SimulatedRing(loop, loop.oneOf(List.of(RingShape.values())), 3)
                        : change.ringBefore(loop));
        if (loop.chance(30)) ring.systemTables().hideStops();
        stores = RingStores.withPartitionsOf(loop.oneOf(1, 3, 1_000));
        ledger = new Ledger(loop);
        hasFaults = loop.chance(85);
        isIndexed = loop.chance(30);
        entities =
                IntStream.range(0, loop.oneOf(1, 2, 5)).mapToObj(n -> "a/" + n).toList();
        for (var n = loop.oneOf(2, 3); n > 0; n--) nodes.add(newNode());
        ring.faults().happenWhile(() -> isFaulty);
    }

    /** Returns the first violation, or null. Each third seed changes the ring. */
    static @Nullable AssertionError execute(long seed, Flaw flaw, @Nullable List<String> trace) {
        var changes = RingChange.values();
        return execute(seed, flaw, seed % 3 == 0 ? changes[(int) (seed / 3 % changes.length)] : null, trace);
    }

    static @Nullable AssertionError execute(
            long seed, Flaw flaw, @Nullable RingChange change, @Nullable List<String> trace) {
        var loop = new EventLoop(seed, trace);
        loop.after(0, () -> {
            var run = new StoreRun(loop, flaw, change);
            run.serve();
            run.comeToRest();
            run.release();
            loop.end();
        });
        return loop.run();
    }

    private void serve() {
        if (loop.chance(80)) {
            var first = new CheckingReader(loop, ledger, hasFaults);
            first.startAt(await(flaw.endOf(nodes.get(0).store())), List.of(), Set.of());
            readers.add(first);
        }
        poll();
        isFaulty = hasFaults;
        work(4 + loop.below(24));
        if (change != null) changeRing(change);
        if (change != null) work(4 + loop.below(12));
        if (!hasFaults || !loop.chance(change == null ? 20 : 60)) return;
        // Minutes pass from here on.
        pollMillis = 6_000;
        var maintenance = new Maintenance(ring, () -> work(loop.below(6)), this::judgeAvailability);
        settle();
        maintenance.any();
        if (change == null) return;
        if (loop.chance(30)) changeOrderly();
        repairInPart();
        maintenance.any();
    }

    /** Lets all servers start, and the nodes notice all changes and repairs. */
    private void settle() {
        endFaults();
        loop.sleep(25_000);
        isFaulty = hasFaults;
    }

    /** Cassandra passes incomplete data on to the next replica. */
    private void changeOrderly() {
        settle();
        endFaults();
        ring.operator().unrepaired.setWitnessed(true);
        loop.sleep(orderlyChange().begin(ring));
        settle();
    }

    private RingChange orderlyChange() {
        return ring.servers().all().size() > Math.max(3, ring.servers().factor()) && loop.chance(50)
                ? RingChange.DECOMMISSION
                : RingChange.JOIN;
    }

    private void repairInPart() {
        var percent = loop.oneOf(0, 50, 90, 100);
        var isFull = loop.chance(50);
        for (var sector = 0; sector < RingServers.SECTORS; sector++)
            if (loop.chance(percent)) ring.operator().repair(sector, isFull);
        settle();
    }

    private void judgeAvailability() {
        isJudging = true;
        endFaults();
        // Lost requests time out.
        loop.sleep(4_000);
        List.copyOf(calls).forEach(this::awaitEnd);
        if (loop.chance(30)) crash(nodes.get(0));
        var node = nodes.get(0);
        new AvailabilityJudge(ring)
                .judge(
                        node,
                        loop.oneOf(entities),
                        isIndexed,
                        request -> await(call(node, request).result.handle((result, thrown) -> thrown)));
        isJudging = false;
        isFaulty = hasFaults;
    }

    private void changeRing(RingChange change) {
        // Most reads repair what they find, so only recent events are missing on a replica.
        if (hasFaults) ring.faults().missOften();
        for (var entity : entities) {
            var writer = loop.oneOf(nodes);
            if (writer.isRunning())
                awaitEnd(call(writer, () -> writer.load(entity).thenCompose(head -> writer.append(entity, isIndexed))));
        }
        if (change.addsSeveralReplicas()) awaitSingleWriters();
        ring.operator().unrepaired.setWitnessed(false);
        var millis = change.begin(ring);
        var areStopped = hasFaults && loop.chance(50);
        if (areStopped) nodes.forEach(node -> node.pause(millis));
        if (hasFaults && !change.addsSeveralReplicas() && loop.chance(15))
            loop.after(millis + 1 + loop.below(3_000), () -> {
                ring.operator().unrepaired.beforeHastyChange();
                var unused = orderlyChange().begin(ring);
            });
        loop.sleep(hasFaults && change.addsSeveralReplicas() ? millis : millis - loop.below(100));
        if (areStopped && loop.chance(50)) List.copyOf(nodes).forEach(this::crash);
        isFaulty = hasFaults;
    }

    /** Lets all calls and late messages end, and the earlier owners find their fences. */
    private void awaitSingleWriters() {
        endFaults();
        List.copyOf(calls).forEach(this::awaitEnd);
        loop.sleep(4_000);
        var owner = loop.oneOf(nodes);
        for (var entity : entities) awaitEnd(call(owner, () -> owner.load(entity)));
        loop.sleep(10_000);
        // Readers have repaired all earlier events meanwhile.
        ring.faults().setMissesEvents(true);
        for (var entity : entities) awaitEnd(call(owner, () -> owner.append(entity, isIndexed)));
        ring.faults().setMissesEvents(false);
    }

    private void awaitEnd(Call call) {
        while (!call.result.isDone() && nodes.contains(call.node)) loop.sleep(20);
    }

    private void endFaults() {
        loop.trace(() -> "the faults end");
        isFaulty = false;
        while (loop.now() <= ring.faults().busyUntil()) loop.sleep(ring.faults().busyUntil() + 1 - loop.now());
    }

    private void work(int steps) {
        for (var n = steps; n > 0; n--) {
            loop.sleep(loop.below(loop.oneOf(5, 30, 500, 4_000)));
            var node = loop.oneOf(nodes);
            if (loop.chance(5)) restart(node);
            else if (hasFaults && loop.chance(15)) fault(node);
            else if (loop.chance(8)) call(node, () -> addReader(node));
            else {
                act(node, loop.oneOf(entities));
                // Two owners of one entity at once are a failure.
                if (!hasFaults) await(calls.get(calls.size() - 1).result.handle((result, failure) -> true));
            }
        }
    }

    private void act(StoreUser any, String entity) {
        if (!nodes.contains(owners.get(entity)) || loop.chance(20)) {
            owners.put(entity, any);
            if (loop.chance(15)) any.presumeNew(entity);
            else if (!hasFaults || loop.chance(50)) any.unload(entity);
        }
        var owner = owners.get(entity);
        switch (loop.below(12)) {
            case 0 -> call(owner, () -> owner.load(entity));
            case 1, 2 -> call(any, () -> any.read(entity));
            case 3 ->
                call(
                        any,
                        () -> ledger.hasAttempts()
                                ? any.find(ledger.anyAttempt().append())
                                : Futures.done());
            // The last event of an indexed entity is never removed.
            case 4 ->
                call(
                        any,
                        () -> any.delete(
                                entity, Math.max(0, ledger.head(entity) - loop.below(3) - (isIndexed ? 1 : 0))));
            case 5 -> call(any, () -> isIndexed ? any.list("k" + loop.below(2)) : any.read(entity));
            default -> call(owner, () -> owner.append(entity, isIndexed));
        }
    }

    private void fault(StoreUser node) {
        switch (loop.below(6)) {
            case 0, 1 -> crash(node);
            case 2 ->
                node.pause(
                        loop.chance(50) ? ring.faults().stall() : ring.faults().longDelay());
            case 3 -> node.cutOff(ring.faults().stall());
            case 4 -> node.setClockError(loop.below(120_000) - 60_000);
            default -> ring.disturb();
        }
    }

    private void crash(StoreUser node) {
        if (!nodes.contains(node)) return;
        loop.trace(() -> node + " crashes");
        nodes.set(nodes.indexOf(node), newNode());
        node.end();
    }

    private void restart(StoreUser node) {
        if (!node.isRunning()) return;
        loop.trace(() -> node + " stops gracefully");
        nodes.set(nodes.indexOf(node), newNode());
        node.store().close();
        node.end();
    }

    private StoreUser newNode() {
        var created = new StoreUser(
                "n" + ++started,
                ring,
                stores,
                ledger,
                node -> loop.after(loop.below(100), () -> {
                    if (isFaulty && loop.chance(70)) fault(node);
                }));
        created.whenFeedReads(entity -> {
            if (isFaulty && loop.chance(50)) loop.after(loop.below(12), () -> overtake(created, entity));
        });
        return created;
    }

    /** Lets another node use the entity between two statements of a reader. */
    private void overtake(StoreUser reading, String entity) {
        if (!isFaulty || !reading.isRunning()) return;
        reading.pause(loop.below(50));
        var other = loop.oneOf(nodes.stream().filter(node -> node != reading).toList());
        if (loop.chance(50)) call(other, () -> other.load(entity));
        else act(other, entity);
    }

    /** A failure at the time of the start may repeat recent events, also for a new reader. */
    private CompletableFuture<Void> addReader(StoreUser node) {
        var reader = new CheckingReader(loop, ledger, hasFaults);
        var old = isFaulty ? List.<Ledger.Place>of() : ledger.acknowledged();
        var start = isPolling && loop.chance(50)
                ? Futures.done()
                : flaw.endOf(node.store()).thenAccept(end -> reader.startAt(end, old, landed()));
        return start.thenRun(() -> readers.add(reader));
    }

    private Set<String> landed() {
        return entities.stream()
                .flatMap(entity -> ring.peekEvents(entity, 1).values().stream())
                .map(StoredEvent::writer)
                .collect(Collectors.toSet());
    }

    private void poll() {
        if (!isPolling) return;
        for (var reader : isJudging ? List.<CheckingReader>of() : readers) {
            var last = reads.get(reader);
            var node = loop.oneOf(nodes);
            if (last == null || last.result.isDone() || !last.node.isRunning())
                reads.put(reader, call(node, () -> reader.readToEnd(node.store())));
        }
        loop.after(100 + loop.below(pollMillis), this::poll);
    }

    private Call call(StoreUser node, Supplier<CompletableFuture<?>> request) {
        var begun = new CompletableFuture<Void>();
        node.after(0, () -> begun.complete(null));
        var call = new Call(node, begun.thenCompose(now -> request.get()).whenComplete((result, failure) -> {
            if (failure != null && (!RingStores.isExpected(failure) || !hasFaults && nodes.contains(node)))
                loop.fail("a call has failed on " + node + ": " + failure);
        }));
        calls.add(call);
        return call;
    }

    private void comeToRest() {
        endFaults();
        isPolling = false;
        for (var call : calls) if (nodes.contains(call.node)) await(call.result.handle((result, failure) -> true));
        // Requests that were lost time out, and the circuit breakers close.
        if (hasFaults) loop.sleep(4_000);
        for (var entity : entities)
            if (loop.chance(50)) insist(node -> loop.chance(50) ? node.load(entity) : node.read(entity));
        drain();
        // A reader that meets an event of a failed node has it announced again, and may then meet the next one.
        for (var isAtRest = !hasFaults; !isAtRest; ) {
            var shown = ledger.shown();
            drain();
            isAtRest = ledger.shown().equals(shown);
        }
        readers.forEach(CheckingReader::forbidRepetitions);
    }

    private void release() {
        if (loop.chance(50)) List.copyOf(nodes).forEach(this::restart);
        insist(this::addReader);
        for (var entity : entities) {
            if (loop.chance(30)) insist(node -> node.append(entity, isIndexed));
            insist(node -> node.load(entity)
                    .thenCompose(head -> loop.chance(50) ? node.append(entity, isIndexed) : Futures.done()));
            insist(node -> node.read(entity));
        }
        drain();
        if (isIndexed)
            for (var key : List.of("k0", "k1"))
                insist(node -> node.list(key).thenAccept(listed -> requireListed(key, listed)));
    }

    private void requireListed(String key, List<String> listed) {
        for (var entity : entities) {
            var last = ledger.attemptAt(new Ledger.Place(entity, ledger.head(entity)));
            var hasKey = last != null
                    && last.append()
                            .entries()
                            .iterator()
                            .next()
                            .key()
                            .toStringUtf8()
                            .equals(key);
            if (hasKey != listed.contains(entity))
                loop.fail("the list of " + key + " is wrong about " + entity + ": " + listed);
        }
    }

    private void drain() {
        if (readers.isEmpty()) return;
        var shown = ledger.shown();
        insist(node -> node.store()
                .awaitFeed()
                .thenCompose(fed -> Futures.inTurn(readers, reader -> reader.readToEnd(node.store()))));
        readers.forEach(reader -> reader.requireAll(shown));
    }

    /** A circuit breaker may still be open. */
    private void insist(Function<StoreUser, CompletableFuture<?>> request) {
        for (var tries = 1; ; tries++) {
            var node = loop.oneOf(nodes);
            var failure = await(call(node, () -> request.apply(node)).result.handle((result, thrown) -> thrown));
            if (failure == null) return;
            if (tries == 5) loop.fail("a call still fails after the faults: " + failure);
            loop.sleep(1_000);
        }
    }

    private <T> T await(CompletableFuture<T> result) {
        loop.after(CALL_MILLIS_MAX, () -> {
            if (!result.isDone()) loop.fail("a call of the store does not end");
        });
        return loop.await(result).join();
    }
}
