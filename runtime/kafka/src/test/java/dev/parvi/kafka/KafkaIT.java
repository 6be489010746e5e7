package dev.parvi.kafka;

import static dev.parvi.servers.TestLimits.WAIT_MAX;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.parvi.core.memory.InMemoryStore;
import dev.parvi.core.workers.TransactionalConsumer;
import dev.parvi.entity.EntityClient;
import dev.parvi.http.exchange.HttpSettings;
import dev.parvi.http.tls.CertificateAuthority;
import dev.parvi.node.ParviNode;
import dev.parvi.persistence.EventStore;
import dev.parvi.protobuf.StoreRole;
import dev.parvi.samples.bank.Account;
import dev.parvi.samples.bank.AccountClient;
import dev.parvi.samples.bank.DepositRequest;
import dev.parvi.samples.bank.GetRequest;
import dev.parvi.samples.rides.Driver;
import dev.parvi.servers.kafka.KafkaServer;
import dev.parvi.tasks.BackgroundTask;
import dev.parvi.testkit.InMemoryEntities;
import dev.parvi.testkit.TestNode;
import dev.parvi.testkit.cluster.Fault;
import dev.parvi.testkit.cluster.TestCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** Tests the settings of the sample and of the documentation with a real broker. The node uses TLS and a login, and other programs do not. */
@Tag("kafka")
class KafkaIT {
    private static final Duration SOON = Duration.ofMinutes(2);
    private static final String PASSWORD = "correct";
    private static final EventStore STORE = new InMemoryStore();
    private static final Path SETTINGS = Path.of("..", "..", "samples", "kafka.conf");

    @TempDir
    static Path folder;

    private static KafkaServer broker;
    private static Topics topics;
    private static TestCluster cluster;

    @BeforeAll
    static void start() throws IOException {
        CertificateAuthority.create("test").issue(folder.resolve("tls"), "kafka", List.of(), List.of("127.0.0.1"));
        broker = KafkaServer.startSecure(folder.resolve("kafka"), folder.resolve("tls"));
        topics = new Topics(broker.address());
        topics.createUser("parvi", PASSWORD);
        topics.create("positions", "positions.dead-letters", "rides");
        cluster = TestCluster.startInOneJvm(
                folder.resolve("nodes"),
                1,
                List.of(
                        "--config",
                        SETTINGS.toString(),
                        "--config",
                        Files.writeString(folder.resolve("client.conf"), client(PASSWORD))
                                .toString(),
                        "--set",
                        "parvi.kafka.servers=" + broker.secureAddress()));
    }

    /** Returns the settings in the documentation, with the authority and the login for this broker. */
    private static String client(String password) throws IOException {
        var page = Files.readString(Path.of("..", "..", "docs", "kafka.md"));
        var begin = page.indexOf("parvi.kafka.client {");
        return page.substring(begin, page.indexOf("```", begin))
                .replace(
                        "/etc/parvi/kafka/ca.crt",
                        folder.resolve("tls").resolve("ca.crt").toString())
                .replace(
                        "${KAFKA_LOGIN}",
                        "\"\"\"org.apache.kafka.common.security.scram.ScramLoginModule required username=\"parvi\" password=\""
                                + password + "\";\"\"\"");
    }

    @AfterAll
    static void stop() {
        cluster.close();
        topics.close();
        broker.close();
    }

    @Test
    void records_become_commands_and_their_events_become_records_in_order() throws IOException {
        for (var n = 1; n <= 20; n++) move("d7", n);
        await().atMost(WAIT_MAX).until(() -> rides("d7").size() >= 20);
        assertThat(rides("d7")).map(ConsumerRecord::value).containsExactlyElementsOf(moved(20));
        assertThat(rides("d7").get(2).headers())
                .map(header -> header.key() + "=" + new String(header.value(), UTF_8))
                .filteredOn(header -> !header.startsWith("ce_time="))
                .containsExactly(
                        "ce_specversion=1.0",
                        "ce_id=driver/d7/3",
                        "ce_source=/driver",
                        "ce_type=rides.v1.DriverEvent.moved",
                        "ce_subject=d7",
                        "ce_revision=3",
                        "content-type=application/json");
        var driver = TestNode.send("GET", cluster.url() + "/driver/d7", "");
        assertThat(driver.body()).contains("\"sequence\":\"20\"");
    }

