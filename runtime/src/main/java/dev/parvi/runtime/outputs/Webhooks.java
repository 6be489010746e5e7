package dev.parvi.runtime.outputs;

import com.typesafe.config.Config;
import dev.parvi.entity.Entity;
import dev.parvi.entity.EntityClient;
import dev.parvi.entity.EntityType;
import dev.parvi.entity.EventConsumer;
import dev.parvi.http.ExternalMessages;
import dev.parvi.http.exchange.HttpSettings;
import dev.parvi.persistence.EventStore;
import dev.parvi.protobuf.StoreRole;
import dev.parvi.runtime.code.Connector;
import java.net.http.HttpClient;
import java.sql.Connection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Adds a consumer for each webhook of the settings. */
public final class Webhooks implements Connector {
    @Override
    public List<Handler> handlers(Config config) {
        return List.of();
    }

    @Override
    public Optional<Connection> of(
            Config config, HttpSettings http, List<Entity<?, ?>> entities, Map<String, Object> handlers) {
        var all = WebhookSettings.from(config);
        if (all.isEmpty()) return Optional.empty();
        var types = entities.stream().<EntityType<?, ?>>map(Entity::type).toList();
        var messages = new ExternalMessages(types, http);

        return Optional.of(new Senders(all.stream()
                .<WebhookSender<?>>map(each -> new WebhookSender<>(
                        ItemSettings.findType(types, each.entity(), each.at()), each, messages, client()))
                .toList()));
    }

    /**
     * Without an executor, the JDK passes each request through several threads, which halves the rate. With this one, the client's own thread handles the
     * responses. Each webhook has its own client, so that a slow handshake delays no other.
     */
    private static HttpClient client() {
        return HttpClient.newBuilder()
                // Some servers refuse the upgrade to HTTP/2 that the JDK would ask for.
                .version(HttpClient.Version.HTTP_1_1)
                .followRedirects(HttpClient.Redirect.NEVER)
                .executor(Runnable::run)
                .build();
    }

    private record Senders(List<WebhookSender<?>> all) implements Connection {
        @Override
        public List<EventConsumer<?>> consumers() {
            return List.copyOf(all);
        }

        @Override
        public void publishAs(String consumer, List<String> names) {
            for (var each : all) if (each.name().equals(consumer)) each.format().use(names);
        }

        @Override
        public void start(EntityClient entities, String cluster, EventStore store, StoreRole role) {}

        @Override
        public CompletableFuture<Void> stop() {
            return CompletableFuture.completedFuture(null);
        }

        @Override
        public void close() {}
    }
}
