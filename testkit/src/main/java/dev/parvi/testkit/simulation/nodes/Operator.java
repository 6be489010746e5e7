package dev.parvi.testkit.simulation.nodes;

import dev.parvi.core.positions.Positions;
import dev.parvi.core.positions.Workers;
import dev.parvi.core.process.ProcessWorker;
import dev.parvi.core.removal.Purger;
import dev.parvi.entity.util.Futures;
import dev.parvi.protobuf.HoldReason;
import dev.parvi.testkit.simulation.checks.Delivered;
import dev.parvi.testkit.simulation.loop.EventLoop;
import dev.parvi.testkit.simulation.loop.Network;
import dev.parvi.testkit.simulation.store.Disk;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Does what the manual asks of an operator, after a while and through the same unreliable network. Checks that nothing else needs one. */
public final class Operator {
    private final ClusterHost run;
    private final Cluster cluster;
    private final EventLoop loop;
    private final Disk disk;
    private final SimulatedNode console;
    private final Positions positions;

    /** For each consumer that must wait for a reset, the entities whose events it must not receive until then. */
    private final Map<String, Predicate<String>> barred = new HashMap<>();

    private int requests;
    private boolean mayStop;

    Operator(ClusterHost run, Cluster cluster) {
        this.run = run;
        this.cluster = cluster;
        this.loop = run.loop();
        this.disk = cluster.disk();
        this.console = new SimulatedNode("operator", cluster);
        this.positions = new Positions(console.store());
    }

    void stop() {
        console.crash();
    }

    /** Notes which consumers must wait for a reset. A position in a restored database is still good for its held events, and if it is at the beginning. */
    public void expect(Resumption resumption) {
        mayStop = resumption != Resumption.POSITIONS;
        var imported = disk.entities().stream().map(Disk::typeOf).toList();
        for (var consumer : cluster.lastingConsumers()) {
            var stored = Workers.quarters().stream()
                    .map(worker -> disk.position(consumer.name(), worker))
                    .toList();
            if (resumption == Resumption.IMPORTED
                    && imported.contains(consumer.type().name())) barred.put(consumer.name(), entity -> true);
            else if (resumption == Resumption.LOST_CURSORS)
                barred.put(consumer.name(), entity -> {
                    var position = stored.get(cluster.workerOf(entity));
                    return !position.getCursor().isEmpty()
                            && position.getHeldList().stream()
                                    .noneMatch(held -> held.getEntity().equals(entity));
                });
        }
    }

    /** A read model has the rows of lost events. */
    public CompletableFuture<Void> rebuildReadModels() {
        return Futures.inTurn(run.application().surroundings().readModels().entrySet(), model -> {
            model.getValue().run();
            return reset(model.getKey()).thenAccept(done -> {});
        });
    }

    /** Forces the purges that wait for a consumer. */
    public void forcePurges() {
        for (var worker : cluster.running())
            for (var held : disk.position(worker.name(), worker.number()).getHeldList()) {
                if (!Purger.isName(worker.name())) continue;
                loop.trace(() -> "the operator forces the purge of " + held.getEntity());
                cluster.checks().onForcedPurge(held.getEntity());
                resolve(new Delivered(worker.name(), held.getEntity(), held.getRevision()), Positions.Resolution.FORCE);
            }
    }

    void onDelivery(Delivered event) {
        var isBarred = barred.get(event.consumer());
        if (isBarred != null && isBarred.test(event.entity()))
            loop.fail(event + " was delivered after a restore, although no operator has reset the consumer");
    }

    public CompletableFuture<Boolean> reset(String consumer) {
        loop.trace(() -> "the operator resets " + consumer + " to the first event");
        barred.remove(consumer);
        return insist(() -> positions.reset(consumer, false));
    }

    /** Resets stopped consumers, and resolves deliveries that differ. Returns something that is not at rest, or null. */
    public @Nullable String inspect() {
        if (requests > 0) return "a request of the operator has not ended";
        String unfinished = null;
        for (var running : cluster.running()) {
            var consumer = running.name();
            var worker = running.number();
            var position = disk.position(consumer, worker);
            if (!position.getStopped().isEmpty()) {
                if (!mayStop)
                    loop.fail(consumer + " is stopped, although it should have its position: " + position.getStopped());
                var unused = reset(consumer);
                return consumer + " is stopped";
            }
            for (var held : position.getHeldList()) {
                var event = new Delivered(consumer, held.getEntity(), held.getRevision());
                if (held.getReason() == HoldReason.CODE_DIFFERS) resolve(event, held.getFailure());
                // Whether the consumer needs them, the invariants show.
                if (held.getReason() == HoldReason.LACKING_EVENTS) resolve(event, Positions.Resolution.FORCE);
                unfinished = event + " is held: " + held.getFailure();
            }
            if (unfinished == null
                    && disk.timersOf(Disk.ownerOf(consumer, worker)).stream()
                            .anyMatch(timer -> timer.timeMillis() <= run.horizonMillis()))
                unfinished = consumer + " has a timer that is due";
        }
        return unfinished;
    }

    private void resolve(Delivered event, String failure) {
        if (!cluster.mayDiffer()) loop.fail(event + " is held although the code has not changed: " + failure);
        var resolution = loop.chance(75) || ProcessWorker.isNameOf(event.consumer(), Disk.typeOf(event.entity()))
                ? Positions.Resolution.FORCE
                : Positions.Resolution.SKIP;
        loop.trace(() -> "the operator resolves " + event + " with " + resolution);
        cluster.checks().onResolved(event, resolution);
        resolve(event, resolution);
    }

    private void resolve(Delivered event, Positions.Resolution resolution) {
        var unused = insist(() -> positions.resolve(event.consumer(), event.entity(), event.revision(), resolution));
    }

    /** Repeats a request until it succeeds. */
    private CompletableFuture<Boolean> insist(Supplier<CompletableFuture<?>> request) {
        requests++;
        return request.get().handle((result, failure) -> failure).thenCompose(failure -> {
            requests--;
            cluster.alertAll();
            if (failure == null) return CompletableFuture.completedFuture(true);
            if (!failure.toString().contains(Network.Fault.PREFIX))
                loop.fail("a request of the operator has failed: " + failure);
            return insist(request);
        });
    }
}
