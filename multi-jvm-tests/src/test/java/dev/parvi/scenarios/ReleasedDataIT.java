package dev.parvi.scenarios;

import static dev.parvi.scenarios.NodeApi.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.parvi.persistence.cassandra.server.CassandraServers;
import dev.parvi.servers.postgres.PostgresServer;
import dev.parvi.testkit.TestNode;
import dev.parvi.testkit.cluster.TestCluster;
import dev.parvi.testkit.cluster.TestStore;
import java.io.IOException;
import java.net.URLEncoder;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowingConsumer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Opens data that earlier releases wrote, and compares the answers with those that these releases gave. */
@Order(3)
class ReleasedDataIT {
    private static final Path RELEASED = Path.of("src", "test", "released");
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final String LAST_RELEASE = "18227ac7";

    /** Marks an answer that is given once a stored timer has fired. */
    private static final String AFTER_TIMER = "eventually";

    /** For each release with wires, a time shortly before its first wire started. */
    private static final Map<String, Instant> WIRES_STARTED = Map.of(
            "f717678",
            Instant.parse("2026-12-30T22:00:00Z"),
            "d641824",
            Instant.parse("2027-01-01T04:00:00Z"),
            "4f99889",
            Instant.parse("2027-01-02T20:00:00Z"),
            "18227ac7",
            Instant.parse("2027-01-05T17:00:00Z"));

    /** How long {@code wire/waiting} waits for its approval. */
    private static final Duration WIRE_WAITS = Duration.ofDays(1);

    /** After this time, a node may remove a wire that has ended. */
    private static final Duration WIRES_KEPT = Duration.ofDays(90);

    /** An archive with the sample's jar as the release built it, a data folder, and the requests that the provider had received. */
    private static final String SUBSCRIPTIONS = "subscriptions.tar.gz";

    @TempDir
    Path folder;

    /** After a restore, new events have other revisions, and lists wait for their indexes. */
    private boolean isRestored;

    private Optional<Instant> wiresStarted = Optional.empty();

    @ParameterizedTest
    @MethodSource("archivesOfEachChange")
    void data_of_a_release_gives_the_same_answers(Path archive) throws Exception {
        check(archive, storeOf(archive) == TestStore.SQLITE);
    }

    /** With the test above, this opens each archive. */
    @Tag("cluster")
    @ParameterizedTest
    @MethodSource("archivesOfServers")
    void the_other_data_and_the_latest_copies_give_the_same_answers(Path archive) throws Exception {
        check(archive, releaseOf(archive).equals(LAST_RELEASE));
    }

    @Tag("nightly")
    @ParameterizedTest
    @MethodSource("archivesOfServersWithBackups")
    void copies_of_each_release_give_the_same_answers_on_the_other_stores(Path archive) throws Exception {
        check(archive, true);
    }

    private void check(Path archive, boolean withCopies) throws Exception {
        unpack(archive);
        wiresStarted = Optional.ofNullable(WIRES_STARTED.get(releaseOf(archive)));
        switch (storeOf(archive)) {
            case SQLITE -> {
                open(this::requireWorking);
                if (withCopies) restoreCopies(archive, name -> List.of());
            }
            case POSTGRES -> {
                try (var server = restoredPostgres()) {
                    imitateOriginalServer(server);
                    open(server, this::requireWorking);
                    if (!withCopies) return;
                    restoreCopies(
                            archive,
                            name -> List.of(
                                    "--store=" + server.url(),
                                    "--set=parvi.persistence.postgres.password-file=" + server.passwordFile(),
                                    "--set=parvi.persistence.postgres.schema=" + name));
                }
            }
            case CASSANDRA -> {
                try (var servers = CassandraServers.start(1, folder.resolve("cassandra"), progress -> {})) {
                    var contact = servers.contactPoint();
                    var store = "--store=cassandra://" + contact.getHostString() + ":" + contact.getPort() + "/";
                    open(
                            this::requireWorking,
                            store + "released",
                            "--set=parvi.node.cluster=released",
                            "--auto-migrate");
                    if (withCopies) restoreCopies(archive, name -> List.of(store + name));
                }
            }
        }
    }

