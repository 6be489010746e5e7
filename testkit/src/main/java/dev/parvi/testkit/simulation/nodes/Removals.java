package dev.parvi.testkit.simulation.nodes;

import dev.parvi.core.removal.RetentionPass;
import dev.parvi.entity.EntityType;
import dev.parvi.entity.OwnEvents;
import dev.parvi.entity.util.Futures;
import dev.parvi.testkit.simulation.application.Application;
import dev.parvi.testkit.simulation.loop.EventLoop;
import dev.parvi.testkit.simulation.loop.Network;
import dev.parvi.testkit.simulation.store.Disk;
import java.time.Duration;
import java.time.Instant;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Runs the passes that remove old data. Each step is on any node, so steps overlap when one pauses, as they do on two nodes that both lead. */
public final class Removals {
    /** A run is too short for longer times, so it does not wait for them. */
    private static final Duration AWAITED_MAX = Duration.ofMinutes(1);

    private static final Duration DELAY_MAX = Duration.ofMinutes(3);
    private static final int PAUSE_MILLIS = 1_500;

    private Removals() {}

    static void start(Cluster cluster) {
        for (var type : cluster.application().types()) if (type.retention().window() != null) later(cluster, type);
    }

    /** Without faults, less happens, and steps become rarer. */
    private static void later(Cluster cluster, EntityType<?, ?> type) {
        var loop = cluster.loop();
        loop.after(1 + loop.below(PAUSE_MILLIS) + (cluster.network().isFaulty() ? 0 : loop.now() / 10), () -> {
            if (cluster.nodes().isEmpty()) return;
            var node = loop.oneOf(cluster.nodes());
            node.after(0, () -> step(cluster, node, type));
            later(cluster, type);
        });
    }

    private static void step(Cluster cluster, SimulatedNode node, EntityType<?, ?> type) {
        if (!node.hasStarted()) return;
        var pass = RetentionPass.of(new RetentionPass.Setting(
                        node.store(),
                        command -> cluster.send(node, command),
                        type,
                        cluster.application().retentionOf(type.name()),
                        () -> Instant.ofEpochMilli(node.millis())))
                .get(0);
        var unused = Futures.repeat(pass::step).whenComplete((done, failure) -> {
            if (failure != null && !failure.toString().contains(Network.Fault.PREFIX))
                cluster.loop().fail("the removal of old data has failed: " + failure);
        });
    }

    /** Returns how long a run goes on after its last fault, so that entities expire and their data is removed. */
    public static long awaitedMillis(Application application) {
        return application.entities().keySet().stream()
                .map(application::retentionOf)
                .flatMap(retention -> Stream.of(retention.keep(), retention.expireAfter()))
                .filter(time -> time != null && time.compareTo(AWAITED_MAX) <= 0)
                .mapToLong(time -> 2 * time.toMillis())
                .max()
                .orElse(0);
    }

    /** Returns an entity with events that should have been removed long ago, or null. */
    public static @Nullable String unfinished(Cluster cluster) {
        var disk = cluster.disk();
        for (var entity : disk.entities()) {
            var keep = cluster.application().retentionOf(Disk.typeOf(entity)).keep();
            if (keep == null || keep.compareTo(AWAITED_MAX) > 0 || disk.isDeleted(entity)) continue;
            var first = disk.history(entity).get((int) disk.erased(entity)).event();
            var age = EventLoop.START_MILLIS + cluster.loop().now() - first.getTimeMillis();
            if (!OwnEvents.isOwn(first) && age > keep.plus(DELAY_MAX).toMillis()) return entity + " has old events";
        }
        return null;
    }
}
