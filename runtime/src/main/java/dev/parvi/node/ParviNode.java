package dev.parvi.node;

import dev.parvi.entity.Entity;
import dev.parvi.entity.EntityClient;
import dev.parvi.entity.EventConsumer;
import dev.parvi.runtime.Node;
import dev.parvi.runtime.code.UserCode;
import dev.parvi.runtime.config.LayeredSettings;
import dev.parvi.runtime.config.StartFailure;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * A node inside an application.
 *
 * <pre>{@code
 * try (var node = ParviNode.builder().entity(new Item()).consumer(new Audit(jdbc)).start()) {
 *     ItemClient.of(node.client()).receive("shoe", request).join();
 * }
 * }</pre>
 *
 * <p>Without settings, the node keeps its data in the folder {@code data}, and listens only for other nodes, on two free ports of the loopback
 * address. Set {@code parvi.http.port} to serve entities over HTTP, and {@code parvi.node.management.port} for the console, the management
 * routes and a cluster of several machines. All methods are thread-safe.
 *
 * <p>A node shares the JVM with the application, which has these consequences:
 *
 * <ul>
 *   <li>Kamon, the metrics library, is global to the JVM. If the application uses Kamon itself, the first node replaces its Kamon configuration.
 *   <li>The management port has no time limit for slow clients, unless the application sets the system properties
 *       {@code sun.net.httpserver.maxReqTime} and {@code sun.net.httpserver.maxRspTime}.
 *   <li>If nodes share a SQLite file, a frozen node can block the writes of all others. So if writes are blocked, and this node still runs after its
 *       removal from the cluster, another node may kill this JVM.
 * </ul>
 */
public final class ParviNode implements AutoCloseable {
    private final Node node;
    private final EntityClient client;

    private ParviNode(Node node) {
        this.node = node;
        this.client = node.client();
    }

    public static Builder builder() {
        return new Builder();
    }

    /**
     * Returns the client for the entities of the whole cluster, for generated clients: {@code ItemClient.of(node.client())}.
     *
     * <p>It validates ids, keys and requests like the HTTP server, and repeats a command with the same key while its entity moves or the node is
     * overloaded. The application is trusted: no access rules apply, and replies contain private fields. Futures complete on threads of their
     * own, so callbacks may block. After a drain, each call ends at once with {@link dev.parvi.entity.NotServing}.
     *
     * <p>Parvi may repeat the method of an entity, consumer, process or Kafka handler. There, this client throws an {@link IllegalStateException}
     * instead of sending a command. It still sends queries, commands with a key from {@code withKey}, and the commands of a step. A step may run
     * again too, so pass its key to {@code withKey}. The check does not reach other threads to which the method passes work.
     *
     * <p>A generated method such as {@code getUntil} fails with a {@code TimeoutException} after the time that was set with {@code within}.
     */
    public EntityClient client() {
        return client;
    }

    /** Returns the health without waiting for anything. A drain or the end shows at once, entities that do not answer within seconds. */
    public Health health() {
        var notAlive = node.whyNotAlive();
        var notReady = notAlive.or(node::whyNotReady);
        return new Health(notAlive.isEmpty(), notReady.isEmpty(), notReady.orElse(""));
    }

    /**
     * Returns a future that completes when the node has ended and released its ports and its store. It completes normally after {@link #close}
     * or {@code POST /drain}. It fails with a {@link NodeException} after any other end, such as the removal from the cluster. A node never
     * starts again: start a new one, or end the application.
     */
    public CompletableFuture<Void> ended() {
        var ended = new CompletableFuture<Void>();
        var reason = node.ended();
        // A callback may block, for example in System.exit, and must not delay another thread that waits in close.
        Executor thread = reason.isDone() ? Runnable::run : work -> new Thread(work, "parvi-ended").start();
        var unused = reason.thenAcceptAsync(
                found -> found.ifPresentOrElse(
                        failure -> ended.completeExceptionally(new NodeException(failure)), () -> ended.complete(null)),
                thread);
        return ended;
    }

    /** Returns the URL at which the node serves entities over HTTP, if the settings open this port. */
    public Optional<URI> httpUrl() {
        return node.servesClients() ? Optional.of(URI.create(node.clientUrl())) : Optional.empty();
    }

    /** Returns the URL of the console and the management routes, if the settings open them. */
    public Optional<URI> managementUrl() {
        return node.servesOperators() ? Optional.of(URI.create(node.managementUrl())) : Optional.empty();
    }

