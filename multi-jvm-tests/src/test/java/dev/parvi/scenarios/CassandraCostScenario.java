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
import org.junit.jupiter.api.parallel.Isolated;

/** Counts the statements of a node with the samples, on the server. */
@NullMarked
@Tag("long")
@Isolated("On a busy machine, more background work falls on each wire.")
class CassandraCostScenario {
    private static final int SECONDS = 20;
    private static final int WIRES = 200;

    @Test
    void a_quiet_node_and_a_wire_take_few_statements(@TempDir Path folder) throws Exception {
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
            begun = System.nanoTime();
            var wires = costOf(session, () -> {
                IntStream.range(0, WIRES)
                        .forEach(n ->
                                api.post("/wire/w" + n + "/run", "{\"from\":\"ann\",\"to\":\"bob\",\"amount\":1}"));
            });
            var each = (wires - quiet / seconds * (System.nanoTime() - begun) / 1e9) / WIRES;
            System.out.printf(
                    Locale.ROOT,
                    "a second with one command: %.0f statements; a wire: %.0f more%n",
                    quiet / seconds,
                    each);

            assertThat(quiet / seconds).isLessThan(65);
            assertThat(each).isLessThan(50);
        }
    }

    private static CqlSession connect(URI store) {
        return CqlSession.builder()
                .addContactPoint(new InetSocketAddress(store.getHost(), store.getPort()))
                .withLocalDatacenter("datacenter1")
                .build();
    }

    private static double costOf(CqlSession session, Runnable work) {
        var before = total(session);
        work.run();
        return total(session) - before;
    }

    private static double total(CqlSession session) {

        return session.execute("SELECT value FROM system_views.cql_metrics WHERE name = 'prepared_statements_executed'")
                .all()
                .get(0)
                .getDouble(0);
    }
}
