package dev.parvi.kafka;

import com.typesafe.config.Config;
import dev.parvi.entity.Entity;
import dev.parvi.http.HttpSettings;
import dev.parvi.runtime.Connector;
import java.util.List;
import java.util.Optional;

/** Connects a node to Kafka if its settings name a topic. Loads no class of Kafka otherwise. */
public final class KafkaConnector implements Connector {
    @Override
    public Optional<Connection> of(Config config, HttpSettings http, List<Entity<?, ?>> entities) {
        var settings = KafkaSettings.from(config);
        return settings.isUsed() ? Optional.of(new KafkaConnection(settings, http, entities)) : Optional.empty();
    }
}