    /**
     * Restores the backup and imports the export of a release that has a backup, each into a new store on the server that already runs. Both
     * are in the archive of SQLite, with their answers.
     *
     * @param storeNamed returns the options for a new store
     */
    private void restoreCopies(Path archive, Function<String, List<String>> storeNamed) throws Exception {
        unpack(archive.resolveSibling("sqlite.tar.gz"));
        if (!Files.exists(folder.resolve("backup"))) return;
        isRestored = true;
        var commands = List.of(
                List.of("restore", "--from=" + folder.resolve("backup")),
                List.of("import", folder.resolve("export.parvi").toString()));
        for (var command : commands) {
            var name = "after_" + command.get(0);
            var store = storeNamed.apply(name);
            var data = folder.resolve(name);
            if (!store.isEmpty()) run(List.of("store", "migrate"), data, store);
            run(command, data, store);
            run(List.of("store", "resume"), data, store);
            open(data, store, this::requireWorking);
        }
    }

    private static void run(List<String> command, Path data, List<String> store) {
        var arguments = Stream.of(command, List.of("--data=" + data), store).flatMap(List::stream);
        Release.execute(arguments.toArray(String[]::new));
    }

    /** The export of that release has no scheduled commands, so the consumers that schedule them must receive their events again. */
    @Test
    void consumers_wait_for_an_operator_after_an_import_without_positions() throws Exception {
        unpack(RELEASED.resolve("ea1f349/sqlite.tar.gz"));
        Files.move(folder.resolve("data"), folder.resolve("exported"));
        run(List.of("import", folder.resolve("export.parvi").toString()), folder.resolve("data"), List.of());
        open(node -> resetStoppedConsumers(node, consumer -> consumer.equals("transfer-steps") ? "end" : "first"));
    }

    @Test
    void consumers_continue_after_a_restore_on_another_postgres_server() throws Exception {
        unpack(RELEASED.resolve("ea1f349/postgres.tar.gz"));
        try (var server = restoredPostgres()) {
            open(server, this::requireWorking);
        }
    }

    /**
     * When the node was killed, two subscriptions were in a later run, five charges were at the provider, and fifteen waited for its limit.
     * Each subscription has received the signal to pause, so none is charged again on a later date.
     */
    @Test
    void subscriptions_continue_and_charge_each_card_under_one_key() throws Exception {
        unpack(RELEASED.resolve("d641824").resolve(SUBSCRIPTIONS));
        var cards = new ArrayList<>(List.of("good", "bad"));
        for (var n = 0; n < 20; n++) cards.add("slow" + n);
        try (var provider = new CardProvider(folder.resolve("ledger.json"))) {
            open(
                    node -> {
                        var api = NodeApi.of(node);
                        for (var card : cards)
                            eventually()
                                    .untilAsserted(() -> assertThat(api.get("/subscription/" + card)
                                                    .toString())
                                            .contains("PAUSED"));
                    },
                    "--entities=" + folder.resolve("entities"),
                    "--set=provider.url=" + provider.url());

            assertThat(provider.chargedCards()).containsExactlyInAnyOrderElementsOf(cards);
        }
    }

    /** A consumer that started over by itself would now pay a transfer that was refused before its payer had the money. */
    private void resetStoppedConsumers(TestNode node, UnaryOperator<String> position) throws Exception {
        var api = NodeApi.of(node);
        eventually().untilAsserted(() -> {
            assertThat(api.balance("payer")).isEqualTo(1_070);
            assertThat(api.consumers())
                    .filteredOn(consumer -> !consumer.path("stopped").asText().isEmpty())
                    .extracting(consumer -> consumer.get("name").asText())
                    .contains("transfer-steps", "reminder-steps");
        });
        assertThat(differences(node, row -> !row.has(AFTER_TIMER))).isEmpty();
        for (var consumer : api.consumers()) {
            var name = consumer.get("name").asText();
            if (!consumer.path("stopped").asText().isEmpty()) api.reset(name, position.apply(name));
        }
        requireWorking(node);
    }

    static List<Path> archives() throws IOException {
        try (var files = Files.walk(RELEASED)) {
            return files.filter(file -> Files.isRegularFile(file)
                            && !file.endsWith(SUBSCRIPTIONS)
                            && !file.equals(EarlierTurnsIT.ARCHIVE))
                    .sorted()
                    .toList();
        }
    }

    /** The last release has the tables of these releases, and SQLite covers their kinds of records. */
    static Stream<Path> archivesOfEachChange() throws IOException {
        return archives().stream()
                .filter(archive -> storeOf(archive) == TestStore.SQLITE
                        || releaseOf(archive).equals(LAST_RELEASE));
    }

