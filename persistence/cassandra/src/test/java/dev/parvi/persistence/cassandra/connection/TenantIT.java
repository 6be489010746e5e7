package dev.parvi.persistence.cassandra.connection;

import static dev.parvi.servers.TestLimits.WAIT_MAX;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.datastax.oss.driver.api.core.servererrors.OverloadedException;
import dev.parvi.persistence.EventLog.Appended;
import dev.parvi.persistence.StoreClient;
import dev.parvi.persistence.UnusableStore;
import dev.parvi.persistence.cassandra.OneNode;
import dev.parvi.persistence.cassandra.server.CassandraOptions;
import dev.parvi.persistence.cassandra.server.CassandraServers;
import dev.parvi.tasks.BackgroundTask;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Uses a shared server with an ordinary role, to which guardrails apply. */
@Tag("nightly")
final class TenantIT {
    @TempDir
    Path folder = Path.of("");

    private String url = "";

    @Test
    void wrong_settings_are_named_and_a_changed_password_is_used() throws IOException {
        var options = CassandraOptions.standard()
                .withPasswords()
                .with("authorizer", "CassandraAuthorizer")
                .with("paxos_variant", "v1")
                .with("items_per_collection_fail_threshold", "100")
                .with("maximum_timestamp_fail_threshold", "1d");
        var password = Files.writeString(folder.resolve("password"), "first");
        var login = new String[] {"cassandra.user = shop", "cassandra.password-file = \"" + password + "\""};
        try (var servers = CassandraServers.start(1, folder, options, progress -> {})) {
            createTenant(servers);
            try (var store = OneNode.open(url, login)) {
                var client = new StoreClient(store);
                client.append("a", 0, "w", "one");
                assertThat(store.risks().toString())
                        .contains("items_per_collection", "maximum_timestamp", "paxos_variant");

                // The server refuses a new password within five seconds of the last one.
                await().atMost(WAIT_MAX)
                        .pollInterval(Duration.ofSeconds(1))
                        .ignoreException(OverloadedException.class)
                        .untilAsserted(() -> administer("ALTER ROLE shop WITH PASSWORD = 'second'"));
                servers.nodes().get(0).restart();
                await().atMost(WAIT_MAX)
                        .until(() -> BackgroundTask.failing().toString().contains("refuses the login"));
                Files.writeString(password, "second");

                await().atMost(WAIT_MAX)
                        .ignoreExceptions()
                        .until(() -> client.append("a", 1, "w", "two").equals(new Appended(2)));
            }
        }
        var stricter = options.with("partition_keys_in_select_fail_threshold", "20");
        try (var unused = CassandraServers.start(1, folder, stricter, progress -> {})) {
            assertThatThrownBy(() -> OneNode.open(url, login).close())
                    .isInstanceOf(UnusableStore.class)
                    .hasMessageContaining("partition_keys_in_select");
        }
    }

    private void createTenant(CassandraServers servers) {
        url = "cassandra://" + servers.contactPoint().getHostString() + ":"
                + servers.contactPoint().getPort() + "/shop";
        // The first user is created some seconds after the start.
        await().atMost(WAIT_MAX)
                .pollInterval(Duration.ofSeconds(1))
                .ignoreExceptions()
                .untilAsserted(() -> administer());
        administer(
                "CREATE KEYSPACE shop WITH replication = {'class': 'NetworkTopologyStrategy', 'datacenter1': 1}",
                "CREATE ROLE shop WITH LOGIN = true AND PASSWORD = 'first'",
                "GRANT CREATE, ALTER, SELECT, MODIFY ON KEYSPACE shop TO shop");
    }

    private void administer(String... statements) {
        var config = OneNode.config(url, "cassandra.user = cassandra", "cassandra.password = cassandra");
        try (var administrator = CassandraConnection.open(url, "url", config)) {
            for (var statement : statements) administrator.session().execute(statement);
        }
    }
}
