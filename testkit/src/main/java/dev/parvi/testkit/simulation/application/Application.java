package dev.parvi.testkit.simulation.application;

import dev.parvi.entity.Entity;
import dev.parvi.entity.EntityClient;
import dev.parvi.entity.EntityType;
import dev.parvi.entity.EventConsumer;
import dev.parvi.protobuf.schema.Retention;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/**
 * What is simulated.
 *
 * @param entities by the name of their type
 * @param nextRelease the consumers after an update; empty if there is none
 * @param horizon timers that are due later are not awaited
 */
public record Application(
        Map<String, Entity<?, ?>> entities,
        List<EventConsumer<?>> consumers,
        List<EventConsumer<?>> nextRelease,
        Consumer<EntityClient> setUp,
        BiConsumer<EntityClient, RandomGenerator> clients,
        Consumer<SimulatedRun> invariant,
        Duration horizon,
        Surroundings surroundings) {
    public List<EntityType<?, ?>> types() {
        return entities.values().stream().<EntityType<?, ?>>map(Entity::type).toList();
    }

    public Retention retentionOf(String type) {
        return surroundings.shortened().getOrDefault(type, entity(type).type().retention());
    }

    public Entity<?, ?> entity(String type) {
        var entity = entities.get(type);
        if (entity == null) throw new IllegalArgumentException("the simulation has no entity of the type " + type);
        return entity;
    }

    public static List<String> consumerNames(String entityType, Collection<EventConsumer<?>> consumers) {
        return consumers.stream()
                .filter(consumer -> consumer.type().name().equals(entityType))
                .map(EventConsumer::name)
                .toList();
    }
}
