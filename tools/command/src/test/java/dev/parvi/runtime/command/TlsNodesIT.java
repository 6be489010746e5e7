package dev.parvi.runtime.command;

import static dev.parvi.servers.TestLimits.WAIT_MAX;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.Empty;
import com.google.protobuf.Struct;
import dev.parvi.client.ClientOptions;
import dev.parvi.client.NotServingException;
import dev.parvi.client.ParviClient;
import dev.parvi.http.tls.TlsFolder;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("cluster")
class TlsNodesIT {
    private static final Duration START_MAX = Duration.ofMinutes(2);
    private static final Pattern NODE = Pattern.compile("node . .*  (https://\\S+)  management (https://\\S+)");

    @TempDir
    Path folder;

    @Test
    void nodes_clients_and_operators_use_tls() throws Exception {
        var certificates = folder.resolve("certificates");
        assertThat(Parvi.commandLine()
                        .execute("dev", "certificates", "--folder", certificates.toString(), "--client", "alice"))
                .isZero();
        var node = certificates.resolve("node");
        try (var cluster = ParviProcess.start(
                folder,
                "cluster",
                "--nodes=2",
                "--port=0",
                "--management-port=0",
                "--data=" + folder.resolve("data"),
                "--set=parvi.node.overlay=test",
                "--set=parvi.http.tls.folder=" + node,
                "--set=parvi.node.tls.folder=" + node,
                "--set=parvi.node.management.tls.folder=" + node)) {
            await().atMost(WAIT_MAX)
                    .failFast(cluster::requireAlive)
                    .until(() -> cluster.outLines().size() == 2);

            var nodes = cluster.outLines().stream().map(NODE::matcher).toList();
            assertThat(nodes).allMatch(line -> line.matches());
            // One of the two entities lives on the other node.
            for (var path : new String[] {"/counter/a", "/counter/b", "/counter/c", "/counter/d"}) {
                assertThat(send(nodes.get(0).group(1) + path + "/add", "{\"amount\": 7}"))
                        .contains("7");
                assertThat(send(nodes.get(1).group(1) + path, "")).contains("7");
            }
            var options = ClientOptions.of(URI.create(nodes.get(0).group(1)));
            var alice = TlsFolder.openForClient(certificates.resolve("alice")).context();
            assertThat(query(options.withTls(alice).withTimeout(START_MAX))).contains("7");
            assertThatThrownBy(() -> query(options.withTimeout(Duration.ofSeconds(1))))
                    .isInstanceOf(NotServingException.class);
            assertThat(Parvi.commandLine()
                            .execute(
                                    "top",
                                    "--once",
                                    "--node=" + nodes.get(1).group(2),
                                    "--certificates=" + certificates.resolve("alice")))
                    .isZero();
            var check = List.of(
                    "check", "--node=" + nodes.get(1).group(2), "--certificates=" + certificates.resolve("alice"));
            await().atMost(WAIT_MAX)
                    .until(() -> exitCode(
                                    check,
                                    "--nodes=2",
                                    "--clients=" + nodes.get(0).group(1))
                            == 0);
            assertThat(exitCode(check, "--nodes=3")).isEqualTo(3);
            assertThat(exitCode(check, "--clients=" + nodes.get(0).group(2))).isEqualTo(3);
            await().atMost(WAIT_MAX)
                    .untilAsserted(() -> assertThat(send(nodes.get(0).group(2) + "/metrics", ""))
                            .contains("parvi_certificate_expiry_timestamp_seconds{file=\"" + node.resolve("tls.crt")));
        }
    }

    private static int exitCode(List<String> arguments, String... more) {
        return Parvi.commandLine()
                .execute(Stream.concat(arguments.stream(), Stream.of(more)).toArray(String[]::new));
    }

    private static String query(ClientOptions options) {
        try (var parvi = ParviClient.connect(options)) {
            return parvi.query("counter", "a", "get", Empty.getDefaultInstance(), Struct.getDefaultInstance())
                    .send()
                    .value()
                    .toString();
        }
    }

    private String send(String url, String body) throws Exception {
        var alice = TlsFolder.openForClient(folder.resolve("certificates").resolve("alice"));
        var request = HttpRequest.newBuilder(URI.create(url));
        if (!body.isEmpty()) request.POST(BodyPublishers.ofString(body));
        var client = HttpClient.newBuilder().sslContext(alice.context()).build();
        return client.send(request.build(), BodyHandlers.ofString()).body();
    }
}
