package dev.parvi.persistence.cassandra.history;

import static dev.parvi.persistence.StoreClient.appendOf;
import static dev.parvi.persistence.StoreClient.get;
import static dev.parvi.servers.TestLimits.WAIT_MAX;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.parvi.entity.NotServing;
import dev.parvi.persistence.EventLog.Appended;
import dev.parvi.persistence.EventLog.Fenced;
import dev.parvi.persistence.EventStore;
import dev.parvi.persistence.StoreClient;
import dev.parvi.persistence.cassandra.OneNode;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * Tests partitions so small that almost every append starts one. {@link SmallPartitionsConformanceIT} runs the whole
 * suite with them.
 */
final class SmallPartitionsIT {
    static final String SMALL = "cassandra.bucket-events-max = 2";

    private final String url = OneNode.emptyUrl(getClass());
    private final EventStore store = OneNode.open(url, SMALL);
    private final StoreClient client = new StoreClient(store);

    @AfterEach
    void close() {
        store.close();
    }

    @Test
    void a_store_without_a_cached_tail_finds_the_end_of_many_partitions() {
        for (var revision = 0; revision < 23; revision++) client.append("a", revision, "w", "event " + revision);
        try (var other = OneNode.open(url, SMALL)) {
            var reader = new StoreClient(other);
            assertThat(reader.head("a")).isEqualTo(23);
            assertThat(reader.records("a"))
                    .containsExactlyElementsOf(
                            IntStream.range(0, 23).mapToObj(n -> "event " + n).toList());
            assertThat(reader.replay("a", 12, 15, 100)).hasSize(4);
        }
    }

    @Test
    void a_reader_with_an_outdated_tail_gets_the_first_events_that_another_node_has_left() {
        for (var head = 0; head < 20; head++) client.append("a", head, "w", "e" + head);
        try (var remover = OneNode.open(url, SMALL)) {
            get(remover.deleteTo("a", 15));
        }

        assertThat(client.replay("a", 1, 19, 2))
                .extracting(EventStore.StoredEvent::revision)
                .containsExactly(16L, 17L);
    }

    @Test
    void the_owner_keeps_appending_while_another_node_removes_old_events() {
        try (var owner = OneNode.open(url);
                var remover = OneNode.open(url)) {
            var writer = new StoreClient(owner);
            var head = new AtomicLong();
            var isOver = new AtomicBoolean();
            var appends = CompletableFuture.runAsync(() -> {
                while (!isOver.get())
                    assertThat(writer.append("a", head.get(), "w", "e"))
                            .isEqualTo(new Appended(head.incrementAndGet()));
            });
            var removed = 0L;
            try {
                for (var n = 0; n < 10 && !appends.isDone(); n++) {
                    var before = head.get();
                    await().atMost(WAIT_MAX)
                            .pollInterval(Duration.ofMillis(10))
                            .until(() -> head.get() > before + 20 || appends.isDone());
                    var last = head.get() - 5;
                    // A removal that loses five races with the appends is refused, and its caller tries again.
                    await().atMost(WAIT_MAX)
                            .pollDelay(Duration.ZERO)
                            .ignoreExceptionsMatching(failure -> failure.getCause() instanceof NotServing)
                            .untilAsserted(() -> get(remover.deleteTo("a", last)));
                    removed = last;
                }
            } finally {
                isOver.set(true);
            }
            get(appends);

            assertThat(writer.replay("a")).hasSize((int) (head.get() - removed));
        }
    }

    @Test
    void a_stale_owner_is_fenced_at_the_boundary_of_partitions() {
        client.append("a", 0, "old", "1", "2");
        try (var other = OneNode.open(url, SMALL)) {
            var rival = new StoreClient(other);
            assertThat(rival.append("a", 2, "new", "3")).isEqualTo(new Appended(3));
            assertThat(client.append("a", 2, "old", "3")).isEqualTo(new Fenced(3));
            assertThat(rival.append("a", 3, "new", "4", "5", "6")).isEqualTo(new Appended(6));
            assertThat(client.append("a", 3, "old", "4")).isEqualTo(new Fenced(6));
        }
        assertThat(client.records("a")).containsExactly("1", "2", "3", "4", "5", "6");
    }

    @Test
    void of_two_that_begin_the_same_partition_one_is_fenced() {
        client.append("a", 0, "w", "1", "2");
        try (var other = OneNode.open(url, SMALL)) {
            for (var round = 2; round < 22; round += 2) {
                var left = store.append(appendOf("a", round, "left", "left", "left"));
                var right = other.append(appendOf("a", round, "right", "right", "right"));
                var stored = java.util.stream.Stream.of(get(left), get(right))
                        .filter(result -> result.equals(new Appended(client.head("a"))))
                        .count();
                assertThat(stored).isEqualTo(1);
                assertThat(client.head("a")).isEqualTo(round + 2);
            }
        }
    }

    @Test
    void events_are_deleted_across_partitions() {
        client.append("a", 0, "w", "1", "2");
        client.append("a", 2, "w", "3", "4");
        client.append("a", 4, "w", "5");
        get(store.deleteTo("a", 3));
        assertThat(client.records("a")).containsExactly("4", "5");
        assertThat(client.append("a", 5, "w", "6", "7")).isEqualTo(new Appended(7));
        assertThat(client.append("a", 7, "w", "8")).isEqualTo(new Appended(8));
        assertThat(client.records("a")).containsExactly("4", "5", "6", "7", "8");
        get(store.deleteTo("a", 2));
        assertThat(client.records("a")).containsExactly("4", "5", "6", "7", "8");
        get(store.deleteTo("a", 8));
        get(store.deleteTo("a", 8));
        assertThat(client.records("a")).isEmpty();
        assertThat(client.head("a")).isEqualTo(8);
    }
}
