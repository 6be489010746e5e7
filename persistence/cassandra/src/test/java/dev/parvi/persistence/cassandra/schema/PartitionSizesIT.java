package dev.parvi.persistence.cassandra.schema;

import static dev.parvi.persistence.StoreClient.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import dev.parvi.core.lists.ListEntry;
import dev.parvi.core.timers.Schedule.Timer;
import dev.parvi.persistence.cassandra.OneNode;
import dev.parvi.persistence.cassandra.connection.CassandraSettings;
import dev.parvi.persistence.cassandra.connection.Requests;
import dev.parvi.persistence.cassandra.lists.ListCql;
import dev.parvi.persistence.cassandra.timers.TimerCql;
import java.time.Duration;
import java.util.Collections;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class PartitionSizesIT {
    private static final int ENTITIES = 1_600;

    @Test
    void an_index_is_spread_and_partitions_above_the_limit_are_reported() {
        var url = OneNode.emptyUrl(getClass());
        var keyspace = url.substring(url.lastIndexOf('/') + 1);
        var session = OneNode.administrator();
        var sizes = new PartitionSizes(session, keyspace);
        var lists = new ListCql(session, keyspace, CassandraSettings.Scope.LOCAL);
        var timers = new TimerCql(session, keyspace, CassandraSettings.Scope.LOCAL);
        assertThat(get(sizes.warnings(0))).isEmpty();

        var entry = new ListEntry(1, ByteString.copyFromUtf8("12345678"));
        get(Requests.forEach(IntStream.range(0, ENTITIES).boxed().toList(), n -> {
            var timer = new Timer("account/" + n, "end", 1, n, ByteString.EMPTY);
            return session.executeAsync(lists.add(timer.entity(), entry, n % ListCql.SLICES, 1))
                    .thenCompose(added -> session.executeAsync(timers.addTime(".consumer/ends/0-3", timer)))
                    .toCompletableFuture();
        }));
        // Servers report only what they have flushed, and a change of options flushes.
        OneNode.execute("ALTER TABLE " + keyspace + ".timer_time WITH memtable_flush_period_in_ms = 1000");

        var rows = OneNode.execute("SELECT slice FROM " + keyspace + ".list_entry").all().stream()
                .collect(Collectors.groupingBy(row -> row.getInt("slice"), Collectors.counting()));
        assertThat(Collections.max(rows.values())).isBetween(100L, 150L);
        await().atMost(Duration.ofSeconds(40))
                .untilAsserted(() -> assertThat(get(sizes.warnings(0)))
                        .satisfiesExactly(
                                first -> assertThat(first).contains(keyspace + ".list_entry", "1 MiB"),
                                second -> assertThat(second).contains(keyspace + ".timer_time", "1 MiB")));
        assertThat(get(sizes.warnings(1))).isEmpty();
    }
}
