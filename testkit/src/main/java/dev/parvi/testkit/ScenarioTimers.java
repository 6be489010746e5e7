package dev.parvi.testkit;

import dev.parvi.core.delivery.DeliveryContext;
import dev.parvi.core.timers.CronTimes;
import dev.parvi.core.timers.Schedule.Change;
import dev.parvi.entity.EntityCommand;
import java.time.Instant;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The commands that consumers have scheduled within a test. */
final class ScenarioTimers {
    private final Map<Key, Timer> timers = new LinkedHashMap<>();

    /** Applies the changes of an event that was handled. */
    void change(String consumer, DeliveryContext handled) {
        for (var change : handled.timers()) {
            var key = new Key(consumer, change.entity(), change.name());
            if (change.name().equals(Change.ALL))
                timers.keySet().removeIf(each -> each.consumer.equals(consumer) && each.entity.equals(key.entity));
            else if (change.isCancellation()) timers.remove(key);
            else timers.put(key, new Timer(key, handled.commandOf(change), handled.timesOf(change)));
        }
    }

    boolean hasAny(String entity) {
        return timers.keySet().stream().anyMatch(key -> key.entity.equals(entity));
    }

    List<Timer> all() {
        return List.copyOf(timers.values());
    }

    /** Returns the earliest timer up to this time. */
    Optional<Timer> next(Instant end) {
        return timers.values().stream()
                .filter(timer -> !timer.time().isAfter(end))
                .min(Comparator.comparing(Timer::time));
    }

    /** Returns the command of a timer that is due, and removes the timer or sets it to its next time. */
    EntityCommand take(Timer timer, Instant now) {
        var times = timer.times;
        if (times == null) {
            timers.remove(timer.key);
            return timer.command;
        }
        var due = times.latest(timer.command, now);
        timers.put(timer.key, new Timer(timer.key, timer.command.withNotBefore(times.after(due.notBefore())), times));
        return due;
    }

    /** @param times null unless it recurs */
    record Timer(Key key, EntityCommand command, @Nullable CronTimes times) {
        Instant time() {
            return command.notBefore();
        }
    }

    /** @param name the name of the timer, unique for the consumer and the entity */
    record Key(String consumer, String entity, String name) {}
}
