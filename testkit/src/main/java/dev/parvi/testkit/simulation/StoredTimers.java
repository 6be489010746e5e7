package dev.parvi.testkit.simulation;

import dev.parvi.core.timers.Schedule.Change;
import dev.parvi.core.timers.Schedule.Postponement;
import dev.parvi.core.timers.Schedule.Timer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The timers of one worker, by the rules of {@link dev.parvi.core.timers.Schedule}. */
final class StoredTimers {
    private final List<Timer> timers = new ArrayList<>();

    StoredTimers copy() {
        var copy = new StoredTimers();
        copy.timers.addAll(timers);
        return copy;
    }

    void change(Change change) {
        var isAll = change.name().equals(Change.ALL);
        Predicate<Timer> isMeant = timer ->
                timer.entity().equals(change.entity()) && (isAll || timer.name().equals(change.name()));
        timers.removeIf(isMeant.and(timer -> timer.revision() <= change.revision()));
        if (!change.isCancellation() && timers.stream().noneMatch(isMeant)) timers.add(change.timer());
    }

    List<Timer> due(long untilMillis, int max) {
        if (timers.isEmpty()) return List.of();
        return timers.stream()
                .filter(timer -> timer.timeMillis() <= untilMillis)
                .sorted(Comparator.comparingLong(Timer::timeMillis))
                .limit(max)
                .toList();
    }

    List<Timer> page(@Nullable Timer after, int max) {
        var order = Comparator.comparing(Timer::entity).thenComparing(Timer::name);
        return timers.stream()
                .filter(timer -> after == null || order.compare(timer, after) > 0)
                .sorted(order)
                .limit(max)
                .toList();
    }

    List<Timer> of(String entity) {
        return timers.stream().filter(timer -> timer.entity().equals(entity)).toList();
    }

    void remove(Timer done) {
        timers.removeIf(timer -> isSame(timer, done));
    }

    void postpone(Postponement later) {
        timers.replaceAll(timer -> isSame(timer, later.timer()) ? timer.at(later.untilMillis()) : timer);
    }

    private static boolean isSame(Timer one, Timer other) {
        return one.entity().equals(other.entity())
                && one.name().equals(other.name())
                && one.revision() == other.revision();
    }
}
