package dev.parvi.runtime.consumers;

import com.google.protobuf.util.Timestamps;
import dev.parvi.core.conditions.ConditionKind;
import dev.parvi.core.conditions.Conditions;
import dev.parvi.protobuf.Condition;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.stream.Collectors;

/** Remembers the scheduled commands that this node keeps sending without an outcome. Thread-safe. */
public final class FailingTimers {
    private static final int TIMERS_MAX = 10_000;

    /** Commands also fail during a failover, which is usually shorter. */
    private static final Duration FAILING_AFTER = Duration.ofSeconds(15);

    /** This node does not learn that a timer was cancelled, or has moved to another node. So it forgets a timer whose next attempt is this late. */
    private static final Duration FORGET_AFTER = Duration.ofSeconds(30);

    private final InstantSource clock;

    /** The timer that has failed last is the last one. */
    private final SequencedMap<Name, Attempts> failing = new LinkedHashMap<>();

    /** @param entity the entity whose event has scheduled the command */
    record Name(String consumer, String entity, String timer) {}

    private record Attempts(Instant first, Instant last, Instant next) {}

    FailingTimers(InstantSource clock) {
        this.clock = clock;
    }

    synchronized void onFailed(Name name, Duration pause) {
        var now = clock.instant();
        var earlier = failing.remove(name);
        failing.put(name, new Attempts(earlier == null ? now : earlier.first, now, now.plus(pause)));
        if (failing.size() > TIMERS_MAX) failing.pollFirstEntry();
    }

    synchronized void onAnswered(Name name) {
        failing.remove(name);
    }

    /** Returns the first cases of each consumer. */
    public synchronized List<Condition> conditions() {
        var now = clock.instant();
        failing.values().removeIf(each -> each.next.plus(FORGET_AFTER).isBefore(now));
        var byConsumer = failing.entrySet().stream()
                .filter(each -> !each.getValue().first.plus(FAILING_AFTER).isAfter(each.getValue().last))
                .collect(Collectors.groupingBy(each -> each.getKey().consumer));
        return byConsumer.values().stream()
                .flatMap(all -> Conditions.examplesOf(
                        all.stream()
                                .limit(Conditions.EXAMPLES_MAX)
                                .map(FailingTimers::caseOf)
                                .toList(),
                        all.size())
                        .stream())
                .toList();
    }

    private static Condition.Builder caseOf(Map.Entry<Name, Attempts> timer) {
        var name = timer.getKey();
        return ConditionKind.COMMAND_LATE
                .of(
                        name.consumer,
                        "A command that " + name.consumer + " has scheduled for an event of " + name.entity
                                + " keeps failing.")
                .addEntities(name.entity)
                .setSince(Timestamps.fromMillis(timer.getValue().first.toEpochMilli()));
    }
}
