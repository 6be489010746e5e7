package dev.parvi.runtime.command;

import static dev.parvi.servers.TestLimits.WAIT_MAX;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.typesafe.config.ConfigFactory;
import dev.parvi.core.positions.DeliveryStore;
import dev.parvi.persistence.EventStore;
import dev.parvi.servers.postgres.PostgresServer;
import dev.parvi.testkit.rings.TemporaryRing;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Tests a consumer that sends a command for each event. */
@Order(2)
@Execution(ExecutionMode.CONCURRENT)
class ConsumerIT {
    private static final int EVENTS = 200;
    private static final String DIVIDED = "now has one worker for each of the slices";

    @TempDir
    Path folder;

    @Test
    void each_event_has_its_effect_once_although_nodes_are_killed() throws InterruptedException {
        killNodes();
    }

    @Tag("nightly")
    @Test
    void each_event_has_its_effect_once_on_postgres_too() throws InterruptedException {
        onPostgres(this::killNodes);
    }

    @Tag("nightly")
    @Test
    void each_event_has_its_effect_once_on_cassandra_too() throws InterruptedException {
        onCassandra(this::killNodes);
    }

    private static void onPostgres(Run run) throws InterruptedException {
        try (var server = PostgresServer.startNew()) {
            run.with(migrated(
                    "parvi.persistence.store=" + server.url(),
                    "parvi.persistence.postgres.password-file=" + server.passwordFile()));
        }
    }

    private static void onCassandra(Run run) throws InterruptedException {
        run.with(migrated("parvi.persistence.store=" + TemporaryRing.shared().freshUrl()));
    }

    /** Creates the tables, and returns the options for nodes. */
    private static String[] migrated(String... settings) {
        var config = Stream.of(settings)
                .map(setting -> setting.split("=", 2))
                .collect(Collectors.toMap(parts -> parts[0], parts -> parts[1]));
        EventStore.migrate(ConfigFactory.parseMap(config).withFallback(ConfigFactory.load()));
        return Stream.of(settings)
                .flatMap(setting -> Stream.of("--set", setting))
                .toArray(String[]::new);
    }

    private void killNodes(String... options) throws InterruptedException {
        try (var first = RunningNode.start(folder, options);
                var second = RunningNode.start(folder, options)) {
            var node = RunningNode.awaitReady(folder, first);
            var survivor = RunningNode.awaitReady(folder, second);
            await().atMost(WAIT_MAX).until(() -> survivor.members() == 2);
            for (var n = 0; n < EVENTS / 2; n++) copy(node, n);
            first.killHard();
            for (var n = EVENTS / 2; n < EVENTS; n++) copy(survivor, n);
            awaitCopies(survivor);
        }
        try (var third = RunningNode.start(folder, options)) {
            var node = RunningNode.awaitReady(folder, third);
            copy(node, EVENTS);
            await().atMost(WAIT_MAX)
                    .until(() -> node.get("copies"), count -> count.contains("\"" + (EVENTS + 1) + "\""));
        }
    }

    @Tag("cluster")
    @Test
    void the_events_of_deleted_entities_have_their_effects_although_the_node_is_killed() throws InterruptedException {
        deleteAndKill();
    }

    @Tag("nightly")
    @Test
    void the_events_of_deleted_entities_have_their_effects_on_postgres_too() throws InterruptedException {
        onPostgres(this::deleteAndKill);
    }

    @Tag("nightly")
    @Test
    void the_events_of_deleted_entities_have_their_effects_on_cassandra_too() throws InterruptedException {
        onCassandra(this::deleteAndKill);
    }

