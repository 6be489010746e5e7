package dev.parvi.scenarios;

import static dev.parvi.servers.TestLimits.WAIT_MAX;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.parvi.client.OutcomeUnknownException;
import dev.parvi.client.ParviClient;
import dev.parvi.core.copy.CopyHost;
import dev.parvi.core.copy.Export;
import dev.parvi.core.copy.Import;
import dev.parvi.core.copy.Progress;
import dev.parvi.core.copy.Promotion;
import dev.parvi.core.logs.DataKind;
import dev.parvi.core.removal.Copies;
import dev.parvi.core.store.StoreAdapter;
import dev.parvi.entity.KeyTimes;
import dev.parvi.entity.keys.WebhookKeys;
import dev.parvi.persistence.SnapshotLog.SnapshotRange;
import dev.parvi.scenarios.pockets.Amount;
import dev.parvi.scenarios.pockets.PocketEvent;
import dev.parvi.scenarios.pockets.Pockets;
import dev.parvi.scenarios.pockets.Total;
import dev.parvi.testkit.TestNode;
import dev.parvi.testkit.cluster.TestStore;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** Tests what clients and operators see of retention, expiry and erasure on one node. */
@NullMarked
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class RetentionIT {
    private static final String MARKER = "Elm-Street-13";

    private final Path folder;
    private final Site site;
    private final TestNode node;

    RetentionIT(@TempDir Path folder) throws IOException {
        this.folder = folder;
        this.site = new Site(TestStore.SQLITE, folder);
        this.node = site.startNodesInThisJvm(1, Pockets.arguments(folder)).node("A");
    }

    @AfterAll
    void stop() {
        site.close();
    }

    @Tag("features")
    @Test
    @Order(1)
    void late_readers_and_retries_are_told_what_is_gone() throws IOException {
        var generated = add("pocket/late", 1, "")
                .headers()
                .firstValue("Idempotency-Key")
                .orElseThrow();
        var key = KeyTimes.newKey(Instant.now());
        add("pocket/late", 2, "", "Idempotency-Key", key);
        var random = UUID.randomUUID().toString();
        add("pocket/late", 4, "", "Idempotency-Key", random);
        assertThat(get("/pocket/late/commands/" + key)).startsWith("200");

        awaitText("/pocket/late/events", "{\"events\":[{\"revision\":\"4\"");

        assertThat(get("/pocket/late/events")).contains("\"earlierRemoved\":true,\"hidden\":true");
        assertThat(get("/pocket/events")).contains("\"earlierRemoved\":true");
        assertThat(get("/pocket/late/events?after=3")).startsWith("200").doesNotContain("earlierRemoved");
        assertThat(get("/pocket/late/events?after=1")).startsWith("410").contains("events-removed", "snapshot=true");
        for (var old : List.of(key, random))
            assertThat(get("/pocket/late/commands/" + old)).startsWith("422").contains("key-expired");
        assertThat(get("/pocket/late/commands/" + UUID.randomUUID())).startsWith("404");
        assertThat(get("/pocket/late/commands/" + KeyTimes.newKey(Instant.now())))
                .startsWith("404");
        for (var old : List.of(key, generated, random))
            assertThat(add("pocket/late", 1, "", "Idempotency-Key", old).body()).contains("key-expired");
        assertThat(get("/pocket/late")).contains("\"total\":7");
    }

    @Tag("features")
    @Test
    @Order(2)
    void the_java_client_reports_an_expired_key_and_a_gap() {
        try (var client = ParviClient.connect(URI.create(node.url()))) {
            var command = client.command(
                    "pocket", "client", "add", Amount.newBuilder().setAmount(1).build(), Total.getDefaultInstance());
            command.send();
            client.command(
                            "pocket",
                            "client",
                            "add",
                            Amount.newBuilder().setAmount(1).build(),
                            Total.getDefaultInstance())
                    .send();
            awaitText("/pocket/client/events", "{\"events\":[{\"revision\":\"3\"");

            assertThatThrownBy(command::send)
                    .isInstanceOf(OutcomeUnknownException.class)
                    .hasMessageContaining("key-expired");
            var end = new CompletableFuture<Object>();
            client.events("pocket", "client", 1, PocketEvent.getDefaultInstance())
                    .subscribe(new First(end));
            assertThat(end.orTimeout(1, TimeUnit.MINUTES).join().toString()).contains("events-removed");
        }
    }

    @Tag("features")
    @Test
    @Order(3)
    void an_idle_entity_expires_and_its_id_is_used_again() throws IOException {
        add(
                "visit/v",
                5,
                "guest",
                "Idempotency-Key",
                KeyTimes.newKey(Instant.now().plus(Duration.ofHours(1))));
        awaitText("/visit?note=guest", "\"id\":\"v\"");

        awaitText("/profile/expired", "\"total\":1");

        assertThat(get("/visit/v")).contains("\"total\":0");
        assertThat(get("/visit/v/events"))
                .contains("\"revision\":\"2\"", "\"expired\":true")
                .doesNotContain("guest");
        for (var list : List.of("/visit", "/visit?note=guest", "/visit?note="))
            assertThat(get(list)).startsWith("200").doesNotContain("\"id\"");
        var again = add("visit/v", 1, "", "If-Match", "\"0\"", "Idempotency-Key", KeyTimes.newKey(Instant.now()));
        assertThat(again.body()).contains("\"total\":1");
        assertThat(again.headers().firstValue("ETag")).contains("\"3\"");
        assertThat(get("/visit?note=")).contains("\"id\":\"v\"");
    }

    @Tag("features")
    @Test
    @Order(4)
    void a_backup_that_has_stopped_delays_the_removal_until_it_is_released() throws Exception {
        try (var store = site.open()) {
            Copies.change(
                            new StoreAdapter(store),
                            (copies, revision) -> copies.putMillis(
                                    "backup:/gone",
                                    Instant.now().minus(Duration.ofHours(1)).toEpochMilli()))
                    .join();
        }
        add("pocket/held", 1, "");

        NodeApi.eventually()
                .until(() -> TestNode.send("GET", node.managementUrl() + "/retention", "")
                        .body()
                        .contains("pocket/held"));

        assertThat(parvi("retention"))
                .contains(
                        "pocket/held: the removal waits for backup:/gone",
                        "It keeps events for 3s.",
                        "ids,",
                        "Digests of keys without a time: 1, about ");
        assertThat(parvi("explain", "pocket/held"))
                .contains("keeps events for 3s; the first stored event is 1,", "all of its type");
        assertThat(parvi("retention", "--release", "backup:/gone")).contains("no longer wait");
        awaitText("/pocket/held/events", "earlierRemoved");
        assertThat(TestNode.send("GET", node.managementUrl() + "/metrics", "").body())
                .contains("parvi_retention_delay_seconds{type=\"pocket\"}");
    }

    @Tag("features")
    @Test
    @Order(5)
    void the_key_of_a_webhook_is_not_executed_again_after_a_removal_or_an_erasure() throws IOException {
        var key = WebhookKeys.of("hook/1/visit/v", Instant.now()) + "-fee";
        var entities = List.of("pocket/hooked", "profile/hooked");
        for (var entity : entities) add(entity, 2, "", "Idempotency-Key", key);
        TestNode.send("POST", node.url() + "/profile/hooked/scrub", "{}");
        assertThat(add("profile/hooked", 2, "", "Idempotency-Key", key).body()).contains("was executed");

        for (var entity : entities) {
            NodeApi.eventually()
                    .untilAsserted(() -> assertThat(
                                    add(entity, 2, "", "Idempotency-Key", key).body())
                            .contains("key-expired"));
            assertThat(get("/" + entity + "/commands/" + key)).contains("key-expired");
            assertThat(get("/" + entity)).contains("\"total\":2");
        }
    }

    @Tag("features")
    @Test
    @Order(6)
    void a_deletion_removes_the_digests_of_clients_but_a_receiver_still_learns_of_its_command() throws IOException {
        var hooked = "parvi-webhook-0-" + "0".repeat(32);
        for (var key : List.of("plain", hooked)) add("pocket/gone", 1, "", "Idempotency-Key", key);
        awaitText("/pocket/gone/commands/" + hooked, "key-expired");

        assertThat(TestNode.send("DELETE", node.url() + "/pocket/gone", "").statusCode())
                .isEqualTo(204);

        try (var store = site.open()) {
            var logs = new StoreAdapter(store);
            NodeApi.eventually()
                    .until(() -> logs.read(DataKind.REMOVED_KEYS.prefix() + "pocket/gone", 1, 1, 1)
                            .join()
                            .isEmpty());
        }
        assertThat(add("pocket/gone", 1, "", "Idempotency-Key", "plain").statusCode())
                .isEqualTo(410);
        assertThat(add("pocket/gone", 1, "", "Idempotency-Key", hooked).body()).contains("was executed");
    }

    /** It stops the node. */
    @Tag("cluster")
    @Test
    @Order(7)
    void after_an_erasure_the_marker_is_nowhere_and_nothing_is_executed_again() throws Exception {
        add("profile/p", 100, MARKER, "Idempotency-Key", "key-of-" + MARKER);
        awaitText("/pocket/fees", "\"total\":1");
        assertThat(exported("before")).contains(MARKER);

        assertThat(TestNode.send("POST", node.url() + "/profile/p/scrub", "{}").statusCode())
                .isEqualTo(200);

        for (var path : List.of("/profile/p", "/profile/p/events", "/profile?note=" + MARKER))
            assertThat(get(path)).startsWith("200").doesNotContain(MARKER);
        assertThat(get("/profile?note=" + MARKER)).doesNotContain("\"id\"");
        assertThat(add("profile/p", 100, MARKER, "Idempotency-Key", "key-of-" + MARKER)
                        .body())
                .contains("key-expired");
        try (var store = site.open()) {
            NodeApi.eventually()
                    .until(() -> new StoreAdapter(store)
                            .read(".steps/profiling/profile/p", 1, 99, 1)
                            .join()
                            .isEmpty());
        }
        assertThat(add("profile/p", 100, MARKER, "Idempotency-Key", "key-of-" + MARKER)
                        .body())
                .contains("key-expired");
        assertThat(get("/profile/p")).contains("\"total\":101");
        assertThat(get("/profile/events")).doesNotContain(MARKER);
        assertThat(site.parvi("history", "profile/p").awaitExit(0)).doesNotContain(MARKER);
        assertThat(exported("after")).doesNotContain(MARKER);
        node.terminate();
        try (var connection = DriverManager.getConnection("jdbc:sqlite:" + site.file());
                var statement = connection.createStatement()) {
            statement.execute("VACUUM");
        }
        assertThat(Files.readString(site.file(), StandardCharsets.ISO_8859_1).contains(MARKER))
                .isFalse();
    }

    @Tag("features")
    @Test
    @Order(7)
    void only_a_restored_store_removes_nothing_while_it_is_paused() throws Exception {
        var arguments = Stream.concat(Pockets.arguments(folder).stream(), Stream.of("--set=parvi.node.consumers=off"))
                .toList();
        try (var quiet = new Site(TestStore.SQLITE, folder.resolve("quiet"));
                var paused = new Site(TestStore.SQLITE, folder.resolve("paused"))) {
            try (var store = paused.open()) {
                new Promotion(store, Progress.silent(), CopyHost.SYSTEM).force();
            }
            var waiting =
                    paused.startNodesInThisJvm(1, Pockets.arguments(folder)).node("A");
            TestNode.send("POST", waiting.url() + "/pocket/idle/add", "{\"amount\":1}");
            var working = quiet.startNodesInThisJvm(1, arguments).node("A");
            TestNode.send("POST", working.url() + "/pocket/idle/add", "{\"amount\":1}");

            NodeApi.eventually()
                    .atMost(Duration.ofSeconds(45))
                    .untilAsserted(() -> assertThat(TestNode.send("GET", working.url() + "/pocket/idle/events", "")
                                    .body())
                            .contains("\"revision\":\"2\""));

            assertThat(TestNode.send("GET", waiting.url() + "/pocket/idle/events", "")
                            .body())
                    .contains("\"added\"")
                    .containsOnlyOnce("\"revision\"");
            assertThat(TestNode.send("GET", waiting.managementUrl() + "/retention", "")
                            .body())
                    .contains("wait for parvi store resume");
            assertThat(waiting.log()).content().containsOnlyOnce("run parvi store resume");
        }
    }

    /** Returns all records and snapshots of an export. It is imported for this, because its file may be compressed. */
    private String exported(String name) throws IOException {
        var file = folder.resolve(name + ".parvi");
        try (var store = site.open();
                var copy = new Site(TestStore.SQLITE, folder.resolve(name));
                var imported = copy.open()) {
            new Export(store, "", Progress.silent()).toFile(file);
            new Import(imported, "", Progress.silent()).from(file);
            var text = new StringBuffer();
            for (var log : imported.entities("", "", 1_000).join().entities()) {
                imported.replay(
                                log.entity(),
                                1,
                                log.head(),
                                log.head(),
                                event -> text.append(event.record().toStringUtf8()))
                        .join();
                imported.load(log.entity(), SnapshotRange.ALL)
                        .join()
                        .ifPresent(snapshot -> text.append(snapshot.record().toStringUtf8()));
            }
            return text.toString();
        }
    }

    private String parvi(String... arguments) throws IOException, InterruptedException {
        var log = Files.createTempFile(folder, "parvi", ".log");
        var all = Stream.concat(Stream.of(arguments), Stream.of("--node", node.managementUrl()))
                .toList();
        return new Site.Run(Release.current().start(log, all), log).awaitExit(0);
    }

    private HttpResponse<String> add(String entity, int amount, String note, String... headers) throws IOException {
        return TestNode.send(
                "POST",
                node.url() + "/" + entity + "/add",
                "{\"amount\":" + amount + ",\"note\":\"" + note + "\"}",
                headers);
    }

    private String get(String path) throws IOException {
        var answer = TestNode.send("GET", node.url() + path, "");
        return answer.statusCode() + " " + answer.body();
    }

    private void awaitText(String path, String text) {
        NodeApi.eventually()
                .atMost(WAIT_MAX)
                .untilAsserted(() -> assertThat(get(path)).contains(text));
    }

    /** Completes the future with the first event, or with the failure. */
    private record First(CompletableFuture<Object> end) implements Flow.Subscriber<Object> {
        @Override
        public void onSubscribe(Flow.Subscription subscription) {
            subscription.request(1);
        }

        @Override
        public void onNext(Object event) {
            end.complete(event);
        }

        @Override
        public void onError(Throwable failure) {
            end.complete(failure);
        }

        @Override
        public void onComplete() {
            end.complete("the end");
        }
    }
}