    static Stream<Path> archivesOfServers() throws IOException {
        return archives().stream().filter(archive -> storeOf(archive) != TestStore.SQLITE);
    }

    static Stream<Path> archivesOfServersWithBackups() throws IOException {
        return archivesOfServers()
                .filter(archive -> !List.of("bdc2bb7", "ea1f349").contains(releaseOf(archive)));
    }

    private static String releaseOf(Path archive) {
        return RELEASED.relativize(archive).getName(0).toString();
    }

    private static TestStore storeOf(Path archive) {
        if (archive.endsWith(SUBSCRIPTIONS)) return TestStore.SQLITE;
        return TestStore.valueOf(
                archive.getFileName().toString().replace(".tar.gz", "").toUpperCase(Locale.ROOT));
    }

    private void unpack(Path archive) throws IOException, InterruptedException {
        var missing = storeOf(archive).missing();
        assumeTrue(missing.isEmpty(), missing);
        var tar = new ProcessBuilder("tar", "-xzf", archive.toString(), "-C", folder.toString());
        assertThat(tar.inheritIO().start().waitFor()).isZero();
    }

    private PostgresServer restoredPostgres() {
        var server = PostgresServer.startNew();
        server.restore(folder.resolve("postgres.sql"));
        return server;
    }

    /** Cursors hold only on the server that made them. This one gets its identifier, and passes its transaction ids. */
    private static void imitateOriginalServer(PostgresServer server) throws SQLException {
        server.execute("ALTER FUNCTION pg_control_system() RENAME TO real_control_system");
        server.execute("CREATE FUNCTION pg_catalog.pg_control_system() RETURNS TABLE(system_identifier bigint)"
                + " LANGUAGE sql AS 'SELECT system_identifier FROM parvi.feed_origin'");
        server.execute("DO 'BEGIN WHILE EXISTS(SELECT FROM parvi.event WHERE xact >= pg_current_xact_id())"
                + " LOOP COMMIT; END LOOP; END'");
    }

    private void open(PostgresServer server, ThrowingConsumer<TestNode> check) {
        open(
                check,
                "--store=" + server.url(),
                "--set=parvi.persistence.postgres.password-file=" + server.passwordFile(),
                "--set=parvi.node.cluster=released",
                "--auto-migrate");
    }

    private void open(ThrowingConsumer<TestNode> check, String... arguments) {
        open(folder.resolve("data"), List.of(arguments), check);
    }

    private static void open(Path data, List<String> arguments, ThrowingConsumer<TestNode> check) {
        try (var cluster = TestCluster.startInOneJvm(data, 1, arguments)) {
            check.accept(cluster.node("A"));
        }
    }

    /** Compares the answers last, when timers and consumers have had the time to do something wrong. */
    private void requireWorking(TestNode node) throws Exception {
        var api = NodeApi.of(node);
        api.deposit("from-new", 100);
        api.startTransfer("new", 70);
        awaitTimersAndProcesses(node);
        eventually().untilAsserted(() -> assertThat(api.status("new")).isEqualTo("STATUS_COMPLETED"));
        if (isRestored)
            eventually()
                    .untilAsserted(
                            () -> assertThat(differences(node, row -> true)).isEmpty());
        api.awaitIdleConsumers();
        assertThat(List.of(api.balance("from-new"), api.balance("to-new"))).containsExactly(30L, 70L);
        assertThat(differences(node, row -> true)).isEmpty();
        if (wiresStarted.isPresent()) requireEndsOfWires(node);
    }

    /** On a busy machine, the processes that were under way can take many minutes. So the time limit applies to each change of the answers. */
    private void awaitTimersAndProcesses(TestNode node) throws Exception {
        Callable<List<String>> missing = () -> differences(node, row -> row.has(AFTER_TIMER));
        for (var left = missing.call(); !left.isEmpty(); )
            left = eventually().until(missing, Predicate.not(left::equals));
    }

