package dev.parvi.persistence.cassandra.lists;

import static dev.parvi.persistence.StoreClient.appendOf;
import static dev.parvi.persistence.StoreClient.get;
import static dev.parvi.persistence.cassandra.lists.IndexClient.key;
import static dev.parvi.servers.TestLimits.WAIT_MAX;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.datastax.oss.driver.api.core.cql.BatchStatement;
import com.datastax.oss.driver.api.core.cql.BatchType;
import com.datastax.oss.driver.api.core.cql.BoundStatement;
import com.datastax.oss.driver.api.core.cql.SimpleStatement;
import com.datastax.oss.driver.api.core.servererrors.ReadFailureException;
import com.google.protobuf.ByteString;
import dev.parvi.core.lists.ListEntry;
import dev.parvi.persistence.EventStore;
import dev.parvi.persistence.cassandra.OneNode;
import dev.parvi.persistence.cassandra.connection.CassandraSettings;
import dev.parvi.persistence.cassandra.lists.ListCql.Version;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntConsumer;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * Shows that a change and a page take no longer after many changes of indexed fields, and prints the times. One change in a hundred goes
 * through the store and is measured. For the others, the test sends the store's deletions in batches, which leaves the same tombstones in
 * minutes instead of an hour.
 */
@Isolated
@Tag("nightly")
final class ManyChangesIT {
    private static final int PARTS = 5;
    private static final int ROUNDS_EACH = 40;
    private static final int ROUND = 1_000;
    private static final int MEASURED = 10;
    private static final int QUEUED = 100;

    /** The table is flushed by the clock. A fast machine would put all tombstones into one file, which no compaction takes alone. */
    private static final Duration ROUND_MIN = Duration.ofMillis(400);

    private static final String HOT = "item/hot";

    private final String url = OneNode.emptyUrl(getClass());
    private final String keyspace = url.substring(url.lastIndexOf('/') + 1);
    private final EventStore store = OneNode.open(url);
    private final IndexClient index = new IndexClient(store);
    private final ListCql cql = new ListCql(OneNode.administrator(), keyspace, CassandraSettings.Scope.LOCAL);
    private final List<Long> changeNanos = new ArrayList<>();
    private final List<Long> pageNanos = new ArrayList<>();

    @AfterEach
    void close() {
        store.close();
    }

    @Test
    void one_entity_is_changed_again_and_again() {
        run("one entity", round -> {
            var first = round * ROUND;
            var measured = first + ROUND - MEASURED;
            var events = Collections.nCopies(measured - first, "event").toArray(String[]::new);
            get(store.append(appendOf(HOT, first, "writer", events)));
            IntStream.range(measured, first + ROUND)
                    .forEach(n -> measure(changeNanos, () -> get(index.change(HOT, n, key("quantity", n)))));
            deleteEntries(first, measured, "quantity", n -> HOT);
            var versions = IntStream.range(first, measured)
                    .mapToObj(n -> new Version(n + 1, "writer", nowMicros(), Set.of()))
                    .toList();
            OneNode.administrator().execute(cql.removeVersions(HOT, versions, Optional.empty()));
            measure(
                    pageNanos,
                    () -> assertThat(index.page("quantity", false, 20)).containsExactly(HOT));
        });
    }

    /** A measured change moves the entity at the head of the queue to its end. Other entities have left the queue before the head. */
    @Test
    void entities_pass_through_a_queue() {
        IntConsumer enqueue = n -> get(index.change(auction(n), n / QUEUED, key("open", n * ROUND / MEASURED)));
        IntStream.range(0, QUEUED).forEach(enqueue);
        run("queue", round -> {
            var head = (round + 1) * MEASURED;
            IntStream.range(head - MEASURED, head).forEach(n -> measure(changeNanos, () -> enqueue.accept(QUEUED + n)));
            deleteEntries(round * ROUND, (round + 1) * ROUND, "open", n -> "auction/closed" + n);
            measure(
                    pageNanos,
                    () -> assertThat(index.page("open", false, 20)).hasSize(20).startsWith(auction(head)));
        });
    }

    private static String auction(int place) {
        return "auction/" + place % QUEUED;
    }

    private void deleteEntries(int from, int to, String word, IntFunction<String> entity) {
        var batch = BatchStatement.builder(BatchType.UNLOGGED);
        for (var n = from; n < to; n++) {
            var entry = new ListEntry(IndexClient.INDEX, ByteString.copyFromUtf8(key(word, n)));
            var deletion = (BoundStatement) cql.remove(
                    entity.apply(n), entry, Math.floorMod(entity.apply(n).hashCode(), ListCql.SLICES), nowMicros());
            batch.addStatement(deletion).setNowInSeconds(deletion.getNowInSeconds());
            if (batch.getStatementsCount() == 250 || n == to - 1) {
                OneNode.administrator().execute(batch.build());
                batch.clearStatements();
            }
        }
    }

    private static long nowMicros() {
        return System.currentTimeMillis() * 1_000;
    }

    private void run(String name, IntConsumer round) {
        var changeMillis = new double[PARTS];
        var pageMillis = new double[PARTS];
        for (var part = 0; part < PARTS; part++) {
            for (var n = part * ROUNDS_EACH; n < (part + 1) * ROUNDS_EACH; n++) {
                var end = System.nanoTime() + ROUND_MIN.toNanos();
                round.accept(n);
                LockSupport.parkNanos(end - System.nanoTime());
            }
            changeMillis[part] = takeMedianMillis(changeNanos);
            pageMillis[part] = takeMedianMillis(pageNanos);
            System.out.printf(
                    Locale.ROOT,
                    "%s, up to %,d changes: %.1f ms a change, %.1f ms a page%n",
                    name,
                    (part + 1) * ROUNDS_EACH * ROUND,
                    changeMillis[part],
                    pageMillis[part]);
        }
        awaitNoTombstones();
        assertThat(changeMillis[PARTS - 1]).isLessThan(3 * changeMillis[0]);
        assertThat(pageMillis[PARTS - 1]).isLessThan(3 * pageMillis[0]);
    }

    /** At this early time, the server counts every tombstone that it still has. */
    private void awaitNoTombstones() {
        var all = SimpleStatement.newInstance("SELECT * FROM " + keyspace + ".list_entry")
                .setNowInSeconds(1);
        await().atMost(WAIT_MAX)
                .pollInterval(Duration.ofSeconds(1))
                .ignoreException(ReadFailureException.class)
                .until(() -> !OneNode.execute(all).all().isEmpty());
    }

    private static void measure(List<Long> nanos, Runnable work) {
        var start = System.nanoTime();
        work.run();
        nanos.add(System.nanoTime() - start);
    }

    private static double takeMedianMillis(List<Long> nanos) {
        Collections.sort(nanos);
        var median = nanos.get(nanos.size() / 2) / 1e6;
        nanos.clear();
        return median;
    }
}
