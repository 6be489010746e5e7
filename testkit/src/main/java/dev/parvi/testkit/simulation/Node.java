package dev.parvi.testkit.simulation;

import dev.parvi.entity.EventConsumer;
import dev.parvi.entity.delivery.DeliveryStore;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** One process, with its clock, its release and its copies of entities. */
final class Node {
    private final String name;
    private final EventLoop loop;
    private final Cluster cluster;
    private final List<EventConsumer<?>> consumers;
    private final DeliveryStore store;
    private final DeliveryStore entityStore;
    private final Map<String, EntityCopy> entities = new HashMap<>();
    private long pausedUntil;
    private long clockError;
    private long clockErrorMax;
    private boolean hasCrashed;

    Node(String name, Cluster cluster, List<EventConsumer<?>> consumers) {
        this.name = name;
        this.loop = cluster.loop();
        this.cluster = cluster;
        this.consumers = consumers;
        var connection = new StoreConnection(this, cluster);
        this.store = cluster.application().workerStores().apply(connection);
        this.entityStore = cluster.application().entityStores().apply(connection);
    }

    /** Runs a task on this node: after its pause, and never after its crash. */
    void after(long delay, Runnable task) {
        loop.after(delay, () -> {
            if (hasCrashed) return;
            if (loop.now() < pausedUntil) after(pausedUntil - loop.now() + loop.below(20), task);
            else task.run();
        });
    }

    void receive(EntityCopy.Pending pending) {
        var command = pending.command();
        entities.computeIfAbsent(command.entity(), first -> new EntityCopy(this, cluster, command))
                .receive(pending);
    }

    void onStopped(EntityCopy copy) {
        entities.remove(copy.entity());
    }

    void pause(long millis) {
        loop.trace(() -> this + " pauses for " + millis + " ms");
        pausedUntil = Math.max(pausedUntil, loop.now() + millis);
    }

    void crash() {
        hasCrashed = true;
    }

    boolean hasCrashed() {
        return hasCrashed;
    }

    void setClockError(long millis) {
        if (millis != clockError) loop.trace(() -> "the clock of " + this + " is now wrong by " + millis + " ms");
        clockError = millis;
        clockErrorMax = Math.max(clockErrorMax, millis);
    }

    /** Returns the time on this node's clock. */
    long millis() {
        return EventLoop.START_MILLIS + loop.now() + clockError;
    }

    /** Returns a time of the loop before which this node's clock has never shown these milliseconds. */
    long earliestTimeOf(long millis) {
        return millis - EventLoop.START_MILLIS - clockErrorMax;
    }

    List<EventConsumer<?>> consumers() {
        return consumers;
    }

    DeliveryStore store() {
        return store;
    }

    DeliveryStore entityStore() {
        return entityStore;
    }

    @Override
    public String toString() {
        return name;
    }
}
