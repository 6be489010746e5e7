package dev.parvi.persistence.cassandra.connection;

import com.datastax.oss.driver.api.core.CqlIdentifier;
import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.context.DriverContext;
import com.datastax.oss.driver.api.core.cql.PrepareRequest;
import com.datastax.oss.driver.api.core.loadbalancing.NodeDistance;
import com.datastax.oss.driver.api.core.metadata.Metadata;
import com.datastax.oss.driver.api.core.metadata.Node;
import com.datastax.oss.driver.api.core.metrics.Metrics;
import com.datastax.oss.driver.api.core.session.Request;
import com.datastax.oss.driver.api.core.type.reflect.GenericType;
import dev.parvi.persistence.UnusableStore;
import dev.parvi.tasks.BackgroundTask;
import dev.parvi.tasks.Daemons;
import dev.parvi.tasks.TaskFailure;
import java.time.Duration;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replaces the driver's session when that cannot connect any more. The driver resolves its contact points, and reads the password and the
 * truststore, only once.
 *
 * <p>So when a node has lost all servers, a new session looks up the host names of the store's URL again. The new session is used only if it has
 * a server in common with the old session, because the names could now lead to another ring or datacenter.
 */
final class ReopeningSession implements CqlSession {
    private static final Logger LOG = LoggerFactory.getLogger("dev.parvi.persistence.cassandra.ReopeningSession");
    private static final Duration PERIOD = Duration.ofSeconds(5);

    private final Supplier<CqlSession> connect;
    private final Supplier<?> secrets;
    private final ScheduledExecutorService timer =
            Executors.newSingleThreadScheduledExecutor(Daemons.named("parvi-store-connection"));

    /** A session prepares a statement on a restarted server only while its own copy of that statement is referenced. */
    private final Map<PrepareRequest, Object> prepared = new ConcurrentHashMap<>();

    private volatile CqlSession current;
    private Object usedSecrets;

    /** @param secrets returns a value that changes with the files that a new session would read */
    ReopeningSession(Supplier<CqlSession> connect, Supplier<?> secrets) {
        this.connect = connect;
        this.secrets = secrets;
        this.usedSecrets = secrets.get();
        this.current = connect.get();
        var task = BackgroundTask.occasional("store-connection").until(timer::isShutdown);
        var unused = timer.scheduleWithFixedDelay(
                () -> task.attempt(this::reopenIfLost), PERIOD.toMillis(), PERIOD.toMillis(), TimeUnit.MILLISECONDS);
    }

    private void reopenIfLost() {
        if (servers(current).allMatch(ReopeningSession::isConnected)) return;
        var now = secrets.get();
        if (now.equals(usedSecrets) && servers(current).anyMatch(ReopeningSession::isConnected)) return;
        try {
            replaceBy(connect.get());
            usedSecrets = now;
        } catch (UnusableStore failure) {
            throw new TaskFailure(String.valueOf(failure.getMessage()));
        }
    }

    private void replaceBy(CqlSession next) {
        var obsolete = next;
        try {
            if (Collections.disjoint(
                    servers(next).map(Node::getHostId).toList(),
                    servers(current).map(Node::getHostId).toList()))
                throw new TaskFailure(
                        "the address of the store leads to another ring or datacenter, with none of the earlier servers: correct it, or restart the node");
            var copies = prepared.keySet().stream().collect(Collectors.toMap(request -> request, next::prepare));
            synchronized (this) {
                if (timer.isShutdown()) return;
                prepared.putAll(copies);
                obsolete = current;
                current = next;
            }
            LOG.info(
                    "Connected to Cassandra again, at {}",
                    servers(next).map(Node::getEndPoint).toList());
        } finally {
            obsolete.closeAsync();
        }
    }

    private static Stream<Node> servers(CqlSession session) {
        return session.getMetadata().getNodes().values().stream()
                .filter(server -> server.getDistance() != NodeDistance.IGNORED);
    }

    private static boolean isConnected(Node server) {
        return server.getOpenConnections() > 0;
    }

    @Override
    public <Q extends Request, R> @Nullable R execute(Q request, GenericType<R> type) {
        var result = current.execute(request, type);
        if (request instanceof PrepareRequest statement && result != null) prepared.put(statement, result);
        return result;
    }

    @Override
    public synchronized CompletionStage<Void> closeAsync() {
        timer.shutdown();
        return current.closeAsync();
    }

    @Override
    public synchronized CompletionStage<Void> forceCloseAsync() {
        timer.shutdown();
        return current.forceCloseAsync();
    }

    @Override
    public CompletionStage<Void> closeFuture() {
        return current.closeFuture();
    }

    @Override
    public String getName() {
        return current.getName();
    }

    @Override
    public Metadata getMetadata() {
        return current.getMetadata();
    }

    @Override
    public boolean isSchemaMetadataEnabled() {
        return current.isSchemaMetadataEnabled();
    }

    @Override
    public CompletionStage<Metadata> setSchemaMetadataEnabled(@Nullable Boolean isEnabled) {
        return current.setSchemaMetadataEnabled(isEnabled);
    }

    @Override
    public CompletionStage<Metadata> refreshSchemaAsync() {
        return current.refreshSchemaAsync();
    }

    @Override
    public CompletionStage<Boolean> checkSchemaAgreementAsync() {
        return current.checkSchemaAgreementAsync();
    }

    @Override
    public DriverContext getContext() {
        return current.getContext();
    }

    @Override
    public Optional<CqlIdentifier> getKeyspace() {
        return current.getKeyspace();
    }

    @Override
    public Optional<Metrics> getMetrics() {
        return current.getMetrics();
    }
}
