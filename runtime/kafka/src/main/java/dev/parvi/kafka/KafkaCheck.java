package dev.parvi.kafka;

import com.google.protobuf.util.Timestamps;
import dev.parvi.metrics.TopicMetrics;
import dev.parvi.protobuf.IncomingTopic;
import dev.parvi.tasks.PeriodicTask;
import dev.parvi.tasks.TaskFailure;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.InvalidTopicException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Periodically checks the address, the login and the topics, and updates the metric for the lag. Kafka's other clients wait silently for
 * missing brokers and topics, or only fail when the first record needs them.
 */
final class KafkaCheck implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(KafkaCheck.class);
    private static final Duration EVERY = Duration.ofSeconds(10);
    private static final String CREATES_TOPICS = "auto.create.topics.enable";

    private final ClientProperties properties;
    private final String group;
    private final List<String> read;
    private final List<String> deadLetters;
    /** The setting that names each topic. */
    private final Map<String, String> topics = new LinkedHashMap<>();

    private final Set<String> mentioned = new HashSet<>();
    private final PeriodicTask task;
    private volatile Map<String, Long> lastLag = Map.of();
    private volatile Map<String, Long> lastDeadLetterMillis = Map.of();
    private @Nullable Admin admin;
    private boolean isClosed;

    KafkaCheck(KafkaSettings settings, ClientProperties properties, String group) {
        this.properties = properties;
        this.group = group;
        this.read = settings.in().stream().map(KafkaSettings.In::topic).toList();
        this.deadLetters =
                settings.in().stream().map(KafkaSettings.In::deadLetters).toList();
        for (var in : settings.in()) topics.put(in.topic(), in.at() + ".topic");
        for (var in : settings.in()) topics.putIfAbsent(in.deadLetters(), in.at() + ".dead-letters");
        for (var out : settings.out()) topics.putIfAbsent(out.topic(), out.at() + ".topic");
        this.task = PeriodicTask.every(EVERY, "kafka", this::run);
    }

    private void run() throws InterruptedException {
        try {
            check(connected());
        } catch (ExecutionException | KafkaException failure) {
            disconnect();
            throw new TaskFailure(KafkaFailures.explain(failure));
        }
    }

    private void check(Admin kafka) throws ExecutionException, InterruptedException {
        var broker = kafka.describeCluster().nodes().get().stream().findFirst();
        var problems = new ArrayList<String>();
        var missing = new ArrayList<String>();
        var existing = new ArrayList<TopicDescription>();
        for (var topic : kafka.describeTopics(topics.keySet()).topicNameValues().entrySet()) {
            try {
                existing.add(topic.getValue().get());
            } catch (ExecutionException failed) {
                var cause = failed.getCause();
                if (cause instanceof UnknownTopicOrPartitionException) missing.add(topic.getKey());
                else if (cause instanceof AuthorizationException || cause instanceof InvalidTopicException)
                    problems.add(describe(topic.getKey()) + " cannot be used: " + cause.getMessage());
                else throw failed;
            }
        }
        lastDeadLetterMillis = lastTimes(kafka, existing.stream().filter(topic -> deadLetters.contains(topic.name())));
        existing.removeIf(topic -> !read.contains(topic.name()));
        var lag = existing.isEmpty() ? Map.<String, Long>of() : new Lag(kafka, group).of(existing);
        lastLag = lag;
        lag.forEach(TopicMetrics::showLag);
        read.stream().filter(topic -> !lag.containsKey(topic)).forEach(TopicMetrics::hideLag);
        if (!missing.isEmpty() && broker.isPresent())
            problems.addAll(needed(missing, createsTopics(kafka, broker.get().idString())));
        if (!problems.isEmpty())
            throw new TaskFailure(String.join("; ", problems.stream().sorted().toList()));
    }

    /** Returns the time of the latest record of each topic that has one, or nothing if the brokers do not provide it. */
    private static Map<String, Long> lastTimes(Admin kafka, Stream<TopicDescription> topics)
            throws InterruptedException {
        var asked = topics.flatMap(topic ->
                        topic.partitions().stream().map(each -> new TopicPartition(topic.name(), each.partition())))
                .collect(Collectors.toMap(partition -> partition, partition -> OffsetSpec.maxTimestamp()));
        var times = new HashMap<String, Long>();
        try {
            kafka.listOffsets(asked).all().get().forEach((partition, last) -> {
                if (last.timestamp() > 0) times.merge(partition.topic(), last.timestamp(), Math::max);
            });
        } catch (ExecutionException unknown) {
            LOG.debug("The times of the last dead letters are not known", unknown);
        }
        return times;
    }

    /** Adds what the last check has found. Thread-safe. */
    void addFigures(IncomingTopic.Builder topic) {
        Optional.ofNullable(lastLag.get(topic.getTopic())).ifPresent(topic::setLag);
        Optional.ofNullable(lastDeadLetterMillis.get(topic.getDeadLetterTopic()))
                .map(Timestamps::fromMillis)
                .ifPresent(topic::setLastDeadLetter);
    }

    /** Brokers may create a topic with its first record, but not for a reader. */
    private List<String> needed(List<String> missing, Optional<Boolean> createsTopics) {
        var problems = new ArrayList<String>();
        for (var topic : missing)
            if (read.contains(topic) || !createsTopics.orElse(true)) problems.add(describe(topic) + " does not exist");
            else if (createsTopics.isEmpty() && mentioned.add(topic))
                LOG.warn("Create {}, unless the brokers create topics", describe(topic));
        return problems;
    }

    private String describe(String topic) {
        return "the topic " + topic + " (" + topics.get(topic) + ")";
    }

    /** Returns an empty result if the broker does not show its settings to this node. */
    private static Optional<Boolean> createsTopics(Admin kafka, String broker) throws InterruptedException {
        var resource = new ConfigResource(ConfigResource.Type.BROKER, broker);
        try {
            return Optional.ofNullable(
                            kafka.describeConfigs(List.of(resource)).all().get().get(resource))
                    .map(config -> config.get(CREATES_TOPICS))
                    .map(entry -> Boolean.valueOf(entry.value()));
        } catch (ExecutionException hidden) {
            return Optional.empty();
        }
    }

    /** A client resolves the names of the brokers and reads its secrets when it is created, so it is replaced after each failure. */
    private synchronized Admin connected() throws InterruptedException {
        if (isClosed) throw new InterruptedException();
        if (admin == null) admin = Admin.create(properties.ofAdmin());
        return admin;
    }

    private synchronized void disconnect() {
        if (admin != null) admin.close(OpenTransactions.CLOSE_MAX);
        admin = null;
    }

    @Override
    public void close() {
        task.close();
        synchronized (this) {
            isClosed = true;
            disconnect();
        }
        read.forEach(TopicMetrics::hideLag);
    }
}
