package dev.parvi.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.parvi.http.tls.CertificateAuthority;
import dev.parvi.servers.kafka.KafkaServer;
import dev.parvi.testkit.ProcessNode;
import dev.parvi.testkit.TestNode;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * The broker, its name, its login and its topics fail and return while three nodes join and leave. The first node is never restarted. The nodes
 * resolve names with a hosts file.
 */
@Tag("kafka")
class KafkaOutageIT {
    private static final Duration SOON = Duration.ofMinutes(6);
    private static final String NAME = "broker.invalid";
    private static final int ACCOUNTS = 8;
    private static final int RECORDS = 60;
    private static final List<String> TOPICS = List.of("deposits", "withdrawals", "ledger", "copies", "refused");

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path folder;

    private final Map<String, TestNode> nodes = new TreeMap<>();
    private final Random random = new Random(7);
    private KafkaServer broker;
    private Topics topics;
    /** Each command has an amount of its own, by which its effects are counted. */
    private int amount;

    @BeforeEach
    void start() throws IOException {
        CertificateAuthority.create("test")
                .issue(folder.resolve("tls"), "kafka", List.of(), List.of(NAME, "127.0.0.1"));
        broker = KafkaServer.startSecure(folder.resolve("kafka"), folder.resolve("tls"));
        topics = new Topics(broker.address());
        Files.writeString(folder.resolve("nodes.conf"), """
                parvi.node.overlay = test
                parvi.kafka {
                  servers = "SERVERS"
                  in = [{topic = deposits, entity = account, method = Deposit, dead-letters = refused}
                        {topic = withdrawals, entity = account, method = Withdraw, dead-letters = refused}]
                  out = [{entity = account, topic = ledger, exactly-once = on}, {entity = account, topic = copies}]
                  client {
                    security.protocol = SASL_SSL
                    sasl.mechanism = SCRAM-SHA-512
                    sasl.jaas.config = "org.apache.kafka.common.security.scram.ScramLoginModule required username=parvi password=example;"
                    ssl.truststore.type = PEM
                    ssl.truststore.location = "AUTHORITY"
                  }
                }
                """.replace(
                        "SERVERS", broker.secureAddress().replace("127.0.0.1", NAME))
                .replace("AUTHORITY", folder.resolve("tls/ca.crt").toString()));
    }

    @AfterEach
    void stop() {
        nodes.values().forEach(TestNode::close);
        topics.close();
        broker.close();
    }

    @Test
    void each_record_is_applied_once_and_each_event_is_published() throws IOException {
        startWithoutNameLoginAndTopics();
        loseBrokerNameAndLogin();
        loseTopics();

        assertThat(settled().refused()).as("dead letters").isPositive();
        await().atMost(SOON).untilAsserted(() -> assertThat(status(node("A"))).contains("\"failingTasks\":[]"));
    }

    private void startWithoutNameLoginAndTopics() throws IOException {
        resolve(false);
        join("A");
        deposit();
        awaitReason("A", "no name in parvi.kafka.servers can be resolved");
        var auction = url() + "/auction/lamp";
        TestNode.send(
                "POST",
                auction + "/open",
                "{\"seller\": \"s\", \"endsAt\": \"" + Instant.now().plusSeconds(5) + "\"}");
        await().atMost(SOON)
                .until(() -> TestNode.send("GET", auction, "").body().contains("UNSOLD"));

        resolve(true);
        awaitReason("A", "Kafka refuses the login");
        deposit();
        topics.createUser("parvi", "example");
        awaitReason("A", "the topic copies (parvi.kafka.out[1].topic) does not exist");

        topics.create("deposits", "withdrawals", "ledger", "copies");
        topics.send("withdrawals", "a0", "{\"amount\": 1000000}");
        awaitReason("A", "its dead letters cannot be written to refused");
        write();
        join("B");
        write();
        topics.create("refused");
        write();
    }

