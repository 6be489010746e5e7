package dev.parvi.scenarios;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.typesafe.config.ConfigFactory;
import dev.parvi.persistence.EventLog.Append;
import dev.parvi.persistence.EventStore;
import dev.parvi.servers.postgres.PostgresServer;
import dev.parvi.testkit.TestNode;
import dev.parvi.testkit.cluster.Fault;
import dev.parvi.testkit.cluster.TestCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * Counts the work of a cluster on PostgreSQL, for the table in {@code docs/contributing/scale.md}. The limits are the same for all numbers of nodes and
 * entities, which the system properties {@code parvi.counts.nodes} and {@code parvi.counts.entities} set.
 */
@Isolated("The messages of all nodes in this JVM are counted together.")
@Tag("features")
final class CountsScenario {
    private static final int NODES = Integer.getInteger("parvi.counts.nodes", 3);
    private static final int ENTITIES = Integer.getInteger("parvi.counts.entities", 10_000);
    private static final int COMMANDS = 300;
    private static final int TRANSFERS = 50;
    private static final int SHARDS = 128;

    /** Enough ids to use each shard. */
    private static final List<String> IDS =
            IntStream.range(0, 764).mapToObj(n -> "unused-" + n).toList();

    /** Workers poll less often after 15 s without an event. */
    private static final Duration UNTIL_QUIET = Duration.ofSeconds(18);

    /** A multiple of the intervals of all periodic reads. */
    private static final Duration IDLE = Duration.ofSeconds(20);

    /** The sessions of the server report their rows with a delay. */
    private static final Duration UNTIL_REPORTED = Duration.ofSeconds(3);

    /** Shards are rebalanced every ten seconds. */
    private static final Duration UNTIL_BALANCED = Duration.ofSeconds(11);

    private final PostgresServer server = PostgresServer.startNew();
    private final Connection statistics = server.connect();
    private final Map<String, String> settings = Map.of(
            "parvi.persistence.store",
            server.url(),
            "parvi.persistence.postgres.password-file",
            server.passwordFile().toString(),
            "parvi.persistence.postgres.readers",
            "2",
            "parvi.persistence.postgres.writers",
            "1");

    @TempDir
    Path folder = Path.of("");

    CountsScenario() throws SQLException {}

    @BeforeAll
    static void requirePostgres() {
        assumeTrue(PostgresServer.missing().isEmpty(), PostgresServer.missing());
    }

    @AfterEach
    void stop() throws SQLException {
        statistics.close();
        server.close();
    }

    @Test
    void the_work_for_a_command_and_a_join_does_not_grow_with_nodes_or_entities() throws Exception {
        try (var cluster = start()) {
            allocateShards(cluster);
            forEachId(api(cluster, 0)::status);
            api(cluster, 0).deposit("template", 10);
            fill();
            server.execute("ALTER SYSTEM SET log_statement = 'all'");
            server.execute("SELECT pg_reload_conf()");
            NodeApi.of(cluster).awaitIdleConsumers();
            Thread.sleep(UNTIL_QUIET.toMillis());
            var begin = count();
            Thread.sleep(IDLE.toMillis());
            var idle = count().minus(begin);
            print(
                    "idle, a second: %.1f transactions, %.0f messages",
                    idle.transactions / idle.seconds, idle.sent() / idle.seconds);

            IntConsumer deposit = n -> api(cluster, n).deposit("filled-" + (long) n * ENTITIES / COMMANDS, 10);
            var cold = measure(idle, COMMANDS, deposit, () -> {});
            print("command to a stored entity: %s", cold.each(COMMANDS));
            var awake = whileAwake(cluster);
            var beforeWarm = count();
            var warm = measure(idle, COMMANDS, deposit, () -> {});
            var withBackground = count().minus(beforeWarm);
            print("command to an entity in memory: %s", warm.each(COMMANDS));

            for (var n = 0; n < TRANSFERS; n++) api(cluster, n).deposit("from-" + n, 10);
            Thread.sleep(UNTIL_REPORTED.toMillis());
            var transfers =
                    measure(idle, TRANSFERS, n -> api(cluster, n).startTransfer("" + n, 10), this::awaitTransfers);
            print("transfer: %s", transfers.each(TRANSFERS));
            print(
                    "feed: %.1f rows for each of %.0f records",
                    transfers.feedRows / transfers.records, transfers.records);

            // A node also asks for the location of a shard, once.
            assertThat(cold.sent() / COMMANDS).isBetween(0.5, 4.5);
            assertThat(warm.sent() / COMMANDS).isBetween(0.5, 2.5);
            assertThat(cold.executed() / COMMANDS).isBetween(4.0, 10.0);
            assertThat(warm.executed() / COMMANDS).isBetween(1.0, 3.0);
            // Commands add none of the statements that are left out. With more nodes, their rate varies too much to
            // show that.
            var added = withBackground.executed() - awake.executed() * withBackground.seconds / awake.seconds;
            if (NODES <= 3) assertThat(added / COMMANDS).isLessThan(3.0);

            join(cluster);
        }
    }

