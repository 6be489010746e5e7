package dev.parvi.monitoring;

import static dev.parvi.servers.TestLimits.TEST_SECONDS_MAX;
import static dev.parvi.servers.TestLimits.WAIT_MAX;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.parvi.testkit.TestNode;
import dev.parvi.testkit.cluster.ClusterTest;
import dev.parvi.testkit.cluster.Fault;
import dev.parvi.testkit.cluster.TestCluster;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A real Prometheus scrapes three nodes under load. Tests that it accepts the rules and has data for every query of every dashboard. */
@Timeout(TEST_SECONDS_MAX)
@Tag("packaging")
final class PrometheusIT {
    private static final ObjectMapper JSON = new ObjectMapper();
    /** The metrics of features that these nodes do not use. */
    private static final Pattern UNUSED = Pattern.compile("parvi_(backup|standby|kafka|certificate|consumer_timer)_");

    private static final int CLIENTS_COMMANDS = 300;

    @TempDir
    Path folder;

    private int round;

    @BeforeAll
    static void requirePrometheus() {
        assumeTrue(Prometheus.isInstalled(), "skipped, not passed: it needs prometheus");
    }

    @Test
    @ClusterTest(
            nodes = 3,
            settings = {"parvi.metrics.interval=1s"})
    void every_query_of_every_dashboard_has_data(TestCluster cluster) throws IOException {
        var nodes = Stream.of("A", "B", "C")
                .map(cluster::node)
                .map(TestNode::managementUrl)
                .toList();
        try (var prometheus =
                Prometheus.start(folder, TestNode.freePort(), nodes, Path.of("monitoring", "alerts.yaml"))) {
            var url = prometheus.url();
            load(cluster);
            cluster.apply(Fault.kill("C"));
            cluster.apply(Fault.restart("C"));
            cluster.node("C").awaitReady();

            await().atMost(WAIT_MAX).pollInterval(Duration.ofSeconds(2)).untilAsserted(() -> {
                load(cluster);
                assertThat(withoutData(url)).isEmpty();
            });
            assertThat(get(url, "/api/v1/rules").at("/data/groups/0/rules")).hasSizeGreaterThan(10);
            // After one late scrape, a target appears to be down until the next one.
            await().atMost(WAIT_MAX)
                    .untilAsserted(() -> assertThat(get(url, "/api/v1/targets").at("/data/activeTargets"))
                            .hasSize(3)
                            .allSatisfy(
                                    target -> assertThat(target.get("health").asText())
                                            .as(target.toString())
                                            .isEqualTo("up")));
            assertThat(hasData(url, "parvi_never_shown")).isFalse();
        }
    }

    /** Sends commands, queries and a retry through two nodes, so that they exchange messages. */
    private void load(TestCluster cluster) throws IOException {
        round++;
        for (var n = 0; n < CLIENTS_COMMANDS; n++) {
            var node = cluster.node(n % 2 == 0 ? "A" : "B");
            // Uses new keys in each round, because retries get the stored outcome.
            var account = node.url() + "/account/a" + round + "-" + n % 50;
            TestNode.send("POST", account + "/deposit", "{\"amount\": 1}", "Idempotency-Key", round + "k" + n);
            if (n % 10 == 0) TestNode.send("GET", account, "");
        }
    }

    private static List<String> withoutData(String url) throws IOException {
        var empty = new ArrayList<String>();
        for (var dashboard : Dashboards.all())
            for (var panel : dashboard.panels())
                for (var query : panel.queries())
                    if (!hasData(url, asGrafana(query))
                            && !UNUSED.matcher(query.expression()).find())
                        empty.add(panel.title() + ": " + query.expression());
        return empty;
    }

    private static String asGrafana(Dashboard.Query query) {
        return query.ofSelectedCluster().replace(Dashboards.WINDOW, "[30s]").replaceAll("\\$(namespace|service)", ".*");
    }

    private static boolean hasData(String url, String query) throws IOException {
        var answer = get(url, "/api/v1/query?query=" + URLEncoder.encode(query, StandardCharsets.UTF_8));
        assertThat(answer.get("status").asText()).as(query + ": " + answer).isEqualTo("success");
        for (var series : answer.at("/data/result"))
            if (!series.at("/value/1").asText().equals("NaN")) return true;
        return false;
    }

    private static JsonNode get(String url, String path) throws IOException {
        return JSON.readTree(TestNode.send("GET", url + path, "").body());
    }
}
