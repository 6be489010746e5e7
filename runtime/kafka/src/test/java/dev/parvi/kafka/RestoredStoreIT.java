package dev.parvi.kafka;

import static dev.parvi.servers.TestLimits.WAIT_MAX;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.typesafe.config.ConfigFactory;
import dev.parvi.core.positions.DeliveryStore;
import dev.parvi.core.positions.PositionLog;
import dev.parvi.core.store.StoreAdapter;
import dev.parvi.entity.util.ShownRevision;
import dev.parvi.persistence.EventStore;
import dev.parvi.persistence.StoredRole;
import dev.parvi.protobuf.StoreRole;
import dev.parvi.servers.kafka.KafkaServer;
import dev.parvi.testkit.TestNode;
import dev.parvi.testkit.cluster.Fault;
import dev.parvi.testkit.cluster.TestCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Copies an older SQLite file back while the topics and the consumer group stay as they are. */
@Tag("kafka")
class RestoredStoreIT {
    private static final long GENERATION = 500_000;
    private static final long SECOND = ShownRevision.of(2, GENERATION).value();

    @TempDir
    Path folder;

    @Test
    void lost_records_are_received_again_and_each_event_is_published_once() throws IOException, SQLException {
        var data = folder.resolve("nodes");
        var backup = Files.createDirectory(folder.resolve("backup"));
        try (var broker = KafkaServer.start(folder.resolve("kafka"), 0);
                var topics = new Topics(broker.address());
                var cluster = start(broker, topics)) {
            topics.send("deposits", "alice", "{\"amount\": 1}");
            awaitEvents(topics, 1);
            // This record is older than the backup, but becomes a command after it.
            cluster.apply(Fault.terminate("A"));
            topics.send("deposits", "alice", "{\"amount\": 10}");
            topics.flush();
            copy(data, backup);
            var lostSince = System.currentTimeMillis();
            cluster.apply(Fault.restart("A"));
            awaitEvents(topics, 2);
            deposit(cluster, "alice", 1000);
            for (var n = 0; n < 8; n++) deposit(cluster, "lost" + n, 1);
            awaitEvents(topics, 11);

            cluster.apply(Fault.terminate("A"));
            restore(backup, data, lostSince);
            cluster.apply(Fault.restart("A"));
            awaitEvents(topics, 12);
            assertThat(deposit(cluster, "alice", 100)).contains("\"111\"");
            for (var n = 0; n < 8; n++) deposit(cluster, "new" + n, 1);
            awaitEvents(topics, 21);

            assertThat(topics.read("events"))
                    .filteredOn(record -> record.key().equals("alice"))
                    .map(record -> Topics.header(record, "ce_id"))
                    .map(id -> Long.parseLong(id.substring("account/alice/".length())))
                    .containsExactly(1L, 2L, 3L, SECOND, SECOND + 1);
            try (var store = open(data)) {
                await().atMost(WAIT_MAX)
                        .untilAsserted(() -> assertThat(marked(store)).noneMatch(entity -> entity.contains("lost")));
            }

            // A running node receives a lost record again too.
            sqlite(data, "backup to " + backup.resolve("running.db"));
            topics.deposit("deposits", 0, "ann", 1);
            awaitBalance(cluster, 1);
            awaitEvents(topics, 22);
            sqlite(data, "restore from " + backup.resolve("running.db"));
            awaitEvents(topics, 23);
            assertThat(deposit(cluster, "ann", 1)).contains("\"2\"");
            assertThat(deposit(cluster, "alice", 1)).contains("\"112\"");
        }
    }

    @Test
    void events_that_the_parts_have_published_are_not_repeated_by_a_store_from_before_the_division()
            throws IOException {
        var data = folder.resolve("nodes");
        var backup = Files.createDirectory(folder.resolve("backup"));
        try (var broker = KafkaServer.start(folder.resolve("kafka"), 0);
                var topics = new Topics(broker.address());
                var cluster = start(broker, topics)) {
            for (var n = 0; n < 20; n++) deposit(cluster, "a" + n, 1);
            awaitEvents(topics, 20);
            cluster.apply(Fault.terminate("A"));
            cluster.set(Map.of("parvi.node.consumers", "off"));
            cluster.apply(Fault.restart("A"));
            for (var n = 0; n < 20; n++) deposit(cluster, "a" + n, 1);
            cluster.apply(Fault.terminate("A"));
            copy(data, backup);
            cluster.set(Map.of("parvi.node.consumers", "on", "parvi.node.consumer-workers", "16"));
            cluster.apply(Fault.restart("A"));
            awaitEvents(topics, 40);

            cluster.apply(Fault.terminate("A"));
            copy(backup, data);
            cluster.apply(Fault.restart("A"));
            for (var n = 0; n < 20; n++) deposit(cluster, "a" + n, 1);
            await().atMost(WAIT_MAX)
                    .until(() -> headers(topics, "ce_id").stream().distinct().count() == 60);

            assertThat(headers(topics, "ce_id")).doesNotHaveDuplicates();
            assertThat(headers(topics, WrittenEvents.WORKER).stream().distinct())
                    .hasSizeGreaterThan(8);
        }
    }

