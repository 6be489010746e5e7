package dev.parvi.kafka;

import static java.util.Objects.requireNonNull;

import dev.parvi.protobuf.StoreRole;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.CommitFailedException;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RebalanceInProgressException;
import org.apache.kafka.common.errors.RetriableException;

/** A member of the consumer group, with the batches of its partitions. Only one thread uses it, except for {@link #isOwner}. */
final class Membership implements ConsumerRebalanceListener, AutoCloseable {
    private static final int RECORDS_MAX = 1_000;
    private static final Duration POLL = Duration.ofMillis(500);
    /** Applies while batches are in progress, because they must be committed soon after they end. */
    private static final Duration POLL_BUSY = Duration.ofMillis(10);

    private static final Duration COMMIT_MAX = Duration.ofSeconds(2);
    private static final Duration CLOSE_MAX = Duration.ofSeconds(4);
    private static final Duration WAITING_MAX = Duration.ofSeconds(30);
    /**
     * The time after a commit in which commands can be sent. With the last attempt, it is shorter than the session of a node that is lost,
     * because the session begins again with each commit.
     */
    private static final Duration OWNED =
            ClientProperties.SESSION.minus(RecordClient.ATTEMPT_MAX).minusSeconds(1);

    private final Consumer<byte[], byte[]> consumer;
    private final Map<String, DeadLetters> deadLetters;
    private final RecordSender sender;
    private final GroupOffsets offsets;
    private final MemberTopics topics;
    private final RecordFetcher fetcher;
    private final Map<TopicPartition, PartitionBatch> batches = new HashMap<>();
    /** The finished batches whose dead letters are not written yet. Their partitions wait, and nothing else does. */
    private final Map<TopicPartition, RejectedBatch> rejected = new HashMap<>();

    private volatile long ownerSince = System.nanoTime() - OWNED.toNanos();

    /** @param deadLetters the writer for each topic of the sender */
    Membership(
            Consumer<byte[], byte[]> consumer,
            Map<String, DeadLetters> deadLetters,
            RecordSender sender,
            MemberTopics topics,
            StoreRole store) {
        this.consumer = consumer;
        this.deadLetters = deadLetters;
        this.sender = sender;
        this.offsets = new GroupOffsets(consumer, topics, store);
        this.topics = topics;
        this.fetcher = new RecordFetcher(consumer, topics, offsets);
        consumer.subscribe(sender.mappings().keySet(), this);
    }

    /** Receives records, and commits the batches that are finished. Returns false if the node must join the group again. */
    boolean advance() {
        pauseBusy();
        var received = fetcher.poll(isBusy() ? POLL_BUSY : POLL).orElse(null);
        if (received == null) return false;
        var ends = offsets.takeMoved();
        ends.keySet().removeIf(partition -> batches.containsKey(partition) || rejected.containsKey(partition));
        ends.putAll(received.nextOffsets());
        var begun = new ArrayList<PartitionBatch>();
        ends.forEach((partition, next) -> {
            var batch = new PartitionBatch(
                    received.records(partition),
                    next,
                    topics.versionOf(partition.topic()).renewedMillis());
            batches.put(partition, batch);
            begun.add(batch);
        });
        if (!batches.isEmpty() && ownedFor().compareTo(OWNED.dividedBy(2)) > 0) commit(batches, PartitionBatch::begin);
        begun.forEach(batch -> sender.send(batch, this::isOwner));
        commitFinished(batches);
        rejected.values().removeIf(RejectedBatch::advance);
        return true;
    }

    private boolean isBusy() {
        return !batches.isEmpty()
                || rejected.values().stream().anyMatch(batch -> batch.problem().isEmpty());
    }

    /** Returns why a partition makes no progress, if there is one. */
    Optional<String> problem() {
        var unwritten = rejected.values().stream().flatMap(batch -> batch.problem().stream());
        var slow = only(batches, batch -> batch.sinceProgress().compareTo(WAITING_MAX) > 0).entrySet().stream()
                .map(each -> "the partition " + each.getKey() + " waits at offset "
                        + each.getValue().begin().offset() + " for "
                        + (each.getValue().isFinished() ? "its commit" : "an entity, a handler or the consumer group"));
        return Stream.concat(fetcher.problems(), Stream.concat(unwritten, slow)).findFirst();
    }

    /** Returns whether no other node can have received the partitions yet. */
    private boolean isOwner() {
        return ownedFor().compareTo(OWNED) < 0;
    }