    private void loseBrokerNameAndLogin() throws IOException {
        // Only new connections need the login.
        topics.deleteUser("parvi");
        write();
        broker.kill();
        resolve(false);
        deposit();
        join("C");
        awaitReason("C", "can be resolved");

        resolve(true);
        broker.restart();
        awaitReason("A", "Kafka refuses the login");
        deposit();
        topics.createUser("parvi", "example");
        write();
        node("B").terminate();
        write();
    }

    private void loseTopics() throws IOException {
        // Records that are deleted before they are read are lost.
        settled();
        TOPICS.forEach(topics::delete);
        deposit();
        awaitReason("A", "the topic deposits (parvi.kafka.in[0].topic) does not exist");
        TOPICS.forEach(topics::create);
        write();
        node("C").kill();
        write();
    }

    private void resolve(boolean isKnown) throws IOException {
        var names = "localhost " + InetAddress.getLocalHost().getHostName() + (isKnown ? " " + NAME : "");
        Files.writeString(folder.resolve("hosts"), "127.0.0.1 " + names + "\n");
    }

    private void join(String name) {
        var options = new ArrayList<>(ProcessNode.SMALL_JVM);
        options.add("-Djdk.net.hosts.file=" + folder.resolve("hosts"));
        options.addAll(List.of("-Dsun.net.inetaddr.ttl=0", "-Dsun.net.inetaddr.negative.ttl=0"));
        var arguments =
                List.of("--config", folder.resolve("nodes.conf").toString(), "--set", "parvi.node.name=" + name);
        var node = ProcessNode.start(options, folder.resolve("nodes"), arguments);
        nodes.put(name, node);
        node.awaitReady();
        System.out.println(Instant.now() + " " + name + " has joined");
    }

    /** Writes records. Withdrawals are rejected if the balance is too low. */
    private void write() {
        for (var n = 0; n < RECORDS; n++)
            topics.send(
                    random.nextBoolean() ? "withdrawals" : "deposits", "a" + random.nextInt(ACCOUNTS), nextRequest());
        topics.flush();
    }

    /** Stores events without Kafka. */
    private void deposit() {
        for (var n = 0; n < 2; n++) {
            var account = url() + "/account/a" + random.nextInt(ACCOUNTS) + "/deposit";
            var request = nextRequest();
            var key = "deposit-" + amount;
            await().atMost(SOON)
                    .until(() -> TestNode.send("POST", account, request, "Idempotency-Key", key)
                                    .statusCode()
                            == 200);
        }
    }

    private String nextRequest() {
        return "{\"amount\": " + ++amount + "}";
    }

    private void awaitReason(String node, String reason) {
        await().atMost(SOON)
                .pollInterval(Duration.ofMillis(500))
                .untilAsserted(() -> assertThat(status(node(node))).contains(reason));
        System.out.println(Instant.now() + " " + node + " shows: " + reason);
    }

    /** Waits until no record and no event is missing, and checks that none is repeated. */
    private Checker settled() {
        var checker = await().atMost(SOON)
                .pollInterval(Duration.ofSeconds(3))
                .until(
                        () -> new Checker(topics, ACCOUNTS, account -> KafkaFaultIT.revision(url(), account)),
                        Checker::isComplete);
        assertThat(checker.faults()).isEmpty();
        await().atMost(SOON)
                .pollInterval(Duration.ofSeconds(3))
                .untilAsserted(() -> assertThat(events("copies")).isEqualTo(events("ledger")));
        System.out.println(Instant.now() + " " + checker);
        return checker;
    }

    private Set<String> events(String topic) {
        return topics.read(topic).stream()
                .map(record -> Topics.header(record, "ce_id"))
                .collect(Collectors.toSet());
    }

    private TestNode node(String name) {
        return Objects.requireNonNull(nodes.get(name));
    }

    private String url() {
        return node("A").url();
    }

    private static String status(TestNode node) throws IOException {
        return TestNode.send("GET", node.managementUrl() + "/status", "").body();
    }
}
