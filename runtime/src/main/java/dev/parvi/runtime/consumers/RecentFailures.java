package dev.parvi.runtime.consumers;

import com.google.protobuf.util.Timestamps;
import dev.parvi.core.conditions.ConditionKind;
import dev.parvi.core.conditions.Conditions;
import dev.parvi.core.delivery.WorkerHost.AttemptEnd;
import dev.parvi.entity.Retry;
import dev.parvi.entity.util.EntityName;
import dev.parvi.protobuf.Condition;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.TreeMap;

/**
 * Remembers which steps fail on this node, and what consumers and processes have given up here. The store has all of that too, but only by
 * entity, so a search would grow with the number of entities. No text of a failure is kept, because a deletion could not erase it. Thread-safe.
 */
public final class RecentFailures {
    private static final int STEPS_MAX = 10_000;

    /** A step that fails once and then succeeds is no problem. */
    private static final Duration FAILING_AFTER = Duration.ofSeconds(10);

    /** A provider that asks for a pause is working, so this time is as long as for a full limit. */
    private static final Duration POSTPONED_AFTER = Duration.ofMinutes(10);

    private static final int HOURS_SHOWN = 24;

    private final InstantSource clock;

    private final FailingTimers timers;

    /** The step that has failed last is the last one. */
    private final SequencedMap<Step, Suspicion> failing = new LinkedHashMap<>();

    private final Map<Subject, GivenUp> givenUp = new LinkedHashMap<>();

    private record Step(String process, int place) {}

    private record Suspicion(Instant from, Instant until) {}

    private record Subject(ConditionKind kind, String consumer) {}

    private record Case(Instant time, String entity, String what) {}

    private static final class GivenUp {
        /** By the start of each hour. */
        final TreeMap<Instant, Long> counts = new TreeMap<>();

        /** The latest first. */
        final Deque<Case> latest = new ArrayDeque<>();
    }

    public RecentFailures(InstantSource clock) {
        this.clock = clock;
        this.timers = new FailingTimers(clock);
    }

    public FailingTimers timers() {
        return timers;
    }

    synchronized void onAttemptEnded(String consumer, String process, int place, String step, AttemptEnd end) {
        var key = new Step(process, place);
        var earlier = failing.remove(key);
        if (end == AttemptEnd.FAILED || end == AttemptEnd.POSTPONED) {
            var from = clock.instant().plus(end == AttemptEnd.FAILED ? FAILING_AFTER : POSTPONED_AFTER);
            failing.put(
                    key,
                    new Suspicion(earlier == null || from.isBefore(earlier.from) ? from : earlier.from, Instant.MAX));
        }
        if (failing.size() > STEPS_MAX) failing.pollFirstEntry();
        if (end == AttemptEnd.GIVEN_UP)
            onGivenUp(ConditionKind.STEP_GIVEN_UP, consumer, process, "In " + process + ", " + step + " has given up.");
    }

    /** Suspects a step whose failure is in the store. Its next attempt may run on another node, so the suspicion ends with that attempt. */
    synchronized void onPaused(String process, int place, Instant until) {
        if (failing.size() < STEPS_MAX)
            failing.putIfAbsent(
                    new Step(process, place),
                    new Suspicion(clock.instant().plus(FAILING_AFTER), until.plus(Retry.TIMEOUT_MAX)));
    }

    public synchronized void onGivenUp(ConditionKind kind, String consumer, String entity, String what) {
        var now = clock.instant();
        var known = givenUp.computeIfAbsent(new Subject(kind, consumer), _ -> new GivenUp());
        known.counts.merge(now.truncatedTo(ChronoUnit.HOURS), 1L, Long::sum);
        known.latest.addFirst(new Case(now, entity, what));
        if (known.latest.size() > Conditions.EXAMPLES_MAX) known.latest.removeLast();
    }

    /**
     * Returns the processes of a type whose steps have been failing for a while, with the place of such a step, the latest failure first. A process
     * may have continued on another node or may have been cancelled since, so the caller must check its state.
     */
    synchronized SequencedMap<String, Integer> suspects(String type) {
        var now = clock.instant();
        var prefix = EntityName.prefixOf(type);
        var suspects = new LinkedHashMap<String, Integer>();
        failing.values().removeIf(each -> each.until.isBefore(now));
        failing.reversed().forEach((step, suspicion) -> {
            if (step.process.startsWith(prefix) && !suspicion.from.isAfter(now))
                suspects.putIfAbsent(step.process, step.place);
        });
        return suspects;
    }

    /** Forgets the steps of a process, until one of them fails again. */
    synchronized void forget(String process) {
        failing.keySet().removeIf(step -> step.process.equals(process));
    }

    /** Returns what was given up within the last day. */
    public synchronized List<Condition> givenUp() {
        var oldest = clock.instant().truncatedTo(ChronoUnit.HOURS).minus(HOURS_SHOWN, ChronoUnit.HOURS);
        var conditions = new ArrayList<Condition>();
        givenUp.forEach((subject, known) -> {
            known.counts.headMap(oldest).clear();
            known.latest.removeIf(each -> each.time.isBefore(oldest));
            var cases = known.latest.stream()
                    .map(each -> subject.kind
                            .of(subject.consumer, each.what)
                            .addEntities(each.entity)
                            .setSince(Timestamps.fromMillis(each.time.toEpochMilli())));
            conditions.addAll(Conditions.examplesOf(
                    cases.toList(),
                    known.counts.values().stream().mapToLong(Long::longValue).sum()));
        });
        return conditions;
    }
}
