package dev.parvi.runtime.consumers;

import com.google.protobuf.util.Timestamps;
import dev.parvi.core.removal.Purger;
import dev.parvi.entity.NotServing;
import dev.parvi.entity.OutcomeUnknown;
import dev.parvi.entity.Rejection;
import dev.parvi.metrics.ConsumerMetrics;
import dev.parvi.protobuf.ConsumersView;
import dev.parvi.sharding.allocation.Seniority;
import dev.parvi.tasks.PeriodicTask;
import java.time.Duration;
import java.util.function.LongSupplier;
import org.apache.pekko.cluster.Cluster;

/**
 * Periodically updates the metrics for the lag of consumers and the age of processes, on the oldest member. The lag comes from the store, so it also grows if a consumer
 * hangs or if no node runs it.
 */
public final class ConsumerLag {
    private static final Duration INTERVAL = Duration.ofSeconds(10);

    private final Cluster cluster;
    private final ConsumerAdmin consumers;
    private final ProcessAdmin processes;
    private String markWithoutLag = "";
    private boolean hasReported;

    private ConsumerLag(Cluster cluster, ConsumerAdmin consumers, ProcessAdmin processes) {
        this.processes = processes;
        this.cluster = cluster;
        this.consumers = consumers;
    }

    /** Starts the updates, which continue until the result is closed. */
    public static PeriodicTask start(
            Cluster cluster, ConsumerAdmin consumers, ProcessAdmin processes, LongSupplier clockMillis) {
        var lag = new ConsumerLag(cluster, consumers, processes);
        return PeriodicTask.every(INTERVAL, "consumer-lag", () -> lag.update(clockMillis));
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
    private static boolean show(ConsumersView view, long nowMillis) {
        var consumer = view.getConsumers(0);
        ConsumerMetrics.showLag(
                consumer.getName(),
                consumer.hasWaitingSince() ? nowMillis - Timestamps.toMillis(consumer.getWaitingSince()) : 0);
        return consumer.hasWaitingSince();
    }
}