    @Test
    void three_nodes_read_a_topic_that_was_created_again_through_a_kill_and_a_restore() throws IOException {
        var data = folder.resolve("nodes");
        var backup = Files.createDirectory(folder.resolve("backup"));
        try (var broker = KafkaServer.start(folder.resolve("kafka"), 0);
                var topics = new Topics(broker.address())) {
            topics.create("deposits");
            topics.create("deposits.dead-letters", Map.of("max.message.bytes", "32000"));
            depositInEachPartition(topics, 20);
            try (var cluster = TestCluster.start(
                    data,
                    3,
                    List.of(
                            "--set",
                            "parvi.kafka.servers=" + broker.address(),
                            "--set",
                            "parvi.kafka.in=[{topic = deposits, entity = account, method = Deposit}]"))) {
                awaitBalance(cluster, 80);
                topics.delete("deposits");
                topics.create("deposits");
                topics.write(List.of(new ProducerRecord<>("deposits", 1, "ann", "x".repeat(50_000))));
                depositInEachPartition(topics, 50);
                cluster.apply(Fault.kill("C"));
                awaitBalance(cluster, 280);
                await().atMost(WAIT_MAX)
                        .untilAsserted(() ->
                                assertThat(topics.read("deposits.dead-letters")).hasSize(1));

                cluster.apply(Fault.terminate("B"));
                cluster.apply(Fault.terminate("A"));
                copy(data, backup);
                var lostSince = System.currentTimeMillis();
                depositInEachPartition(topics, 10);
                cluster.apply(Fault.restart("A"));
                awaitBalance(cluster, 320);
                cluster.apply(Fault.terminate("A"));

                restore(backup, data, lostSince);
                topics.trim("deposits", 57);
                depositInEachPartition(topics, 1);
                cluster.apply(Fault.restart("A"));
                awaitBalance(cluster, 320 - 7 + 4);
                await().atMost(WAIT_MAX)
                        .untilAsserted(() -> assertThat(
                                        TestNode.send("GET", cluster.node("A").managementUrl() + "/status", "")
                                                .body())
                                .contains(
                                        "deposits was created again",
                                        "deposits-0 no longer has the 57 offsets from 0 to 56"));
                awaitBalance(cluster, 320 - 7 + 4);
            }
        }
    }

    private static void depositInEachPartition(Topics topics, int count) {
        for (var partition = 0; partition < 4; partition++) topics.deposit("deposits", partition, "ann", count);
    }

    private static void awaitBalance(TestCluster cluster, int balance) {
        await().atMost(WAIT_MAX.multipliedBy(2))
                .untilAsserted(() -> assertThat(
                                TestNode.send("GET", cluster.node("A").url() + "/account/ann", "")
                                        .body())
                        .contains("\"" + balance + "\""));
    }

    private static void restore(Path backup, Path data, long lostSince) throws IOException {
        copy(backup, data);
        try (var store = open(data)) {
            var role = StoreRole.newBuilder().setGeneration(GENERATION).setLostSinceMillis(lostSince);
            assertThat(StoredRole.read(store)
                            .join()
                            .replace(store, role.build())
                            .join())
                    .isPresent();
        }
    }

    private static void sqlite(Path data, String command) throws SQLException {
        try (var connection = DriverManager.getConnection("jdbc:sqlite:" + data.resolve("parvi.db"));
                var statement = connection.createStatement()) {
            statement.executeUpdate(command);
        }
    }

    private static List<String> headers(Topics topics, String name) {
        return topics.read("events").stream()
                .map(record -> Topics.header(record, name))
                .toList();
    }

    private TestCluster start(KafkaServer broker, Topics topics) {
        topics.create("deposits", "events");
        return TestCluster.startInOneJvm(
                folder.resolve("nodes"),
                1,
                List.of(
                        "--set", "parvi.kafka.servers=" + broker.address(),
                        "--set", "parvi.kafka.in=[{topic = deposits, entity = account, method = Deposit}]",
                        "--set", "parvi.kafka.out=[{entity = account, topic = events, exactly-once = on}]"));
    }

    private static String deposit(TestCluster cluster, String id, int amount) throws IOException {
        var response =
                TestNode.send("POST", cluster.url() + "/account/" + id + "/deposit", "{\"amount\": " + amount + "}");
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        return response.body();
    }

    private static void awaitEvents(Topics topics, int count) {
        await().atMost(WAIT_MAX).until(() -> topics.read("events").size(), size -> size >= count);
    }

    /** Returns the entities in the marks of the publisher. */
    private static List<String> marked(EventStore store) {
        return IntStream.range(0, DeliveryStore.WORKERS)
                .mapToObj(worker -> new PositionLog(new StoreAdapter(store), "account-to-events", worker)
                        .read()
                        .join()
                        .orElseThrow())
                .flatMap(position -> position.getMark().getRevisionsMap().keySet().stream())
                .toList();
    }

    private static EventStore open(Path data) {
        return EventStore.open(
                ConfigFactory.parseMap(Map.of("parvi.persistence.store", "sqlite:" + data.resolve("parvi.db")))
                        .withFallback(ConfigFactory.load()));
    }

    private static void copy(Path from, Path to) throws IOException {
        assertThat(from.resolve("parvi.db")).exists();
        for (var name : List.of("parvi.db", "parvi.db-wal", "parvi.db-shm")) {
            Files.deleteIfExists(to.resolve(name));
            if (Files.exists(from.resolve(name))) Files.copy(from.resolve(name), to.resolve(name));
        }
    }
}
