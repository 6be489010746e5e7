package dev.parvi.kafka;

import static dev.parvi.servers.TestLimits.WAIT_MAX;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.typesafe.config.ConfigFactory;
import dev.parvi.core.memory.InMemoryStore;
import dev.parvi.entity.EntityClient;
import dev.parvi.http.exchange.HttpSettings;
import dev.parvi.persistence.EventStore;
import dev.parvi.protobuf.Risk;
import dev.parvi.protobuf.StoreRole;
import dev.parvi.samples.bank.Account;
import dev.parvi.samples.bank.AccountClient;
import dev.parvi.samples.bank.GetRequest;
import dev.parvi.servers.kafka.KafkaServer;
import dev.parvi.testkit.InMemoryEntities;
import dev.parvi.testkit.ProcessNode;
import dev.parvi.testkit.TestNode;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Each record of a real broker takes effect, becomes a dead letter, or is reported, whatever happens to its topic and its neighbours. */
@Tag("kafka")
final class EachRecordIT {
    private static final String LATEST = "client.auto.offset.reset = latest";
    private static KafkaServer broker;
    private static Topics topics;

    private EventStore store = new InMemoryStore();
    private final EntityClient entities = InMemoryEntities.of(Clock.systemUTC(), new Account());
    private final String topic = "t" + UUID.randomUUID();
    private final String letters = topic + ".dead-letters";
    private final List<KafkaConnection> running = new ArrayList<>();
    private StoreRole role = StoreRole.getDefaultInstance();

    @BeforeAll
    static void startBroker(@TempDir Path folder) {
        broker = KafkaServer.start(folder, 0);
        topics = new Topics(broker.address());
    }

    @AfterAll
    static void stopBroker() {
        topics.close();
        broker.close();
    }

    @BeforeEach
    void createTopic() {
        topics.create(topic, Map.of());
    }

    @AfterEach
    void stop() {
        for (var each : running) {
            each.stop().join();
            each.close();
        }
        running.clear();
    }

    @Test
    void a_topic_that_is_created_again_is_read_from_its_start_although_its_records_equal_the_old_ones() {
        topics.deposit(topic, 0, "ann", 20);
        start("");
        var sum = 20;
        awaitBalance(sum);
        for (var count : List.of(50, 50, 5)) {
            createAgain(count);
            sum += count;
            awaitBalance(sum);
        }
        stop();
        createAgain(7);
        start(LATEST);
        awaitBalance(sum + 7);
        assertThat(risks()).hasSize(4).allMatch(risk -> risk.contains(topic + " was created again"));
    }

    @Test
    void a_restored_store_that_knows_nothing_of_the_topic_gives_its_records_the_same_keys() {
        topics.deposit(topic, 0, "ann", 2);
        start("");
        awaitBalance(2);
        createAgain(30);
        awaitBalance(32);
        stop();

        store = new InMemoryStore();
        role = StoreRole.newBuilder().setGeneration(7).build();
        topics.deposit(topic, 0, "ann", 1);
        start("");
        awaitLag(0);
        awaitBalance(33);
    }

    @Test
    void with_compression_only_the_letter_that_does_not_fit_loses_its_value() {
        topics.create(letters, Map.of("max.message.bytes", "32000"));
        var random = new BigInteger(400_000, new Random(1)).toString(32);
        topics.write(Stream.of("x".repeat(100_000), random, "y".repeat(90_000))
                .map(value -> new ProducerRecord<>(topic, "ann", value))
                .toList());
        start("client.compression.type = gzip");

        assertThat(await().atMost(WAIT_MAX).until(() -> topics.read(letters), all -> all.size() == 3))
                .map(letter -> letter.value() != null)
                .containsExactly(true, false, true);
    }

    @Test
    void records_that_retention_has_removed_are_reported_with_their_offsets() {
        topics.deposit(topic, 0, "ann", 10);
        start("");
        awaitBalance(10);
        stop();
        topics.deposit(topic, 0, "ann", 40);
        topics.trim(topic, 40);
        start(LATEST);
        awaitBalance(20);
        assertThat(risks()).singleElement().asString().contains(topic + "-0", "30 offsets from 10 to 39");
    }

    @Test
    void latest_skips_only_what_precedes_the_first_start() {
        topics.deposit(topic, 0, "ann", 100);
        start(LATEST);
        awaitLag(0);
        stop();
        topics.grow(topic, 2);
        topics.deposit(topic, 0, "ann", 3);
        topics.deposit(topic, 1, "ann", 20);
        start(LATEST);
        awaitBalance(23);
        assertThat(risks()).isEmpty();
    }

    @Test
    void records_behind_an_open_transaction_count_as_lag() {
        start("");
        try (var hung = topics.producer(Map.of("transactional.id", topic, "transaction.timeout.ms", 600_000))) {
            hung.initTransactions();
            hung.beginTransaction();
            KafkaFailures.await(hung.send(new ProducerRecord<>(topic, "ann", "{}")));
            topics.deposit(topic, 0, "ann", 9);
            awaitLag(10);
            hung.abortTransaction();
        }
        awaitBalance(9);
        awaitLag(0);
    }