    private void deleteAndKill(String... options) throws InterruptedException {
        try (var first = RunningNode.start(folder, options)) {
            var node = RunningNode.awaitReady(folder, first);
            for (var n = 0; n < EVENTS; n++) {
                var id = "source" + n / 4;
                add(node, id, "copy to copies");
                if (n % 4 == 3)
                    await().atMost(WAIT_MAX)
                            .pollDelay(Duration.ZERO)
                            .until(
                                    () -> RunningNode.ask("DELETE", node.http() + "/counter/" + id, "")
                                            .statusCode(),
                                    status -> status == 204 || status == 410);
            }
            first.killHard();
        }
        try (var second = RunningNode.start(folder, options)) {
            var node = RunningNode.awaitReady(folder, second);
            awaitCopies(node);
            await().atMost(WAIT_MAX)
                    .until(
                            () -> node.ask("/counter/events?limit=1000").body(),
                            feed -> feed.contains("deleted")
                                    && !feed.matches("(?s).*\"id\":\"source[^}]*\"method\":\"Add\".*"));
            for (var n = 0; n < EVENTS / 4; n++) {
                var purged = "/timeline/counter/source" + n + "?revision=1";
                await().atMost(WAIT_MAX)
                        .until(() -> node.management("GET", purged).statusCode() == 404);
            }
        }
    }

    @Tag("cluster")
    @Test
    void scheduled_commands_take_effect_once_although_all_nodes_were_killed() throws InterruptedException {
        scheduleAndKill();
    }

    @Tag("nightly")
    @Test
    void scheduled_commands_take_effect_once_on_postgres_too() throws InterruptedException {
        onPostgres(this::scheduleAndKill);
    }

    @Tag("nightly")
    @Test
    void scheduled_commands_take_effect_once_on_cassandra_too() throws InterruptedException {
        onCassandra(this::scheduleAndKill);
    }

    private void scheduleAndKill(String... options) throws InterruptedException {
        Instant time;
        try (var first = RunningNode.start(folder, options)) {
            var node = RunningNode.awaitReady(folder, first);
            time = Instant.now().plus(Duration.ofSeconds(10));
            for (var n = 0; n < EVENTS; n++) add(node, "source" + n % 20, "copy to copies at " + time);
            await().atMost(WAIT_MAX)
                    .until(() -> !node.management("GET", "/consumers").body().contains("waitingSince"));
            first.killHard();
        }
        try (var second = RunningNode.start(folder, options);
                var third = RunningNode.start(folder, options)) {
            RunningNode.awaitReady(folder, second);
            var survivor = RunningNode.awaitReady(folder, third);
            await().atMost(WAIT_MAX).until(() -> !survivor.get("copies").contains("\"0\""));
            assertThat(Instant.now()).isAfterOrEqualTo(time);
            second.killHard();
            awaitCopies(survivor);
        }
    }

    @Tag("nightly")
    @Test
    void workers_are_divided_when_all_nodes_ask_for_it_and_each_effect_happens_once() throws InterruptedException {
        divideAndKill();
    }

    @Tag("nightly")
    @Test
    void workers_are_divided_on_postgres_too() throws InterruptedException {
        onPostgres(this::divideAndKill);
    }

    @Tag("nightly")
    @Test
    void workers_are_divided_on_cassandra_too() throws InterruptedException {
        onCassandra(this::divideAndKill);
    }

