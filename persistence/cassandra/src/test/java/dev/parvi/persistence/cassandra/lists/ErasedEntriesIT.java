package dev.parvi.persistence.cassandra.lists;

import static dev.parvi.persistence.StoreClient.get;
import static dev.parvi.servers.TestLimits.WAIT_MAX;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.datastax.oss.driver.api.core.ConsistencyLevel;
import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.cql.SimpleStatement;
import dev.parvi.persistence.EventLog.Append;
import dev.parvi.persistence.EventLog.Appended;
import dev.parvi.persistence.EventStore.Record;
import dev.parvi.persistence.StoredEvents;
import dev.parvi.persistence.cassandra.OneNode;
import dev.parvi.persistence.cassandra.connection.CassandraConnection;
import dev.parvi.persistence.cassandra.server.CassandraServers;
import dev.parvi.protobuf.EventRecord;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Erases a value while a real server is dead and gets no hints. A read from all replicas then treats tombstones as a repair does. */
@Tag("nightly")
final class ErasedEntriesIT {
    @Test
    void a_replica_that_has_missed_an_erasure_does_not_bring_the_entry_back(@TempDir Path folder) {
        try (var servers = CassandraServers.start(3, folder, progress -> {})) {
            var url = "cassandra://" + servers.contactPoint().getHostString() + ":"
                    + servers.contactPoint().getPort() + "/shop";
            try (var store = OneNode.open(url);
                    var administrator = CassandraConnection.open(url, "url", OneNode.config(url))) {
                var session = administrator.session();
                session.execute("ALTER TABLE shop.list_entry WITH gc_grace_seconds = 0");
                get(new IndexClient(store).change("rider/r", 0, "name"));
                assertThat(entries(session, ConsistencyLevel.ALL)).isOne();

                servers.nodes().get(2).kill();
                var erasure = StoredEvents.toRecord(
                        EventRecord.newBuilder().setForgotten(2).build());
                var append = new Append("rider/r", 1, "writer", List.of(new Record(erasure.bytes(), "", Set.of())));
                await().atMost(WAIT_MAX).ignoreExceptions().until(() -> get(store.append(append)) instanceof Appended);
                await().atMost(WAIT_MAX).ignoreExceptions().until(() -> entries(session, ConsistencyLevel.QUORUM) == 0);
                servers.nodes().get(2).restart();

                assertThat(await().atMost(WAIT_MAX)
                                .ignoreExceptions()
                                .until(() -> entries(session, ConsistencyLevel.ALL), any -> true))
                        .isZero();
            }
        }
    }

    private static int entries(CqlSession session, ConsistencyLevel level) {
        return session.execute(SimpleStatement.newInstance("SELECT key FROM shop.list_entry")
                        .setConsistencyLevel(level))
                .all()
                .size();
    }
}
