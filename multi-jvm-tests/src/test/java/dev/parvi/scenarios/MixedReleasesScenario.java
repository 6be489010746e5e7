package dev.parvi.scenarios;

import static dev.parvi.servers.TestLimits.WAIT_MAX;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.typesafe.config.ConfigFactory;
import dev.parvi.core.logs.Logs;
import dev.parvi.core.schema.SchemaCheck;
import dev.parvi.core.store.StoreAdapter;
import dev.parvi.entity.EntityType;
import dev.parvi.persistence.EventStore;
import dev.parvi.runtime.cluster.ServiceOwnership;
import dev.parvi.samples.bank.Account;
import dev.parvi.testkit.TestNode;
import dev.parvi.testkit.onejvm.OneJvm;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code roll A B C}: two releases of an application in one cluster. The second one adds a command, an event and two fields. */
@Order(3)
class MixedReleasesScenario {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final int ENTITIES = 24;

    @TempDir
    Path folder;

    private final List<TestNode> nodes = new CopyOnWriteArrayList<>();
    private OneJvm jvm;
    private int started;
    private Path first = Path.of("");
    private Path second = Path.of("");

    @BeforeEach
    void package_both_releases() throws IOException {
        jvm = new OneJvm(folder.resolve("data"), List.of());
        first = release(dev.parvi.scenarios.release1.Ledger.class);
        second = release(dev.parvi.scenarios.release2.Ledger.class);
    }

    /** Creates a jar that only names its entity classes. The classes themselves are on the class path. */
    private Path release(Class<?>... entities) throws IOException {
        var jars = Files.createTempDirectory(folder, "release");
        try (var jar = new JarOutputStream(Files.newOutputStream(jars.resolve("ledger.jar")))) {
            jar.putNextEntry(new JarEntry("META-INF/services/dev.parvi.entity.Entity"));
            for (var entity : entities) jar.write((entity.getName() + "\n").getBytes(StandardCharsets.UTF_8));
        }
        return jars;
    }

    private TestNode start(Path release, String... more) {
        var arguments = new ArrayList<>(QuietNodes.ARGUMENTS);
        arguments.add("--entities=" + release);
        arguments.addAll(List.of(more));
        return jvm.start("node-" + started++, arguments);
    }

    @AfterEach
    void stop() {
        jvm.close();
    }

    @Tag("cluster")
    @Test
    void a_rolling_upgrade_under_load_loses_no_command() throws InterruptedException {
        for (var n = 0; n < 3; n++) nodes.add(start(first));
        nodes.forEach(TestNode::awaitReady);
        var clients = IntStream.range(0, 4).mapToObj(Client::new).toList();
        clients.forEach(Thread::start);
        for (var n = 0; n < 3; n++) {
            var before = nodes.get(n);
            before.terminate();
            nodes.set(n, start(second).awaitReady());
        }
        clients.forEach(Client::end);
        var acknowledged = 0L;
        for (var client : clients) {
            client.join(TIMEOUT.toMillis());
            assertThat(client.isAlive())
                    .as("the outcome of a command is unknown")
                    .isFalse();
            assertThat(client.acknowledged).isPositive();
            acknowledged += client.acknowledged;
            var doubled = await().atMost(WAIT_MAX)
                    .ignoreExceptions()
                    .until(
                            () -> ask("POST", 0, client.id + "/double", "{}", "Idempotency-Key", "double"),
                            answer -> answer.statusCode() == 200);
            assertThat(doubled.body()).isEqualTo(total(2 * client.acknowledged));
        }
        System.out.println("rolling upgrade: " + acknowledged + " acknowledged, each applied once");
    }

    /** The coordinator of the type runs on the oldest node, which an update replaces only after the new nodes are ready. */
    @Tag("nightly")
    @Test
    void a_node_that_adds_a_type_is_ready_before_the_type_has_a_coordinator() throws Exception {
        // The samples are on the class path, so each release has their types.
        nodes.add(start(release(Account.class)).awaitReady());
        nodes.add(start(first).awaitReady());
        var newer = NodeApi.of(nodes.get(1));
        Callable<String> findings =
                () -> newer.management("/status").path("findings").toString();
        assertThat(findings.call()).contains("No node serves ledger");

        nodes.get(0).terminate();

        newer.post("/ledger/a/add", "{\"amount\":1}");
        await().atMost(WAIT_MAX).until(findings, text -> !text.contains("unserved-type"));
    }

