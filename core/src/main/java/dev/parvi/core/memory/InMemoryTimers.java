package dev.parvi.core.memory;

import dev.parvi.core.timers.Schedule.Change;
import dev.parvi.core.timers.Schedule.Postponement;
import dev.parvi.core.timers.Schedule.Timer;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The timers of {@link InMemoryStore}. Not thread-safe. */
final class InMemoryTimers {
    private final Map<Key, Timer> timers = new HashMap<>();

    void change(String owner, List<Change> changes) {
        for (var change : changes) {
            var key = new Key(owner, change.entity(), change.name());
            if (change.name().equals(Change.ALL))
                timers.entrySet()
                        .removeIf(entry -> entry.getKey().isOf(owner, change.entity())
                                && entry.getValue().revision() < change.revision());
            else if (timers.containsKey(key) && timers.get(key).revision() > change.revision()) continue;
            else if (change.isCancellation()) timers.remove(key);
            else timers.put(key, change.timer());
        }
    }

    List<Timer> between(String owner, long fromMillis, long untilMillis, int max) {
        return sorted(key -> key.owner.equals(owner))
                .filter(timer -> fromMillis <= timer.timeMillis() && timer.timeMillis() <= untilMillis)
                .limit(max)
                .toList();
    }

    List<Timer> of(String owner, String entity) {
        return sorted(key -> key.isOf(owner, entity)).toList();
    }

    List<Timer> page(String owner, @Nullable Timer after, int max) {
        var order = Comparator.comparing(Timer::entity).thenComparing(Timer::name);
        return sorted(key -> key.owner.equals(owner))
                .filter(timer -> after == null || order.compare(timer, after) > 0)
                .sorted(order)
                .limit(max)
                .toList();
    }

    private Stream<Timer> sorted(Predicate<Key> isWanted) {
        return timers.entrySet().stream()
                .filter(entry -> isWanted.test(entry.getKey()))
                .map(Map.Entry::getValue)
                .sorted(Comparator.comparingLong(Timer::timeMillis));
    }

    /** Returns the number of timers that were removed. */
    int remove(String owner, List<Timer> done) {
        var before = timers.size();
        for (var timer : done)
            timers.computeIfPresent(
                    new Key(owner, timer.entity(), timer.name()),
                    (key, stored) -> stored.revision() == timer.revision() ? null : stored);
        return before - timers.size();
    }

    /** Returns the number of timers that were given. */
    int postpone(String owner, List<Postponement> later) {
        for (var each : later)
            timers.computeIfPresent(
                    new Key(owner, each.timer().entity(), each.timer().name()),
                    (key, stored) ->
                            stored.revision() == each.timer().revision() ? stored.at(each.untilMillis()) : stored);
        return later.size();
    }

    private record Key(String owner, String entity, String name) {
        boolean isOf(String otherOwner, String otherEntity) {
            return owner.equals(otherOwner) && entity.equals(otherEntity);
        }
    }
}
