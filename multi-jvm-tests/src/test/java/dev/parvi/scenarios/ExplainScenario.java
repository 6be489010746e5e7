package dev.parvi.scenarios;

import static dev.parvi.servers.TestLimits.WAIT_MAX;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.parvi.scenarios.release1.SlowLedger;
import dev.parvi.testkit.ProcessNode;
import dev.parvi.testkit.TestNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** {@code {A, B, C}} with an injected problem: every node must diagnose it. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class ExplainScenario {
    private static final Duration TIMEOUT = Duration.ofSeconds(180);
    /** A frozen node must keep its shards until it is killed. */
    private static final String STABLE_AFTER = "parvi.node.failure.stable-after=100s";

    private static final int CALLERS = 16;
    /** The number of commands that are examined. */
    private static final int ENOUGH = 8;

    private static final int ENTITIES = 60;

    @TempDir
    static Path folder;

    private static final List<ProcessNode> nodes = new ArrayList<>();

    @BeforeAll
    static void start() throws IOException {
        var jars = Files.createDirectory(folder.resolve("jars"));
        try (var jar = new JarOutputStream(Files.newOutputStream(jars.resolve("ledger.jar")))) {
            jar.putNextEntry(new JarEntry("META-INF/services/dev.parvi.entity.Entity"));
            jar.write(SlowLedger.class.getName().getBytes(StandardCharsets.UTF_8));
        }
        var data = folder.resolve("data");
        var store = "troubled:sqlite:" + data.resolve("parvi.db");
        for (var n = 0; n < 3; n++)
            nodes.add(TestNode.start(data, "--entities", jars.toString(), "--store", store, "--set", STABLE_AFTER));
        nodes.forEach(TestNode::awaitReady);
    }

    @AfterAll
    static void stop() {
        nodes.forEach(TestNode::close);
    }

    @Tag("nightly")
    @Test
    @Order(1)
    void a_healthy_entity_has_no_findings() throws IOException {
        deposit("well", "k1");
        for (var node : nodes)
            await().atMost(WAIT_MAX)
                    .ignoreExceptionsInstanceOf(IOException.class)
                    .untilAsserted(() -> assertThat(explain(node, "account/well"))
                            .contains("\"phase\":\"LIVE\"", "\"revision\":\"1\"", "\"findings\":[]")
                            .contains("\"method\":\"Deposit\"", "\"outcome\":\"ok\""));
        assertThat(explain(nodes.get(0), "account/nobody")).contains("\"nodes\":[", "\"findings\":[]");
        assertThat(explain(nodes.get(0), "account/nobody")).doesNotContain("LIVE");
    }

    @Tag("nightly")
    @Test
    @Order(2)
    void a_hot_entity() throws Exception {
        var isOver = new AtomicBoolean();
        var callers = Executors.newFixedThreadPool(CALLERS);
        try {
            for (var n = 0; n < CALLERS; n++) callers.submit(() -> keepAsking(isOver));
            finds("account/hot", "hot-entity", () -> {});
            var top = TestNode.send("GET", nodes.get(0).managementUrl() + "/top", "")
                    .body();
            assertThat(top).containsPattern("\"entities\":\\[\\{\"name\":\"account/hot\"");
        } finally {
            isOver.set(true);
            callers.shutdown();
        }
    }

    @Tag("nightly")
    @Test
    @Order(3)
    void a_blocking_handler() throws IOException {
        var url = nodes.get(1).url() + "/ledger/l/add";

        finds("ledger/l", "slow-code", () -> TestNode.send("POST", url, "{\"amount\": 1}"));
    }

    @Tag("nightly")
    @Test
    @Order(4)
    void a_slow_store() throws IOException {
        var url = nodes.get(1).url() + "/account/slowly-stored/deposit";

        finds("account/slowly-stored", "slow-store", () -> TestNode.send("POST", url, "{\"amount\": 1}"));
    }

    @Tag("nightly")
    @Test
    @Order(5)
    void an_entity_that_cannot_be_read() throws IOException {
        var url = nodes.get(1).url() + "/account/damaged";

        finds("account/damaged", "quarantined", () -> TestNode.send("GET", url, ""));
        assertThat(explain(nodes.get(0), "account/damaged")).contains("revision 1 is missing");
    }

    @Tag("cluster")
    @Test
    @Order(6)
    void a_shard_without_an_owner() throws IOException {
        var last = nodes.get(2);
        var lost = new ArrayList<String>();
        for (var n = 0; n < ENTITIES; n++) {
            deposit("e" + n, "k1");
            if (explain(nodes.get(0), "account/e" + n).contains("\"management\":\"" + last.managementUrl() + "\""))
                lost.add("account/e" + n);
        }
        assertThat(lost).as("entities of the last node").isNotEmpty();

        last.freeze();
        // Liveness checks must not wait behind requests that take seconds.
        await().atMost(WAIT_MAX).ignoreExceptionsInstanceOf(IOException.class).untilAsserted(() -> {
            var many = askedByMany(lost.get(0));
            assertThat(status(nodes.get(0).managementUrl() + "/alive")).isEqualTo(200);
            var isFirst = many.stream().anyMatch(answer -> !answer.isDone());
            assertThat(many).allSatisfy(answer -> assertThat(answer.join()).isEqualTo(200));
            assertThat(isFirst).isTrue();
        });
        assertThat(explain(nodes.get(0), lost.get(0)))
                .contains("\"code\":\"shard-without-owner\"", "\"stored\":{\"revision\":\"1\"");
        last.kill();
        await().atMost(WAIT_MAX)
                .ignoreExceptionsInstanceOf(IOException.class)
                .untilAsserted(() ->
                        assertThat(explain(nodes.get(0), lost.get(0))).containsPattern(onlyFinding("removed-node")));
    }

    private static List<CompletableFuture<Integer>> askedByMany(String entity) {
        var url = nodes.get(0).managementUrl() + "/explain/" + entity;
        return IntStream.range(0, CALLERS)
                .mapToObj(n -> CompletableFuture.supplyAsync(() -> status(url), task -> new Thread(task).start()))
                .toList();
    }

    private static int status(String url) {
        try {
            return TestNode.send("GET", url, "").statusCode();
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    private static void keepAsking(AtomicBoolean isOver) {
        var end = System.nanoTime() + 2 * TIMEOUT.toNanos();
        while (!isOver.get() && System.nanoTime() < end) {
            try {
                TestNode.send("POST", nodes.get(1).url() + "/account/hot/deposit", "{\"amount\": 1}");
            } catch (IOException again) {
                // Excess requests may be refused.
            }
        }
    }

    /** Requires that each node reports only this finding while it receives repeated requests. */
    private static void finds(String entity, String code, Request request) {
        for (var node : nodes)
            await().atMost(WAIT_MAX)
                    .ignoreExceptionsInstanceOf(IOException.class)
                    .untilAsserted(() -> {
                        for (var n = 0; n < ENOUGH; n++) request.send();
                        assertThat(explain(node, entity)).containsPattern(onlyFinding(code));
                    });
    }

    private static String onlyFinding(String code) {
        return "\"findings\":\\[\\{\"code\":\"" + code + "\"[^{}]*}]";
    }

    private static String explain(TestNode node, String entity) throws IOException {
        return TestNode.send("GET", node.managementUrl() + "/explain/" + entity, "")
                .body();
    }

    private static void deposit(String id, String key) throws IOException {
        var answer = TestNode.send(
                "POST", nodes.get(1).url() + "/account/" + id + "/deposit", "{\"amount\": 1}", "Idempotency-Key", key);
        assertThat(answer.statusCode()).as(answer.body()).isEqualTo(200);
    }

    private interface Request {
        void send() throws IOException;
    }
}
