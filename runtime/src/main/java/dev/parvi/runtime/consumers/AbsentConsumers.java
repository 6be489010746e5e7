package dev.parvi.runtime.consumers;

import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds the consumers that no member of the cluster has had for a while, as after the rollback of the release that added them. Thread-safe. */
final class AbsentConsumers {
    private static final Logger LOG = LoggerFactory.getLogger(AbsentConsumers.class);

    /** Longer than the restart of a node. */
    private static final Duration ABSENCE_MIN = Duration.ofMinutes(1);

    private final Set<String> reported = ConcurrentHashMap.newKeySet();
    private final Map<String, Long> seenNanos = new ConcurrentHashMap<>();
    private volatile long lookedNanos;

    AbsentConsumers(long nowNanos) {

        this.lookedNanos = nowNanos;
    }

    /** Takes the consumers of all members. */
    void onSeen(Collection<String> consumers, long nowNanos) {
        consumers.forEach(consumer -> seenNanos.put(consumer, nowNanos));
        reported.removeAll(consumers);
        lookedNanos = nowNanos;
    }

    /** Time in which this node has not looked does not count. A consumer that it has never seen may be new, so its time begins with the first call. */
    boolean isAbandoned(String consumer) {
        var looked = lookedNanos;
        var isAbandoned = looked - seenNanos.computeIfAbsent(consumer, first -> looked) >= ABSENCE_MIN.toNanos();
        if (isAbandoned && reported.add(consumer))
            LOG.warn("No node runs the consumer {}, so deleted and erased events are purged without it", consumer);
        return isAbandoned;
    }
}
