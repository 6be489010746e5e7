package dev.parvi.persistence.postgres;

import static dev.parvi.servers.TestLimits.WAIT_MAX;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.parvi.persistence.EventStore;
import dev.parvi.persistence.StoreClient;
import dev.parvi.servers.postgres.PostgresServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the store behind a real pool. */
final class PgBouncerIT {
    private static final Path PROGRAM = Path.of("/usr/sbin/pgbouncer");

    private final PostgresServer server = Stores.shared();
    private final List<Process> pools = new ArrayList<>();

    @TempDir
    Path folder = Path.of("");

    @AfterEach
    void stop() {
        pools.forEach(pool -> pool.destroyForcibly().onExit().join());
    }

    @Test
    void a_pool_in_session_mode_serves_the_store() throws IOException {
        var address = start("pool_mode = session");

        try (var store = EventStore.open(Stores.configAt("postgres://parvi@" + address, "pooled"))) {
            var client = new StoreClient(store);
            client.append("a", 0, "w", "one");
            assertThat(client.records("a")).containsExactly("one");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"transaction", "transaction\nserver_round_robin = 1", "statement"})
    void another_mode_is_refused_by_name_and_its_connections_remain_unchanged(String mode) throws Exception {
        var address = start("pool_mode = " + mode);
        var before = settings(address);

        for (var migrates : List.of("on", "off")) {
            var config = Stores.configAt("postgres://parvi@" + address, "refused", "auto-migrate = " + migrates);
            assertThatThrownBy(() -> EventStore.open(config).close())
                    .hasMessageContaining("a pool in transaction mode");
        }

        for (int n = 0; n < 4; n++) assertThat(settings(address)).isEqualTo(before);
    }

    @Test
    void a_server_process_that_the_pool_has_handed_on_is_not_ended() throws Exception {
        var address = start("pool_mode = session");
        var url = "postgres://parvi@" + address;
        var connections =
                new PostgresConnections(PostgresUrl.parse(url), PostgresSettings.from(Stores.configAt(url, "pooled")));
        var next = connections.openWriter();
        var abandoned = connections.openWriter();
        var process = processOf(abandoned.connection);
        abandoned.drop();

        await().atMost(WAIT_MAX).until(() -> {
            try (var other = connect(address)) {
                if (processOf(other) != process) return false;
                next.end(abandoned);
                return other.createStatement().execute("SELECT pg_sleep(0.2)");
            }
        });
        next.close();
    }

    private static int processOf(Connection connection) throws SQLException {
        try (var row = connection.createStatement().executeQuery("SELECT pg_backend_pid()")) {
            row.next();
            return row.getInt(1);
        }
    }

    private static String settings(String address) throws SQLException {
        try (var connection = connect(address);
                var statement = connection.createStatement();
                var row = statement.executeQuery("SELECT concat_ws(' ', current_setting('search_path'),"
                        + " current_setting('default_transaction_read_only'), to_regnamespace('refused'))")) {
            row.next();
            return row.getString(1);
        }
    }

    private static Connection connect(String address) throws SQLException {
        return DriverManager.getConnection(
                "jdbc:postgresql://" + address, PostgresServer.USER, PostgresServer.PASSWORD);
    }

    /** Returns the address with the database. */
    private String start(String settings) throws IOException {
        assumeTrue(Files.isExecutable(PROGRAM), "needs pgbouncer");
        int port;
        try (var free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            port = free.getLocalPort();
        }
        var file = Files.writeString(folder.resolve("pool.ini"), """
                [databases]
                postgres = host=127.0.0.1 port=%d user=%s password=%s
                [pgbouncer]
                listen_addr = 127.0.0.1
                listen_port = %d
                unix_socket_dir =
                auth_type = any
                min_pool_size = 2
                ignore_startup_parameters = extra_float_digits
                %s
                """.formatted(
                        server.port(), PostgresServer.USER, PostgresServer.PASSWORD, port, settings));
        var command = new ArrayList<>(List.of(PROGRAM.toString(), file.toString()));
        // It refuses to run as root.
        if ("root".equals(System.getProperty("user.name"))) command.add("--user=postgres");
        pools.add(new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(folder.resolve("log").toFile())
                .start());
        var address = "127.0.0.1:" + port + "/postgres";
        await().atMost(WAIT_MAX)
                .ignoreExceptions()
                .untilAsserted(() -> connect(address).close());
        return address;
    }
}