    /**
     * Returns all series, which are at most {@code parvi.metrics.interval} old. Series appear as they are first used, and none before the first
     * interval has ended. Nodes in one JVM share their metrics.
     */
    public List<Metric> metrics() {
        return Metric.parse(prometheusText());
    }

    /** Returns the {@link #metrics} in Prometheus' text format. */
    public String prometheusText() {
        return node.metrics();
    }

    /**
     * Drains the node and waits until it has ended: consumers stop, calls in progress finish, and entities move to other nodes. Waits for 90
     * seconds at most. Repeated calls have no effect. The instances that the builder got are not closed; close them afterwards.
     */
    @Override
    public void close() {
        node.close();
    }

    /**
     * Collects the code and the settings of a node. Not thread-safe. It may start several nodes.
     *
     * <p>Its methods throw a {@link NullPointerException} for a null entity, consumer, handler, file or value. Settings, files and types are
     * checked only by {@link #start}.
     */
    public static final class Builder {
        private final List<Entity<?, ?>> entities = new ArrayList<>();
        private final List<EventConsumer<?>> consumers = new ArrayList<>();
        private final Map<String, Object> handlers = new LinkedHashMap<>();
        private final Map<String, Object> settings = new LinkedHashMap<>();
        private final List<Path> files = new ArrayList<>();
        private Map<String, String> environment = Map.of();

        private Builder() {}

        /** Adds an entity type. The node runs only the entities and consumers that it gets here; it does not search the class path. */
        public Builder entity(Entity<?, ?> entity) {
            entities.add(Objects.requireNonNull(entity, "entity"));
            return this;
        }

        /** Adds a consumer of one of the entity types. */
        public Builder consumer(EventConsumer<?> consumer) {
            consumers.add(Objects.requireNonNull(consumer, "consumer"));
            return this;
        }

        /**
         * Adds a {@code RecordHandler} for the topics in {@code parvi.kafka.in} whose {@code handler} names its class or a superclass.
         *
         * @throws IllegalArgumentException if a handler of the same class was already added
         */
        public Builder handler(Object handler) {
            return handler(handler.getClass().getName(), handler);
        }

        /**
         * Adds a {@code RecordHandler}, which may be a lambda, for the topics in {@code parvi.kafka.in} whose {@code handler} is this name.
         *
         * @throws IllegalArgumentException if a handler already has this name
         */
        public Builder handler(String name, Object handler) {
            if (handlers.putIfAbsent(name, Objects.requireNonNull(handler, "handler")) != null)
                throw new IllegalArgumentException("Two handlers are called " + name);
            return this;
        }

        /**
         * Sets a key, such as {@code parvi.persistence.store}. It overrides variables, files and earlier calls.
         *
         * @param value text as after {@code --set}, or a number, a boolean, a {@code Duration}, a {@code Path}, a {@code URI}, or a list or map
         *     of these
         */
        public Builder setting(String key, Object value) {
            Objects.requireNonNull(value, () -> "the value of " + key);
            if (value instanceof Map<?, ?> nested) nested.forEach((name, each) -> setting(key + "." + name, each));
            else settings.put(key, value);
            return this;
        }

        /** Calls {@link #setting} for each entry. */
        public Builder settings(Map<String, ?> values) {
            values.forEach(this::setting);
            return this;
        }

        /** Adds a file with settings in HOCON, JSON or properties, like {@code --config}. The first file wins. */
        public Builder settingsFile(Path file) {
            files.add(Objects.requireNonNull(file, "file"));
            return this;
        }

        /** Reads variables such as {@code PARVI_NODE_HOST} from this map, usually {@code System.getenv()}. They override files. A mistyped one is logged. */
        public Builder environment(Map<String, String> variables) {
            environment = Map.copyOf(variables);
            return this;
        }

        /**
         * Starts a node, and waits until it is a member of its cluster and entities answer.
         *
         * @throws NodeException if a setting is wrong, a port or the store cannot be used, or the start makes no progress for {@code
         *     parvi.node.formation.give-up-after}. It has then released everything
         */
        public ParviNode start() {
            try {
                var layers = LayeredSettings.embedded(environment, files, settings);
                return new ParviNode(Node.embed(layers, UserCode.of(layers, entities, consumers, handlers)));
            } catch (StartFailure failure) {
                throw new NodeException(failure);
            } catch (RuntimeException unexpected) {
                throw new NodeException(unexpected);
            }
        }
    }
}