    private void divideAndKill(String... options) throws InterruptedException {
        var sixteen = Stream.concat(Stream.of(options), Stream.of("--set", "parvi.node.consumer-workers=16"))
                .toArray(String[]::new);
        try (var first = RunningNode.start(folder, options)) {
            var node = RunningNode.awaitReady(folder, first);
            add(node, "broken", "copy to ");
            add(node, "broken", "copy to copies");
            add(node, "later", "copy to copies at 2100-01-01T00:00:00Z");
            try (var second = RunningNode.start(folder, sixteen)) {
                var asking = RunningNode.awaitReady(folder, second);
                await().atMost(WAIT_MAX).until(() -> asking.members() == 2);
                for (var n = 0; n < EVENTS / 4; n++) copy(asking, n);
                await().atMost(WAIT_MAX).until(() -> asking.get("copies").contains("\"" + EVENTS / 4 + "\""));
                var time = Instant.now().plus(Duration.ofSeconds(20));
                for (var n = 0; n < EVENTS / 4; n++) add(asking, "source" + n, "copy to copies at " + time);
                assertThat(first.out() + second.out()).doesNotContain(DIVIDED);

                first.killHard();
                for (var n = 0; n < EVENTS / 4; n++) copy(asking, n);
                await().atMost(WAIT_MAX).until(() -> second.out().split(DIVIDED, -1).length > DeliveryStore.WORKERS);
                second.killHard();
            }
        }
        // Nodes with the default run the workers that are divided.
        try (var third = RunningNode.start(folder, options);
                var fourth = RunningNode.start(folder, options)) {
            RunningNode.awaitReady(folder, third);
            var node = RunningNode.awaitReady(folder, fourth);
            for (var n = 1; n < EVENTS / 4; n++) copy(node, n);
            assertThat(consumers(node, "copying-consumer")).contains("counter/broken");
            assertThat(consumers(node, "copying-consumer", "--skip", "counter/broken"))
                    .startsWith("0");
            awaitCopies(node);
            await().atMost(WAIT_MAX)
                    .until(() -> !node.management("GET", "/consumers").body().contains("waitingSince"));
            assertThat(node.get("copies")).contains("\"" + EVENTS + "\"");
            assertThat(node.management("GET", "/explain/counter/later").body()).contains("2100-01-01T00:00:00Z");
        }
    }

    @Tag("features")
    @Test
    void an_event_that_fails_delays_only_its_own_entity() throws InterruptedException {
        try (var only = RunningNode.start(folder)) {
            var node = RunningNode.awaitReady(folder, only);
            add(node, "broken", "copy to ");
            add(node, "broken", "copy to copies");
            add(node, "intact", "copy to copies");
            await().atMost(WAIT_MAX).until(() -> node.get("copies").contains("\"1\""));
            await().atMost(WAIT_MAX)
                    .until(() -> node.management("GET", "/consumers").body().contains("\"attempts\":2"));
            assertThat(node.get("copies")).contains("\"1\"");
            assertThat(node.management("POST", "/consumers/skip/copying-consumer/counter/intact?revision=1")
                            .statusCode())
                    .isEqualTo(404);
            assertThat(node.management("POST", "/consumers/skip/copying-consumer/counter/broken?revision=1")
                            .statusCode())
                    .isEqualTo(200);
            await().atMost(WAIT_MAX).until(() -> node.get("copies").contains("\"2\""));
            await().atMost(WAIT_MAX)
                    .until(() -> node.management("GET", "/consumers").body().contains("\"held\":[]"));
        }
    }

    @Tag("features")
    @Test
    void the_lag_grows_while_no_node_runs_the_consumer() throws InterruptedException {
        try (var idle =
                RunningNode.start(folder, "--set", "parvi.node.consumers=off", "--set", "parvi.metrics.interval=1s")) {
            var node = RunningNode.awaitReady(folder, idle);
            add(node, "source", "copy to copies");
            await().atMost(WAIT_MAX).until(() -> lag(node) >= 2);
            assertThat(consumers(node, "copying-consumer")).startsWith("0 CONSUMER");
        }
        try (var working = RunningNode.start(folder, "--set", "parvi.metrics.interval=1s")) {
            var node = RunningNode.awaitReady(folder, working);
            await().atMost(WAIT_MAX).until(() -> lag(node) == 0);
            assertThat(node.get("copies")).contains("\"1\"");
        }
    }

