package dev.parvi.bench.peers;

import dev.parvi.persistence.cassandra.server.CassandraServers;
import dev.parvi.servers.postgres.PostgresServer;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.Locale;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The products that are compared. */
public enum Product {
    PARVI("Parvi", "", () -> "", ParviPeer::start),
    PARVI_POSTGRES(
            "Parvi on PostgreSQL", "", PostgresServer::missing, processes -> ParviPeer.startOnPostgres(processes, 1)),
    PARVI_CLUSTER(
            "Three nodes on PostgreSQL",
            "",
            PostgresServer::missing,
            processes -> ParviPeer.startOnPostgres(processes, 3)),
    PARVI_CASSANDRA(
            "Three nodes on Cassandra",
            "",
            CassandraServers::missing,
            processes -> ParviPeer.startOnCassandra(processes, 3)),
    POSTGRES("PostgreSQL", "", PostgresServer::missing, PostgresPeer::start),
    REDIS(
            "Redis",
            "Redis counts a repeated command twice.",
            () -> missing("redis-server", "apt install redis-server"),
            RedisPeer::start),
    ETCD(
            "etcd",
            "etcd cannot add: a command replaces the value.",
            () -> missing("etcd", "apt install etcd-server"),
            EtcdPeer::start),
    RESTATE("Restate", "", Product::missingRestate, processes -> RestatePeer.start(processes, 1)),
    RESTATE_CLUSTER("Three Restate nodes", "", Product::missingRestate, processes -> RestatePeer.start(processes, 3));

    private final String title;
    private final String note;
    private final Supplier<String> missing;
    private final Start start;

    Product(String title, String note, Supplier<String> missing, Start start) {
        this.title = title;
        this.note = note;
        this.missing = missing;
        this.start = start;
    }

    public String title() {
        return title;
    }

    /** Returns what its commands do not promise although Parvi's do, or an empty string. */
    public String note() {
        return note;
    }

    public boolean isClusterOfJvms() {
        return this == PARVI_CLUSTER || this == PARVI_CASSANDRA;
    }

    /** Returns what must be installed, or an empty string. */
    public String missing() {
        return missing.get();
    }

    /** Starts the product. Its service may not answer yet. */
    public Peer start(Processes processes) throws IOException, SQLException, InterruptedException {
        return start.with(processes);
    }

    /** The name on the command line. */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    private static String missingRestate() {
        return missing("restate-server", "npm install -g @restatedev/restate-server");
    }

    private static String missing(String program, String installation) {
        var folders = Stream.of(System.getenv("PATH").split(File.pathSeparator));
        return folders.anyMatch(folder -> Files.isExecutable(Path.of(folder, program))) ? "" : installation;
    }

    private interface Start {
        Peer with(Processes processes) throws IOException, SQLException, InterruptedException;
    }
}
