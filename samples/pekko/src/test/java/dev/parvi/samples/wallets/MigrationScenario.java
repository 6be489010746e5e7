package dev.parvi.samples.wallets;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.Message;
import dev.parvi.persistence.cassandra.server.CassandraServers;
import dev.parvi.persistence.pekkojournal.JournalEvent;
import dev.parvi.servers.postgres.PostgresServer;
import dev.parvi.testkit.TestNode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Follows the page "From Akka or Pekko" with an application under load. */
@Tag("import")
final class MigrationScenario {
    private static final int WALLETS = 60;
    private static final int EVENTS_MAX = 50_000;
    private static final Duration WAIT = Duration.ofMinutes(3);

    @TempDir
    private Path folder = Path.of("");

    private final AtomicBoolean isStopped = new AtomicBoolean();
    private final AtomicInteger sent = new AtomicInteger();

    /** The number of events that each wallet must get if none is deleted. */
    private final Map<String, Long> mapped = new ConcurrentHashMap<>();

    @Test
    void an_application_moves_into_cassandra() throws Exception {
        try (var servers = CassandraServers.start(1, folder.resolve("ring"), progress -> {})) {
            var store = "cassandra://" + OldApplication.addressOf(servers) + "/wallets";
            move(servers, Map.of("parvi.persistence.store", store), " --data copy");
        }
    }

    @Test
    void an_application_moves_into_postgresql_and_a_wrong_mapping_is_found() throws Exception {
        try (var servers = CassandraServers.start(1, folder.resolve("ring"), progress -> {});
                var postgres = PostgresServer.startNew();
                var wrong = new SampleProject(folder.resolve("wrong"), WithoutFees.class)) {
            move(
                    servers,
                    Map.of(
                            "parvi.persistence.store",
                            postgres.url(),
                            "parvi.persistence.postgres.password",
                            PostgresServer.PASSWORD),
                    " --store cassandra://" + OldApplication.addressOf(servers)
                            + "/copy --set parvi.persistence.auto-migrate=on");

            var journal = journalOf(servers) + " --entities entities";
            assertThat(wrong.parvi("inspect " + journal).endsWith(6))
                    .contains("wallet/whole-1 differs from the journal's");
            wrong.parvi("import --accept-refused --from-journal " + journal).endsWith(0);
            assertThat(wrong.parvi("compare " + journal).endsWith(6))
                    .contains("wallet/whole-1 differs from the journal's");
        }
    }

    private static String journalOf(CassandraServers servers) {
        return "cassandra://" + OldApplication.addressOf(servers) + "/pekko";
    }

    /** @param otherStore the options for a store that gets a copy before the consumers are reset */
    private void move(CassandraServers servers, Map<String, String> settings, String otherStore) throws Exception {
        var journal = journalOf(servers);
        var store = SampleProject.options(settings);
        var options = " --entities entities" + store;
        var copy = "import --from-journal " + journal + options;
        var port = TestNode.freePort();
        var management = TestNode.freePort();
        var run = "run --stop-with-parent --port " + port + " --management-port " + management + " --entities entities";
        try (var project = new SampleProject(folder.resolve("project"), WalletMapping.class)) {
            Map<String, Long> balances;
            try (var old = OldApplication.on(servers, "pekko")) {
                var load = CompletableFuture.runAsync(() -> load(old));
                await().atMost(WAIT).until(() -> load.isDone() || sent.get() > 42 * WALLETS);
                assertThat(project.parvi("inspect " + journal).endsWith(0)).contains("30  ids with deleted events");
                assertThat(project.parvi("inspect " + journal + " --entities entities")
                                .endsWith(0))
                        .contains("60  entities agree");
                project.parvi("store migrate" + store).endsWith(0);
                project.parvi(copy + " --live --set parvi.pekko-journal.parallelism=1")
                        .killAfterSome(settings, "wallet/", WALLETS);
                project.parvi(copy + " --live").endsWith(0);
                assertThat(project.parvi(run + store).endsWith(3)).contains("unfinished copy of a Pekko journal");
                assertThat(project.parvi(copy).endsWith(6))
                        .contains("the application has stored events during this pass");
                isStopped.set(true);
                load.join();
                old.credit("trim-0", 60);
                old.credit("young", 3);
                balances = new HashMap<>(old.answers());
            }
            assertThat(project.parvi(copy).endsWith(6))
                    .contains("for deleted events", "a tag such as receipts:", "confirm that with");
            assertThat(project.parvi(copy + " --accept-refused").endsWith(0))
                    .contains("Imported 61 entities", "--reset end");
            assertThat(project.parvi("compare " + journal + options).endsWith(0))
                    .contains("61  entities agree in their last state", " 0  events are not checked");

            var url = "http://127.0.0.1:" + port;
            var managementUrl = "http://127.0.0.1:" + management;
            var node = project.parvi(run + store);
            requireBalances(url, managementUrl, balances);
            // This payment precedes the choice, and must still get its receipt.
            assertThat(TestNode.send("POST", url + "/wallet/young/pay", "{\"cents\":1}")
                            .statusCode())
                    .isEqualTo(200);
            balances.put("young", 2L);
            node.process().destroyForcibly();
            node.endsWith(137);
            project.parvi("export waiting.parvi" + store).endsWith(0);
            node = project.parvi(run + store);
            requireBalances(url, managementUrl, balances);
            choose(project, url, managementUrl, balances);

            node.process().destroyForcibly();
            node.endsWith(137);
            for (var consumer : List.of("ledger", "receipts"))
                Files.delete(folder.resolve("project").resolve(consumer));
            project.parvi("import waiting.parvi" + otherStore).endsWith(0);
            project.parvi("store resume" + otherStore).endsWith(0);
            project.parvi(run + otherStore);
            requireBalances(url, managementUrl, balances);
            choose(project, url, managementUrl, balances);
        }
    }

