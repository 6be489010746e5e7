package dev.parvi.kafka;

import static dev.parvi.servers.TestLimits.WAIT_MAX;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.typesafe.config.ConfigFactory;
import dev.parvi.core.workers.TransactionalConsumer;
import dev.parvi.http.exchange.HttpSettings;
import dev.parvi.protobuf.TopicMark;
import dev.parvi.samples.rides.Driver;
import dev.parvi.servers.kafka.KafkaServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Kills a broker during transactions, and makes it forget them. */
@Tag("kafka")
class OpenTransactionsIT {
    private static final String TOPIC = "rides";

    @TempDir
    Path folder;

    @Test
    void a_worker_ends_its_own_forgotten_transaction_and_no_other() throws IOException {
        try (var broker = KafkaServer.start(folder, 0);
                var topics = new Topics(broker.address())) {
            assertThat(topics.read(TOPIC)).isEmpty();
            var config = ConfigFactory.parseMap(Map.of("parvi.kafka.servers", broker.address()))
                    .withFallback(ConfigFactory.parseString(
                            "parvi.kafka.out = [{entity = driver, topic = " + TOPIC + ", exactly-once = on}]"))
                    .withFallback(ConfigFactory.load())
                    .resolve();
            var settings = KafkaSettings.from(config);
            var properties = new ClientProperties(settings);
            // The second one belongs to another cluster.
            var workers = List.of("/driver-to-rides/1", "other/driver-to-rides/1");
            for (var worker : workers) leaveOpen(properties, worker, workers.indexOf(worker));
            broker.kill();
            forgetTransactions();
            broker.restart();
            topics.send(TOPIC, 0, "behind its own");
            topics.send(TOPIC, 1, "behind the other");
            assertThat(topics.read(TOPIC)).isEmpty();

            var connection = new KafkaConnection(settings, HttpSettings.from(config), List.of(new Driver()), Map.of());
            try (var session =
                    TransactionalConsumer.begin(connection.consumers().get(0), "1")) {
                session.resume(TopicMark.getDefaultInstance());
            }

            await().atMost(WAIT_MAX)
                    .untilAsserted(() -> assertThat(topics.read(TOPIC))
                            .extracting(record -> record.value())
                            .containsExactly("behind its own"));
            connection.close();
        }
    }

    private static void leaveOpen(ClientProperties properties, String worker, int partition) {
        var producer = new KafkaProducer<>(
                properties.ofTransactions(worker, "parvi-" + worker),
                new ByteArraySerializer(),
                new ByteArraySerializer());
        producer.initTransactions();
        producer.beginTransaction();
        var record = new ProducerRecord<byte[], byte[]>(TOPIC, partition, null, new byte[] {1});
        record.headers().add(WrittenEvents.WORKER, worker.getBytes(UTF_8));
        var unused = producer.send(record);
        producer.flush();
        // Does not abort, unlike close() with the default time-out.
        producer.close(Duration.ZERO);
    }

    private void forgetTransactions() throws IOException {
        try (var files = Files.walk(folder.resolve("data"))) {
            var forgotten = files.filter(file -> file.toString().contains("__transaction_state"))
                    .sorted(Comparator.reverseOrder())
                    .toList();
            for (var file : forgotten) Files.delete(file);
        }
    }
}
