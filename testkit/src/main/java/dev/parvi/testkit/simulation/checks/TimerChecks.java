package dev.parvi.testkit.simulation.checks;

import dev.parvi.core.delivery.DeliveryContext;
import dev.parvi.core.process.ProcessWorker;
import dev.parvi.core.timers.CronTimes;
import dev.parvi.core.timers.Schedule;
import dev.parvi.entity.EntityCommand;
import dev.parvi.entity.EventConsumer;
import dev.parvi.testkit.simulation.application.Application;
import dev.parvi.testkit.simulation.loop.EventLoop;
import dev.parvi.testkit.simulation.store.Disk;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Checks that no timer is early, none is sent although it was cancelled in time, and none is lost. */
public final class TimerChecks {
    private final EventLoop loop;
    private final Disk disk;

    /** The names of the timers that each event sets, replaces or cancels. */
    private final Map<Delivered, Set<String>> changed = new HashMap<>();

    private final Map<Checks.Key, Planned> planned = new LinkedHashMap<>();

    /** For each timer that was sent, a time of the loop before which it was not due on the clock of its sender. */
    private final Map<Checks.Key, Long> sent = new HashMap<>();

    /** When each was first answered. */
    private final Map<Checks.Key, Long> answered = new HashMap<>();

    /** The entities whose timers are not certain, because deliveries of an event have differed. */
    private final Set<String> exempt = new HashSet<>();

    /** @param times null unless the timer recurs */
    private record Planned(
            Delivered by,
            String name,
            EntityCommand first,
            long timeMillis,
            @Nullable CronTimes times) {
        @Override
        public String toString() {
            return "the timer \"" + name + "\" from " + by;
        }
    }

    TimerChecks(EventLoop loop, Disk disk) {
        this.loop = loop;
        this.disk = disk;
    }

    /** Takes what has happened up to the time of a copy. */
    void addAll(TimerChecks other, Predicate<Delivered> isHandled, long latest) {
        other.changed.forEach((event, names) -> {
            if (isHandled.test(event)) changed.put(event, names);
        });
        other.planned.forEach((key, timer) -> {
            if (isHandled.test(timer.by)) planned.put(key, timer);
        });
        other.answered.forEach((key, time) -> {
            if (time <= latest) answered.put(key, time);
        });
        exempt.addAll(other.exempt);
    }

    /** @param mayDiffer whether two releases may have handled the event */
    void onHandled(Delivered event, DeliveryContext context, boolean mayDiffer) {
        var changes = context.timers();
        var names = changes.stream().map(Schedule.Change::name).collect(Collectors.toSet());
        var earlier = changed.putIfAbsent(event, names);
        if (mayDiffer && earlier != null && !earlier.equals(names)) exempt(event.entity());
        // The worker of a process sets no timer for a wait that has ended since. The earlier timer names its turn, and
        // has no effect.
        if (earlier != null && ProcessWorker.isNameOf(event.consumer(), Disk.typeOf(event.entity())))
            changed.put(event, earlier.stream().filter(names::contains).collect(Collectors.toSet()));
        if (earlier != null) return;
        for (var change : changes)
            if (!change.isCancellation())
                planned.put(
                        Checks.Key.of(context.commandOf(change)),
                        new Planned(
                                event,
                                change.name(),
                                context.commandOf(change),
                                change.timeMillis(),
                                context.timesOf(change)));
    }

    public boolean recurs(Schedule.Timer timer) {
        return planned.values().stream()
                .anyMatch(each -> each.times != null && each.by.entity().equals(timer.entity()));
    }

    void exempt(String entity) {
        exempt.add(entity);
    }

    public void onSent(EntityCommand command, SenderClock sender) {
        var millis = command.notBefore().toEpochMilli();
        if (sender.millis() < millis)
            loop.fail(
                    sender + " sends the timer " + Lines.of(command) + " " + (millis - sender.millis()) + " ms early");
        sent.merge(Checks.Key.of(command), sender.earliestTimeOf(millis), Math::max);
    }

    void onAnswered(EntityCommand command) {
        if (!command.notBefore().isAfter(Instant.EPOCH)) return;
        answered.putIfAbsent(Checks.Key.of(command), loop.now());
        answered.putIfAbsent(byRequest(command), loop.now());
    }

    /** A timer without a name gets another number after its delivery if an earlier release has used that one. */
    private static Checks.Key byRequest(EntityCommand command) {
        return Checks.Key.of(command.withKey(
                "of " + HexFormat.of().formatHex(command.request().toByteArray()), false));
    }

    /** Call it when all events are handled: only then is it known which of them cancel a timer. */
    void atEnd(List<EventConsumer<?>> consumers, long horizonMillis) {
        planned.forEach((key, timer) -> {
            var entity = timer.by.entity();
            if (exempt.contains(entity)
                    || !Application.consumerNames(Disk.typeOf(entity), consumers)
                            .contains(timer.by.consumer())) return;
            var cancelledBy = cancellation(timer);
            sent.forEach((each, due) -> {
                if (isOf(key, each) && cancelledBy <= disk.headBefore(entity, due))
                    loop.fail(timer + " was sent, although revision " + cancelledBy + " had cancelled it in time");
            });
            if (cancelledBy == Long.MAX_VALUE
                    && !disk.isDeleted(entity)
                    && timer.timeMillis <= horizonMillis
                    && !isAnswered(key, timer, horizonMillis)) loop.fail(timer + " never got an outcome");
        });
    }

    /** The keys of a timer that recurs end with their times. */
    private static boolean isOf(Checks.Key timer, Checks.Key command) {
        return timer.receiver().equals(command.receiver())
                && timer.origin().equals(command.origin())
                && (timer.key().equals(command.key()) || command.key().startsWith(timer.key() + "@"));
    }

    /** A timer that recurs must have reached its last time before the horizon, unless its receiver is deleted. */
    private boolean isAnswered(Checks.Key key, Planned timer, long horizonMillis) {
        if (timer.times == null) return answered.containsKey(timer.name.startsWith("#") ? byRequest(timer.first) : key);
        var last = timer.times.latest(timer.first, Instant.ofEpochMilli(horizonMillis));
        return disk.isDeleted(key.receiver())
                || answered.keySet().stream()
                        .anyMatch(each -> isOf(key, each) && each.key().compareTo(last.idempotencyKey()) >= 0);
    }

    /** Returns the revision of the first event that cancels or replaces the timer. */
    private long cancellation(Planned timer) {
        for (var revision = timer.by.revision() + 1;
                revision <= disk.history(timer.by.entity()).size();
                revision++) {
            var names = changed.getOrDefault(timer.by.at(revision), Set.of());
            if (names.contains(timer.name) || names.contains(Schedule.Change.ALL)) return revision;
        }
        return Long.MAX_VALUE;
    }
}
