package dev.parvi.testkit.simulation;

import dev.parvi.core.positions.Positions;
import dev.parvi.core.positions.Withheld;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Does what the manual asks of an operator, after a while and through the same unreliable network. Checks that nothing else needs one. */
final class Operator {
    private final Run run;
    private final Cluster cluster;
    private final EventLoop loop;
    private final Disk disk;
    private final SimulatedNode console;
    private final Positions positions;

    /** For each consumer that must wait for a reset, the entities whose events it must not receive until then. */
    private final Map<String, Predicate<String>> barred = new HashMap<>();

    private int requests;

    Operator(Run run, Cluster cluster) {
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

    /** Marks the types of the entities on the disk as imported, as an import does before nodes start. */
    void afterImport(Runnable then) {
        var types = disk.entities().stream().map(Disk::typeOf).distinct().toList();
        for (var consumer : cluster.consumers())
            if (types.contains(consumer.type().name())) barred.put(consumer.name(), entity -> true);
        var marks = types.stream().map(type -> insist(() -> Positions.beforeImport(console.store(), type)));
        var unused = CompletableFuture.allOf(marks.toArray(CompletableFuture<?>[]::new))
                .thenRun(() -> loop.after(0, then));
    }

    /** A position in a restored database is still good for its held events, and if it is at the beginning. */
    void afterRestore() {
        for (var consumer : cluster.consumers()) {
            var stored = IntStream.range(0, run.workers())
                    .mapToObj(worker -> disk.position(consumer.name(), worker))
                    .toList();
            barred.put(consumer.name(), entity -> {
                var position = stored.get(cluster.workerOf(entity));
                return !position.getCursor().isEmpty()
                        && position.getHeldList().stream()
                                .noneMatch(held -> held.getEntity().equals(entity));
            });
        }
    }

    void onDelivery(Delivered event) {
        var isBarred = barred.get(event.consumer());
        if (isBarred != null && isBarred.test(event.entity()))
            loop.fail(event + " was delivered after a restore, although no operator has reset the consumer");
    }

    void reset(String consumer) {
        loop.trace(() -> "the operator resets " + consumer + " to the first event");
        barred.remove(consumer);
        var unused = insist(() -> positions.reset(consumer, false));
    }

    /** Resets stopped consumers, and resolves deliveries that differ. Returns something that is not at rest, or null. */
    @Nullable
    String inspect() {
        if (requests > 0) return "a request of the operator has not ended";
        String unfinished = null;
        for (var consumer : cluster.running())
            for (var worker = 0; worker < run.workers(); worker++) {
                var position = disk.position(consumer, worker);
                if (!position.getStopped().isEmpty()) {
                    if (!run.isRestored())
                        loop.fail(consumer + " is stopped without a restore: " + position.getStopped());
                    reset(consumer);
                    return consumer + " is stopped";
                }
                for (var held : position.getHeldList()) {
                    var event = new Delivered(consumer, held.getEntity(), held.getRevision());
                    if (Withheld.isDifference(held.getFailure())) resolve(event, held.getFailure());
                    unfinished = event + " is held: " + held.getFailure();
                }
                if (unfinished == null
                        && !disk.timers(Disk.ownerOf(consumer, worker))
                                .due(run.horizonMillis(), 1)
                                .isEmpty()) unfinished = consumer + " has a timer that is due";
            }
        return unfinished;
    }

    private void resolve(Delivered event, String failure) {
        if (!run.isUpdated()) loop.fail(event + " is held although the code has not changed: " + failure);
        var resolution = loop.chance(75) ? Positions.Resolution.FORCE : Positions.Resolution.SKIP;
        loop.trace(() -> "the operator resolves " + event + " with " + resolution);
        cluster.checks().onResolved(event, resolution);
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
