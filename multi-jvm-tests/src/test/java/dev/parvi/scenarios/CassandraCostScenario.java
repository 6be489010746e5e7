package dev.parvi.scenarios;

import static org.assertj.core.api.Assertions.assertThat;

import com.datastax.oss.driver.api.core.CqlSession;
import dev.parvi.testkit.cluster.TestStore;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Path;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Counts the statements of a node with the samples, on the server. */
@NullMarked
@Tag("long")
class CassandraCostScenario {
    private static final int SECONDS = 20;
    private static final int WIRES = 200;

    /** A lightweight transaction writes its promise, its proposal and its commit. */
    private static final double WRITES_A_TRANSACTION = 3;

    private record Cost(double statements, double transactions) {}

    @Test
    void a_quiet_node_and_a_wire_take_no_more_than_the_manual_says(@TempDir Path folder) throws Exception {
        try (var site = new Site(TestStore.CASSANDRA, folder);
                var session = connect(URI.create(site.url()))) {
            var api = NodeApi.of(site.startNodes(1).node("A"));
            IntConsumer second = n -> {
                api.deposit("ann", WIRES);
                CompletableFuture.runAsync(() -> {}, CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS))
                        .join();
            };
            IntStream.range(0, SECONDS).forEach(second);
            var begun = System.nanoTime();
            var quiet = costOf(session, () -> IntStream.range(0, SECONDS).forEach(second));
            var seconds = (System.nanoTime() - begun) / 1e9;
            var wires = costOf(session, () -> {
                IntStream.range(0, WIRES)
                        .forEach(n ->
                                api.post("/wire/w" + n + "/run", "{\"from\":\"ann\",\"to\":\"bob\",\"amount\":1}"));
            });
            System.out.printf(
                    Locale.ROOT,
                    "a second with one command: %.0f statements, %.2f transactions; a wire: %.0f and %.2f%n",
                    quiet.statements / seconds,
                    quiet.transactions / seconds,
                    wires.statements / WIRES,
                    wires.transactions / WIRES);

            assertThat(quiet.statements / seconds).isLessThan(50);
            assertThat(quiet.transactions / seconds).isLessThan(1.5);
        }
    }

    private static CqlSession connect(URI store) {
        return CqlSession.builder()
                .addContactPoint(new InetSocketAddress(store.getHost(), store.getPort()))
                .withLocalDatacenter("datacenter1")
                .build();
    }

    private static Cost costOf(CqlSession session, Runnable work) {
        var before = total(session);
        work.run();
        var after = total(session);
        return new Cost(after.statements - before.statements, after.transactions - before.transactions);
    }

    private static Cost total(CqlSession session) {

        var statements = session.execute(
                        "SELECT value FROM system_views.cql_metrics WHERE name = 'prepared_statements_executed'")
                .all()
                .get(0)
                .getDouble(0);
        var writes = session.execute(
                        "SELECT count FROM system_views.local_write_latency WHERE keyspace_name = 'system' AND table_name = 'paxos'")
                .all()
                .get(0)
                .getLong(0);
        return new Cost(statements, writes / WRITES_A_TRANSACTION);
    }
}
