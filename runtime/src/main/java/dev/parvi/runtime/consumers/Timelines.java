package dev.parvi.runtime.consumers;

import com.google.protobuf.util.Timestamps;
import dev.parvi.core.alarms.AlarmWorker;
import dev.parvi.core.conditions.ConditionKind;
import dev.parvi.core.delivery.Consequence;
import dev.parvi.core.logs.ErasedEvents;
import dev.parvi.core.logs.Logs;
import dev.parvi.core.outcomes.RemovalLog;
import dev.parvi.core.positions.DeliveryStore;
import dev.parvi.core.positions.HandledEventMarks;
import dev.parvi.core.positions.PositionLog;
import dev.parvi.core.positions.Positions;
import dev.parvi.core.process.ProcessWorker;
import dev.parvi.core.process.StoredCalls;
import dev.parvi.core.store.StoreAdapter;
import dev.parvi.core.timers.Schedule;
import dev.parvi.entity.EventConsumer;
import dev.parvi.entity.Origin;
import dev.parvi.entity.util.EntityName;
import dev.parvi.persistence.EventStore;
import dev.parvi.process.journal.ProcessEvents;
import dev.parvi.protobuf.Condition;
import dev.parvi.protobuf.ConsumerPosition;
import dev.parvi.protobuf.OutcomeRecord;
import dev.parvi.protobuf.Timeline;
import dev.parvi.protobuf.TimelineEntry;
import dev.parvi.protobuf.TimelineEntry.Kind;
import dev.parvi.traces.Traceparent;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Finds the process of an event in the store. Nothing is stored for this: an outcome names the event that its command follows from, and the steps
 * of a consumer name the receivers and keys of its commands.
 */
public final class Timelines {
    private static final int CAUSES_MAX = 50;
    private static final int ENTRIES_MAX = 200;
    private static final int LATEST_EVENTS = 10;
    private static final Duration TIME_MAX = Duration.ofSeconds(5);

    private final List<EventConsumer<?>> consumers;
    private final DeliveryStore store;
    private final StoredCommands commands;
    private final Positions positions;
    private final LongSupplier nanos;

    public Timelines(List<EventConsumer<?>> consumers, EventStore store, LongSupplier nanos) {
        this.nanos = nanos;
        this.consumers =
                consumers.stream().filter(consumer -> !AlarmWorker.is(consumer)).toList();
        this.store = new StoreAdapter(store);
        this.commands = new StoredCommands(this.store);
        this.positions = new Positions(this.store);
    }

    /**
     * Returns nothing if there is no such event.
     *
     * @param revision as clients see it, or 0 for the last event
     */
    public Optional<Timeline> of(String entity, long revision) {
        return commands.at(entity, revision).map(asked -> new Search().around(asked));
    }

    /** Returns what consumers have given up for the latest events of an entity. The subject of each condition is the entity. */
    public List<Condition> givenUpFor(String entity) {
        var head = store.head(entity).join();
        var search = new Search();
        for (var event : store.read(entity, Math.max(1, head - LATEST_EVENTS + 1), Math.max(1, head), LATEST_EVENTS)
                .join()
                .reversed()) search.follow(event);
        return search.waiting.stream()
                .map(Found::entry)
                .flatMap(entry -> givenUp(entity, entry).stream())
                .toList();
    }

    private static Optional<Condition> givenUp(String entity, TimelineEntry entry) {
        var start = "For its event " + entry.getCauseRevision() + ", ";
        var end = entry.getDetail() + ".";
        var found = switch (entry.getKind()) {
            case STEP_FAILED ->
                ConditionKind.STEP_GIVEN_UP.of(
                        entity,
                        start + "the step " + entry.getName() + " of " + entry.getConsumer() + " has given up: " + end);
            case SKIPPED ->
                ConditionKind.EVENT_SKIPPED.of(
                        entity,
                        "Its event " + entry.getCauseRevision() + " was skipped after " + entry.getConsumer()
                                + " had failed: " + end);
            case REJECTED ->
                ConditionKind.COMMAND_REJECTED
                        .of(
                                entity,
                                start + entry.getEntity() + " has rejected " + entry.getName() + " of "
                                        + entry.getConsumer() + " with " + end)
                        .addEntities(entry.getEntity());
            default -> null;
        };
        if (found != null && entry.hasTime()) found.setSince(entry.getTime());
        return Optional.ofNullable(found).map(Condition.Builder::build);
    }

    /**
     * An entry that waits for its place.
     *
     * @param millis its time, or else that of its cause
     * @param event null unless the entry is one
     */
    private record Found(long millis, int number, TimelineEntry entry, Logs.@Nullable Entry event) {}

