package dev.parvi.sharding;

import dev.parvi.core.outcomes.NewProcesses;
import dev.parvi.entity.EntityCommand;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/**
 * Passes from a shard to a new actor that its entity is {@linkplain NewProcesses presumed to be new}, because Pekko begins the recovery before it
 * delivers the first command. Entities share a fixed number of places. A note that is lost or outdated costs only a read or a retry. Thread-safe.
 */
final class ProcessStarts {
    private final AtomicReferenceArray<@Nullable String> presumed = new AtomicReferenceArray<>(4_096);
    private final NewProcesses rule = new NewProcesses();
    private final LiveEntities live;

    ProcessStarts(LiveEntities live) {
        this.live = live;
    }

    void onDelivery(EntityCommand command) {
        if (rule.presumes(command, uptimeMillis()) && live.find(command.entity()) == null)
            presumed.set(placeOf(command.entity()), command.entity());
    }

    /** Returns whether the entity is presumed to be new, and removes that note. */
    boolean take(String entity) {
        var noted = presumed.get(placeOf(entity));
        return entity.equals(noted) && presumed.compareAndSet(placeOf(entity), noted, null);
    }

    void onWrong(String type) {
        rule.onWrong(type, uptimeMillis());
    }

    private int placeOf(String entity) {
        return Math.floorMod(entity.hashCode(), presumed.length());
    }

    private static long uptimeMillis() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
    }
}
