package dev.parvi.scenarios;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.typesafe.config.ConfigFactory;
import dev.parvi.persistence.EventStore;
import dev.parvi.servers.postgres.PostgresServer;
import dev.parvi.testkit.cluster.TestCluster;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.Map;
import java.util.Random;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * A drill on PostgreSQL with a synchronous standby, in which both servers fail, freeze and change roles at random. No acknowledged command may be lost
 * or applied twice, and nothing that was read may disappear. The system properties {@code parvi.failover.seed} and {@code parvi.failover.rounds}
 * repeat and extend a run.
 */
@NullMarked
@Tag("cluster")
class PostgresFailoverScenario {
    private static final long SEED = Long.getLong("parvi.failover.seed", new Random().nextInt(1_000_000));
    private static final int ROUNDS = Integer.getInteger("parvi.failover.rounds", 8);

    /** Longer than the time limits of the store, so that nodes give commits up and load their entities again. */
    private static final int FAULT_MILLIS_MAX = 8_000;

    private final Random random = new Random(SEED);

    @Test
    void nothing_that_was_acknowledged_or_read_is_lost(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path folder)
            throws Exception {
        assumeTrue(PostgresServer.missing().isEmpty(), PostgresServer.missing());
        System.out.println("-Dparvi.failover.seed=" + SEED);
        try (var first = PostgresServer.startNew()) {
            // Each copy inherits the setting.
            first.execute("ALTER SYSTEM SET synchronous_standby_names = '*'");
            first.execute("SELECT pg_reload_conf()");
            try (var second = first.startStandby()) {
                drill(folder, new Servers(first, second));
            }
        }
    }

    private void drill(Path folder, Servers atStart) throws Exception {
        var settings = Map.of(
                "parvi.persistence.store",
                "postgres://%s@127.0.0.1:%d,127.0.0.1:%d/postgres"
                        .formatted(PostgresServer.USER, atStart.primary.port(), atStart.standby.port()),
                "parvi.persistence.postgres.password",
                PostgresServer.PASSWORD,
                "parvi.persistence.postgres.statement-timeout",
                "1s",
                "parvi.persistence.postgres.outcome-timeout",
                "1s");
        var config = ConfigFactory.parseMap(settings).withFallback(ConfigFactory.load());
        EventStore.migrate(config);
        var options =
                settings.entrySet().stream().map(setting -> "--set=" + setting).toList();
        try (var cluster = TestCluster.start(folder, 2, options);
                var customers = new Customers()) {
            customers.start(cluster.nodes());
            try (var readers = new AccountReaders(cluster.nodes())) {
                var servers = atStart;
                for (var round = 0; round < ROUNDS; round++) {
                    customers.awaitMore(20);
                    servers = failAndRepair(servers);
                }
                customers.awaitMore(20);
                customers.stop();
                try (var store = EventStore.open(config)) {
                    Audit.of(store).requireAll(customers.receipts());
                    var events = Audit.afterConsumers(store, cluster.node("A")).events();
                    System.out.printf(
                            "Seed %d: %d commands, %d events, %d answers of reads.%n",
                            SEED, customers.receipts().size(), events, readers.requireNothingGone());
                }
            }
        }
    }

    private Servers failAndRepair(Servers servers) throws SQLException, InterruptedException {
        var ofStandby = any(Failure.NONE, Failure.KILL, Failure.KILL, Failure.FREEZE);
        var ofPrimary = any(Failure.values());
        var promotes = random.nextInt(3) > 0;
        System.out.printf("standby: %s, primary: %s, %s%n", ofStandby, ofPrimary, promotes ? "promotion" : "repair");
        inject(ofStandby, servers.standby);
        inject(ofPrimary, servers.primary);
        if (promotes) servers.primary.kill();
        else repair(servers.primary);
        repair(servers.standby);
        if (!promotes) return servers;
        servers.standby.promote();
        servers.primary.follow(servers.standby);
        return new Servers(servers.standby, servers.primary);
    }

    private void inject(Failure failure, PostgresServer server) throws SQLException, InterruptedException {
        switch (failure) {
            case NONE -> {}
            case KILL -> server.kill();
            case FREEZE -> server.freeze();
            case RESTART -> {
                server.kill();
                server.start();
            }
            case CANCEL ->
                server.execute("SELECT pg_cancel_backend(pid) FROM pg_stat_activity WHERE application_name = 'parvi'");
        }
        Thread.sleep(random.nextInt(FAULT_MILLIS_MAX));
    }

    private static void repair(PostgresServer server) {
        if (server.isAlive()) server.thaw();
        else server.start();
    }

    private Failure any(Failure... failures) {
        return failures[random.nextInt(failures.length)];
    }

    private enum Failure {
        NONE,
        KILL,
        FREEZE,
        RESTART,
        CANCEL
    }

    private record Servers(PostgresServer primary, PostgresServer standby) {}
}