    @Test
    void records_that_cannot_be_processed_become_dead_letters_and_block_nothing() {
        topics.send("positions", "d8", "{");
        topics.send("positions", "d8", "{\"position\": {\"latitude\": 100, \"sequence\": 1}}");
        topics.send("positions", null, "{}");
        topics.send("positions", "a/b", "{}");
        topics.send("positions", "long", "x".repeat(1_048_450));
        move("d8", 1);
        await().atMost(WAIT_MAX).until(() -> rides("d8").size() == 1);
        await().atMost(WAIT_MAX)
                .until(() -> topics.read("positions.dead-letters").size() >= 5);
        var letters = topics.read("positions.dead-letters");
        assertThat(letters)
                .hasSize(5)
                .allSatisfy(letter ->
                        assertThat(Topics.header(letter, "parvi-topic")).isEqualTo("positions"));
        assertThat(letters)
                .map(letter -> letter.value() + " " + Topics.header(letter, "parvi-reason"))
                .anyMatch(letter -> letter.startsWith("{ "))
                .anyMatch(letter -> letter.endsWith("INVALID_ARGUMENT: latitude must be -90 to 90"))
                .anyMatch(letter -> letter.endsWith("the record has no key"))
                .anyMatch(letter -> letter.contains("slash"))
                .anyMatch(letter ->
                        letter.startsWith("null ") && letter.endsWith("(the value is too long for this topic)"));
        var management = cluster.node("A").managementUrl();
        await().atMost(WAIT_MAX).untilAsserted(() -> {
            assertThat(TestNode.send("GET", management + "/metrics", "").body().lines())
                    .anyMatch(line ->
                            line.matches("parvi_kafka_records_total(?=.*dead-letter)(?=.*\"positions\").* 5(\\.0)?"));
            assertThat(TestNode.send("GET", management + "/topics", "").body())
                    .contains(
                            "\"lag\":\"0\",\"deadLetterTopic\":\"positions.dead-letters\",\"lastDeadLetter\":\"2",
                            "{\"topic\":\"rides\"");
        });
    }

    @Test
    void a_trace_passes_from_a_record_to_the_records_of_its_events() {
        var trace = "00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01";
        topics.sendTraced("positions", "traced", "{\"position\": {\"sequence\": 1}}", trace);
        topics.sendTraced("positions", "traced", "{\"position\": {\"sequence\": 2}}", "<nonsense>");
        await().atMost(WAIT_MAX).until(() -> rides("traced").size() == 2);
        assertThat(Topics.header(rides("traced").get(0), "traceparent")).isEqualTo(trace);
        assertThat(rides("traced").get(1).headers().lastHeader("traceparent")).isNull();
    }

    @Test
    void a_node_continues_after_a_restart() {
        for (var n = 1; n <= 10; n++) move("d9", n);
        await().atMost(WAIT_MAX).until(() -> rides("d9").size() >= 5);
        cluster.apply(Fault.terminate("A"));
        for (var n = 11; n <= 20; n++) move("d9", n);
        cluster.apply(Fault.restart("A"));
        await().atMost(WAIT_MAX)
                .untilAsserted(() -> assertThat(
                                rides("d9").stream().map(ConsumerRecord::value).distinct())
                        .containsExactlyElementsOf(moved(20)));
    }

    @Test
    void a_rejected_record_stays_rejected_when_it_is_read_again() throws IOException {
        var settings = Files.writeString(
                folder.resolve("withdrawals.conf"),
                "parvi.kafka { servers = \"" + broker.address()
                        + "\", group = again, in = [{topic = withdrawals, entity = account, method = Withdraw}] }");
        topics.create("withdrawals", "withdrawals.dead-letters");
        topics.send("withdrawals", "alice", "{\"amount\": 70}");
        try (var bank = TestCluster.startInOneJvm(folder.resolve("bank"), 1, List.of("--config", settings.toString()));
                var admin = Admin.create(Map.of("bootstrap.servers", broker.address()))) {
            await().atMost(WAIT_MAX)
                    .until(() -> topics.read("withdrawals.dead-letters").size() == 1);
            assertThat(TestNode.send("POST", bank.url() + "/account/alice/deposit", "{\"amount\": 100}")
                            .statusCode())
                    .isEqualTo(200);
            bank.apply(Fault.terminate("A"));
            await().atMost(WAIT_MAX)
                    .ignoreExceptions()
                    .untilAsserted(() ->
                            admin.deleteConsumerGroups(List.of("again")).all().get());
            topics.send("withdrawals", "alice", "{\"amount\": 1}");
            bank.apply(Fault.restart("A"));

            await().atMost(WAIT_MAX)
                    .ignoreExceptions()
                    .until(
                            () -> TestNode.send("GET", bank.url() + "/account/alice", "")
                                    .body(),
                            body -> body.contains("\"99\""));
        }
    }

