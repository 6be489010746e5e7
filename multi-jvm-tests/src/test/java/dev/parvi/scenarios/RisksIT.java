package dev.parvi.scenarios;

import static dev.parvi.servers.TestLimits.WAIT_MAX;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.parvi.runtime.ask.CheckCommand;
import dev.parvi.servers.postgres.PostgresServer;
import dev.parvi.testkit.TestNode;
import dev.parvi.testkit.cluster.ClusterTest;
import dev.parvi.testkit.cluster.Fault;
import dev.parvi.testkit.cluster.Needs;
import dev.parvi.testkit.cluster.TestCluster;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** Each risk is reported by a deployment that has it. The stores have tests for their own settings. */
@NullMarked
final class RisksIT {
    private static final Pattern RISK = Pattern.compile("(?m)^RISK .* \\[([a-z-]+)]$");

    @Test
    @ClusterTest(
            nodes = 1,
            inOneJvm = true,
            settings = {"parvi.node.accepted-risks=[few-nodes]", "parvi.node.consumers=off"})
    void the_command_the_status_and_the_metric_agree(TestCluster cluster) throws IOException {
        var node = cluster.node("A");
        var printed = new StringWriter();

        assertThat(check(node, printed, "--risks")).isEqualTo(6);
        assertThat(printed.toString()).contains("known the cluster has 1 node", "ok    the client port");
        assertThat(risks(node)).contains("single-copy", "no-backup", "paused").doesNotContain("few-nodes");
        assertThat(check(node, printed, "--show-risks")).isZero();
        assertThat(TestNode.send("GET", node.managementUrl() + "/status", "").body())
                .contains("\"name\":\"no-backup\"")
                .doesNotContain("few-nodes");
        await().atMost(WAIT_MAX)
                .untilAsserted(() -> assertThat(TestNode.send("GET", node.managementUrl() + "/metrics", "")
                                .body())
                        .contains("parvi_risk{name=\"no-backup\"} 1", "parvi_risk{name=\"few-nodes\"} 0"));
    }

    @Tag("nightly")
    @Test
    void a_deployment_that_follows_the_manual_has_none_until_it_departs_from_it(@TempDir Path folder) throws Exception {
        assumeTrue(PostgresServer.missing().isEmpty(), PostgresServer.missing());
        try (var primary = PostgresServer.startNew();
                var standby = primary.startStandby()) {
            waitForStandby(primary, "walreceiver");
            var settings = Map.of(
                    "parvi.persistence.store",
                    "postgres://%s@127.0.0.1:%d,127.0.0.1:%d/postgres"
                            .formatted(PostgresServer.USER, primary.port(), standby.port()),
                    "parvi.persistence.postgres.password",
                    PostgresServer.PASSWORD,
                    "parvi.persistence.auto-migrate",
                    "on",
                    "parvi.node.accepted-risks",
                    "[old-postgres]",
                    "parvi.backup.to",
                    folder.resolve("backup").toString());
            var options =
                    settings.entrySet().stream().map(each -> "--set=" + each).toList();
            try (var cluster = TestCluster.start(folder, 3, options, Set.of(Needs.CLOCK))) {
                var asked = cluster.node("A");
                expect(asked);

                cluster.set(Map.of(
                        "parvi.backup.to",
                        folder.resolve("elsewhere").toString(),
                        "parvi.node.formation.nodes",
                        "2",
                        "parvi.node.consumer-workers",
                        "16",
                        "parvi.node.accepted-changes",
                        "[account]"));
                cluster.apply(Fault.restart("C"));
                cluster.apply(Fault.jumpClock("B", Duration.ofSeconds(30)));
                expect(
                        cluster.node("C"),
                        "backup-folder",
                        "clocks",
                        "more-nodes",
                        "different-settings",
                        "temporary-settings");
                cluster.apply(Fault.setClockRight("B"));

                waitForStandby(primary, "");
                standby.kill();
                assertThat(TestNode.send("POST", asked.url() + "/account/lost/deposit", "{\"amount\":1}")
                                .statusCode())
                        .isEqualTo(200);
                assertThat(risks(asked)).contains("single-copy").doesNotContain("restored-store");

                primary.kill();
                standby.start();
                standby.promote();
                var next = await().atMost(WAIT_MAX)
                        .until(
                                () -> TestNode.send("POST", asked.url() + "/account/lost/deposit", "{\"amount\":2}"),
                                answer -> answer.statusCode() == 200);
                assertThat(next.headers().firstValue("ETag").orElseThrow())
                        .as("a revision of a new generation")
                        .matches("\"\\d{15,}\"");
                await().atMost(WAIT_MAX)
                        .untilAsserted(() -> assertThat(risks(asked)).contains("restored-store"));
            }
        }
    }

    @Tag("nightly")
    @Test
    void a_backup_beside_the_embedded_store_shares_its_disk(@TempDir Path folder) {
        try (var cluster =
                TestCluster.startInOneJvm(folder, 1, List.of("--set", "parvi.backup.to=" + folder.resolve("backup")))) {
            await().atMost(WAIT_MAX)
                    .untilAsserted(() -> assertThat(risks(cluster.node("A")))
                            .contains("backup-disk")
                            .doesNotContain("no-backup", "backup-behind"));
        }
    }

    private static void waitForStandby(PostgresServer primary, String names) throws SQLException {
        primary.execute("ALTER SYSTEM SET synchronous_standby_names = '" + names + "'");
        primary.execute("SELECT pg_reload_conf()");
    }

    private static void expect(TestNode node, String... names) {
        await().atMost(WAIT_MAX)
                .pollInterval(Duration.ofSeconds(1))
                .untilAsserted(() -> assertThat(risks(node)).containsExactlyInAnyOrder(names));
    }

    static List<String> risks(TestNode node) {
        var printed = new StringWriter();
        check(node, printed, "--risks");
        assertThat(printed.toString()).containsPattern("(?m)^ok ");
        return RISK.matcher(printed.toString())
                .results()
                .map(line -> line.group(1))
                .distinct()
                .toList();
    }

    private static int check(TestNode node, StringWriter printed, String option) {
        return new CommandLine(new CheckCommand())
                .setOut(new PrintWriter(printed, true))
                .execute("--node=" + node.managementUrl(), option);
    }
}
