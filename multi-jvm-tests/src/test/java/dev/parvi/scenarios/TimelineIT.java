package dev.parvi.scenarios;

import static dev.parvi.servers.TestLimits.WAIT_MAX;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.parvi.runtime.ask.CheckCommand;
import dev.parvi.runtime.ask.ExplainCommand;
import dev.parvi.testkit.TestNode;
import dev.parvi.testkit.cluster.ClusterTest;
import dev.parvi.testkit.cluster.TestCluster;
import dev.parvi.testkit.cluster.TestStore;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

/** Follows the processes of the samples through the management port and the command, on each store. */
@Order(4)
final class TimelineIT {

    @Test
    @ClusterTest(nodes = 1, inOneJvm = true)
    void on_sqlite(TestCluster cluster) throws IOException {
        follow(cluster.node("A"));
        aRideHasItsStep(cluster.node("A"));
    }

    @Tag("features")
    @Test
    @ClusterTest(nodes = 1, inOneJvm = true, store = TestStore.POSTGRES)
    void on_postgres(TestCluster cluster) throws IOException {
        follow(cluster.node("A"));
    }

    @Tag("features")
    @Test
    @ClusterTest(nodes = 1, inOneJvm = true, store = TestStore.CASSANDRA)
    void on_cassandra(TestCluster cluster) throws IOException {
        follow(cluster.node("A"));
    }

    private static void follow(TestNode node) throws IOException {
        aTransferIsTheSameFromEachOfItsEvents(node);
        aRejectionAndAFailedConsumerAreShown(node);
        assertThat(new CommandLine(new CheckCommand()).execute("--node=" + node.managementUrl()))
                .isEqualTo(3);
        scheduledCommandsAreListedByTime(node);
        assertThat(get(node, "/timeline/transfer/t1?revision=9")).contains("unknown-event");
        assertThat(get(node, "/timeline/transfer/t1?revision=x")).contains("invalid-parameter", "revision");
        assertThat(get(node, "/scheduled?max=0")).contains("invalid-parameter", "max");
    }

    private static void aTransferIsTheSameFromEachOfItsEvents(TestNode node) throws IOException {
        post(node, "/account/ann/deposit", "{\"amount\": 9}");
        post(node, "/transfer/t1/start", "{\"from\": \"ann\", \"to\": \"bob\", \"amount\": 5}");
        var whole = List.of(
                "transfer/t1 #1|Start",
                "account/ann #2|Withdraw|transfer/t1 #1, by transfer-steps",
                "transfer/t1 #2|Report|transfer/t1 #1, by transfer-steps",
                "account/bob #1|Deposit|transfer/t1 #2, by transfer-steps",
                "transfer/t1 #3|Report|transfer/t1 #2, by transfer-steps");
        await().atMost(WAIT_MAX)
                .untilAsserted(() -> assertThat(timeline(node, "transfer/t1")).isEqualTo(whole));
        assertThat(timeline(node, "account/bob")).isEqualTo(whole);
        assertThat(timeline(node, "transfer/t1", "--revision=1")).isEqualTo(whole);
        assertThat(timeline(node, "account/ann", "--revision=1")).containsExactly("account/ann #1|Deposit");
    }

    private static void aRejectionAndAFailedConsumerAreShown(TestNode node) throws IOException {
        post(node, "/transfer/t2/start", "{\"from\": \"poor\", \"to\": \"bob\", \"amount\": 5}");
        post(node, "/account/full/deposit", "{\"amount\": \"" + Long.MAX_VALUE + "\"}");
        post(node, "/transfer/t3/start", "{\"from\": \"ann\", \"to\": \"full\", \"amount\": 1}");
        await().atMost(WAIT_MAX).untilAsserted(() -> {
            assertThat(timeline(node, "transfer/t2"))
                    .contains(
                            "account/poor|Withdraw: rejected with FAILED_PRECONDITION|transfer/t2 #1, by transfer-steps");
            assertThat(timeline(node, "transfer/t3")).anyMatch(line -> line.contains("the consumer has failed: "));
        });
    }

    private static void scheduledCommandsAreListedByTime(TestNode node) throws IOException {
        for (var hours : List.of(3, 1, 5, 2, 4)) remind(node, "r" + hours, hours * 3_600);
        remind(node, "soon", 1);
        remind(node, "r5", 6 * 3_600);
        await().atMost(WAIT_MAX).untilAsserted(() -> {
            assertThat(timeline(node, "reminder/soon"))
                    .last()
                    .asString()
                    .startsWith("reminder/soon #2|Ring|reminder/soon #1");
            assertThat(timeline(node, "reminder/r1")).last().asString().startsWith("reminder/r1|Ring: scheduled|");
            assertThat(timeline(node, "reminder/r5", "--revision=1"))
                    .last()
                    .asString()
                    .contains("cancelled, replaced");
            assertThat(sources(get(node, "/scheduled"))).containsExactly("r1", "r2", "r3", "r4", "r5");
        });
        var first = get(node, "/scheduled?max=2&consumer=reminder-steps");
        assertThat(sources(first)).containsExactly("r1", "r2");
        assertThat(first).contains("\"more\":true");
        assertThat(sources(get(node, "/scheduled?consumer=transfer-steps"))).isEmpty();
    }

    private static void aRideHasItsStep(TestNode node) throws IOException {
        post(node, "/driver/d1/move", "{\"position\": {\"latitude\": 48.14, \"longitude\": 11.58, \"sequence\": 1}}");
        post(
                node,
                "/ride/r1/request",
                "{\"rider\": \"eve\", \"pickup\": {\"latitude\": 48.14, \"longitude\": 11.57}, \"fareCents\": 9}");
        await().atMost(WAIT_MAX).untilAsserted(() -> post(node, "/driver/d1/accept", "{\"rideId\": \"r1\"}"));
        post(node, "/driver/d1/finish", "{\"rideId\": \"r1\"}");
        await().atMost(WAIT_MAX)
                .untilAsserted(() -> assertThat(timeline(node, "ride/r1"))
                        .anyMatch(line -> line.startsWith("step charge: done|ride/r1")));
    }

    private static List<String> sources(String scheduled) {
        return Pattern.compile("\"source\":\"reminder/(\\w+)")
                .matcher(scheduled)
                .results()
                .map(found -> found.group(1))
                .toList();
    }

    /** Returns the lines of the command without their times, and with bars between the columns. */
    private static List<String> timeline(TestNode node, String entity, String... more) {
        var out = new StringWriter();
        var arguments =
                Stream.concat(Stream.of(entity, "--timeline", "--node=" + node.managementUrl()), Stream.of(more));
        assertThat(new CommandLine(new ExplainCommand())
                        .setOut(new PrintWriter(out))
                        .execute(arguments.toArray(String[]::new)))
                .isZero();
        return out.toString()
                .lines()
                .skip(1)
                .map(line -> line.replaceFirst("^[-:. 0-9]+", "").replaceAll(" {2,}", "|"))
                .toList();
    }

    private static void remind(TestNode node, String id, int seconds) throws IOException {
        post(node, "/reminder/" + id + "/set", "{\"text\": \"tea\", \"seconds\": " + seconds + "}");
    }

    private static void post(TestNode node, String path, String body) throws IOException {
        var answer = TestNode.send("POST", node.url() + path, body);
        assertThat(answer.statusCode()).as(answer.body()).isEqualTo(200);
    }

    private static String get(TestNode node, String path) throws IOException {
        return TestNode.send("GET", node.managementUrl() + path, "").body();
    }
}