    @Tag("nightly")
    @Test
    void another_service_is_refused_but_a_release_may_change_its_name_or_its_types() throws IOException {
        var url = "sqlite:" + folder.resolve("library.db");
        try (var store = EventStore.open(
                ConfigFactory.parseMap(Map.of("parvi.persistence.store", url)).withFallback(ConfigFactory.load()))) {
            var claim = store.claim("copied", "host", false).join();
            var ledger = List.<EntityType<?, ?>>of(new dev.parvi.scenarios.release1.Ledger().type());
            new SchemaCheck(store, ledger).record();
            new StoreAdapter(store)
                    .append(
                            "ledger/a",
                            0,
                            List.of(Logs.event(ledger.get(0).event()).build()))
                    .join();
            assertThatThrownBy(() -> ServiceOwnership.require(store, claim, "canteen", List.of(new Account().type())))
                    .as("a copy that has no name yet")
                    .hasMessageContaining("has entities of the types ledger");
            ServiceOwnership.require(store, claim, "library", ledger);
        }
        var others = release(Account.class);
        Function<String, TestNode> named = name ->
                start(others, "--store=" + url, "--set=parvi.node.cluster=copied", "--set=parvi.service.name=" + name);

        var refused = named.apply("canteen");
        assertThatThrownBy(refused::awaitReady).hasMessageContaining("parvi.service.name=library");
        assertThat(refused.exitCode()).isEqualTo(3);

        named.apply("library").awaitReady().terminate();
        named.apply("canteen").awaitReady();
    }

    /** A node that cannot read an event must not skip it. */
    @Tag("cluster")
    @Test
    void an_event_of_the_newer_release_is_never_misread_by_the_older_one() throws IOException {
        nodes.add(start(first).awaitReady());
        nodes.add(start(second).awaitReady());
        List<Integer> doubled = new ArrayList<>();
        for (var id = 0; id < ENTITIES; id++) {
            accept("e" + id + "/add", "{\"amount\":3}", "add");
            var path = "e" + id + "/double";
            // On a busy machine, the outcome of an attempt can be unknown.
            var answer = await().atMost(WAIT_MAX)
                    .until(
                            () -> ask("POST", 1, path, "{}", "Idempotency-Key", "double"),
                            each -> each.statusCode() != 504);
            assertThat(answer.statusCode()).as(answer.body()).isIn(200, 501);
            if (answer.statusCode() == 200) doubled.add(id);
        }
        assertThat(doubled).as("entities at the newer node").isNotEmpty().hasSizeLessThan(ENTITIES);

        nodes.get(1).kill();
        for (var id = 0; id < ENTITIES; id++) requireNotMisread(id, doubled.contains(id));

        nodes.set(1, start(second).awaitReady());
        nodes.get(0).terminate();
        nodes.remove(0);
        for (var id = 0; id < ENTITIES; id++) {
            var expected = total(doubled.contains(id) ? 6 : 3);
            var entity = "e" + id;
            await().atMost(WAIT_MAX)
                    .ignoreExceptions()
                    .untilAsserted(
                            () -> assertThat(ask("GET", 0, entity, "").body()).isEqualTo(expected));
        }
        System.out.println("events of a newer release: " + doubled.size() + " entities had some, none was misread");
    }

    private void requireNotMisread(int id, boolean isDoubled) {
        var answer = await().atMost(WAIT_MAX)
                .ignoreExceptions()
                .until(
                        () -> ask("GET", 0, "e" + id, ""),
                        response -> response.statusCode() == 200
                                || isDoubled && response.body().contains("quarantined"));
        if (isDoubled) assertThat(answer.statusCode()).isNotEqualTo(200);
        else assertThat(answer.body()).isEqualTo(total(3));
    }

    private void accept(String path, String body, String key) {
        await().atMost(WAIT_MAX)
                .ignoreExceptions()
                .until(() -> ask("POST", 0, path, body, "Idempotency-Key", key).statusCode() == 200);
    }

    private HttpResponse<String> ask(String method, int node, String path, String body, String... headers)
            throws IOException {
        return TestNode.send(method, nodes.get(node).url() + "/ledger/" + path, body, headers);
    }

    private static String total(long total) {
        return "{\"total\":\"" + total + "\"}";
    }

    /** Repeatedly adds one to its own entity, through each node in turn. Retries each command until it succeeds. */
    private final class Client extends Thread {
        private final String id;
        private volatile boolean isOver;
        private long acknowledged;

        Client(int number) {
            super("client-" + number);
            setDaemon(true);
            id = "c" + number;
        }

        void end() {
            isOver = true;
        }

        @Override
        public void run() {
            for (var count = 0; !isOver; count++) {
                for (var attempt = 0; !isDone(count, attempt); attempt++) pause();
                acknowledged++;
                pause();
            }
        }

        private boolean isDone(int count, int attempt) {
            try {
                var node = (count + attempt) % nodes.size();
                return ask("POST", node, id + "/add", "{\"amount\":1}", "Idempotency-Key", "k" + count)
                                .statusCode()
                        == 200;
            } catch (IOException silence) {
                return false;
            }
        }

        /** Leaves CPU time for the nodes that start. */
        private static void pause() {
            try {
                Thread.sleep(100);
            } catch (InterruptedException interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
