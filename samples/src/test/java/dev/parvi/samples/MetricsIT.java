package dev.parvi.samples;

import static dev.parvi.servers.TestLimits.TEST_SECONDS_MAX;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.parvi.testkit.TestNode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests the metrics of a node after known requests. */
@Timeout(TEST_SECONDS_MAX)
final class MetricsIT {
    private static final Duration SHOWN = Duration.ofSeconds(120);

    @TempDir
    static Path data;

    private static TestNode node;

    @BeforeAll
    static void start() {
        node = TestNode.start(data, "--set", "parvi.metrics.interval=1s").awaitReady();
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    @Test
    void requests_are_counted_by_outcome_and_measured_by_stage() throws IOException {
        deposit("a", "{\"amount\": 5}", "k1");
        deposit("a", "{\"amount\": 5}", "k1");
        deposit("a", "{\"amount\": 5}", "k2");
        deposit("a", "{\"amunt\": 5}", "k3");
        TestNode.send("POST", node.url() + "/account/a/withdraw", "{\"amount\": 500}");
        TestNode.send("GET", node.url() + "/account/a", "");

        shows("parvi_requests_total{type=\"account\",outcome=\"ok\",method=\"Deposit\"} 2.0");
        shows("parvi_requests_total{type=\"account\",outcome=\"replayed\",method=\"Deposit\"} 1.0");
        shows("parvi_requests_total{type=\"account\",outcome=\"invalid-body\",method=\"Deposit\"} 1.0");
        shows("parvi_requests_total{type=\"account\",outcome=\"failed-precondition\",method=\"Withdraw\"} 1.0");
        shows("parvi_requests_total{type=\"account\",outcome=\"ok\",method=\"Get\"} 1.0");
        shows("parvi_request_duration_seconds_count{type=\"account\",method=\"Deposit\"} 4.0");
        shows("parvi_entity_stage_duration_seconds_count{type=\"account\",stage=\"mailbox\"} 5.0");
        shows("parvi_entity_stage_duration_seconds_count{type=\"account\",stage=\"decide\"} 5.0");
        shows("parvi_entity_stage_duration_seconds_count{type=\"account\",stage=\"append\"} 2.0");
        shows("parvi_entities_live{type=\"account\"} 1.0");
        shows("parvi_shards{type=\"account\"} 1.0");
        shows("parvi_entity_recovery_duration_seconds_count{type=\"account\"} 1.0");
        shows("parvi_members{status=\"up\"} 1.0");
        shows("parvi_node_ready 1.0");
    }

    @Test
    void the_number_of_series_does_not_grow_with_the_number_of_entities() throws IOException {
        TestNode.send("GET", node.url() + "/playback/first", "");
        shows("parvi_entities_live{type=\"playback\"} 1.0");
        // The series of the risks appear with their first test.
        TestNode.send("GET", node.managementUrl() + "/risks", "");
        shows("parvi_risk{name=\"no-backup\"} 1.0");
        var before = series();
        for (var n = 0; n < 300; n++) TestNode.send("GET", node.url() + "/playback/p" + n, "");

        shows("parvi_entities_live{type=\"playback\"} 301.0");
        assertThat(series()).isLessThan(before + 60);
    }

    private static void deposit(String id, String body, String key) throws IOException {
        TestNode.send("POST", node.url() + "/account/" + id + "/deposit", body, "Idempotency-Key", key);
    }

    private static void shows(String line) {
        await().atMost(SHOWN)
                .ignoreExceptionsInstanceOf(IOException.class)
                .untilAsserted(() -> assertThat(page().lines()).contains(line));
    }

    private static long series() throws IOException {
        return page().lines().filter(line -> !line.startsWith("#")).count();
    }

    private static String page() throws IOException {
        return TestNode.send("GET", node.managementUrl() + "/metrics", "").body();
    }
}
