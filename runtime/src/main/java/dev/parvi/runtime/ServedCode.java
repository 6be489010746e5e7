package dev.parvi.runtime;

import com.typesafe.config.Config;
import dev.parvi.core.alarms.AlarmWorker;
import dev.parvi.core.positions.DeliveryStore;
import dev.parvi.entity.Entity;
import dev.parvi.entity.EntityType;
import dev.parvi.entity.EventConsumer;
import dev.parvi.http.exchange.HttpSettings;
import dev.parvi.protobuf.schema.Retention;
import dev.parvi.runtime.code.Connectors;
import dev.parvi.runtime.code.UserCode;
import dev.parvi.runtime.config.NodeSettings;
import dev.parvi.runtime.consumers.Consumers;
import dev.parvi.runtime.health.Probe;
import dev.parvi.runtime.outputs.Webhooks;
import dev.parvi.sharding.ReleaseNumbers;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * The code that a node runs for its user.
 *
 * @param consumers the consumers of the user, of alarms and of connectors
 * @param shortened by type, the retention that a test wants in place of the declared one
 */
record ServedCode(
        List<Entity<?, ?>> entities,
        Connectors connectors,
        List<EventConsumer<?>> consumers,
        Map<String, Retention> shortened) {
    static ServedCode of(UserCode code, Config config, HttpSettings http) {
        var connectors = Connectors.of(config, http, code, new Webhooks());
        return new ServedCode(
                code.entities(),
                connectors,
                NodeSettings.reading(
                        () -> connectors.with(AlarmWorker.addedTo(code.consumers(), typesOf(code.entities())))),
                NodeSettings.shortenedKeep(config, typesOf(code.entities())));
    }

    static List<EntityType<?, ?>> typesOf(List<Entity<?, ?>> entities) {
        return entities.stream().<EntityType<?, ?>>map(Entity::type).toList();
    }

    List<EntityType<?, ?>> types() {
        return typesOf(entities);
    }

    List<String> typeNames() {
        return types().stream().map(EntityType::name).toList();
    }

    /** Returns the entities together with the one that the readiness check calls. */
    List<Entity<?, ?>> entitiesWithProbe() {
        var all = new ArrayList<>(entities);
        all.add(new Probe());
        return all;
    }

    /** Returns the cluster roles by which the node announces its release, indexes, retention and consumers. */
    List<String> roles(NodeSettings settings) {
        var roles = new ArrayList<>(IndexBuilder.roles(entities));
        roles.addAll(RetentionTask.roles(types()));
        roles.addAll(ReleaseNumbers.roles());
        if (settings.consumerWorkers() > DeliveryStore.WORKERS) roles.add(Consumers.DIVISION_ROLE);
        if (settings.runsConsumers()) roles.addAll(Consumers.roles(consumers, types()));
        return roles;
    }
}
