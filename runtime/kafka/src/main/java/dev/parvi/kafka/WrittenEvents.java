package dev.parvi.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.parvi.core.positions.PositionLog;
import dev.parvi.core.positions.Workers;
import dev.parvi.entity.util.ShownRevision;
import dev.parvi.protobuf.HeldEntity;
import dev.parvi.protobuf.TopicMark;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.Headers;

/**
 * The events that a worker has written to its topic although its position does not cover them. Thread-safe, except for the methods that read the
 * topic.
 */
final class WrittenEvents implements AutoCloseable {
    /** The header by which a worker finds its own records. */
    static final String WORKER = "parvi-worker";

    private static final Duration POLL = Duration.ofMillis(100);
    private static final Duration ADVANCED_EVERY = Duration.ofMinutes(1);
    private static final Duration READ_MAX = Duration.ofMinutes(1);

    private final Map<String, Object> properties;
    private final String topic;
    private final String worker;

    /** The worker and its parts. A store that was restored may be from before the division. */
    private final Set<String> writers;

    private final KafkaConsumer<byte[], byte[]> reader;

    /** The last shown revision by entity. After a restore, it may be that of a lost event: new events have greater ones. */
    private final Map<String, Long> revisions = new HashMap<>();
    /** The entities whose last revision was written by an earlier session, and was not delivered again yet. */
    private final Set<String> expected = new HashSet<>();
    /** The offset after the last record of the worker, or a later one, by partition. */
    private final Map<Integer, Long> ends = new HashMap<>();

    private volatile boolean isAtFeedEnd;
    private long advancedNanos = System.nanoTime() - ADVANCED_EVERY.toNanos();

    /** @param properties those of a consumer that reads the topic */
    WrittenEvents(Map<String, Object> properties, String topic, String worker) {
        this.properties = properties;
        this.topic = topic;
        this.worker = worker;
        this.writers = withParts(worker);
        this.reader = reader("read_uncommitted");
    }

    private static Set<String> withParts(String worker) {
        var names = new HashSet<>(Set.of(worker));
        var consumer = worker.substring(0, worker.lastIndexOf('/') + 1);
        for (var quarter : Workers.quarters())
            if (worker.equals(consumer + PositionLog.slicesOf(quarter)))
                Workers.partsOf(quarter).forEach(part -> names.add(consumer + PositionLog.slicesOf(part)));
        return names;
    }

    /** Reads the events that earlier sessions have written since a position was stored with this mark, and returns the current mark. */
    synchronized TopicMark resume(TopicMark stored) {
        advance();
        if (stored.getTopic().equals(topic)) {
            revisions.putAll(stored.getRevisionsMap());
            read(stored);
            expected.addAll(revisions.keySet());
        }
        return mark();
    }

    private void read(TopicMark stored) {
        try (var committed = reader("read_committed")) {
            var last = new HashMap<TopicPartition, Long>();
            ends.forEach((partition, end) -> last.put(new TopicPartition(topic, partition), end));
            committed.assign(last.keySet());
            last.forEach((partition, end) ->
                    committed.seek(partition, Math.min(end, stored.getOffsetsOrDefault(partition.partition(), 0))));
            // An open transaction of another worker blocks the records after it until it ends.
            var progress = System.nanoTime();
            while (last.entrySet().stream().anyMatch(end -> committed.position(end.getKey()) < end.getValue())) {
                var records = committed.poll(POLL);
                if (!records.isEmpty()) progress = System.nanoTime();
                for (var record : records) if (writers.contains(text(record.headers(), WORKER))) add(record.headers());
                if (System.nanoTime() - progress > READ_MAX.toNanos())
                    throw new IllegalStateException("a transaction has been open in the topic " + topic
                            + " for a minute, and events wait until it ends; see kafka-transactions.sh find-hanging");
            }
        }
    }

