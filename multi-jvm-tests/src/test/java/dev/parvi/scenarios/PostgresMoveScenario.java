package dev.parvi.scenarios;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.typesafe.config.ConfigFactory;
import dev.parvi.persistence.EventStore;
import dev.parvi.servers.postgres.PostgresServer;
import dev.parvi.testkit.TestNode;
import dev.parvi.testkit.cluster.TestCluster;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Moves the tables under running nodes, by the steps of the manual. A transfer ends only if its consumer gets each of its events from the feed. */
@NullMarked
@Tag("nightly")
class PostgresMoveScenario {
    private static final String ROLE = "CREATE ROLE app LOGIN PASSWORD '" + PostgresServer.PASSWORD + "'";
    private static final String READ_ONLY = "ALTER ROLE app SET default_transaction_read_only = on";
    private static final String FIRST_EVENTS =
            "SELECT md5(string_agg(event::text, '' ORDER BY position)) FROM parvi.event JOIN parvi.entity ON number = entity WHERE id ~ '^account/from-.$' AND revision = 1";

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path folder = Path.of("");

    private final AtomicInteger started = new AtomicInteger();
    private volatile boolean isLoaded = true;

    @Test
    void three_nodes_under_load_go_through_a_logical_switchover_and_an_upgrade() throws Exception {
        assumeTrue(PostgresServer.missing().isEmpty(), PostgresServer.missing());
        try (var blue = PostgresServer.startNew("-c", "wal_level=logical");
                var green = PostgresServer.startNew()) {
            green.execute(ROLE + "; " + READ_ONLY);
            blue.execute("DO 'BEGIN FOR n IN 1..50000 LOOP PERFORM pg_current_xact_id(); ROLLBACK; END LOOP; END'");
            createTables(blue);
            try (var cluster = start(3, blue, green)) {
                var api = NodeApi.of(cluster);
                var load = CompletableFuture.runAsync(() -> {
                    while (isLoaded) pay(api, started.getAndIncrement());
                });
                awaitMore(load);
                var first = blue.query(FIRST_EVENTS);
                switchOver(blue, green);
                awaitMore(load);
                green.upgrade();
                awaitMore(load);
                isLoaded = false;
                load.join();

                requireEnds(api);
                assertThat(green.query(FIRST_EVENTS)).isEqualTo(first);
                assertThat(green.query("SELECT count(*) FROM parvi.feed_move")).isEqualTo("2");
            } finally {
                isLoaded = false;
            }
        }
    }

    /** The cursors in memory are then ahead of the new server, although no read has failed. */
    @Test
    void consumers_continue_after_an_asynchronous_failover_that_their_frozen_node_has_missed() throws Exception {
        assumeTrue(PostgresServer.missing().isEmpty(), PostgresServer.missing());
        try (var primary = PostgresServer.startNew()) {
            createTables(primary);
            try (var standby = primary.startStandby();
                    var cluster = start(1, primary, standby)) {
                var api = NodeApi.of(cluster.node("A"));
                while (started.get() < 20) pay(api, started.getAndIncrement());
                requireEnds(api);
                standby.kill();
                for (var n = 0; n < 300; n++) api.deposit("lost", 1);
                Thread.sleep(1_500);
                cluster.process("A").freeze();
                primary.kill();
                Thread.sleep(6_000);
                standby.start();
                standby.promote();

                cluster.process("A").thaw();
                while (started.get() < 40) pay(api, started.getAndIncrement());

                requireEnds(api);
            }
        }
    }

    private static void createTables(PostgresServer server) throws SQLException {
        EventStore.migrate(ConfigFactory.parseMap(Map.of(
                        "parvi.persistence.store",
                        server.url(),
                        "parvi.persistence.postgres.password",
                        PostgresServer.PASSWORD))
                .withFallback(ConfigFactory.load()));
        server.execute(
                ROLE + "; GRANT USAGE ON SCHEMA parvi TO app; GRANT SELECT ON ALL TABLES IN SCHEMA parvi TO app;"
                        + " GRANT INSERT, UPDATE, DELETE ON parvi.entity, parvi.event, parvi.snapshot, parvi.timer, parvi.list_entry TO app");
    }

    private TestCluster start(int nodes, PostgresServer first, PostgresServer second) {
        return TestCluster.start(
                folder,
                nodes,
                List.of(
                        "--set=parvi.persistence.store=postgres://app@127.0.0.1:%d,127.0.0.1:%d/postgres"
                                .formatted(first.port(), second.port()),
                        "--set=parvi.persistence.postgres.password=" + PostgresServer.PASSWORD,
                        "--set=parvi.persistence.auto-migrate=off"));
    }

    private void switchOver(PostgresServer blue, PostgresServer green) throws SQLException {
        blue.dumpEmpty("parvi", folder.resolve("schema.sql"));
        green.restore(folder.resolve("schema.sql"));
        blue.execute("CREATE PUBLICATION move FOR ALL TABLES");
        green.execute("CREATE SUBSCRIPTION move CONNECTION '" + blue.url() + "?password=" + PostgresServer.PASSWORD
                + "' PUBLICATION move");
        awaitTrue(green, "SELECT bool_and(srsubstate = 'r') FROM pg_subscription_rel");
        blue.execute(READ_ONLY);
        awaitTrue(blue, "SELECT count(pg_terminate_backend(pid)) = 0 FROM pg_stat_activity WHERE usename = 'app'");
        awaitTrue(
                blue,
                "SELECT confirmed_flush_lsn >= '" + blue.query("SELECT pg_current_wal_lsn()")
                        + "' FROM pg_replication_slots WHERE slot_name = 'move'");
        green.execute("DROP SUBSCRIPTION move");
        green.execute("ALTER ROLE app RESET default_transaction_read_only");
    }

    private static void awaitTrue(PostgresServer server, String query) {
        NodeApi.eventually().until(() -> server.query(query).equals("t"));
    }

    private static void pay(NodeApi api, int number) {
        api.deposit("from-" + number, 100);
        api.startTransfer("" + number, 10);
        var wire = "{\"from\":\"from-%1$d\",\"to\":\"to-%1$d\",\"amount\":1}".formatted(number);
        NodeApi.eventually()
                .until(() -> TestNode.send(
                                        "POST",
                                        api.node().url() + "/wire/" + number + "/run",
                                        wire,
                                        "Prefer",
                                        "respond-async")
                                .statusCode()
                        < 300);
    }

    private void awaitMore(CompletableFuture<Void> load) {
        var wanted = started.get() + 100;
        NodeApi.eventually().until(() -> load.isDone() || started.get() >= wanted);
        assertThat(load).isNotDone();
    }

    private void requireEnds(NodeApi api) {
        IntStream.range(0, started.get())
                .forEach(number -> NodeApi.eventually().untilAsserted(() -> {
                    assertThat(api.status("" + number) + " "
                                    + api.get("/wire/" + number).path("status").asText())
                            .matches("\\w*COMPLETED COMPLETED");
                    assertThat(List.of(api.balance("from-" + number), api.balance("to-" + number)))
                            .containsExactly(89L, 11L);
                }));
        api.awaitIdleConsumers();
    }
}
