package dev.parvi.testkit.cluster;

import dev.parvi.persistence.cassandra.server.CassandraOptions;
import dev.parvi.persistence.cassandra.server.CassandraOptions.CommitLogSync;
import dev.parvi.persistence.cassandra.server.CassandraServers;
import dev.parvi.servers.postgres.PostgresServer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * A store with a server for one cluster alone, so that {@link Fault#stopStore faults of the store} can be applied to it. The cluster that
 * uses the server closes it. The server ends at the latest with this process.
 */
public final class StoreServer implements AutoCloseable {
    private static final String KEYSPACE = "parvi";

    private final Function<String, Map<String, String>> settingsOf;
    private final Map<String, String> settings;
    private final List<Server> servers;
    private final Runnable close;

    private StoreServer(
            Function<String, Map<String, String>> settingsOf, String name, List<Server> servers, Runnable close) {
        this.settingsOf = settingsOf;
        this.settings = settingsOf.apply(name);
        this.servers = servers;
        this.close = close;
    }

    /**
     * Starts a server, creates the tables, and returns when it accepts connections. Throws an {@link IllegalArgumentException} for a store
     * without a server, and an exception of the server's module if it cannot start: check {@link TestStore#missing} first.
     *
     * @param folder the folder for Cassandra's data and logs; PostgreSQL uses a temporary folder
     * @param progress receives progress messages, a line each
     */
    public static StoreServer start(TestStore store, Path folder, Consumer<String> progress) {
        return withTables(
                switch (store) {
                    case SQLITE ->
                        throw new IllegalArgumentException("SQLITE is a file and has no server: use"
                                + " TestStore.POSTGRES or TestStore.CASSANDRA");
                    case CASSANDRA -> cassandra(1, folder, progress);
                    case POSTGRES -> postgres(progress);
                });
    }

    /** Starts three servers of Cassandra, each with a replica, so that {@link Fault#killServer one can fail}. Otherwise like {@link #start}. */
    public static StoreServer startRing(Path folder, Consumer<String> progress) {
        return withTables(cassandra(3, folder, progress));
    }

    private static StoreServer withTables(StoreServer server) {
        try {
            StoreTables.make(server.settings);
            return server;
        } catch (RuntimeException failure) {
            server.close();
            throw failure;
        }
    }

    /** A write must be synced before it is acknowledged, or a kill of all servers could lose it. A ring syncs as the manual demands. */
    private static StoreServer cassandra(int count, Path folder, Consumer<String> progress) {
        var options =
                CassandraOptions.standard().withCommitLogSync(count == 1 ? CommitLogSync.BATCH : CommitLogSync.GROUP);
        var ring = CassandraServers.start(count, folder.resolve("cassandra"), options, progress);
        var url = ring.nodes().stream()
                .map(node ->
                        node.address().getHostString() + ":" + node.address().getPort())
                .collect(Collectors.joining(",", "cassandra://", "/"));
        var servers = ring.nodes().stream()
                .map(node -> new Server(node::isAlive, node::kill, node::restart, node::freeze, node::thaw))
                .toList();
        return new StoreServer(
                keyspace -> Map.of("parvi.persistence.store", url + keyspace), KEYSPACE, servers, ring::close);
    }

    private static StoreServer postgres(Consumer<String> progress) {
        progress.accept("starting PostgreSQL");
        var server = PostgresServer.startNew();
        progress.accept(server + " accepts connections");
        return new StoreServer(
                schema -> StoreTables.settings(server, schema),
                PostgresServer.freshSchema(),
                List.of(new Server(server::isAlive, server::kill, server::start, server::freeze, server::thaw)),
                server::close);
    }

    /** Returns the settings for nodes and other clients of this store. They contain no secrets. */
    public Map<String, String> settings() {
        return settings;
    }

    /**
     * Creates the tables of a further store on this server, and returns its settings.
     *
     * @param name the name of its schema or keyspace
     */
    public Map<String, String> newStore(String name) {
        var further = settingsOf.apply(name);
        StoreTables.make(further);
        return further;
    }

    void stop() {
        servers.forEach(server -> server.kill.run());
    }

    /** Starts the servers that do not run. */
    void start() {
        for (var server : servers) if (!server.isAlive.getAsBoolean()) server.start.run();
    }

    void freeze() {
        servers.forEach(server -> server.freeze.run());
    }

    void thaw() {
        servers.forEach(server -> server.thaw.run());
    }

    void kill(int number) {
        server(number).kill.run();
    }

    void freeze(int number) {
        server(number).freeze.run();
    }

    private Server server(int number) {
        if (number >= 1 && number <= servers.size()) return servers.get(number - 1);
        throw new IllegalArgumentException("there is no server " + number + "; the store has " + servers.size());
    }

    /** Stops the server, even if it is frozen or killed. */
    @Override
    public void close() {
        close.run();
    }

    /** The operations on a server, independent of its kind. */
    private record Server(BooleanSupplier isAlive, Runnable kill, Runnable start, Runnable freeze, Runnable thaw) {}
}