    /** The expected answers have the money of the wires that were in a turn. One more waits for its approval. */
    private void requireEndsOfWires(TestNode node) throws IOException {
        var api = NodeApi.of(node);
        TestNode.send("POST", node.url() + "/wire/waiting/approve", "{}");
        var outcome = eventually()
                .until(() -> api.get("/wire/waiting").at("/result/outcome").asText(), text -> !text.isEmpty());
        if (!areWiresOlderThan(WIRE_WAITS)) assertThat(outcome).isEqualTo("COMPLETED");
        assertThat(List.of(outcome, api.balance("wirer"), api.balance("approved")))
                .isIn(List.of("COMPLETED", 299_970L, 200_000L), List.of("EXPIRED", 499_970L, 0L));
        eventually()
                .untilAsserted(() -> assertThat(api.get("/wire?status=RUNNING").path("entities"))
                        .isEmpty());
    }

    private boolean areWiresOlderThan(Duration age) {
        return wiresStarted
                .filter(start -> Instant.now().isAfter(start.plus(age)))
                .isPresent();
    }

    private boolean isRemovedWire(HttpResponse<String> answer) {
        return answer.uri().getPath().startsWith("/wire/")
                && areWiresOlderThan(WIRES_KEPT)
                && answer.body().contains("has ended, and was removed");
    }

    private List<String> differences(TestNode node, Predicate<JsonNode> isChosen) throws IOException {
        var differences = new ArrayList<String>();
        for (var row : JSON.readTree(folder.resolve("expected.json").toFile())) {
            if (!isChosen.test(row)) continue;
            if (row.at("/ask/1").asText().contains("?prefix=")) {
                var listed = listed(node, row.at("/ask/1").asText());
                if (!isKept(row.at("/body/entities"), listed)) differences.add(row + "\nis now " + listed);
                continue;
            }
            var answer = ask(node, row.get("ask"));
            if (!isKept(row, answer) && !isRemovedWire(answer))
                differences.add(row + "\nis now " + answer.statusCode() + " "
                        + answer.headers().allValues("ETag") + " " + answer.body());
        }
        return differences;
    }

    /**
     * Reads all pages of a list without an index, because what else is stored decides where a page of Cassandra ends. The answers of copies
     * have the order of SQLite.
     */
    private JsonNode listed(TestNode node, String path) throws IOException {
        Map<String, JsonNode> byId = isRestored ? new TreeMap<>() : new LinkedHashMap<>();
        var cursor = "";
        do {
            var url = node.url()
                    + path
                    + (cursor.isEmpty() ? "" : "&cursor=" + URLEncoder.encode(cursor, StandardCharsets.UTF_8));
            var page = JSON.readTree(TestNode.send("GET", url, "").body());
            for (var entity : page.path("entities"))
                assertThat(byId.put(entity.get("id").asText(), entity)).isNull();
            cursor = page.path("next").asText();
        } while (!cursor.isEmpty());
        return JSON.createArrayNode().addAll(byId.values());
    }

    /** Sends a request that consists of a method, a path, a body or null, and headers. */
    private static HttpResponse<String> ask(TestNode node, JsonNode ask) throws IOException {
        var headers = ask.get(3).properties().stream()
                .flatMap(header -> Stream.of(header.getKey(), header.getValue().asText()))
                .toArray(String[]::new);
        var body = ask.get(2).isNull() ? "" : ask.get(2).toString();
        return TestNode.send(ask.get(0).asText(), node.url() + ask.get(1).asText(), body, headers);
    }

    private boolean isKept(JsonNode expected, HttpResponse<String> answer) throws IOException {
        var status = expected.get("status").asInt();
        var etag = expected.get("etag").isNull() ? "" : expected.get("etag").asText();
        return answer.statusCode() == status
                && ((isRestored && expected.has(AFTER_TIMER))
                        || answer.headers().firstValue("ETag").orElse("").equals(etag))
                && (status < 400
                        ? isKept(expected.get("body"), JSON.readTree(answer.body()))
                        : isKept(
                                expected.get("body").get("code"),
                                JSON.readTree(answer.body()).path("code")));
    }

    /** A later release may add fields, and never changes or drops one. */
    private static boolean isKept(JsonNode old, JsonNode now) {
        if (old.isObject())
            return old.properties().stream()
                    .allMatch(field -> now.has(field.getKey()) && isKept(field.getValue(), now.get(field.getKey())));
        if (!old.isArray()) return old.equals(now);
        if (old.size() != now.size()) return false;
        for (var n = 0; n < old.size(); n++) if (!isKept(old.get(n), now.get(n))) return false;
        return true;
    }
}