    private Duration ownedFor() {
        return Duration.ofNanos(System.nanoTime() - ownerSince);
    }

    /** Each partition has one batch at a time. If there are many records in progress, the other partitions wait too. */
    private void pauseBusy() {
        var records = batches.values().stream()
                .mapToInt(batch -> batch.records().size())
                .sum();
        var free = new HashSet<>(consumer.assignment());
        if (records < RECORDS_MAX) free.removeAll(batches.keySet());
        else free.clear();
        free.removeAll(rejected.keySet());
        var busy = new HashSet<>(consumer.assignment());
        busy.removeAll(free);
        consumer.pause(busy);
        consumer.resume(free);
    }

    private void commitFinished(Map<TopicPartition, PartitionBatch> some) {
        var finished = only(some, PartitionBatch::isFinished);
        var clean = only(finished, batch -> batch.deadLetters().isEmpty());
        if (!clean.isEmpty() && commit(clean, PartitionBatch::next)) {
            batches.keySet().removeAll(clean.keySet());
            clean.values().forEach(PartitionBatch::onCommitted);
        }
        only(finished, batch -> !batch.deadLetters().isEmpty()).forEach((partition, batch) -> {
            batches.remove(partition);
            var writer = requireNonNull(deadLetters.get(partition.topic()));
            rejected.put(
                    partition,
                    new RejectedBatch(partition, batch, offsets.toCommit(partition, batch.next()), writer, consumer));
        });
    }

    private static Map<TopicPartition, PartitionBatch> only(
            Map<TopicPartition, PartitionBatch> some, Predicate<PartitionBatch> wanted) {
        var those = new HashMap<>(some);
        those.values().removeIf(wanted.negate());
        return those;
    }

    /** Returns whether the offsets were committed. Otherwise they can be committed later, unless the partitions have moved. */
    private boolean commit(
            Map<TopicPartition, PartitionBatch> some, Function<PartitionBatch, OffsetAndMetadata> offset) {
        var begin = System.nanoTime();
        try {
            consumer.commitSync(toCommit(some, offset), COMMIT_MAX);
            ownerSince = begin;
            return true;
        } catch (RetriableException | CommitFailedException | RebalanceInProgressException rebalancing) {
            return false;
        }
    }

    private Map<TopicPartition, OffsetAndMetadata> toCommit(
            Map<TopicPartition, PartitionBatch> some, Function<PartitionBatch, OffsetAndMetadata> offset) {
        var all = new HashMap<TopicPartition, OffsetAndMetadata>();
        some.forEach((partition, batch) -> all.put(partition, offsets.toCommit(partition, offset.apply(batch))));
        return all;
    }

    @Override
    public void onPartitionsAssigned(Collection<TopicPartition> partitions) {
        offsets.onAssigned(partitions);
    }

    /** Another node gets the partitions when this method has returned. */
    @Override
    public void onPartitionsRevoked(Collection<TopicPartition> partitions) {
        var moving = new HashMap<>(batches);
        moving.keySet().retainAll(partitions);
        moving.values().forEach(PartitionBatch::close);
        moving.values().forEach(batch -> batch.awaitEnd(RecordClient.ATTEMPT_MAX));
        commitFinished(moving);
        batches.keySet().removeAll(partitions);
        // Kafka refuses a later transaction, and the next owner waits for one that has begun.
        var writes = partitions.stream()
                .map(rejected::remove)
                .filter(Objects::nonNull)
                .map(RejectedBatch::attempt);
        CompletableFuture.allOf(writes.toArray(CompletableFuture<?>[]::new))
                .exceptionally(failure -> null)
                .completeOnTimeout(null, COMMIT_MAX.toMillis(), TimeUnit.MILLISECONDS)
                .join();
    }

    @Override
    public void onPartitionsLost(Collection<TopicPartition> partitions) {
        rejected.keySet().removeAll(partitions);
        partitions.forEach(partition -> {
            var batch = batches.remove(partition);
            if (batch != null) batch.close();
        });
    }

    /** Finishes what is in progress, and leaves the group. */
    @Override
    public void close() {
        try {
            consumer.close(CloseOptions.timeout(CLOSE_MAX));
        } finally {
            batches.values().forEach(PartitionBatch::close);
            deadLetters.values().forEach(DeadLetters::close);
        }
    }
}
