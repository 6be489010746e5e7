package dev.parvi.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.parvi.entity.EntityClient;
import dev.parvi.samples.bank.AccountClient;
import dev.parvi.samples.bank.DepositRequest;
import dev.parvi.servers.kafka.KafkaServer;
import dev.parvi.testkit.TestNode;
import dev.parvi.testkit.cluster.Fault;
import dev.parvi.testkit.cluster.TestCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.regex.Pattern;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Kills, freezes and stops nodes and the broker while records become commands, and their events become records. Each record has an amount of its
 * own, by which its effects are counted. {@code -Dparvi.kafka.fault-seconds=1200} makes it longer.
 */
@Tag("kafka")
class KafkaFaultIT {
    private static final Duration TIME = Duration.ofSeconds(Long.getLong("parvi.kafka.fault-seconds", 60));
    private static final Duration CONTROL_TIME = Duration.ofMinutes(1);
    private static final int CONTROL_ROUNDS_MAX = 5;
    private static final Duration SETTLED_MAX = Duration.ofMinutes(5);
    private static final int ACCOUNTS = 40;
    private static final int LINES_SHOWN = 100;
    private static final Duration RECORD_PAUSE = Duration.ofMillis(5);
    private static final Pattern AMOUNT = Pattern.compile("\"amount\": ?\"?(\\d+)");

    @TempDir
    Path folder;

    private KafkaServer broker;
    private Topics topics;
    private int written;

    @BeforeEach
    void start() {
        broker = KafkaServer.start(folder.resolve("kafka"), 0);
        topics = new Topics(broker.address());
        for (var topic : List.of("deposits", "withdrawals", "ledger")) topics.read(topic);
    }

    @AfterEach
    void stop() {
        topics.close();
        broker.close();
    }

    @Test
    void each_record_is_applied_once_or_a_dead_letter_and_each_event_is_in_its_topic_once() throws Exception {
        var checker = run(
                TIME,
                1,
                "{topic = deposits, entity = account, method = Deposit, dead-letters = refused}",
                "{topic = withdrawals, entity = account, method = Withdraw, dead-letters = refused}");
        assertThat(checker.faults()).isEmpty();
        assertThat(checker.refused()).as("dead letters").isPositive();
    }

    /** A negative control: the checker must find records that are applied twice. The failures of one round may all fall between two records. */
    @Test
    void records_without_idempotency_keys_are_applied_twice() throws Exception {
        var checker = run(
                CONTROL_TIME, CONTROL_ROUNDS_MAX, "{topic = deposits, handler = \"" + Careless.class.getName() + "\"}");
        assertThat(checker.faults()).anyMatch(fault -> fault.contains("has 2 effects"));
    }

    /** Sends each attempt with a new key. */
    public static final class Careless implements RecordHandler {
        @Override
        public CompletionStage<?> handle(ConsumerRecord<byte[], byte[]> record, EntityClient entities) {
            EntityClient keyless =
                    command -> entities.ask(command.withKey(UUID.randomUUID().toString(), false));
            var request = DepositRequest.newBuilder().setAmount(amount(new String(record.value(), UTF_8)));
            return AccountClient.of(keyless).deposit(new String(record.key(), UTF_8), request.build());
        }
    }

    /** Runs rounds of this length, until the checker has found a fault. */
    private Checker run(Duration time, int roundsMax, String... in) throws Exception {
        var settings = List.of(
                "--set",
                "parvi.kafka.servers=" + broker.address(),
                "--set",
                "parvi.kafka.in=[" + String.join(", ", in) + "]",
                "--set",
                "parvi.kafka.out=[{entity = account, topic = ledger, exactly-once = on}]");
        try (var cluster = TestCluster.start(folder.resolve("nodes"), 3, settings)) {
            var random = new Random(42);
            for (var round = 1; ; round++) {
                var end = System.nanoTime() + time.toNanos();
                var load = CompletableFuture.runAsync(() -> writeUntil(end, in.length > 1));
                while (System.nanoTime() < end) fail(cluster, random);
                load.join();
                var checker = settled(cluster);
                if (round == roundsMax || !checker.faults().isEmpty()) return checker;
            }
        }
    }

    /** Withdrawals are rejected if the balance is too low. */
    private void writeUntil(long end, boolean withdraws) {
        var random = new Random(7);
        while (System.nanoTime() < end) {
            var topic = withdraws && random.nextBoolean() ? "withdrawals" : "deposits";
            topics.send(topic, "a" + random.nextInt(ACCOUNTS), "{\"amount\": " + ++written + "}");
            pause(RECORD_PAUSE);
        }
    }

    private void fail(TestCluster cluster, Random random) {
        var node = TestCluster.names(3).get(random.nextInt(3));
        var time = Duration.ofMillis(random.nextInt(15_000));
        switch (random.nextInt(5)) {
            case 0 -> {
                cluster.apply(Fault.kill(node));
                pause(time);
                restart(cluster, node);
            }
            case 1 -> {
                cluster.apply(Fault.freeze(node));
                pause(time);
                cluster.apply(Fault.thaw(node));
                if (!cluster.node(node).isAlive()) restart(cluster, node);
            }
            case 2 -> {
                cluster.apply(Fault.terminate(node));
                restart(cluster, node);
            }
            case 3 -> {
                cluster.note("kill the broker");
                broker.kill();
                pause(time);
                broker.restart();
            }
            default -> {
                cluster.note("freeze the broker");
                broker.freeze();
                pause(time);
                broker.thaw();
            }
        }
        pause(Duration.ofSeconds(5));
    }

    /** On a busy machine, a node may start too slowly. The checks at the end need it, so it is not left out. */
    private static void restart(TestCluster cluster, String node) {
        try {
            cluster.apply(Fault.restart(node));
        } catch (TestNode.NotStarted late) {
            System.out.println("Node " + node + " is late: " + cluster.timeLine(LINES_SHOWN));
        }
    }

    /** Waits until no record and no event is missing, or for some minutes. */
    private Checker settled(TestCluster cluster) throws IOException {
        var end = System.nanoTime() + SETTLED_MAX.toNanos();
        while (true) {
            var checker = new Checker(topics, ACCOUNTS, account -> revision(cluster.url(), account));
            System.out.println(checker);
            if (checker.isComplete() || System.nanoTime() > end) return checker;
            pause(Duration.ofSeconds(2));
        }
    }

    static long revision(String node, String account) {
        try {
            var answer = TestNode.send("GET", node + "/account/" + account, "");
            return answer.headers()
                    .firstValue("ETag")
                    .map(tag -> Long.parseLong(tag.replace("\"", "")))
                    .orElse(-1L);
        } catch (IOException failure) {
            return -1;
        }
    }

    static long amount(String json) {
        var matcher = AMOUNT.matcher(json);
        if (matcher.find()) return Long.parseLong(matcher.group(1));
        throw new IllegalArgumentException(json);
    }

    private static void pause(Duration time) {
        try {
            Thread.sleep(time.toMillis());
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
        }
    }
}
