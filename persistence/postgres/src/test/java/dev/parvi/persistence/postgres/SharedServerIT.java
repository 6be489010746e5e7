package dev.parvi.persistence.postgres;

import static dev.parvi.persistence.StoreClient.appendOf;
import static dev.parvi.persistence.StoreClient.failureOf;
import static dev.parvi.persistence.StoreClient.get;
import static dev.parvi.servers.TestLimits.WAIT_MAX;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.typesafe.config.Config;
import dev.parvi.persistence.EventStore;
import dev.parvi.persistence.EventStore.Slices;
import dev.parvi.persistence.StoreClient;
import dev.parvi.protobuf.Risk;
import dev.parvi.servers.postgres.PostgresServer;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the store with an ordinary role, beside other programs and the work of a database team. */
final class SharedServerIT {
    private static PostgresServer server;

    /** Also the name of its role. */
    private final String schema = PostgresServer.freshSchema();

    private final List<AutoCloseable> opened = new ArrayList<>();

    @BeforeAll
    static void start() throws SQLException {
        Assumptions.assumeFalse(Stores.isMissing(), PostgresServer.missing());
        server = PostgresServer.startNew("-c", "shared_preload_libraries=pg_stat_statements");
        server.execute(
                "CREATE EXTENSION pg_stat_statements; CREATE PUBLICATION warehouse FOR ALL TABLES; REVOKE EXECUTE ON FUNCTION pg_terminate_backend FROM PUBLIC");
    }

    @AfterAll
    static void stop() {
        if (server != null) server.close();
    }

    @BeforeEach
    void migrate() throws SQLException {
        server.execute("CREATE ROLE %1$s LOGIN PASSWORD '%2$s'; CREATE SCHEMA %1$s AUTHORIZATION %1$s"
                .formatted(schema, PostgresServer.PASSWORD));
        EventStore.migrate(config());
    }

    @AfterEach
    void close() throws Exception {
        for (var each : opened) each.close();
    }

    @Test
    void a_read_only_server_serves_tools_but_no_node_until_it_is_writable_again() throws SQLException {
        var node = open();
        append(node, "t/a");
        alterRole("SET default_transaction_read_only = on");
        endSessions();

        patiently()
                .untilAsserted(() -> assertThat(failureOf(node.append(appendOf("t/a", 1, "w", "two"))))
                        .hasMessageContaining("read-only"));
        patiently().untilAsserted(() -> assertThat(failureOf(node.head("t/a"))).hasMessageContaining("read-only"));
        assertThat(get(open().head("t/a"))).isOne();
        alterRole("RESET ALL");
        patiently().untilAsserted(() -> append(node, "t/b"));
    }

    @Test
    void a_writer_recovers_without_the_privilege_to_end_sessions() throws SQLException {
        var node = open();
        append(node, "t/a");
        endSessions();

        patiently().untilAsserted(() -> get(node.append(appendOf("t/a", 1, "w", "two"))));
    }

    @Test
    void a_report_holds_up_nothing_and_its_locks_are_not_polled() throws SQLException {
        var node = open();
        begin("CREATE TEMP TABLE report AS SELECT count(*) FROM " + schema + ".event");
        server.execute("SELECT pg_stat_statements_reset()");
        for (var n = 1; n <= 30; n++) {
            append(node, "t/" + n);
            var count = n;
            patiently()
                    .until(() ->
                            get(node.feed(Slices.ALL, "t/", "", 100)).events().size() == count);
        }

        assertThat(get(node.changeMark())).isNotEmpty();
        assertThat(Long.parseLong(
                        server.query("SELECT sum(calls) FROM pg_stat_statements WHERE query LIKE '%FROM pg_locks%'")))
                .as("one for each connection, and a few for autovacuum")
                .isLessThan(10);
    }

