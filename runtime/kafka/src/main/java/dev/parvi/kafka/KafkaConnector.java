package dev.parvi.kafka;

import com.typesafe.config.Config;
import dev.parvi.entity.Entity;
import dev.parvi.http.exchange.HttpSettings;
import dev.parvi.runtime.code.Connector;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Connects a node to Kafka if its settings name a topic. Loads no class of Kafka otherwise. */
public final class KafkaConnector implements Connector {
    @Override
    public List<Handler> handlers(Config config) {
        return KafkaSettings.from(config).in().stream()
                .filter(in -> !in.handler().isEmpty())
                .map(in -> new Handler(in.at() + ".handler", in.handler(), RecordHandler.class))
                .toList();
    }

    @Override
    public Optional<Connection> of(
            Config config, HttpSettings http, List<Entity<?, ?>> entities, Map<String, Object> handlers) {
        var settings = KafkaSettings.from(config);
        if (settings.isUsed()) CodecFolder.choose(KafkaSettings.dataFolder(config));
        return settings.isUsed()
                ? Optional.of(new KafkaConnection(settings, http, entities, handlers))
                : Optional.empty();
    }
}