    private final class Search {
        private final long endNanos = nanos.getAsLong() + TIME_MAX.toNanos();
        private final Timeline.Builder timeline = Timeline.newBuilder();
        private final Queue<Found> waiting =
                new PriorityQueue<>(Comparator.comparingLong(Found::millis).thenComparingInt(Found::number));
        private final Set<Logs.Entry> seen = new HashSet<>();
        /** The commands from the first cause to the one in question, by the event that each follows from. They are never left out. */
        private final Map<String, StoredCommands.Command> path = new HashMap<>();

        private int count;

        Timeline around(StoredCommands.Command asked) {
            var first = asked;
            for (var cause = asked.origin().event();
                    cause.isPresent();
                    cause = first.origin().event()) {
                var earlier = commands.at(cause.get().entity(), cause.get().revision());
                if (earlier.isEmpty() || isCut(path.size() >= CAUSES_MAX)) break;
                path.put(cause.get().entity() + "@" + cause.get().revision(), first);
                first = earlier.get();
            }
            add(first);
            for (var next = waiting.poll(); next != null; next = waiting.poll()) {
                timeline.addEntries(next.entry);
                if (next.event != null) follow(next.event);
            }
            return timeline.build();
        }

        private boolean isCut(boolean isFull) {
            var isCut = isFull || nanos.getAsLong() - endNanos > 0;
            if (isCut) timeline.setMore(true);
            return isCut;
        }

        private void add(StoredCommands.Command command) {
            for (var event : command.events()) {
                if (!seen.add(event)) continue;
                var stored = event.event();
                var entry = causedBy(command.origin())
                        .setKind(Kind.EVENT)
                        .setEntity(event.log())
                        .setRevision(event.shownRevision())
                        .setTime(Timestamps.fromMillis(stored.getTimeMillis()))
                        .setName(stored.getMethod())
                        .setTraceId(Traceparent.traceId(stored.getTrace()));
                waiting.add(new Found(stored.getTimeMillis(), count++, entry.build(), event));
            }
        }

        private void add(TimelineEntry.Builder entry, Logs.Entry cause) {
            var millis = entry.hasTime()
                    ? Timestamps.toMillis(entry.getTime())
                    : cause.event().getTimeMillis();
            waiting.add(new Found(millis, count++, entry.build(), null));
        }

        private void follow(Logs.Entry event) {
            for (var consumer : consumers)
                if (event.log().startsWith(EntityName.prefixOf(consumer.type().name())) && !isCut(count >= ENTRIES_MAX))
                    follow(event, consumer.name());
            var known = path.get(event.log() + "@" + event.shownRevision());
            if (known != null) add(known);
        }

        private void follow(Logs.Entry event, String consumer) {
            var origin = Origin.ofEvent(consumer, event.shownRevision(), event.log());
            var worker = new PositionLog(
                    store, consumer, positions.workerOf(consumer, event.log()).join());
            var isTurn = ProcessEvents.beginsTurn(StoredCalls.eventIn(event))
                    && ProcessWorker.isNameOf(
                            consumer, EntityName.parse(event.log()).type());
            var consequences = (isTurn
                            ? StoredCalls.consequencesOf(store, origin, event, ENTRIES_MAX)
                            : Consequence.of(store, consumer, event))
                    .join();
            var erased = ErasedEvents.of(store, List.of(event.log())).join();
            var timers = consequences.stream().anyMatch(Consequence.Scheduled.class::isInstance)
                    ? store.schedule().of(worker.name(), event.log()).join()
                    : List.<Schedule.Timer>of();
            for (var consequence : consequences) {
                if (isCut(count >= ENTRIES_MAX)) return;
                var entry = causedBy(origin);
                if (consequence instanceof Consequence.Step step)
                    add(
                            describe(step, entry)
                                    .setDetail(erased.shownFailure(event.log(), event.revision(), entry.getDetail())),
                            event);
                else if (consequence instanceof Consequence.Skipped skip)
                    add(
                            entry.setKind(Kind.SKIPPED)
                                    .setTime(Timestamps.fromMillis(skip.millis()))
                                    .setDetail(erased.shownFailure(event.log(), event.revision(), skip.failure())),
                            event);
                else if (consequence instanceof Consequence.Stored end)
                    commands.at(event.log(), end.revision()).ifPresent(this::add);
                else if (consequence instanceof Consequence.Sent sent)
                    addOutcome(entry.setKind(Kind.UNANSWERED).setEntity(sent.receiver()), sent.key(), event);
                else if (consequence instanceof Consequence.Scheduled later) add(later, entry, event, timers);
            }
            for (var held :
                    worker.read().join().map(ConsumerPosition::getHeldList).orElse(List.of()))
                if (held.getEntity().equals(event.log()) && held.getRevision() <= event.revision())
                    add(
                            causedBy(origin)
                                    .setKind(Kind.HELD)
                                    .setDetail((held.getRevision() < event.revision() ? "at an earlier event, " : "")
                                            + erased.shownFailure(event.log(), held.getRevision(), held.getFailure())),
                            event);
        }

