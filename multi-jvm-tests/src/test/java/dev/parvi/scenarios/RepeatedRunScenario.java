package dev.parvi.scenarios;

import static org.assertj.core.api.Assertions.assertThat;

import dev.parvi.testkit.TestNode;
import dev.parvi.testkit.cluster.Fault;
import dev.parvi.testkit.cluster.TestCluster;
import dev.parvi.testkit.cluster.TestStore;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** A node presumes that {@code Run} is for a new process. After a kill, it gets that command for processes that exist, and must not start them again. */
@NullMarked
class RepeatedRunScenario {
    private static final int WIRES = 24;
    private static final long FUNDS = 10_000_000;
    private static final long AWAITS_APPROVAL = 200_000;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path folder = Path.of("");

    @Test
    void on_sqlite() throws Exception {
        run(TestStore.SQLITE);
    }

    @Tag("nightly")
    @Test
    void on_postgres() throws Exception {
        run(TestStore.POSTGRES);
    }

    @Tag("nightly")
    @Test
    void on_cassandra() throws Exception {
        run(TestStore.CASSANDRA);
    }

    private void run(TestStore kind) throws Exception {
        var clients = Executors.newCachedThreadPool();
        try (var site = new Site(kind, folder)) {
            var cluster = site.startNodes(1);
            var api = NodeApi.of(cluster);
            api.deposit("ann", FUNDS);
            for (var n = 0; n < WIRES; n++)
                assertThat(run(cluster, n, "bob", n % 3 == 2 ? "respond-async" : "wait=60")
                                .statusCode())
                        .isEqualTo(n % 3 == 2 ? 202 : 200);
            // Otherwise the next worker would load the processes before their clients do.
            api.awaitIdleConsumers();
            cluster.process("A").kill();
            cluster.apply(Fault.restart("A"));
            cluster.process("A").awaitReady();

            // All at once, because the first wrong presumption makes the node read the next processes.
            var repetitions = new ArrayList<Callable<?>>();
            for (var n = 0; n < WIRES; n++) {
                var number = n;
                repetitions.add(() -> repeat(cluster, number));
            }
            for (var each : repetitions.stream().map(clients::submit).toList()) each.get();

            for (var n = 2; n < WIRES; n += 3) {
                api.post("/wire/w" + n + "/approve", "{}");
                assertThat(run(cluster, n, "bob", "wait=60").statusCode()).isEqualTo(200);
            }
            var moved = WIRES / 3 * (2 + AWAITS_APPROVAL);
            assertThat(api.balance("ann")).isEqualTo(FUNDS - moved);
            assertThat(api.balance("bob")).isEqualTo(moved);
            assertThat(api.balance("eve")).isZero();
            assertThat(Files.readString(cluster.process("A").log())).doesNotContain("fence lost", "was not stored");
            assertThat(TestNode.send("GET", cluster.node("A").managementUrl() + "/metrics", "")
                            .body())
                    .doesNotContainPattern("append_duration_seconds_count\\{[^}]*fenced[^}]*} [1-9]");
        } finally {
            clients.shutdownNow();
        }
    }

    private static boolean repeat(TestCluster cluster, int number) {
        if (number % 3 == 0)
            assertThat(run(cluster, number, "bob", "wait=60").body()).contains("COMPLETED");
        else assertThat(run(cluster, number, "eve", "respond-async").body()).contains("another request");
        return true;
    }

    private static HttpResponse<String> run(TestCluster cluster, int number, String to, String preference) {
        var request =
                "{\"from\":\"ann\",\"to\":\"%s\",\"amount\":%d}".formatted(to, number % 3 == 2 ? AWAITS_APPROVAL : 1);
        return NodeApi.eventually()
                .until(
                        () -> TestNode.send(
                                "POST", cluster.url() + "/wire/w" + number + "/run", request, "Prefer", preference),
                        answer -> answer.statusCode() < 503);
    }
}
