package dev.parvi.samples.carts;

import com.typesafe.config.ConfigFactory;
import dev.parvi.samples.wallets.OldJdbc;
import dev.parvi.servers.postgres.PostgresServer;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.japi.function.Function;
import org.apache.pekko.persistence.jdbc.query.javadsl.JdbcReadJournal;
import org.apache.pekko.projection.ProjectionBehavior;
import org.apache.pekko.projection.ProjectionId;
import org.apache.pekko.projection.eventsourced.EventEnvelope;
import org.apache.pekko.projection.eventsourced.javadsl.EventSourcedProvider;
import org.apache.pekko.projection.jdbc.JdbcSession;
import org.apache.pekko.projection.jdbc.javadsl.JdbcHandler;
import org.apache.pekko.projection.jdbc.javadsl.JdbcProjection;

/** The Pekko application on the JDBC plugin, with a projection that places the orders. */
final class OldShop implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    /** While it is false, the projection fails at each checkout. */
    final AtomicBoolean isOrderServiceUp = new AtomicBoolean(true);

    final List<String> orders = new CopyOnWriteArrayList<>();
    final Map<String, OldCart.State> states = new ConcurrentHashMap<>();

    private final ActorSystem system;
    private final Map<String, ActorRef<OldCart.Change>> carts = new ConcurrentHashMap<>();

    OldShop(PostgresServer server) {
        system = ActorSystem.create(
                "shop", OldJdbc.config(server).withFallback(ConfigFactory.load("old-serialization")));
        OldJdbc.createTables(system);
        var typed = Adapter.toTyped(system);
        JdbcProjection.createTablesIfNotExists(() -> Session.of(server), typed)
                .toCompletableFuture()
                .join();
        BiConsumer<Session, EventEnvelope<OldCart.Event>> handler = (session, event) -> handle(event);
        for (var slice = 0; slice < OldCart.TAGS; slice++) {
            var tag = "carts-" + slice;
            var projection = JdbcProjection.exactlyOnce(
                            ProjectionId.of("PlaceOrders", tag),
                            EventSourcedProvider.<OldCart.Event>eventsByTag(typed, JdbcReadJournal.Identifier(), tag),
                            () -> Session.of(server),
                            () -> JdbcHandler.fromFunction(handler),
                            typed)
                    .withRestartBackoff(Duration.ofSeconds(2), Duration.ofSeconds(2), 0);
            Adapter.spawnAnonymous(system, ProjectionBehavior.create(projection));
        }
    }

    private void handle(EventEnvelope<OldCart.Event> envelope) {
        if (!(envelope.event() instanceof OldCart.Bought)) return;
        if (!isOrderServiceUp.get()) throw new IllegalStateException("the order service is down");
        orders.add(envelope.persistenceId().substring("Cart|".length()));
    }

    void send(String id, OldCart.Event event) {
        var cart = carts.computeIfAbsent(id, first -> Adapter.spawnAnonymous(system, OldCart.create(id)));
        var state = AskPattern.<OldCart.Change, OldCart.State>ask(
                cart, replyTo -> new OldCart.Change(event, replyTo), TIMEOUT, Adapter.toTyped(system.scheduler()));
        states.put(id, state.toCompletableFuture().join());
    }

    @Override
    public void close() {
        system.terminate();
        system.getWhenTerminated().toCompletableFuture().join();
    }

    private record Session(Connection connection) implements JdbcSession {
        static Session of(PostgresServer server) {
            try {
                var connection = server.connect();
                connection.setAutoCommit(false);
                return new Session(connection);
            } catch (SQLException failure) {
                throw new IllegalStateException(failure);
            }
        }

        @Override
        public <R> R withConnection(Function<Connection, R> work) throws Exception {
            return work.apply(connection);
        }

        @Override
        public void commit() throws SQLException {
            connection.commit();
        }

        @Override
        public void rollback() throws SQLException {
            connection.rollback();
        }

        @Override
        public void close() throws SQLException {
            connection.close();
        }
    }
}
