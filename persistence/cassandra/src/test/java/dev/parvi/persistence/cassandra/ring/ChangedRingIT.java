package dev.parvi.persistence.cassandra.ring;

import static dev.parvi.servers.TestLimits.WAIT_MAX;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.parvi.persistence.EventLog.Appended;
import dev.parvi.persistence.EventStore;
import dev.parvi.persistence.StoreClient;
import dev.parvi.persistence.cassandra.OneNode;
import dev.parvi.persistence.cassandra.connection.CassandraConnection;
import dev.parvi.persistence.cassandra.server.CassandraServers;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Gives a keyspace on real servers two empty replicas at once, while a store runs and before another one starts. */
@Tag("cluster")
final class ChangedRingIT {
    private static final int ENTITIES = 60;

    @Test
    void empty_replicas_hide_no_event_and_are_all_needed_until_the_repair(@TempDir Path folder) {
        try (var servers = CassandraServers.start(3, folder, progress -> {})) {
            var url = "cassandra://" + servers.contactPoint().getHostString() + ":"
                    + servers.contactPoint().getPort() + "/shop";
            try (var first = OneNode.open(url, "cassandra.replication-factor = 1")) {
                for (var head = 0; head < 3; head++) appendToAll(first, head, 0, ENTITIES);
            }
            try (var running = OneNode.open(url);
                    var administrator = CassandraConnection.open(url, "url", OneNode.config(url))) {
                appendToAll(running, 3, 0, 1);
                administrator
                        .session()
                        .execute(
                                "ALTER KEYSPACE shop WITH replication = {'class': 'NetworkTopologyStrategy', 'datacenter1': 3}");
                // A server that does not know the change yet fails the requests that it gets as a new replica.
                await().atMost(WAIT_MAX).until(administrator.session()::checkSchemaAgreement);
                appendToAll(running, 3, 1, ENTITIES / 2);
                try (var started = OneNode.open(url)) {
                    appendToAll(started, 3, ENTITIES / 2, ENTITIES);
                }
                var client = new StoreClient(running);
                for (var n = 0; n < ENTITIES; n++)
                    assertThat(client.records("a/" + n)).containsExactly("0", "1", "2", "3");

                EventStore.migrate(OneNode.config(url + "_unchanged"));
                servers.nodes().get(2).kill();
                try (var unchanged = OneNode.open(url + "_unchanged")) {
                    appendToAll(unchanged, 0, 0, 3);
                }
                await().atMost(WAIT_MAX)
                        .untilAsserted(() -> assertThatThrownBy(() -> client.records("a/0"))
                                .hasMessageContaining("until the changed ring is repaired"));
                assertThat(remedy(running, "server-down")).isNotEmpty();

                // The reads above have repaired these histories.
                var remedy = remedy(running, "changed-ring");
                administrator.session().execute(remedy.substring(remedy.indexOf("INSERT")));
                await().atMost(WAIT_MAX)
                        .ignoreExceptions()
                        .until(() -> client.records("a/0").size() == 4);
                assertThat(remedy(running, "changed-ring")).isEmpty();
            }
        }
    }

    private static void appendToAll(EventStore store, int head, int from, int to) {
        for (var n = from; n < to; n++)
            assertThat(new StoreClient(store).append("a/" + n, head, "w", "" + head))
                    .isEqualTo(new Appended(head + 1));
    }

    private static String remedy(EventStore store, String name) {
        return store.risks().stream()
                .filter(risk -> risk.getName().equals(name))
                .findAny()
                .orElseThrow()
                .getRemedy();
    }
}
