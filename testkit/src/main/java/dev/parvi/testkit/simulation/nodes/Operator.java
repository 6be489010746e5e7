package dev.parvi.testkit.simulation.nodes;

import dev.parvi.core.alarms.AlarmWorker;
import dev.parvi.core.outcomes.RetryPolicy;
import dev.parvi.core.positions.Positions;
import dev.parvi.core.positions.Workers;
import dev.parvi.core.process.ProcessWorker;
import dev.parvi.core.process.StoredCalls;
import dev.parvi.core.removal.Purger;
import dev.parvi.entity.CommandOutcome;
import dev.parvi.entity.util.EntityName;
import dev.parvi.entity.util.Futures;
import dev.parvi.process.journal.Calls;
import dev.parvi.protobuf.HeldEntity;
import dev.parvi.protobuf.HoldReason;
import dev.parvi.protobuf.schema.ProcessService;
import dev.parvi.testkit.simulation.application.ProcessConsole;
import dev.parvi.testkit.simulation.checks.Delivered;
import dev.parvi.testkit.simulation.loop.EventLoop;
import dev.parvi.testkit.simulation.loop.Network;
import dev.parvi.testkit.simulation.store.Disk;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Does what the manual asks of an operator, after a while and through the same unreliable network. Checks that nothing else needs one. */
public final class Operator implements ProcessConsole {
    private final ClusterHost run;
    private final Cluster cluster;
    private final EventLoop loop;
    private final Disk disk;
    private final SimulatedNode console;
    private final Positions positions;

    /** For each consumer that must wait for a reset, the entities whose events it must not receive until then. */
    private final Map<String, Predicate<String>> barred = new HashMap<>();

    private final Set<Delivered> forced = new HashSet<>();
    private int requests;
    private Predicate<String> mayStop = consumer -> false;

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
        // A rollback can bring back a consumer that was removed when the store was copied.
        var removed = new ArrayList<>(run.application().consumers());
        removed.removeAll(cluster.lastingConsumers());
        mayStop = name -> resumption != Resumption.POSITIONS
                || removed.stream().anyMatch(consumer -> consumer.name().equals(name));
        var imported = disk.entities().stream().map(Disk::typeOf).toList();
        for (var consumer : cluster.lastingConsumers()) {
            var stored = Workers.quarters().stream()
                    .map(worker -> disk.position(consumer.name(), worker))
                    .toList();
            if (resumption == Resumption.IMPORTED
                    && imported.contains(consumer.type().name())) barred.put(consumer.name(), entity -> true);
            else if (resumption == Resumption.LOST_CURSORS && !AlarmWorker.is(consumer))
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
                if (!mayStop.test(consumer))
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
            if (AlarmWorker.isNameOf(consumer, running.type())
                    && !position.getAlarms().getIsComplete()) unfinished = consumer + " has not completed its pass";
            if (unfinished == null
                    && disk.timersOf(Disk.ownerOf(consumer, worker)).stream()
                            .anyMatch(timer -> timer.timeMillis() <= run.horizonMillis()))
                unfinished = consumer + " has a timer that is due";
        }
        return unfinished;
    }

    private void resolve(Delivered event, String failure) {
        var isProcess = ProcessWorker.isNameOf(event.consumer(), Disk.typeOf(event.entity()));
        if (isProcess && run.application().surroundings().processOperator().isPresent()) return;
        if (!cluster.mayDiffer()) loop.fail(event + " is held although the code has not changed: " + failure);
        var resolution = loop.chance(75) || isProcess ? Positions.Resolution.FORCE : Positions.Resolution.SKIP;
        loop.trace(() -> "the operator resolves " + event + " with " + resolution);
        cluster.checks().onResolved(event, resolution);
        // Forced code begins no effect after a cancellation, so it may never get to its compensations.
        if (isProcess && !forced.add(event) && isCancelled(event.entity())) send(Action.ABANDON, event.entity());
        else resolve(event, resolution);
    }

    private boolean isCancelled(String process) {
        return disk.history(process).stream()
                .anyMatch(entry -> StoredCalls.eventIn(entry).hasCancelRequested());
    }

    @Override
    public List<String> heldProcesses() {
        return cluster.running().stream()
                .flatMap(worker -> disk.position(worker.name(), worker.number()).getHeldList().stream()
                        .filter(held -> held.getAttempts() > 0)
                        .map(HeldEntity::getEntity)
                        .filter(entity -> ProcessWorker.isNameOf(worker.name(), Disk.typeOf(entity))))
                .toList();
    }

    @Override
    public void send(Action action, String process) {
        loop.trace(() -> "the operator sends " + action + " for " + process);
        var resolution = action == Action.FORCE ? Positions.Resolution.FORCE : Positions.Resolution.RETRY;
        Supplier<CompletableFuture<Boolean>> resolve = () ->
                insist(() -> positions.resolve(ProcessWorker.nameOf(Disk.typeOf(process)), process, 0, resolution));
        var unused = switch (action) {
            case CANCEL -> ask(process, ProcessService.CANCEL).thenCompose(answer -> resolve.get());
            case ABANDON -> ask(process, ".Abandon").thenCompose(answer -> resolve.get());
            case RETRY, FORCE -> resolve.get().thenCompose(done -> ask(process, ".Retry"));
        };
    }

    private CompletableFuture<CommandOutcome> ask(String process, String rpc) {
        var name = EntityName.parse(process);
        var type = run.application().entity(name.type()).type();
        var command = Calls.own(
                type, name.id(), rpc, Objects.requireNonNull(type.method(rpc)).request());
        return cluster.send(
                console,
                command.withDeadline(Instant.ofEpochMilli(console.millis()).plus(RetryPolicy.ATTEMPT_MAX)));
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
