package dev.parvi.persistence.cassandra.connection;

import static org.assertj.core.api.Assertions.assertThat;

import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.servererrors.QueryExecutionException;
import com.datastax.oss.driver.api.core.servererrors.WriteTimeoutException;
import dev.parvi.entity.util.Failures;
import dev.parvi.persistence.cassandra.OneNode;
import dev.parvi.persistence.cassandra.server.CassandraOptions;
import dev.parvi.persistence.cassandra.server.CassandraServers;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Overloads a server of its own with conditional writes to one partition. */
@Tag("nightly")
final class ContentionIT {
    private static final int ROUNDS_MAX = 10;
    private static final int WRITES = 3_000;

    @Test
    void a_conditional_write_that_times_out_does_not_end_the_other_requests_of_its_connection(@TempDir Path folder) {
        // A fast machine would stay within the default of one second.
        var options = CassandraOptions.standard().with("cas_contention_timeout", "20ms");
        try (var servers = CassandraServers.start(1, folder, options, progress -> {})) {
            var contact = servers.contactPoint();
            var url = "cassandra://" + contact.getHostString() + ":" + contact.getPort() + "/busy";
            try (var connection =
                    CassandraConnection.open(url, "the URL", OneNode.config(url, "cassandra.request-timeout = 24s"))) {
                var session = connection.session();
                session.execute(
                        "CREATE KEYSPACE busy WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 1}");
                session.execute("CREATE TABLE busy.counts (id int PRIMARY KEY, n int)");

                var failures = new ArrayList<Throwable>();
                for (var round = 0; round < ROUNDS_MAX && failures.isEmpty(); round++)
                    failures.addAll(writeAtOnce(session));

                assertThat(failures.stream().map(Throwable::getClass).distinct())
                        .allMatch(QueryExecutionException.class::isAssignableFrom)
                        .anyMatch(WriteTimeoutException.class::equals);
            }
        }
    }

    private static List<Throwable> writeAtOnce(CqlSession session) {
        var writes = IntStream.range(0, WRITES)
                .mapToObj(n -> session.executeAsync("UPDATE busy.counts SET n = " + n + " WHERE id = 0 IF n != -1")
                        .toCompletableFuture())
                .toList();
        return writes.stream()
                .map(write -> write.handle((rows, failure) -> failure).join())
                .filter(Objects::nonNull)
                .map(Failures::cause)
                .toList();
    }
}
