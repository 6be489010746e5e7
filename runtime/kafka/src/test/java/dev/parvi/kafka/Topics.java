package dev.parvi.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.FeatureUpdate;
import org.apache.kafka.clients.admin.FeatureUpdate.UpgradeType;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UpdateFeaturesOptions;
import org.apache.kafka.clients.admin.UserScramCredentialDeletion;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.jspecify.annotations.Nullable;

/** Reads and writes topics, as any other program would. */
final class Topics implements AutoCloseable {
    private final String servers;
    private final long millis = System.currentTimeMillis();
    private final KafkaProducer<String, String> producer;
    private final Map<String, List<ConsumerRecord<String, String>>> deleted = new HashMap<>();

    Topics(String servers) {
        this.servers = servers;
        this.producer = new KafkaProducer<>(
                Map.of("bootstrap.servers", servers, "delivery.timeout.ms", 300_000, "max.block.ms", 300_000),
                new StringSerializer(),
                new StringSerializer());
    }

    /** Creates a user for the broker's secure port. */
    void createUser(String name, String password) {
        var scram = new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_512, 4096);
        administer(admin -> admin.alterUserScramCredentials(
                        List.of(new UserScramCredentialUpsertion(name, scram, password)))
                .all());
    }

    void deleteUser(String name) {
        var deletion = new UserScramCredentialDeletion(name, ScramMechanism.SCRAM_SHA_512);
        administer(admin -> admin.alterUserScramCredentials(List.of(deletion)).all());
    }

    void create(String... names) {
        var all = Stream.of(names).map(name -> new NewTopic(name, 4, (short) 1)).toList();
        administer(admin -> admin.createTopics(all).all());
    }

    void create(String name, Map<String, String> settings) {
        administer(admin -> admin.createTopics(List.of(new NewTopic(name, 1, (short) 1).configs(settings)))
                .all());
    }

    void grow(String topic, int partitions) {
        administer(admin -> admin.createPartitions(Map.of(topic, NewPartitions.increaseTo(partitions)))
                .all());
    }

    /** Removes the start of the first partition, as retention does. */
    void trim(String topic, long offset) {
        administer(
                admin -> admin.deleteRecords(Map.of(new TopicPartition(topic, 0), RecordsToDelete.beforeOffset(offset)))
                        .all());
    }

    /** Returns a new producer, which knows no earlier topic, and does not overtake a request that a new partition has refused. */
    KafkaProducer<String, String> producer(Map<String, Object> settings) {
        var all = new HashMap<>(settings);
        all.putAll(Map.of("bootstrap.servers", servers, "max.in.flight.requests.per.connection", 1));
        return new KafkaProducer<>(all, new StringSerializer(), new StringSerializer());
    }

    /** Returns when Kafka has the records. */
    void write(List<ProducerRecord<String, String>> records) {
        try (var writer = producer(Map.of())) {
            records.stream().map(writer::send).toList().forEach(KafkaFailures::await);
        }
    }

    /** Writes deposits of 1, which all have the same time. */
    void deposit(String topic, int partition, String account, int count) {
        write(Collections.nCopies(count, new ProducerRecord<>(topic, partition, millis, account, "{\"amount\": 1}")));
    }

    /** Deletes a topic. {@link #read} still returns its records, before those of a new topic with its name. */
    void delete(String topic) {
        deleted.put(topic, read(topic));
        administer(admin -> admin.deleteTopics(List.of(topic)).all());
    }

    void setTransactionVersion(int level) {
        var type = level < 2 ? UpgradeType.SAFE_DOWNGRADE : UpgradeType.UPGRADE;
        var update = Map.of("transaction.version", new FeatureUpdate((short) level, type));
        administer(admin ->
                admin.updateFeatures(update, new UpdateFeaturesOptions()).all());
    }

    private void administer(Function<Admin, KafkaFuture<?>> request) {
        try (var admin = Admin.create(Map.of("bootstrap.servers", servers))) {
            request.apply(admin).toCompletionStage().toCompletableFuture().join();
        }
    }

    /** Waits until Kafka has the records that were sent. */
    void flush() {
        producer.flush();
    }

    /** Writes a record. Does not wait until Kafka has it. */
    void send(String topic, @Nullable String key, String value) {
        var unused = producer.send(new ProducerRecord<>(topic, key, value));
    }

    void sendTraced(String topic, String key, String value, String traceparent) {
        var record = new ProducerRecord<>(topic, key, value);
        record.headers().add("traceparent", traceparent.getBytes(StandardCharsets.UTF_8));
        var unused = producer.send(record);
    }

    void send(String topic, int partition, String value) {
        var unused = producer.send(new ProducerRecord<>(topic, partition, null, value));
    }

    /** Returns all records, in order for each partition. A broker that creates topics does so. */
    List<ConsumerRecord<String, String>> read(String topic) {
        var properties = Map.<String, Object>of("bootstrap.servers", servers, "isolation.level", "read_committed");
        try (var consumer = new KafkaConsumer<>(properties, new StringDeserializer(), new StringDeserializer())) {
            var partitions = consumer.partitionsFor(topic).stream()
                    .map(partition -> new TopicPartition(topic, partition.partition()))
                    .toList();
            consumer.assign(partitions);
            consumer.seekToBeginning(partitions);
            var ends = consumer.endOffsets(partitions);
            var records = new ArrayList<>(deleted.getOrDefault(topic, List.of()));
            while (ends.entrySet().stream().anyMatch(end -> consumer.position(end.getKey()) < end.getValue()))
                consumer.poll(Duration.ofMillis(100)).forEach(records::add);
            return records;
        }
    }

    static String header(ConsumerRecord<?, ?> record, String name) {
        var header = record.headers().lastHeader(name);
        return header == null ? "" : new String(header.value(), UTF_8);
    }

    @Override
    public void close() {
        producer.close(Duration.ofSeconds(5));
    }
}
