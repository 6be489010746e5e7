package dev.parvi.scenarios;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.typesafe.config.ConfigFactory;
import dev.parvi.persistence.EventStore;
import dev.parvi.servers.postgres.PostgresServer;
import dev.parvi.testkit.ProcessNode;
import dev.parvi.testkit.TestNode;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node reaches PostgreSQL by a name in a hosts file. The name's first address has no server. */
@Tag("nightly")
final class PostgresAddressesScenario {
    @TempDir
    Path folder;

    @Test
    void a_node_tries_all_addresses_of_a_name_and_follows_the_server_to_a_new_one() throws IOException {
        try (var server = PostgresServer.startNew()) {
            var password = "parvi.persistence.postgres.password-file";
            EventStore.migrate(ConfigFactory.parseMap(Map.of(
                            "parvi.persistence.store",
                            server.url(),
                            password,
                            server.passwordFile().toString()))
                    .withFallback(ConfigFactory.defaultReference()));
            resolveTo("127.0.0.1");
            var options = new ArrayList<>(ProcessNode.SMALL_JVM);
            options.addAll(List.of("-Djdk.net.hosts.file=" + folder.resolve("hosts"), "-Dsun.net.inetaddr.ttl=1"));
            var arguments = List.of(
                    "--store",
                    server.url().replace("127.0.0.1", "store.invalid"),
                    "--set",
                    password + "=" + server.passwordFile());
            try (var node = ProcessNode.start(options, folder.resolve("node"), arguments)) {
                deposit(node.awaitReady(), 1);
                server.kill();
                resolveTo("127.0.0.3");
                server.start("-h", "127.0.0.1,127.0.0.3");
                deposit(node, 2);
                assertThat(TestNode.send("GET", node.url() + "/account/ann", "").body())
                        .contains("\"2\"");
            }
        }
    }

    private static void deposit(TestNode node, int number) {
        await().atMost(Duration.ofMinutes(2))
                .until(() -> TestNode.send(
                                        "POST",
                                        node.url() + "/account/ann/deposit",
                                        "{\"amount\": 1}",
                                        "Idempotency-Key",
                                        "deposit-" + number)
                                .statusCode()
                        == 200);
    }

    private void resolveTo(String address) throws IOException {
        Files.write(
                folder.resolve("hosts"),
                List.of(
                        "127.0.0.1 localhost " + InetAddress.getLocalHost().getHostName(),
                        "127.0.0.2 store.invalid",
                        address + " store.invalid"));
    }
}