    @Test
    void an_application_passes_a_handler_to_its_node() {
        topics.create("gifts");
        topics.send("gifts", "alice", "");
        var one = DepositRequest.newBuilder().setAmount(1).build();
        RecordHandler gifts =
                (record, entities) -> AccountClient.of(entities).deposit(new String(record.key(), UTF_8), one);
        try (var node = ParviNode.builder()
                .entity(new Account())
                .handler("gifts", gifts)
                .settings(Map.of("parvi.node.data", folder.resolve("application"), "parvi.node.overlay", "test"))
                .setting("parvi.kafka.servers", broker.address())
                .setting("parvi.kafka.in", List.of(Map.of("topic", "gifts", "handler", "gifts")))
                .start()) {
            var accounts = AccountClient.of(node.client());
            await().atMost(WAIT_MAX)
                    .until(() -> accounts.get("alice", GetRequest.getDefaultInstance())
                                    .join()
                                    .getBalance()
                            == 1);
        }
    }

    @Test
    void records_that_wait_are_counted() throws Exception {
        topics.create("waiting");
        for (var n = 1; n <= 3; n++) topics.send("waiting", "d" + n, "{}");
        topics.flush();
        try (var admin = Admin.create(Map.of("bootstrap.servers", broker.address()))) {
            var waiting = admin.describeTopics(List.of("waiting")).allTopicNames();
            assertThat(new Lag(admin, "idle").of(waiting.get().values())).isEqualTo(Map.of("waiting", 3L));
        }
    }

    @Test
    void a_missing_dead_letter_topic_is_named_and_delays_only_its_own_partition() throws IOException {
        topics.create("bad", "good");
        for (var n = 0; n < 12; n++) topics.send("bad", "a", "nonsense");
        topics.send("good", "ida", "{\"amount\": 1}");
        var entities = InMemoryEntities.of(Clock.systemUTC(), new Account());
        var connection = connect("in = [" + deposits("bad") + ", " + deposits("good") + "]");
        try {
            connection.start(entities, "letters", STORE, StoreRole.getDefaultInstance());
            var status = cluster.node("A").managementUrl() + "/status";
            await().atMost(WAIT_MAX)
                    .untilAsserted(() -> assertThat(
                                    TestNode.send("GET", status, "").body())
                            .contains("the topic bad.dead-letters (parvi.kafka.in[0].dead-letters) does not exist"));
            assertThat(TestNode.send("GET", status.replace("/status", "/top"), "")
                            .body())
                    .contains("bad.dead-letters");
            await().atMost(WAIT_MAX).until(() -> balance(entities, "ida") == 1);
            topics.send("good", "ida", "{\"amount\": 1}");
            await().atMost(Duration.ofSeconds(8)).until(() -> balance(entities, "ida") == 2);

            topics.create("bad.dead-letters");
            await().atMost(WAIT_MAX)
                    .untilAsserted(
                            () -> assertThat(topics.read("bad.dead-letters")).hasSize(12));
        } finally {
            close(connection);
        }
    }

    /** The settings are those that Azure Event Hubs recommends, and some that repeat Parvi's own. */
    @Test
    void publishing_continues_when_a_refused_login_becomes_valid() throws IOException {
        topics.create("late");
        var secrets = Files.writeString(
                folder.resolve("late.properties"),
                "login=org.apache.kafka.common.security.scram.ScramLoginModule required username=late password=example;");
        var settings = KafkaSettings.from(config(client(PASSWORD)
                + """
                parvi.kafka {
                  servers = "SERVERS"
                  out = [{entity = account, topic = late}]
                  client {
                    request.timeout.ms = 60000, session.timeout.ms = 30000, acks = all, enable.idempotence = true
                    ssl.enabled.protocols = [TLSv1.2, TLSv1.3]
                    config.providers = file
                    config.providers.file.class = org.apache.kafka.common.config.provider.FileConfigProvider
                    sasl.jaas.config = "${file:SECRETS:login}"
                  }
                }""".replace("SERVERS", broker.secureAddress()).replace("SECRETS", secrets.toString())));
        var properties = new ClientProperties(settings);
        properties.check();
        var record = new ProducerRecord<byte[], byte[]>("late", new byte[] {1});
        var writer = new SharedWriter(properties);
        try {
            for (var n = 0; n < 3; n++)
                assertThat(writer.write(record))
                        .failsWithin(SOON)
                        .withThrowableThat()
                        .withMessageContaining("refuses the login");
            topics.createUser("late", "example");
            // With these settings, one attempt can take two minutes.
            await().atMost(SOON.multipliedBy(2))
                    .ignoreExceptions()
                    .untilAsserted(() -> writer.write(record).get());
        } finally {
            writer.close();
        }
        try (var admin = Admin.create(properties.ofAdmin());
                var reader = new KafkaConsumer<>(properties.ofConsumer("late"))) {
            assertThat(admin.describeCluster().clusterId()).succeedsWithin(SOON);
            assertThat(reader.partitionsFor("late")).isNotEmpty();
        }
    }