    /** Returns the lag in the metrics, or -1 if there is none. */
    private static double lag(RunningNode node) {
        return node.management("GET", "/metrics")
                .body()
                .lines()
                .filter(line -> line.startsWith("parvi_consumer_lag_seconds{") && line.contains("\"copying-consumer\""))
                .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' '))))
                .findFirst()
                .orElse(-1);
    }

    @Test
    void the_command_reports_wrong_names_and_skips_one_event() throws InterruptedException {
        try (var only = RunningNode.start(folder)) {
            var node = RunningNode.awaitReady(folder, only);
            add(node, "broken", "copy to ");
            await().atMost(WAIT_MAX)
                    .until(() -> node.management("GET", "/consumers").body().contains("no target"));
            add(node, "broken", "copy to copies");
            add(node, "intact", "copy to copies");
            await().atMost(WAIT_MAX).until(() -> !node.get("copies").contains("\"0\""));
            assertThat(node.management("GET", "/explain/counter/broken").body())
                    .contains(
                            "\"pending\":[{\"consumer\":\"copying-consumer\",\"revision\":\"1\"",
                            "\"consumer-failed\"");
            await().atMost(WAIT_MAX)
                    .until(() -> node.management("GET", "/explain/counter/intact")
                            .body()
                            .contains("\"pending\":[]"));
            add(node, "later", "copy to copies at 2100-01-01T00:00:00Z");
            await().atMost(WAIT_MAX)
                    .until(() -> node.management("GET", "/explain/counter/later")
                            .body()
                            .contains(
                                    "\"scheduled\":[{\"consumer\":\"copying-consumer\",\"time\":\"2100-01-01T00:00:00Z\","
                                            + "\"entity\":\"counter/copies\",\"method\":\"Add\"}]"));
            assertThat(consumers(node, "follow-ups"))
                    .isEqualTo("2 There is no consumer \"follow-ups\"; this node has copying-consumer.");
            assertThat(consumers(node, "follow-ups", "--json")).startsWith("2 There is no consumer");
            assertThat(consumers(node, "follow-ups", "--reset", "end")).startsWith("2 There is no consumer");
            assertThat(consumers(node, "copying-consumer", "--retry", "broken"))
                    .isEqualTo("2 An entity is given by type and id, such as account/alice, not \"broken\".");
            assertThat(consumers(node, "copying-consumer", "--skip", "counter/intact"))
                    .isEqualTo(
                            "2 No such event of \"counter/intact\" has failed in the consumer \"copying-consumer\".");
            assertThat(consumers(node, "copying-consumer", "--reset", "5"))
                    .isEqualTo("2 The position must be first or end, but is \"5\".");
            assertThat(consumers(node, "copying-consumer"))
                    .startsWith("0 CONSUMER")
                    .contains("counter/broken");
            assertThat(consumers(node, "copying-consumer", "--skip", "counter/broken", "--json"))
                    .isEqualTo("0 {\"entity\":\"counter/broken\"}");
        }
    }

    /** Runs {@code parvi consumers}. Returns the exit code with the output or the error. */
    private static String consumers(RunningNode node, String... arguments) {
        var out = new StringWriter();
        var err = new StringWriter();
        var line = Stream.concat(Stream.of("consumers", "--node", node.management()), Stream.of(arguments));
        var code = Parvi.commandLine()
                .setOut(new PrintWriter(out, true))
                .setErr(new PrintWriter(err, true))
                .execute(line.toArray(String[]::new));
        return code + " " + (out + err.toString().replace("parvi: ", "")).strip();
    }

    private static void awaitCopies(RunningNode node) {
        await().atMost(WAIT_MAX).until(() -> node.get("copies"), count -> count.contains("\"" + EVENTS + "\""));
    }

    private static void copy(RunningNode node, int n) {
        add(node, "source" + n % 20, "copy to copies");
    }

    private static void add(RunningNode node, String id, String note) {
        var body = "{\"amount\": 1, \"note\": \"" + note + "\"}";
        var answer = await().atMost(WAIT_MAX)
                .ignoreExceptionsInstanceOf(UncheckedIOException.class)
                .until(
                        () -> RunningNode.ask("POST", node.http() + "/counter/" + id + "/add", body),
                        got -> got.statusCode() < 500);
        assertThat(answer.statusCode()).as(answer.body()).isEqualTo(200);
    }

    /** A test with the options of its nodes. */
    private interface Run {
        void with(String... options) throws InterruptedException;
    }
}
