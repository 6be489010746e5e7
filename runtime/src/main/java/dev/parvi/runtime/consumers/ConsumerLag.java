package dev.parvi.runtime.consumers;

import com.google.protobuf.util.Timestamps;
import dev.parvi.core.conditions.ConditionKind;
import dev.parvi.core.removal.Purger;
import dev.parvi.entity.NotServing;
import dev.parvi.entity.OutcomeUnknown;
import dev.parvi.entity.Rejection;
import dev.parvi.metrics.ConsumerMetrics;
import dev.parvi.protobuf.Condition;
import dev.parvi.protobuf.ConsumersView;
import dev.parvi.sharding.allocation.Seniority;
import dev.parvi.tasks.PeriodicTask;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.LongSupplier;
import org.apache.pekko.cluster.Cluster;

/**
 * Periodically updates the metrics for the lag of consumers and the age of processes, on the oldest member. The lag comes from the store, so it also grows if a consumer
 * hangs or if no node runs it.
 */
public final class ConsumerLag {
    private static final Duration INTERVAL = Duration.ofSeconds(10);
    private static final Duration BEHIND_AFTER = Duration.ofMinutes(1);
    private static final Duration STUCK_AFTER = Duration.ofMinutes(2);

    private final Cluster cluster;
    private final ConsumerAdmin consumers;
    private final ProcessAdmin processes;
    private final Map<String, Oldest> waiting = new ConcurrentSkipListMap<>();
    private String markWithoutLag = "";
    private boolean hasReported;

    public ConsumerLag(Cluster cluster, ConsumerAdmin consumers, ProcessAdmin processes) {
        this.processes = processes;
        this.cluster = cluster;
        this.consumers = consumers;
    }

    /** Starts the updates, which continue until the result is closed. */
    public PeriodicTask start(LongSupplier clockMillis) {
        return PeriodicTask.every(INTERVAL, "consumer-lag", () -> update(clockMillis));
    }

    /** Returns the consumers that are behind or stuck. Empty on all members but the oldest. Thread-safe. */
    public List<Condition> conditions() {
        return waiting.entrySet().stream()
                .flatMap(each -> each.getValue().conditionOf(each.getKey()).stream())
                .toList();
    }

    /**
     * The oldest event that waits for a consumer. The times are in milliseconds.
     *
     * @param stored when the event was stored
     * @param firstSeen when this event was first found to be the oldest
     * @param lastSeen the time of the last measurement
     */
    record Oldest(long stored, long firstSeen, long lastSeen) {
        Oldest followedBy(Oldest next) {
            return next.stored == stored ? new Oldest(stored, firstSeen, next.lastSeen) : next;
        }

        Optional<Condition> conditionOf(String consumer) {
            var lag = Duration.ofMillis(lastSeen - stored);
            var isStuck = lastSeen - firstSeen >= STUCK_AFTER.toMillis();
            if (!isStuck && lag.compareTo(BEHIND_AFTER) < 0) return Optional.empty();
            var what = "The consumer " + consumer + " is " + lag.toSeconds() + " s behind";
            return Optional.of(
                    isStuck
                            ? ConditionKind.STUCK_CONSUMER
                                    .of(consumer, what + ", and does not advance.")
                                    .setSince(Timestamps.fromMillis(firstSeen))
                                    .build()
                            : ConditionKind.CONSUMER_BEHIND
                                    .of(consumer, what + ".")
                                    .build());
        }
    }

    private void update(LongSupplier clockMillis) {
        if (Seniority.choosesSelf(cluster)) report(clockMillis);
        else if (hasReported) hide();
    }

    private void report(LongSupplier clockMillis) {
        hasReported = true;
        var mark = consumers.changeMark();
        var isKnown = !mark.isEmpty() && mark.equals(markWithoutLag);
        var hasLag = false;
        for (var name : consumers.names())
            if (!Purger.isName(name) && !isKnown)
                hasLag |= show(consumers.view(name).orElseThrow(), clockMillis.getAsLong());
        markWithoutLag = hasLag ? "" : mark;
        for (var type : processes.types()) showAge(type, clockMillis);
    }

    /** A hidden gauge shows 0. So a node that has measured nothing hides nothing: it would deny a lag while it joins. */
    private void hide() {
        hasReported = false;
        markWithoutLag = "";
        waiting.clear();
        consumers.names().stream().filter(name -> !Purger.isName(name)).forEach(ConsumerMetrics::hideLag);
        processes.types().forEach(ConsumerMetrics::hideAge);
    }

    /** The last value remains while the index is built, or the process does not answer. */
    private void showAge(String type, LongSupplier clockMillis) {
        try {
            ConsumerMetrics.showAge(
                    type,
                    processes
                            .oldest(type)
                            .map(start -> clockMillis.getAsLong() - start.toEpochMilli())
                            .orElse(0L));
        } catch (NotServing | OutcomeUnknown | Rejection unavailable) {
            return;
        }
    }

    /** Returns whether an event waits. The time must be read after the view, because a later event in it would have a negative lag. */
    private boolean show(ConsumersView view, long nowMillis) {
        var consumer = view.getConsumers(0);
        ConsumerMetrics.showLag(
                consumer.getName(),
                consumer.hasWaitingSince() ? nowMillis - Timestamps.toMillis(consumer.getWaitingSince()) : 0);
        if (consumer.hasWaitingSince())
            waiting.merge(
                    consumer.getName(),
                    new Oldest(Timestamps.toMillis(consumer.getWaitingSince()), nowMillis, nowMillis),
                    Oldest::followedBy);
        else waiting.remove(consumer.getName());
        return consumer.hasWaitingSince();
    }
}