    /** Workers rest while the store does not change, so their usual reads are counted with one command a second. */
    private Counts whileAwake(TestCluster cluster) throws Exception {
        var begin = count();
        for (var second = 0; second < IDLE.toSeconds(); second++) {
            api(cluster, second).deposit("template", 1);
            Thread.sleep(1_000);
        }
        return count().minus(begin);
    }

    private static void join(TestCluster cluster) throws Exception {
        var before = balancedShards(cluster, NODES);
        var added = TestCluster.names(NODES + 1).get(NODES);
        cluster.apply(Fault.add(added));
        var moved = new HashMap<>(balancedShards(cluster, NODES + 1));
        moved.entrySet().removeAll(before.entrySet());
        print(
                "join: %d of %d shards moved, %d of them to the new node",
                moved.size(), SHARDS, Collections.frequency(moved.values(), added));
        assertThat(moved.size()).isBetween(SHARDS / (NODES + 1), SHARDS / (NODES + 1) + 1);
    }

    private TestCluster start() throws SQLException {
        EventStore.migrate(ConfigFactory.parseMap(settings).withFallback(ConfigFactory.load()));
        var arguments = new ArrayList<>(List.of("--set", SentMessages.SETTING));
        settings.forEach((key, value) -> arguments.addAll(List.of("--set", key + "=" + value)));
        // Many nodes share few processors, and none of them fails here.
        arguments.addAll(List.of("--set", "parvi.node.failure.acceptable-pause=30s"));
        arguments.addAll(List.of("--set", "pekko.scheduler.tick-duration=50ms"));
        return TestCluster.startInOneJvm(folder, NODES, arguments);
    }

    /** Clients use the nodes in turn. */
    private static NodeApi api(TestCluster cluster, int request) {
        return NodeApi.of(cluster.nodes().get(request % NODES));
    }

    private static void allocateShards(TestCluster cluster) {
        forEachId(api(cluster, 0)::balance);
    }

    private static void forEachId(Consumer<String> query) {
        var threads = Executors.newFixedThreadPool(32);
        try {
            IDS.stream()
                    .map(id -> CompletableFuture.runAsync(() -> query.accept(id), threads))
                    .toList()
                    .forEach(CompletableFuture::join);
        } finally {
            threads.shutdownNow();
        }
    }

    /** Stores the accounts with one event each, past the nodes. */
    private void fill() {
        try (var store = EventStore.open(ConfigFactory.parseMap(settings).withFallback(ConfigFactory.load()))) {
            var template = new ArrayList<EventStore.Record>();
            store.replay("account/template", 1, 1, 1, event -> template.add(event.toRecord()))
                    .join();
            for (var first = 0; first < ENTITIES; first += 1_000)
                IntStream.range(first, Math.min(ENTITIES, first + 1_000))
                        .mapToObj(n -> store.append(new Append("account/filled-" + n, 0, "fill", template)))
                        .toList()
                        .forEach(CompletableFuture::join);
        }
    }

    /** Asks the server, because queries to the nodes would be counted as messages. A complete transfer has three events. */
    private void awaitTransfers() {
        NodeApi.eventually().pollInterval(Duration.ofMillis(500)).until(() -> {
            try (var statement = statistics.createStatement();
                    var row = statement.executeQuery(
                            "SELECT count(*) FROM parvi.entity WHERE id LIKE 'transfer/%' AND head = 3")) {
                return row.next() && row.getInt(1) == TRANSFERS;
            }
        });
    }

