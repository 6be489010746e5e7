package dev.parvi.servers.postgres;

import static dev.parvi.servers.TestLimits.WAIT_MAX;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

@Execution(ExecutionMode.CONCURRENT)
@Tag("testkits")
class PostgresServerIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    /** The request for TLS, which PostgreSQL accepts before authentication. */
    private static final byte[] ASK_FOR_TLS = {0, 0, 0, 8, 4, (byte) 0xd2, 0x16, 0x2f};

    @BeforeAll
    static void requireInstalled() {
        assumeTrue(PostgresServer.missing().isEmpty(), PostgresServer.missing());
    }

    @Test
    void committed_data_survives_a_kill_and_a_freeze() throws Exception {
        try (var server = PostgresServer.startNew()) {
            server.execute("CREATE TABLE kept AS SELECT 42 AS answer");
            var first = server.pid();
            assertThat(sessionOf(first))
                    .as("Ctrl-C in the terminal does not reach the server")
                    .isNotEqualTo(sessionOf(ProcessHandle.current().pid()));
            server.kill();
            assertThat(server.isAlive()).isFalse();
            assertThatThrownBy(server::connect).isInstanceOf(SQLException.class);
            server.kill();
            server.start();
            assertThat(server.pid()).isNotEqualTo(first);
            assertThatThrownBy(server::start)
                    .isInstanceOf(PostgresServerFailure.class)
                    .hasMessageContaining("is already running");

            server.freeze();
            assertThatThrownBy(() -> answerOf(server, Duration.ofSeconds(1)))
                    .isInstanceOf(SocketTimeoutException.class);
            server.thaw();
            assertThat(answerOf(server, TIMEOUT)).isEqualTo('N');
            assertThat(answer(server)).isEqualTo(42);
        }
    }

    @Test
    void a_frozen_server_can_be_closed() {
        var server = PostgresServer.startNew();
        var process = ProcessHandle.of(server.pid()).orElseThrow();
        var folder = server.passwordFile().getParent();
        server.freeze();
        server.close();
        server.close();
        assertThat(process.isAlive()).isFalse();
        assertThat(folder).doesNotExist();
    }

    @Test
    void a_schema_is_dumped_and_restored_elsewhere(@TempDir Path folder) throws Exception {
        try (var server = PostgresServer.startNew();
                var another = PostgresServer.startNew()) {
            server.execute("CREATE SCHEMA s; CREATE TABLE s.kept AS SELECT 42 AS answer");
            var file = folder.resolve("dump.sql");
            server.dump("s", file);
            another.restore(file);
            another.execute("ALTER TABLE s.kept SET SCHEMA public");
            assertThat(answer(another)).isEqualTo(42);
            Files.writeString(file, "SELECT nonsense");
            assertThatThrownBy(() -> another.restore(file))
                    .isInstanceOf(PostgresServerFailure.class)
                    .hasMessageContaining("psql failed")
                    .hasMessageContaining("nonsense");
        }
    }

    @Test
    void a_failed_start_is_reported_with_its_reason() {
        try (var server = PostgresServer.startNew()) {
            server.kill();
            assertThatThrownBy(() -> server.start("-c", "no_such_setting=1"))
                    .isInstanceOf(PostgresServerFailure.class)
                    .hasMessageContaining("ended at once")
                    .hasMessageContaining("no_such_setting");
        }
    }

    /** A killed process cannot stop its server, in particular not a frozen one. */
    @Test
    void a_server_ends_with_the_process_that_started_it() throws Exception {
        var java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        var classPath = System.getProperty("java.class.path");
        var command = new ArrayList<>(List.of(java, "-cp", classPath, Starter.class.getName()));
        var starter = new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        try (var lines = new BufferedReader(new InputStreamReader(starter.getInputStream(), StandardCharsets.UTF_8))) {
            var server = ProcessHandle.of(Long.parseLong(lines.readLine())).orElseThrow();
            var folder = Path.of(lines.readLine());
            assertThat(server.isAlive()).isTrue();
            assertThat(folder).isNotEmptyDirectory();
            starter.destroyForcibly();
            // In a container whose first process does not reap, the server stays as a zombie, which has no command.
            await().atMost(WAIT_MAX).until(() -> server.info().command().isEmpty() && !Files.exists(folder));
        }
    }

    /** Returns the session id of the process. */
    private static String sessionOf(long pid) throws IOException {
        var stat = Files.readString(Path.of("/proc", "" + pid, "stat"));
        return stat.substring(stat.lastIndexOf(')') + 2).split(" ")[3];
    }

    private static int answer(PostgresServer server) throws SQLException {
        try (var connection = server.connect();
                var statement = connection.createStatement();
                var rows = statement.executeQuery("SELECT answer FROM kept")) {
            assertThat(rows.next()).isTrue();
            return rows.getInt(1);
        }
    }

    private static int answerOf(PostgresServer server, Duration timeout) throws IOException {
        try (var socket = new Socket(InetAddress.getLoopbackAddress(), server.port())) {
            socket.setSoTimeout((int) timeout.toMillis());
            socket.getOutputStream().write(ASK_FOR_TLS);
            return socket.getInputStream().read();
        }
    }

    /** A process that starts a server, freezes it, prints its address, and waits to be killed. */
    static final class Starter {
        public static void main(String[] none) throws InterruptedException {
            try (var server = PostgresServer.startNew()) {
                server.freeze();
                System.out.println(server.pid());
                System.out.println(server.passwordFile().getParent());
                Thread.sleep(TIMEOUT.toMillis());
            }
        }
    }
}
