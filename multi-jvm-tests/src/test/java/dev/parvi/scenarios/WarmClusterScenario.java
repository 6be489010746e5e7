package dev.parvi.scenarios;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import dev.parvi.client.ParviClient;
import dev.parvi.core.logs.DataKind;
import dev.parvi.persistence.EventStore;
import dev.parvi.samples.bank.Balance;
import dev.parvi.samples.bank.DepositRequest;
import dev.parvi.testkit.TestNode;
import dev.parvi.testkit.cluster.Fault;
import dev.parvi.testkit.cluster.TestCluster;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests what a client finds in a cluster that has just become ready. */
@NullMarked
@Tag("features")
class WarmClusterScenario {

    private static final Pattern DEPOSITS = Pattern.compile("parvi_requests_total\\{[^}]*Deposit[^}]*} (\\d+)");
    private static final Pattern PLACEMENT = Pattern.compile("node=(\\w+), owner=(\\w+), shards=8");
    private static final DepositRequest ONE =
            DepositRequest.newBuilder().setAmount(1).build();
    private static final int ACCOUNTS = 20;

    @Test
    void its_shards_are_started_the_warm_up_has_left_nothing_and_the_client_calls_the_owners(@TempDir Path folder)
            throws IOException {
        var file = folder.resolve("events.db");
        var settings = List.of(
                "--store=sqlite:" + file,
                "--set=parvi.node.warm-up=150s",
                "--set=parvi.node.formation.nodes=2",
                "--set=parvi.sharding.shards=8",
                "--set=parvi.metrics.interval=1s");
        try (var cluster = TestCluster.start(folder, 2, settings)) {
            requireWarm(cluster, file);
            requireCallsToOwners(cluster);
        }
    }

    private static void requireWarm(TestCluster cluster, Path file) throws IOException {
        for (var node : cluster.nodes()) {
            assertThat(Files.readString(node.log())).containsPattern("has started (\\d+) of \\1 shards");
            assertThat(metrics(node)).doesNotContainPattern("parvi_requests_total.*probe");
            assertThat(RisksIT.risks(node)).doesNotContain("restored-store", "paused");
        }
        try (var store = EventStore.open(ConfigFactory.parseMap(Map.of("parvi.persistence.store", "sqlite:" + file))
                .withFallback(ConfigFactory.defaultReference()))) {
            assertThat(store.entities("", "", 1_000).join().entities())
                    .isNotEmpty()
                    .allMatch(log -> !DataKind.isEntity(log.entity()));
        }
    }

    private static void requireCallsToOwners(TestCluster cluster) throws IOException {
        var first = cluster.node("A");
        var second = cluster.node("B");
        try (var client = ParviClient.connect(
                cluster.nodes().stream().map(TestNode::url).map(URI::create).toArray(URI[]::new))) {
            NodeApi.eventually().untilAsserted(() -> {
                // Shards may still move, and a request that is repeated counts twice.
                var owned = IntStream.range(0, ACCOUNTS)
                        .filter(n -> owns(first, "a" + n))
                        .count();
                var before = deposits(first);
                var ofAll = before + deposits(second) + ACCOUNTS;
                depositToAll(client);
                NodeApi.eventually().until(() -> deposits(first) + deposits(second) >= ofAll);
                assertThat(owned).isBetween(1L, ACCOUNTS - 1L);
                assertThat(deposits(first)).isEqualTo(before + owned);
                assertThat(deposits(first) + deposits(second)).isEqualTo(ofAll);
            });

            var balance = NodeApi.of(first).balance("a0");
            cluster.apply(Fault.kill("B"));
            depositToAll(client);
            for (var n = 0; n < ACCOUNTS; n++)
                assertThat(NodeApi.of(first).balance("a" + n)).isEqualTo(balance + 1);
        }
    }

    private static boolean owns(TestNode node, String account) {
        try {
            var answer = TestNode.send("GET", node.url() + "/account/" + account, "", "Parvi-Placement", "?1");
            var parts = PLACEMENT.matcher(
                    answer.headers().firstValue("Parvi-Placement").orElse(""));
            assertThat(parts.matches()).as("%s", answer.headers()).isTrue();
            return parts.group(1).equals(parts.group(2));
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    private static void depositToAll(ParviClient client) {
        for (var n = 0; n < ACCOUNTS; n++)
            client.command("account", "a" + n, "deposit", ONE, Balance.getDefaultInstance())
                    .within(Duration.ofMinutes(2))
                    .send();
    }

    private static long deposits(TestNode node) throws IOException {
        return DEPOSITS.matcher(metrics(node))
                .results()
                .mapToLong(count -> Long.parseLong(count.group(1)))
                .sum();
    }

    private static String metrics(TestNode node) throws IOException {
        return TestNode.send("GET", node.managementUrl() + "/metrics", "").body();
    }
}