    @Test
    void exactly_once_waits_for_the_version_of_transactions_that_it_needs() {
        topics.create("once");
        var connection = connect("out = [{entity = account, topic = once, exactly-once = on}]");
        ThrowingRunnable begin = () ->
                TransactionalConsumer.begin(connection.consumers().get(0), "1").close();
        try {
            topics.setTransactionVersion(1);
            await().atMost(WAIT_MAX)
                    .untilAsserted(() -> assertThatThrownBy(begin::run)
                            .hasMessageContaining("transaction.version=2, but the brokers have 1"));
        } finally {
            topics.setTransactionVersion(2);
        }
        await().atMost(WAIT_MAX).ignoreExceptions().untilAsserted(begin);
        close(connection);
    }

    @Test
    void busy_members_stay_in_their_group_when_others_join() {
        topics.create("busy");
        var entities = InMemoryEntities.of(Clock.systemUTC(), new Account());
        var members = new ArrayList<KafkaConnection>();
        var failures = new TreeSet<String>();
        var sent = 0;
        try {
            for (var member = 0; member < 3; member++) {
                members.add(connect("in = [" + deposits("busy") + "]"));
                members.get(member).start(entities, "busy", STORE, StoreRole.getDefaultInstance());
                for (var end = System.nanoTime() + 8_000_000_000L; System.nanoTime() < end; sent++) {
                    topics.send("busy", "b" + sent % 16, "{\"amount\": 1}");
                    for (var task : BackgroundTask.failing())
                        if (task.name().equals("kafka-in")) failures.add(task.reason());
                    LockSupport.parkNanos(10_000_000);
                }
            }
            assertThat(failures).isEmpty();
            await().atMost(WAIT_MAX)
                    .until(
                            () -> IntStream.range(0, 16)
                                    .mapToLong(n -> balance(entities, "b" + n))
                                    .sum(),
                            Long.valueOf(sent)::equals);
        } finally {
            members.forEach(KafkaIT::close);
        }
    }

    private static String deposits(String topic) {
        return "{topic = " + topic + ", entity = account, method = Deposit}";
    }

    private static Config config(String text) {
        return ConfigFactory.parseString(text)
                .withFallback(ConfigFactory.load())
                .resolve();
    }

    private static KafkaConnection connect(String settings) {
        var config = config("parvi.kafka { servers = \"" + broker.address() + "\", " + settings + " }");
        return new KafkaConnection(
                KafkaSettings.from(config), HttpSettings.from(config), List.of(new Account()), Map.of());
    }

    private static void close(KafkaConnection connection) {
        connection.stop().join();
        connection.close();
    }

    private static long balance(EntityClient entities, String account) {
        return AccountClient.of(entities)
                .get(account, GetRequest.getDefaultInstance())
                .join()
                .getBalance();
    }

    @Test
    void a_wrong_password_is_reported_soon_with_the_setting_and_without_the_password() throws IOException {
        var config = ConfigFactory.parseString(client("mistaken"))
                .withFallback(ConfigFactory.parseFile(SETTINGS.toFile()))
                .withFallback(ConfigFactory.load());
        var address = ConfigFactory.parseMap(Map.of("parvi.kafka.servers", broker.secureAddress()));
        var log = new ListAppender<ILoggingEvent>();
        var root = (Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME);
        root.addAppender(log);
        log.start();
        var connection = new KafkaConnector()
                .of(address.withFallback(config), HttpSettings.from(config), List.of(new Driver()), Map.of())
                .orElseThrow();
        try {
            connection.start(
                    InMemoryEntities.of(Clock.systemUTC(), new Driver()),
                    "other",
                    STORE,
                    StoreRole.getDefaultInstance());
            await().atMost(Duration.ofSeconds(10))
                    .until(() ->
                            messages(log).anyMatch(line -> line.contains("check parvi.kafka.client.sasl.jaas.config")));
            assertThat(messages(log)).noneMatch(line -> line.contains("mistaken"));
        } finally {
            root.detachAppender(log);
            connection.stop().join();
            connection.close();
        }
    }

    private static Stream<String> messages(ListAppender<ILoggingEvent> log) {
        return List.copyOf(log.list).stream().map(ILoggingEvent::getFormattedMessage);
    }

    private static void move(String driver, int sequence) {
        topics.send("positions", driver, "{\"position\": {\"latitude\": 48.5, \"sequence\": " + sequence + "}}");
    }

    private static List<String> moved(int last) {
        return IntStream.rangeClosed(1, last)
                .mapToObj(n ->
                        "{\"moved\":{\"position\":{\"latitude\":48.5,\"longitude\":0.0,\"sequence\":\"" + n + "\"}}}")
                .toList();
    }

    private static List<ConsumerRecord<String, String>> rides(String driver) {
        return topics.read("rides").stream()
                .filter(record -> driver.equals(record.key()))
                .toList();
    }
}