    @Test
    void a_transaction_that_locks_rows_is_named() throws SQLException {
        var node = open();
        append(node, "t/a");
        begin("SELECT FROM " + schema + ".entity FOR UPDATE");
        append(node, "t/b");

        patiently()
                .untilAsserted(() -> assertThat(node.risks())
                        .map(Risk::getWhat)
                        .anyMatch(what ->
                                what.matches("process \\d+ of the role parvi .parvi-test. .* at least \\d+ s old.*")));
        assertThat(get(node.feed(Slices.ALL, "t/", get(node.recentCursor()), 10))
                        .delayMillis())
                .isPositive();
    }

    @Test
    void two_connections_serve_all_reads_and_writes_even_if_readers_have_taken_both() throws SQLException {
        alterRole("CONNECTION LIMIT 2");
        var node = patiently().until(this::open, any -> true);
        patiently()
                .until(() -> get(node.head("t/a")) == 0
                        && server.query("SELECT count(*) FROM pg_stat_activity WHERE usename = '" + schema + "'")
                                .equals("2"));
        patiently().untilAsserted(() -> append(node, "t/a"));

        var heads = IntStream.range(0, 200)
                .mapToObj(
                        n -> node.append(appendOf("t/" + n, 0, "w", "one")).thenCompose(stored -> node.head("t/" + n)))
                .toList();
        assertThat(heads).map(StoreClient::get).containsOnly(1L);
    }

    @Test
    void a_migration_after_an_upgrade_outlasts_the_time_limits_of_its_role() throws Exception {
        append(open(), "t/a");
        server.execute("TRUNCATE %1$s.feed_origin; INSERT INTO %1$s.feed_origin VALUES (42)".formatted(schema));
        alterRole("SET statement_timeout = 500");
        alterRole("SET lock_timeout = 100");
        var blocker = begin("LOCK " + schema + ".schema_history");
        var migration = CompletableFuture.runAsync(() -> EventStore.migrate(config()));
        patiently()
                .until(() -> migration.isDone()
                        || server.query(
                                        "SELECT count(*) FROM pg_stat_activity WHERE wait_event_type = 'Lock' AND now() - query_start > '1s'")
                                .equals("1"));
        blocker.close();
        migration.join();

        assertThat(get(open().feed(Slices.ALL, "t/", "", 10)).events()).hasSize(1);
    }

    @Test
    void stricter_settings_of_the_server_stay() throws SQLException {
        alterRole("SET statement_timeout = '7s'");
        alterRole("SET synchronous_commit = remote_apply");
        var session = new PostgresConnections(PostgresUrl.parse(url()), PostgresSettings.from(config())).openWriter();
        try (var connection = session.connection;
                var row = connection
                        .createStatement()
                        .executeQuery(
                                "SELECT current_setting('statement_timeout') || ' ' || current_setting('synchronous_commit')")) {
            row.next();
            assertThat(row.getString(1)).isEqualTo("7s remote_apply");
        }
    }

    private AutoCloseable begin(String sql) throws SQLException {
        var connection = server.connect();
        opened.add(0, connection);
        connection.setAutoCommit(false);
        connection.createStatement().execute(sql);
        return connection;
    }

    private void alterRole(String change) throws SQLException {
        server.execute("ALTER ROLE " + schema + " " + change);
    }

    private void endSessions() {
        patiently()
                .until(() -> server.query(
                                "SELECT count(pg_terminate_backend(pid)) FROM pg_stat_activity WHERE usename = '"
                                        + schema + "'")
                        .equals("0"));
    }

    private static void append(EventStore store, String entity) {
        new StoreClient(store).append(entity, 0, "w", "one");
    }

    private EventStore open() {
        var store = EventStore.open(config());
        opened.add(store);
        return store;
    }

    private String url() {
        return server.url().replace(PostgresServer.USER + "@", schema + "@");
    }

    private Config config() {
        return Stores.configAt(url(), schema, "auto-migrate = off", "postgres.outcome-timeout = 100ms");
    }

    private static ConditionFactory patiently() {
        return await().atMost(WAIT_MAX).pollDelay(Duration.ZERO).ignoreExceptions();
    }
}