    private void load(OldApplication old) {
        var random = new Random(1);
        while (!isStopped.get() && sent.get() < EVENTS_MAX) {
            var number = sent.getAndIncrement() % WALLETS;
            var id = (number % 2 == 0 ? "trim-" : "whole-") + number;
            var events = random.nextInt(3);
            old.book(
                    id,
                    switch (events) {
                        case 0 -> new OldWallet.Noted("support", "compressed ".repeat(200));
                        case 1 ->
                            new OldWallet.Credited(1_000 + random.nextInt(1_000), "card".repeat(random.nextInt(500)));
                        default -> new OldWallet.Charged(random.nextInt(100), 2);
                    });
            mapped.merge(id, (long) events, Long::sum);
        }
    }

    private static void requireBalances(String url, String management, Map<String, Long> balances) throws Exception {
        await().atMost(WAIT)
                .ignoreExceptions()
                .until(() -> TestNode.send("GET", management + "/ready", "").statusCode() == 200);
        for (var wallet : balances.entrySet())
            assertThat(TestNode.send("GET", url + "/wallet/" + wallet.getKey(), "")
                            .body())
                    .contains('"' + wallet.getValue().toString() + '"');
    }

    private void choose(SampleProject project, String url, String management, Map<String, Long> balances)
            throws Exception {
        assertThat(project.parvi("consumers --node " + management).endsWith(0))
                .contains("ledger --reset", "receipts --reset");
        assertThat(project.lines("ledger")).isEmpty();
        project.parvi("consumers receipts --reset end --node " + management).endsWith(0);
        project.parvi("consumers ledger --reset first --node " + management).endsWith(0);

        await().atMost(WAIT)
                .untilAsserted(() -> assertThat(sums(project.lines("ledger"))).isEqualTo(balances));
        var rows = project.lines("ledger").stream()
                .distinct()
                .collect(Collectors.groupingBy(row -> row.substring(0, row.indexOf(' ')), Collectors.counting()));
        mapped.keySet().removeIf(id -> id.startsWith("trim"));
        assertThat(rows).containsAllEntriesOf(mapped);
        await().atMost(WAIT)
                .untilAsserted(() -> assertThat(project.lines("receipts")).containsExactly("young 1"));
        await().atMost(WAIT)
                .untilAsserted(() -> assertThat(TestNode.send("GET", url + "/wallet?cents.from=1&limit=100", "")
                                .body())
                        .contains(balances.keySet()));
    }

    private static Map<String, Long> sums(List<String> rows) {
        var sums = new HashMap<String, Long>();
        rows.stream()
                .distinct()
                .map(row -> row.split(" "))
                .forEach(row -> sums.merge(
                        row[0],
                        Long.parseLong(row[3]),
                        (before, cents) -> row[2].equals("set") ? cents : before + cents));
        return sums;
    }

    /** A mapping that is wrong on purpose. */
    public static final class WithoutFees extends WalletMapping {
        @Override
        public List<? extends Message> events(Target entity, JournalEvent stored) {
            return super.events(entity, stored).stream().limit(1).toList();
        }
    }
}
