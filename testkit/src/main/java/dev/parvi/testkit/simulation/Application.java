package dev.parvi.testkit.simulation;

import dev.parvi.core.ownership.Ownership;
import dev.parvi.core.positions.DeliveryStore;
import dev.parvi.entity.Entity;
import dev.parvi.entity.EntityClient;
import dev.parvi.entity.EventConsumer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;

/**
 * What is simulated.
 *
 * @param entities by the name of their type
 * @param nextRelease the consumers after an update; empty if there is none
 * @param horizon timers that are due later are not awaited
 * @param entityStores decorates the store of entities, for tests of the simulation itself
 * @param workerStores decorates that of workers and of the operator
 * @param ownerships decorates what permits entities to load and to answer
 * @param hasRoster false for nodes of an earlier release, whose answers may be outdated
 */
public record Application(
        Map<String, Entity<?, ?>> entities,
        List<EventConsumer<?>> consumers,
        List<EventConsumer<?>> nextRelease,
        Consumer<EntityClient> setUp,
        BiConsumer<EntityClient, RandomGenerator> clients,
        Consumer<SimulatedRun> invariant,
        Duration horizon,
        UnaryOperator<DeliveryStore> entityStores,
        UnaryOperator<DeliveryStore> workerStores,
        UnaryOperator<Ownership> ownerships,
        boolean hasRoster) {
    boolean hasRetention() {
        return entities.values().stream()
                .anyMatch(entity -> entity.type().retention().isDeclared());
    }

    Entity<?, ?> entity(String type) {
        var entity = entities.get(type);
        if (entity == null) throw new IllegalArgumentException("the simulation has no entity of the type " + type);
        return entity;
    }
}
