package dev.parvi.sharding;

import dev.parvi.core.conditions.ConditionKind;
import dev.parvi.core.conditions.Conditions;
import dev.parvi.entity.Rejection;
import dev.parvi.entity.util.EntityName;
import dev.parvi.protobuf.Condition;
import dev.parvi.sharding.explain.Explainer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.apache.pekko.actor.ActorContext;
import org.jspecify.annotations.Nullable;

/**
 * Holds the entities of this node that could not be recovered, with the reason. Replaying such an entity for each command would only waste time, so
 * it is loaded again only after a pause.
 */
final class Quarantine {
    /** The outcome that callers receive. It does not contain the reason, which may name files and servers and is only for the log. */
    static final Rejection REJECTION = Rejection.of(
            Rejection.Code.QUARANTINED, "the entity cannot be rebuilt from its events; the log of its node says why");

    /** The maximum number of entries. The reasons of further entities are not kept, and each of their commands replays the events again. */
    private static final int ENTITIES_MAX = 10_000;

    private static final Duration SHOWN_FOR = Duration.ofHours(1);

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
        return entry == null || entry.isOver() ? null : entry.reason();
    }

    /** Forgets the entity, because its history was read. */
    void onRecovered(String persistenceId) {
        cases.remove(persistenceId);
    }

    /** Returns the conditions of the types with such entities. An entity that has moved to another node is never loaded here again, so old cases are dropped. */
    List<Condition> conditions() {
        cases.values().removeIf(each -> System.nanoTime() - each.untilNanos() > SHOWN_FOR.toNanos());
        var byType = cases.entrySet().stream()
                .collect(Collectors.groupingBy(
                        each -> EntityName.parse(each.getKey()).type()));
        return byType.entrySet().stream()
                .flatMap(type -> Conditions.examplesOf(
                        type.getValue().stream()
                                .limit(Conditions.EXAMPLES_MAX)
                                .map(each -> ConditionKind.QUARANTINED_HISTORY
                                        .of(
                                                type.getKey(),
                                                each.getKey() + " cannot be rebuilt from its events: "
                                                        + Explainer.shortened(
                                                                each.getValue().reason()) + ".")
                                        .addEntities(each.getKey()))
                                .toList(),
                        type.getValue().size())
                        .stream())
                .toList();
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