    @Test
    void a_small_compacted_topic_gets_all_that_fits_of_each_dead_letter() {
        topics.create(letters, Map.of("max.message.bytes", "4000", "cleanup.policy", "compact"));
        var fits = "x".repeat(3_000);
        var large = "x".repeat(50_000);
        var withHeaders = new ProducerRecord<>(topic, "headers", fits);
        withHeaders.headers().add("trace", new byte[60_000]).add("tenant", new byte[] {'t'});
        var records = new ArrayList<>(List.of(
                withHeaders,
                new ProducerRecord<>(topic, "value", large),
                new ProducerRecord<>(topic, large, "key"),
                new ProducerRecord<String, String>(topic, "no key")));
        records.addAll(Collections.nCopies(8, new ProducerRecord<>(topic, "fits", fits)));
        topics.write(records);
        start("");

        var found = await().atMost(WAIT_MAX).until(() -> topics.read(letters), all -> all.size() >= 12);
        found.sort(Comparator.comparing(letter -> Long.valueOf(Topics.header(letter, "parvi-offset"))));
        assertThat(found)
                .map(letter -> String.valueOf(letter.value()))
                .hasSize(12)
                .startsWith(fits, "null", "key", "no key")
                .filteredOn(fits::equals)
                .hasSize(9);
        assertThat(Topics.header(found.get(0), "tenant")).isEqualTo("t");
        assertThat(Topics.header(found.get(0), "parvi-reason")).endsWith("(some headers are too long for this topic)");
        topics.deposit(topic, 0, "ann", 1);
        awaitBalance(1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void a_dead_letter_never_returns_to_its_topic(boolean isDirect) {
        topics.create(letters, Map.of());
        topics.write(List.of(new ProducerRecord<>(topic, "ann", "nonsense")));
        start("in = [" + input(topic, isDirect ? topic : letters) + ", " + input(letters, topic) + "]");
        for (var round = 1; round <= 3; round++) {
            topics.deposit(topic, 0, "ann", 1);
            topics.deposit(letters, 0, "ann", 1);
            awaitBalance(2 * round);
        }
        assertThat(topics.read(topic)).hasSize(4);
        assertThat(risks()).anyMatch(risk -> risk.contains("in[0].dead-letters"));
    }

    @Test
    void settings_that_end_a_guarantee_are_risks() {
        start(
                "out = [{entity = account, topic = events}], client { partitioner.ignore.keys = true, check.crcs = true }");
        assertThat(risks()).singleElement().asString().contains("partitioner.ignore.keys", "order");
    }

    @Test
    void a_codec_that_cannot_be_loaded_delays_only_its_own_partition(@TempDir Path folder) throws IOException {
        topics.grow(topic, 4);
        for (var partition = 1; partition < 4; partition++)
            topics.deposit(topic, partition, partition == 2 ? "bob" : "ann", 10);
        try (var snappy = topics.producer(Map.of("compression.type", "snappy"))) {
            for (var partition : List.of(0, 2))
                KafkaFailures.await(snappy.send(new ProducerRecord<>(topic, partition, "bob", "{}")));
        }
        var options = new ArrayList<>(ProcessNode.SMALL_JVM);
        options.add("-Dorg.xerial.snappy.disable.bundled.libs=true");
        options.add("-Dorg.xerial.snappy.purejava=false");
        var file = Files.writeString(folder.resolve("kafka.conf"), settings(""));
        try (var node = ProcessNode.start(options, folder.resolve("node"), List.of("--config", file.toString()))) {
            var status = node.awaitReady().managementUrl() + "/status";
            await().atMost(WAIT_MAX)
                    .untilAsserted(
                            () -> assertThat(TestNode.send("GET", status, "").body())
                                    .contains("its next record cannot be read", "java.io.tmpdir"));
            topics.deposit(topic, 1, "ann", 3);
            await().atMost(WAIT_MAX)
                    .until(() -> TestNode.send("GET", node.url() + "/account/ann", "")
                            .body()
                            .contains("\"23\""));
        }
    }

    private void createAgain(int deposits) {
        topics.delete(topic);
        createTopic();
        topics.deposit(topic, 0, "ann", deposits);
    }

    private static String input(String read, String deadLetters) {
        return "{topic = " + read + ", entity = account, method = Deposit, dead-letters = " + deadLetters + "}";
    }

    private String settings(String more) {
        return "parvi.kafka { servers = \"" + broker.address() + "\", in = [" + input(topic, letters) + "]\n" + more
                + " }";
    }

    private void start(String more) {
        var config = ConfigFactory.parseString(settings(more))
                .withFallback(ConfigFactory.load())
                .resolve();
        running.add(new KafkaConnection(
                KafkaSettings.from(config), HttpSettings.from(config), List.of(new Account()), Map.of()));
        running.get(0).start(entities, topic, store, role);
    }

    private List<String> risks() {
        return running.get(0).risks(store).stream().map(Risk::getWhat).toList();
    }

    private void awaitLag(long records) {
        await().atMost(WAIT_MAX)
                .until(
                        () -> running.get(0).topics().getIncoming(0),
                        shown -> shown.hasLag() && shown.getLag() == records);
    }

    private void awaitBalance(int balance) {
        await().atMost(WAIT_MAX)
                .untilAsserted(() -> assertThat(AccountClient.of(entities)
                                .get("ann", GetRequest.getDefaultInstance())
                                .join()
                                .getBalance())
                        .isEqualTo(balance));
    }
}