        private void add(
                Consequence.Scheduled later,
                TimelineEntry.Builder entry,
                Logs.Entry cause,
                List<Schedule.Timer> timers) {
            entry.setEntity(later.receiver()).setName(later.method());
            var timer = timers.stream()
                    .filter(each -> each.name().equals(later.timer()) && each.revision() == cause.revision())
                    .findFirst();
            var view = timer.map(found -> Timetable.view(entry.getConsumer(), found));
            view.ifPresent(found -> entry.setTime(found.getTime()).setDetail(found.getRecurrence()));
            addOutcome(entry.setKind(view.isPresent() ? Kind.SCHEDULED : Kind.WITHDRAWN), later.key(), cause);
        }

        /** Adds the events of a command, or its other outcome, or else the entry as it is. Several events may share a key of the consumer's own. */
        private void addOutcome(TimelineEntry.Builder entry, String key, Logs.Entry cause) {
            var origin = Origin.ofEvent(entry.getConsumer(), cause.shownRevision(), cause.log());
            var others = commands.outcomesWithoutEvents(entry.getEntity(), key);
            var own = others.stream()
                    .filter(outcome -> outcome.getOrigin().equals(origin.name()))
                    .findFirst();
            var accepted = own.isPresent()
                    ? Optional.<StoredCommands.Command>empty()
                    : commands.withKey(entry.getEntity(), key);
            if (accepted.filter(command -> command.origin().equals(origin)).isPresent()) {
                add(accepted.get());
                return;
            }
            if (accepted.isPresent())
                entry.setKind(Kind.UNCHANGED)
                        .setName(accepted.get().events().get(0).event().getMethod());
            else
                own.or(() -> others.stream()
                                .filter(outcome -> !outcome.hasOrigin() || !outcome.hasRejection())
                                .findFirst())
                        .ifPresentOrElse(outcome -> describe(outcome, entry), () -> ifRemoved(entry, key, origin));
            add(entry, cause);
        }
    }

    /** An erasure leaves a copy of an outcome, and retention a mark of the event. A timer that is still stored has not been sent. */
    private void ifRemoved(TimelineEntry.Builder entry, String key, Origin origin) {
        if (entry.getKind() == Kind.SCHEDULED) return;
        var copy = RemovalLog.copyOf(store, entry.getEntity(), key, origin).join();
        copy.ifPresent(outcome -> entry.setName(outcome.getMethod())
                .setDetail(outcome.getRejection().getCode()));
        if (copy.isPresent()
                || entry.getKind() == Kind.UNANSWERED
                        && HandledEventMarks.isMarked(store, origin.event().orElseThrow())
                                .join()) entry.setKind(Kind.REMOVED);
    }

    /** The message of a rejection may contain private data. A purge keeps outcomes without their origins. */
    private static void describe(OutcomeRecord outcome, TimelineEntry.Builder entry) {
        entry.setKind(outcome.hasRejection() ? Kind.REJECTED : outcome.hasOrigin() ? Kind.UNCHANGED : Kind.PURGED)
                .setName(outcome.getMethod())
                .setDetail(outcome.getRejection().getCode());
        if (outcome.getTimeMillis() > 0) entry.setTime(Timestamps.fromMillis(outcome.getTimeMillis()));
    }

    private static TimelineEntry.Builder causedBy(Origin origin) {
        var entry = TimelineEntry.newBuilder();
        origin.event()
                .ifPresent(cause -> entry.setCauseEntity(cause.entity())
                        .setCauseRevision(cause.revision())
                        .setConsumer(cause.consumer()));
        return origin.isConnector() ? entry.setCauseRecord(origin.name().substring(1)) : entry;
    }

    private static TimelineEntry.Builder describe(Consequence.Step step, TimelineEntry.Builder entry) {
        entry.setName(step.name());
        if (step.millis() > 0) entry.setTime(Timestamps.fromMillis(step.millis()));
        for (var result : step.results())
            if (result.hasValue()) return entry.setKind(Kind.STEP_DONE);
            else if (result.hasFailure()) return entry.setKind(Kind.STEP_FAILED).setDetail(result.getFailure());
        return entry.setKind(Kind.STEP_OPEN);
    }
}
