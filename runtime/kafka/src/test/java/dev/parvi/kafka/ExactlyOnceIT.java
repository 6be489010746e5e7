package dev.parvi.kafka;

import static dev.parvi.servers.TestLimits.WAIT_MAX;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.parvi.servers.kafka.KafkaServer;
import dev.parvi.servers.postgres.PostgresServer;
import dev.parvi.testkit.cluster.Fault;
import dev.parvi.testkit.cluster.TestCluster;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Kills a node that writes the same events to two topics, one of them without {@code exactly-once}, until that one has repeated events. */
@Tag("kafka")
class ExactlyOnceIT {
    private static final int DRIVERS = 1_000;
    private static final int KILLS_MAX = 10;

    @TempDir
    Path folder;

    @Test
    void each_event_is_in_the_topic_once_although_nodes_are_killed() {
        killNodes(List.of());
    }

    @Test
    void each_event_is_in_the_topic_once_on_postgres_too() {
        assumeTrue(PostgresServer.missing().isEmpty(), PostgresServer.missing());
        try (var server = PostgresServer.startNew()) {
            killNodes(List.of(
                    "--set",
                    "parvi.persistence.store=" + server.url(),
                    "--set",
                    "parvi.persistence.postgres.password-file=" + server.passwordFile(),
                    "--set",
                    "parvi.persistence.auto-migrate=on"));
        }
    }

    private void killNodes(List<String> store) {
        try (var broker = KafkaServer.start(folder.resolve("kafka"), 0);
                var topics = new Topics(broker.address())) {
            for (var topic : List.of("positions", "once", "control")) topics.read(topic);
            var settings = new ArrayList<>(store);
            settings.addAll(
                    List.of(
                            "--set",
                            "parvi.kafka.servers=" + broker.address(),
                            "--set",
                            "parvi.kafka.in=[{topic = positions, entity = driver, method = Move}]",
                            "--set",
                            "parvi.kafka.out=[{entity = driver, topic = once, exactly-once = on}, {entity = driver, topic = control}]"));
            try (var cluster = TestCluster.start(folder.resolve("nodes"), 1, settings)) {
                var kills = 0;
                while (topics.read("control").size() <= kills * DRIVERS) {
                    assertThat(kills).as("kills without effect").isLessThan(KILLS_MAX);
                    kills++;
                    write(topics, kills);
                    var before = (kills - 1) * DRIVERS;
                    await().atMost(WAIT_MAX).until(() -> topics.read("once").size() > before);
                    cluster.apply(Fault.kill("A"));
                    cluster.apply(Fault.restart("A"));
                    var all = kills * DRIVERS;
                    for (var topic : List.of("once", "control"))
                        await().atMost(WAIT_MAX).until(() -> topics.read(topic).size() >= all);
                }
                var revisions = new TreeMap<String, List<Integer>>();
                for (var record : topics.read("once"))
                    revisions
                            .computeIfAbsent(record.key(), driver -> new ArrayList<>())
                            .add(Integer.parseInt(Topics.header(record, "ce_revision")));
                var each = IntStream.rangeClosed(1, kills).boxed().toList();
                assertThat(revisions)
                        .hasSize(DRIVERS)
                        .allSatisfy((driver, found) -> assertThat(found).isEqualTo(each));
            }
        }
    }

    private static void write(Topics topics, int sequence) {
        for (var driver = 0; driver < DRIVERS; driver++)
            topics.send("positions", "d" + driver, "{\"position\": {\"sequence\": " + sequence + "}}");
    }
}
