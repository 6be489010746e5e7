package dev.parvi.kafka;

import dev.parvi.core.logs.DataKind;
import dev.parvi.core.schema.StoredMessage;
import dev.parvi.metrics.TopicMetrics;
import dev.parvi.persistence.EventStore;
import dev.parvi.persistence.RiskKind;
import dev.parvi.protobuf.ReadTopic;
import dev.parvi.protobuf.Risk;
import dev.parvi.protobuf.TopicGap;
import dev.parvi.protobuf.TopicStart;
import dev.parvi.protobuf.TopicVersion;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What the store remembers of an incoming topic. All nodes may change it at the same time. All methods block. */
record StoredTopic(EventStore store, String name) {
    private static final Logger LOG = LoggerFactory.getLogger(StoredTopic.class);
    private static final Duration READ_MAX = Duration.ofSeconds(30);
    private static final Duration GAPS_SHOWN = Duration.ofDays(1);
    private static final int GAPS_MAX = 32;

    /** Stores where a group begins, unless it has begun before. */
    void begin(String group, Supplier<TopicStart> start) {
        change(known -> known.containsStarts(group)
                ? known
                : known.toBuilder().putStarts(group, start.get()).build());
    }

    /**
     * Returns all that is stored, including a version with this id.
     *
     * @param renewedMillis what the group's offsets say of this version, or 0. A restored store may not know it
     */
    ReadTopic identify(String cluster, String id, long renewedMillis) {
        var version = TopicVersion.newBuilder()
                .setCluster(cluster)
                .setId(id)
                .setRenewedMillis(renewedMillis)
                .build();
        change(known -> withVersion(known, version));
        return read().message();
    }

    /** A topic in another cluster may be a mirror with the same records, so their keys stay. */
    private ReadTopic withVersion(ReadTopic known, TopicVersion found) {
        var versions = known.getVersionsList();
        if (versions.stream().anyMatch(each -> each.getId().equals(found.getId()))) return known;
        var last = versions.isEmpty() ? TopicVersion.getDefaultInstance() : versions.get(versions.size() - 1);
        var hasIds = !List.of(last.getId(), found.getId()).contains(Uuid.ZERO_UUID.toString());
        var isCreatedAgain = found.getRenewedMillis() != 0
                ? found.getRenewedMillis() != last.getRenewedMillis()
                : hasIds && last.getCluster().equals(found.getCluster());
        var renewed = found.getRenewedMillis() != 0
                ? found.getRenewedMillis()
                : isCreatedAgain
                        ? Math.max(
                                last.getRenewedMillis() + 1_000, Instant.now().getEpochSecond() * 1_000)
                        : last.getRenewedMillis();
        var next = known.toBuilder()
                .addVersions(found.toBuilder().setRenewedMillis(renewed))
                .build();
        return isCreatedAgain
                ? withGap(
                        next,
                        "the topic " + name + " was created again with the id " + found.getId()
                                + ", and is read from its start. Unread records of the old topic are gone")
                : next;
    }

    /** Reports a gap once, however many nodes meet it. Call this before an offset behind the gap is committed. */
    void onGap(String description) {
        change(known -> recentGaps(known).anyMatch(gap -> gap.getDescription().equals(description))
                ? known
                : withGap(known, description));
    }

    private static ReadTopic withGap(ReadTopic known, String description) {
        var next = known.toBuilder()
                .addGaps(TopicGap.newBuilder()
                        .setTimeMillis(System.currentTimeMillis())
                        .setDescription(description));
        return (next.getGapsCount() > GAPS_MAX ? next.removeGaps(0) : next).build();
    }

    Stream<Risk> risks() {
        return recentGaps(read().message())
                .map(gap -> RiskKind.KAFKA_GAP.found(
                        gap.getDescription() + " (found at " + Instant.ofEpochMilli(gap.getTimeMillis()) + ")",
                        "Compare with the producer, and send what is missing again. This is shown for a day."));
    }

    private static Stream<TopicGap> recentGaps(ReadTopic known) {
        return known.getGapsList().stream()
                .filter(gap -> System.currentTimeMillis() - gap.getTimeMillis() < GAPS_SHOWN.toMillis());
    }

    /** A new gap is logged and counted first, because the store may take it without an answer. */
    private void change(UnaryOperator<ReadTopic> change) {
        while (true) {
            var stored = read();
            var next = change.apply(stored.message());
            if (next.equals(stored.message())) return;
            for (var gap : next.getGapsList())
                if (!stored.message().getGapsList().contains(gap)) report(gap);
            if (stored.replace(store, next)) return;
        }
    }

    private void report(TopicGap gap) {
        LOG.warn("Kafka has a gap: {}", gap.getDescription());
        TopicMetrics.onGaps(name, 1);
    }

    private StoredMessage<ReadTopic> read() {
        return StoredMessage.read(store, DataKind.TOPICS.logOf(name), ReadTopic.getDefaultInstance())
                .orTimeout(READ_MAX.toSeconds(), TimeUnit.SECONDS)
                .join();
    }
}
