package dev.parvi.runtime.code;

import com.typesafe.config.Config;
import dev.parvi.core.schema.ConsumerCheck;
import dev.parvi.entity.EntityClient;
import dev.parvi.entity.EventConsumer;
import dev.parvi.http.exchange.HttpSettings;
import dev.parvi.persistence.EventStore;
import dev.parvi.protobuf.DeclaredConsumer;
import dev.parvi.protobuf.Risk;
import dev.parvi.protobuf.StoreRole;
import dev.parvi.protobuf.Topics;
import dev.parvi.runtime.config.NodeSettings;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.ServiceLoader;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** The connections of a node to other systems, which exist only for the systems that its settings name. */
public final class Connectors {
    private final List<Connector.Connection> all;

    private Connectors(List<Connector.Connection> all) {
        this.all = all;
    }

    /** Reads the settings of this connector and of those on the class path. Throws {@link dev.parvi.runtime.config.StartFailure} that names a wrong one. */
    public static Connectors of(Config config, HttpSettings http, UserCode code, Connector builtIn) {
        return NodeSettings.reading(() -> new Connectors(Stream.concat(Stream.of(builtIn), connectors())
                .flatMap(each -> each.of(config, http, code.entities(), code.handlers()).stream())
                .toList()));
    }

    /** Returns the classes of the user that the settings of all connectors name. */
    static List<Connector.Handler> handlers(Config config) {
        return NodeSettings.reading(() ->
                connectors().flatMap(each -> each.handlers(config).stream()).toList());
    }

    private static Stream<Connector> connectors() {
        return ServiceLoader.load(Connector.class, Connector.class.getClassLoader()).stream()
                .map(ServiceLoader.Provider::get);
    }

    /**
     * Returns these consumers and those of the connections.
     *
     * @throws IllegalArgumentException if two of them have the same name
     */
    public List<EventConsumer<?>> with(List<EventConsumer<?>> consumers) {
        var together = new ArrayList<>(consumers);
        all.forEach(each -> together.addAll(each.consumers()));
        var names = new HashSet<String>();
        for (var consumer : together)
            if (!names.add(consumer.name()))
                throw new IllegalArgumentException("Two consumers are called \"" + consumer.name() + "\"");
        return together;
    }

    /** Describes the result of {@link #with} for the catalog of the store. */
    List<DeclaredConsumer> describe(List<EventConsumer<?>> consumers) {
        var configured = all.stream()
                .flatMap(each -> each.consumers().stream())
                .map(EventConsumer::name)
                .toList();
        return consumers.stream()
                .map(consumer -> ConsumerCheck.describe(consumer, configured.contains(consumer.name())))
                .toList();
    }

    /** Passes the consumers in the catalog of the store to the connections. */
    void onRecorded(Collection<DeclaredConsumer> consumers) {
        for (var consumer : consumers)
            for (var each : all) each.publishAs(consumer.getName(), consumer.getPublishedNamesList());
    }

    public Topics topics() {
        var together = Topics.newBuilder();
        all.forEach(each -> together.mergeFrom(each.topics()));
        return together.build();
    }

    public List<Risk> risks(EventStore store) {
        return all.stream().flatMap(each -> each.risks(store).stream()).toList();
    }

    public void start(EntityClient entities, String cluster, EventStore store, StoreRole role) {
        all.forEach(each -> each.start(entities, cluster, store, role));
    }

    /**
     * Receives no more commands, and disconnects when the consumers have ended.
     *
     * @param consumers completes when the consumers have ended
     */
    public CompletableFuture<Void> stop(CompletableFuture<Void> consumers) {
        var ended = Stream.concat(Stream.of(consumers), all.stream().map(Connector.Connection::stop));
        return CompletableFuture.allOf(ended.toArray(CompletableFuture<?>[]::new))
                .whenComplete((done, failure) -> all.forEach(Connector.Connection::close));
    }
}
