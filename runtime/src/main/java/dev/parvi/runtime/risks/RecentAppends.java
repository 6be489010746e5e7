package dev.parvi.runtime.risks;

import dev.parvi.core.logs.Logs;
import dev.parvi.entity.util.Futures;
import dev.parvi.persistence.RiskKind;
import dev.parvi.protobuf.EventRecord;
import dev.parvi.protobuf.Risk;
import dev.parvi.sharding.ShardedEntities;
import java.util.HashMap;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Notices that the store has lost what this node has acknowledged. It keeps the last append of each recent second, and a restore or a failover
 * takes longer than that, so the last append before it is among them. Thread-safe.
 */
final class RecentAppends implements ShardedEntities.EventListener {
    private static final Logger LOG = LoggerFactory.getLogger(RecentAppends.class);

    /** More than the time between two tests. */
    private static final int SECONDS = 128;

    private static final int READS_MAX = 8;

    private final AtomicReferenceArray<@Nullable Stored> bySecond = new AtomicReferenceArray<>(SECONDS);
    private volatile @Nullable Stored last;
    /** The last append of the previous test. A restore since then may have lost it, and a later append may have replaced {@link #last}. */
    private volatile @Nullable Stored tested;

    private volatile @Nullable Risk loss;

    /** @param millis the time of the event, which another one in its place would not have */
    private record Stored(String entity, long revision, long millis) {}

    @Override
    public void onStored(String type, String entity, long revision, EventRecord event) {
        var stored = new Stored(entity, revision, event.getTimeMillis());
        bySecond.lazySet(Math.floorMod(TimeUnit.NANOSECONDS.toSeconds(System.nanoTime()), SECONDS), stored);
        last = stored;
    }

    /** Blocks. A loss remains until the node ends, because its entities may still have the lost state. */
    Risk test(Logs store) {
        var places = new HashMap<Stored, Integer>();
        var newest = last;
        var previous = tested;
        if (previous != null) places.put(previous, 0);
        if (newest != null) places.put(newest, 0);
        for (var second = 0; second < SECONDS; second++) {
            var stored = bySecond.get(second);
            if (stored != null) places.put(stored, second);
        }
        Futures.atOnce(
                        List.copyOf(places.keySet()),
                        READS_MAX,
                        stored -> isLost(stored, store).thenAccept(isLost -> {
                            if (isLost) onLost(stored);
                            bySecond.compareAndSet(places.getOrDefault(stored, 0), stored, null);
                        }))
                .join();
        tested = newest;
        return Objects.requireNonNullElse(
                loss, RiskKind.RESTORED_STORE.absent("the store has what the nodes have acknowledged lately"));
    }

    Optional<Risk> loss() {
        return Optional.ofNullable(loss);
    }

    /** An event that was removed on purpose leaves the head as it is. */
    private static CompletableFuture<Boolean> isLost(Stored stored, Logs store) {
        return store.read(stored.entity, stored.revision, stored.revision, 1)
                .thenCompose(found -> found.isEmpty()
                        ? store.head(stored.entity).thenApply(head -> head < stored.revision)
                        : CompletableFuture.completedFuture(found.get(0).event().getTimeMillis() != stored.millis));
    }

    private synchronized void onLost(Stored stored) {
        if (loss != null) return;
        var found = RiskKind.RESTORED_STORE.found(
                "the store lacks an acknowledged event of "
                        + stored.entity.replaceAll("\\p{Cc}", "?")
                        + ": it was restored or has failed over under running nodes, which answer from the lost state",
                "Stop all nodes, run parvi promote --force, and start them again.");
        loss = found;
        LOG.error("Acknowledged commands are lost: {}. {}", found.getWhat(), found.getRemedy());
    }
}
