package dev.parvi.sharding;

import dev.parvi.entity.Rejection;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.pekko.actor.ActorContext;
import org.jspecify.annotations.Nullable;

/**
 * Holds the entities of this node that could not be recovered, with the reason. Entries expire after a while. Replaying such an entity for
 * each command would only waste time.
 */
final class Quarantine {
    /** The outcome that callers receive. It does not contain the reason, which may name files and servers and is only for the log. */
    static final Rejection REJECTION = Rejection.of(
            Rejection.Code.QUARANTINED, "the entity cannot be rebuilt from its events; the log of its node says why");

    /** The maximum number of entries. The reasons of further entities are not kept, and each of their commands replays the events again. */
    private static final int ENTITIES_MAX = 10_000;

    private final Map<String, Case> cases = new ConcurrentHashMap<>();
    private final Duration retryAfter;

    Quarantine(Duration retryAfter) {
        this.retryAfter = retryAfter;
    }

    void put(String persistenceId, String reason) {
        if (cases.size() >= ENTITIES_MAX) cases.values().removeIf(Case::isOver);
        if (cases.size() < ENTITIES_MAX)
            cases.put(persistenceId, new Case(reason, System.nanoTime() + retryAfter.toNanos()));
    }

    /** Returns the reason for the quarantine of the entity, or null if it is not in quarantine. */
    @Nullable
    String reason(String persistenceId) {
        var entry = cases.get(persistenceId);
        if (entry == null) return null;
        if (!entry.isOver()) return entry.reason();
        cases.remove(persistenceId, entry);
        return null;
    }

    /** Sends {@link End} to the actor when its entry expires. A receive timeout would never pass while clients keep retrying. */
    void scheduleEnd(String persistenceId, ActorContext actor) {
        var entry = cases.get(persistenceId);
        var left = entry == null ? retryAfter : Duration.ofNanos(Math.max(0, entry.untilNanos() - System.nanoTime()));
        var system = actor.system();
        system.scheduler()
                .scheduleOnce(
                        ShardingSettings.schedulable(left), actor.self(), End.NOW, system.dispatcher(), actor.self());
    }

    int size() {
        return cases.size();
    }

    /** The message that ends a quarantine. */
    enum End {
        NOW
    }

    private record Case(String reason, long untilNanos) {
        boolean isOver() {
            return System.nanoTime() - untilNanos >= 0;
        }
    }
}