    /**
     * Moves {@link #ends} to the topic's end offsets, at most once a minute. The next session reads the topic from the stored offsets, and would
     * otherwise have to read all that other workers have written since this worker's last record. The worker must not have an open transaction.
     */
    synchronized void advance() {
        if (System.nanoTime() - advancedNanos < ADVANCED_EVERY.toNanos()) return;
        reader.endOffsets(partitions()).forEach((partition, end) -> ends.put(partition.partition(), end));
        advancedNanos = System.nanoTime();
    }

    synchronized List<TopicPartition> partitions() {
        return reader.partitionsFor(topic).stream()
                .map(partition -> new TopicPartition(topic, partition.partition()))
                .toList();
    }

    /** Returns whether this worker has written the record at an offset, as far as the topic still has it. */
    synchronized boolean isOwn(TopicPartition partition, long offset) {
        if (reader.beginningOffsets(List.of(partition)).getOrDefault(partition, 0L) > offset) return false;
        reader.assign(List.of(partition));
        reader.seek(partition, offset);
        var end = System.nanoTime() + READ_MAX.toNanos();
        while (System.nanoTime() < end)
            for (var record : reader.poll(POLL)) return record.offset() == offset && isOwn(record.headers());
        throw new IllegalStateException("the record at offset " + offset + " of " + partition + " cannot be read");
    }

    private boolean isOwn(Headers headers) {
        return text(headers, WORKER).equals(worker);
    }

    private KafkaConsumer<byte[], byte[]> reader(String isolation) {
        var all = new HashMap<>(properties);
        all.put(ConsumerConfig.ISOLATION_LEVEL_CONFIG, isolation);
        // The first records after the stored offsets may have been deleted.
        all.put(ConsumerConfig.AUTO_OFFSET_RESET_CONFIG, "earliest");
        all.merge(ConsumerConfig.CLIENT_ID_CONFIG, isolation, (id, added) -> id + "-" + added);
        return new KafkaConsumer<>(all);
    }

    /** Returns whether an event that is delivered was written before. */
    synchronized boolean contains(Headers event) {
        var last = revisions.getOrDefault(entity(event), 0L);
        if (last <= revision(event)) expected.remove(entity(event));
        return last >= revision(event);
    }

    /** Adds events after their transaction was committed. */
    synchronized void add(Collection<Headers> events, Map<Integer, Long> ended) {
        events.forEach(this::add);
        ends.putAll(ended);
    }

    private void add(Headers event) {
        revisions.merge(entity(event), revision(event), Math::max);
    }

    /** Expects no more events. Those that a restore has lost would stay in all later marks. */
    void onFeedEnd() {
        isAtFeedEnd = true;
    }

    /**
     * Returns the mark for the next position.
     *
     * @param held the entities whose events from a revision on are not covered by this position
     */
    synchronized TopicMark mark(Collection<HeldEntity> held) {
        if (isAtFeedEnd) expected.clear();
        var uncovered = held.stream().collect(Collectors.toMap(HeldEntity::getEntity, HeldEntity::getRevision));
        revisions.entrySet().removeIf(last -> {
            var from = uncovered.get(last.getKey());
            return from == null ? !expected.contains(last.getKey()) : new ShownRevision(last.getValue()).place() < from;
        });
        expected.retainAll(revisions.keySet());
        return mark();
    }

    private TopicMark mark() {
        return TopicMark.newBuilder()
                .setTopic(topic)
                .putAllOffsets(ends)
                .putAllRevisions(revisions)
                .build();
    }

    @Override
    public void close() {
        reader.close(CloseOptions.timeout(Duration.ZERO));
    }

    /** Returns the id with the type, which precedes the revision in {@code ce_id}. */
    private static String entity(Headers event) {
        var id = text(event, "ce_id");
        return id.substring(0, id.lastIndexOf('/'));
    }

    private static long revision(Headers event) {
        return Long.parseLong(text(event, "ce_revision"));
    }

    private static String text(Headers headers, String name) {
        var header = headers.lastHeader(name);
        return header == null ? "" : new String(header.value(), UTF_8);
    }
}