    /** Returns the owner of each shard of the accounts, once all nodes have their share and no shard moves. */
    private static Map<String, String> balancedShards(TestCluster cluster, int nodes) throws Exception {
        for (var round = 0; round < 20; round++) {
            // A shard that has moved starts with its next request.
            allocateShards(cluster);
            var owners = shards(cluster);
            var shares = TestCluster.names(nodes).stream()
                    .mapToInt(node -> Collections.frequency(owners.values(), node))
                    .summaryStatistics();
            if (owners.size() == SHARDS && shares.getMax() - shares.getMin() <= 1) return owners;
            Thread.sleep(UNTIL_BALANCED.toMillis());
        }
        throw new AssertionError("the shards are not balanced: " + shards(cluster));
    }

    private static Map<String, String> shards(TestCluster cluster) throws IOException {
        var owners = new TreeMap<String, String>();
        var answer = TestNode.send("GET", cluster.node("A").managementUrl() + "/shards", "");
        for (var node : new ObjectMapper().readTree(answer.body()).path("nodes"))
            for (var type : node.path("types"))
                if (type.path("entityType").asText().equals("account"))
                    type.path("entities")
                            .fieldNames()
                            .forEachRemaining(shard -> owners.put(
                                    shard, node.path("node").path("name").asText()));
        return owners;
    }

    /** Sends the requests one after the other, and returns what they add to the work of an idle cluster. */
    private Counts measure(Counts idle, int requests, IntConsumer request, Runnable end) throws Exception {
        var begin = count();
        IntStream.range(0, requests).forEach(request);
        end.run();
        Thread.sleep(UNTIL_REPORTED.toMillis());
        return count().minus(begin).without(idle);
    }

    private Counts count() throws SQLException {
        try (var statement = statistics.createStatement();
                var row = statement.executeQuery("SELECT"
                        + " (SELECT xact_commit FROM pg_stat_database WHERE datname = current_database()),"
                        + " (SELECT idx_tup_read FROM pg_stat_user_indexes WHERE indexrelname = 'event_feed'),"
                        + " (SELECT last_value FROM parvi.event_position_seq)")) {
            row.next();
            return new Counts(
                    System.nanoTime() / 1e9,
                    row.getLong(1),
                    row.getLong(2),
                    row.getLong(3),
                    LoggedStatements.byKind(server.logged()),
                    SentMessages.byKind());
        }
    }

    private static void print(String format, Object... values) {
        System.out.println(
                "COUNT " + NODES + " nodes, " + ENTITIES + " entities, " + String.format(Locale.ROOT, format, values));
    }

    /** @param records the stored events, including those of Parvi's own logs */
    private record Counts(
            double seconds,
            double transactions,
            double feedRows,
            double records,
            Map<String, Long> statements,
            Map<String, Long> messages) {
        Counts minus(Counts earlier) {
            return new Counts(
                    seconds - earlier.seconds,
                    transactions - earlier.transactions,
                    feedRows - earlier.feedRows,
                    records - earlier.records,
                    added(statements, earlier.statements),
                    added(messages, earlier.messages));
        }

        private static Map<String, Long> added(Map<String, Long> now, Map<String, Long> earlier) {
            var added = new TreeMap<String, Long>();
            now.forEach((kind, count) -> added.put(kind, count - earlier.getOrDefault(kind, 0L)));
            added.values().removeIf(count -> count == 0);
            return added;
        }

        /**
         * Leaves out the kinds of statements and messages that an idle cluster sends, because their rates vary by more than a command adds.
         * Subtracts its rates from the counts of the server.
         */
        Counts without(Counts idle) {
            var share = seconds / idle.seconds;
            var executed = new TreeMap<>(statements);
            // The lock before an append names no log, and an idle cluster appends only now and then.
            executed.keySet().removeIf(kind -> idle.statements.containsKey(kind) && !kind.contains("pg_advisory"));
            var added = new TreeMap<>(messages);
            // Tables for compression are sent only once a minute.
            added.keySet().removeIf(kind -> idle.messages.containsKey(kind) || kind.contains("Compression"));
            // Nodes with requests renew their leases at a fixed rate.
            added.remove("String");
            return new Counts(
                    seconds,
                    transactions - share * idle.transactions,
                    feedRows - share * idle.feedRows,
                    records,
                    executed,
                    added);
        }

        double executed() {
            return statements.values().stream().mapToLong(Long::longValue).sum();
        }

        double sent() {
            return messages.values().stream().mapToLong(Long::longValue).sum();
        }

        String each(int requests) {
            return String.format(
                    Locale.ROOT,
                    "%.2f messages, %.1f statements; all messages: %s; all statements: %s",
                    sent() / requests,
                    executed() / requests,
                    messages,
                    statements);
        }
    }
}
