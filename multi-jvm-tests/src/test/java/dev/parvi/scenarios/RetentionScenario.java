package dev.parvi.scenarios;

import static org.assertj.core.api.Assertions.assertThat;

import dev.parvi.entity.KeyTimes;
import dev.parvi.persistence.EntityListing.EntityExtent;
import dev.parvi.persistence.EventStore;
import dev.parvi.scenarios.pockets.Pockets;
import dev.parvi.testkit.TestNode;
import dev.parvi.testkit.cluster.TestCluster;
import dev.parvi.testkit.cluster.TestStore;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Tests that commands and their processes take effect once while events are removed within seconds and the node that removes them fails. */
@NullMarked
@Tag("faults")
class RetentionScenario {
    private static final int POCKETS = 4;

    /** Removals wait for the consumer. On a slow machine, it falls ever further behind a load that does not wait for it. */
    private static final int BACKLOG_MAX = 100;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path folder = Path.of("");

    private final AtomicIntegerArray added = new AtomicIntegerArray(POCKETS);
    private volatile boolean isLoaded = true;

    @Test
    void on_sqlite() throws Exception {
        run(TestStore.SQLITE);
    }

    @Test
    void on_postgres() throws Exception {
        run(TestStore.POSTGRES);
    }

    @Test
    void on_cassandra() throws Exception {
        run(TestStore.CASSANDRA);
    }

    private void run(TestStore kind) throws Exception {
        var clients = Executors.newCachedThreadPool();
        try (var site = new Site(kind, folder)) {
            var cluster = site.startNodes(2, Pockets.arguments(folder));
            var oldKey = KeyTimes.newKey(Instant.now());
            assertThat(add(cluster, 0, oldKey).statusCode()).isEqualTo(200);
            added.incrementAndGet(0);
            var load = IntStream.range(0, POCKETS)
                    .mapToObj(pocket -> clients.submit(() -> load(cluster, pocket)))
                    .toList();

            try (var store = site.open()) {
                awaitRemovals(store);
                // The member with the lowest address leads, and so removes the events.
                var remover = cluster.process("A");
                remover.freeze();
                Thread.sleep(4_000);
                remover.thaw();
                awaitRemovals(store);
                cluster.process("A").kill();
                awaitRemovals(store);
                isLoaded = false;
                var unknown = 0;
                for (var client : load) unknown += client.get();

                var total = requireTotals(cluster, unknown);
                var retried = add(cluster, 0, oldKey);
                assertThat(retried.statusCode() + retried.body())
                        .startsWith("422")
                        .contains("key-expired");
                Bank.eventually()
                        .alias("one event of each pocket remains")
                        .until(() -> extents(store).stream().allMatch(each -> each.head() - each.deleted() == 1));
                assertThat(total(cluster, Pockets.SUM)).isEqualTo(total);
            }
        } finally {
            clients.shutdownNow();
        }
    }

    /** Returns the number of commands whose keys expired before they had an answer. */
    private int load(TestCluster cluster, int pocket) throws InterruptedException {
        var unknown = 0;
        while (isLoaded) {
            var key = KeyTimes.newKey(Instant.now());
            var answer = add(cluster, pocket, key);
            if (answer.statusCode() == 200) added.incrementAndGet(pocket);
            else unknown++;
            assertThat(answer.statusCode() == 200 || answer.body().contains("key-expired"))
                    .as(answer.body())
                    .isTrue();
            // A retry may be recognised or refused, but the totals show if it is executed.
            add(cluster, pocket, key);
            do Thread.sleep(50);
            while (isLoaded && total(cluster, Pockets.SUM) + BACKLOG_MAX < acknowledged());
        }
        return unknown;
    }

    private int acknowledged() {
        return IntStream.range(0, POCKETS).map(added::get).sum();
    }

    private int requireTotals(TestCluster cluster, int unknown) {
        var totals = IntStream.range(0, POCKETS)
                .map(pocket -> total(cluster, "p" + pocket))
                .toArray();
        for (var pocket = 0; pocket < POCKETS; pocket++)
            assertThat(totals[pocket]).isBetween(added.get(pocket), added.get(pocket) + unknown);
        var all = IntStream.of(totals).sum();
        Bank.eventually().alias("each amount is passed on").until(() -> total(cluster, Pockets.SUM) >= all);
        return all;
    }

    /** Waits until every pocket has lost events that it has stored since this call. */
    private static void awaitRemovals(EventStore store) {
        Bank.eventually().until(() -> extents(store).size() == POCKETS + 1);
        var heads = extents(store).stream().collect(Collectors.toMap(EntityExtent::entity, EntityExtent::head));
        Bank.eventually()
                .alias("events are removed")
                .until(() -> extents(store).stream()
                        .allMatch(each -> each.deleted() > heads.getOrDefault(each.entity(), 0L)));
    }

    private static List<EntityExtent> extents(EventStore store) {
        return store.entities("pocket/", "", 1_000).join().entities();
    }

    private static HttpResponse<String> add(TestCluster cluster, int pocket, String key) {
        return answered(() -> TestNode.send(
                "POST", cluster.url() + "/pocket/p" + pocket + "/add", "{\"amount\":1}", "Idempotency-Key", key));
    }

    private static int total(TestCluster cluster, String pocket) {
        var body = answered(() -> TestNode.send("GET", cluster.url() + "/pocket/" + pocket, ""))
                .body();
        return Integer.parseInt(body.replaceAll(".*\"total\":(\\d+).*", "$1"));
    }

    private static HttpResponse<String> answered(Callable<HttpResponse<String>> request) {
        return Bank.eventually()
                .ignoreExceptionsInstanceOf(IOException.class)
                .until(request, answer -> answer.statusCode() < 503);
    }
}
