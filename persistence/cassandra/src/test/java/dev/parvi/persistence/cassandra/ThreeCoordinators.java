package dev.parvi.persistence.cassandra;

import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.cql.BatchStatement;
import com.datastax.oss.driver.api.core.metadata.Node;
import dev.parvi.persistence.EventStore;
import dev.parvi.persistence.cassandra.connection.CassandraSettings;
import dev.parvi.persistence.cassandra.server.CassandraServers;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Three stores on one keyspace, each with its own clock. Each starts with a different coordinator, and tries the next
 * one after a failure until the write succeeds. The driver does the same in random order.
 */
public final class ThreeCoordinators implements AutoCloseable {
    private final EventStore[] stores;

    private ThreeCoordinators(EventStore... stores) {
        this.stores = stores;
    }

    /** The clock of the n-th store differs by the n-th duration. */
    static ThreeCoordinators open(CassandraServers servers, String url, Duration[] skews, String... changes) {
        return new ThreeCoordinators(IntStream.range(0, 3)
                .mapToObj(n -> open(coordinators(servers, n), url, skews[n], changes))
                .toArray(EventStore[]::new));
    }

    /** Opens a store that uses a single coordinator. */
    public static EventStore open(CassandraServers.Node coordinator, String url, Duration skew, String... changes) {
        return open(List.of(coordinator), url, skew, changes);
    }

    private static EventStore open(
            List<CassandraServers.Node> coordinators, String url, Duration skew, String... changes) {
        var longTimeouts = Stream.of("cassandra.request-timeout = 10s", "cassandra.resolve-timeout = 25s");
        var config = OneNode.config(
                url, Stream.concat(longTimeouts, Stream.of(changes)).toArray(String[]::new));
        return CassandraStore.open(
                OneNode.settings(url), CassandraSettings.from(config), real -> through(coordinators, skew, real));
    }

    EventStore store(int n) {
        return stores[n];
    }

    @Override
    public void close() {
        Stream.of(stores).forEach(EventStore::close);
    }

    private static List<CassandraServers.Node> coordinators(CassandraServers servers, int first) {
        var nodes = servers.nodes();
        return IntStream.range(first, first + nodes.size())
                .mapToObj(n -> nodes.get(n % nodes.size()))
                .toList();
    }

    private static CqlSession through(List<CassandraServers.Node> coordinators, Duration skew, CqlSession real) {
        var failures = new AtomicInteger();
        return InterceptedSession.sending(real, request -> {
            var coordinator = coordinators.get(failures.get() % coordinators.size());
            return real.executeAsync(request.setNode(find(coordinator, real))
                            .setQueryTimestamp(micros(Instant.now().plus(skew))))
                    .whenComplete((rows, failure) -> {
                        if (failure != null) failures.incrementAndGet();
                        else if (request instanceof BatchStatement) failures.set(0);
                    });
        });
    }

    private static Node find(CassandraServers.Node coordinator, CqlSession session) {
        return session.getMetadata().getNodes().values().stream()
                .filter(node -> node.getEndPoint().resolve().equals(coordinator.address()))
                .findFirst()
                .orElseThrow();
    }

    private static long micros(Instant time) {
        return ChronoUnit.MICROS.between(Instant.EPOCH, time);
    }
}
