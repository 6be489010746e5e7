package dev.parvi.persistence.cassandra.connection;

import static org.assertj.core.api.Assertions.assertThat;

import com.datastax.oss.driver.api.core.CqlIdentifier;
import dev.parvi.persistence.cassandra.OneNode;
import org.junit.jupiter.api.Test;

/** Tests a Cassandra cluster that other applications use too. */
final class SharedClusterIT {
    @Test
    void a_session_reads_only_the_schema_of_its_keyspace_whatever_the_case_of_its_name() {
        for (var keyspace : new String[] {"ours", "theirs"})
            OneNode.execute("CREATE KEYSPACE " + keyspace
                    + " WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 1}");
        var url = OneNode.freshUrl();
        var settings = CassandraSettings.from(OneNode.config(url));

        try (var session = CassandraConnection.openSession(CassandraUrl.parse(url), "Ours", settings)) {
            assertThat(session.getMetadata().getKeyspaces()).containsOnlyKeys(CqlIdentifier.fromCql("ours"));
            assertThat(session.getMetadata().getTokenMap()).isPresent();
        }
    }
}
