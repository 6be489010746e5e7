package dev.parvi.runtime.consumers;

import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Finds the consumers that no member of the cluster has had for a while, as after the rollback of the release that added them. Thread-safe. */
final class AbsentConsumers {
    /** Longer than the restart of a node. */
    private static final Duration ABSENCE_MIN = Duration.ofMinutes(1);

    private final long startedNanos;
    private final Map<String, Long> seenNanos = new ConcurrentHashMap<>();
    private volatile long lookedNanos;

    AbsentConsumers(long nowNanos) {
        this.startedNanos = nowNanos;
        this.lookedNanos = nowNanos;
    }

    /** Takes the consumers of all members. */
    void onSeen(Collection<String> consumers, long nowNanos) {
        consumers.forEach(consumer -> seenNanos.put(consumer, nowNanos));
        lookedNanos = nowNanos;
    }

    /** Time in which this node has not looked does not count. */
    boolean isAbandoned(String consumer) {
        var looked = lookedNanos;
        return looked - seenNanos.getOrDefault(consumer, startedNanos) >= ABSENCE_MIN.toNanos();
    }
}
