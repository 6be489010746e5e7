package dev.parvi.core.inspection;

import com.google.protobuf.ByteString;
import dev.parvi.core.copy.StoreRetries;
import dev.parvi.core.copy.WorkerPool;
import dev.parvi.core.delivery.EventKeys;
import dev.parvi.core.inspection.KeyChanges.Change;
import dev.parvi.core.inspection.LostCommands.Status;
import dev.parvi.core.logs.DataKind;
import dev.parvi.core.logs.Logs;
import dev.parvi.core.process.StoredCalls;
import dev.parvi.core.store.StoreAdapter;
import dev.parvi.entity.Entity;
import dev.parvi.entity.Origin;
import dev.parvi.entity.util.ShownRevision;
import dev.parvi.persistence.DamagedRecord;
import dev.parvi.persistence.EntityListing.EntityExtent;
import dev.parvi.persistence.EventStore;
import dev.parvi.process.journal.Calls;
import dev.parvi.protobuf.PlannedSteps;
import dev.parvi.protobuf.ProcessCall;
import dev.parvi.protobuf.ProcessEvent;
import dev.parvi.protobuf.StepResult;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds the steps that consumers have run on an old store, and of which its successor has no record. They may have reached other systems. */
public final class LostSteps {
    private static final int PAGE = 500;

    /** The start of the name of a step, in its plan and in its results. */
    private static final String NAMED = "=";

    /** The receiver of a planned step that runs the consumer's code. */
    private static final String OWN_CODE = ".";

    private final EventStore old;
    private final EventStore current;
    private final KeyChanges changes;

    public LostSteps(LostCommands.Pair stores, List<LostCommands.Missing> commands, List<Entity<?, ?>> code) {
        this.old = stores.old();
        this.current = stores.current();
        this.changes = new KeyChanges(stores, commands, code);
    }

    /**
     * A step of the old store.
     *
     * @param key what its code has got for the other system; empty if the event is purged
     * @param result null if no attempt has ended it
     * @param status repeated if it has a result in the current store
     * @param keyChange whether it gets or has got another key in the current store
     */
    public record Step(
            Origin.Event cause,
            String name,
            String key,
            @Nullable StepResult result,
            Status status,
            Change keyChange) {}

    /** Returns the steps for the events of entities with this prefix. Reports skipped events, and logs that it cannot read, to the listener. */
    public List<Step> find(String prefix, LostCommands.Listener listener) {
        var steps = Collections.synchronizedList(new ArrayList<Step>());
        try (var workers = new WorkerPool("parvi-lost")) {
            var cursor = "";
            do {
                var at = cursor;
                var page = StoreRetries.get(() -> old.entities(DataKind.STEPS.prefix(), at, PAGE));
                var logs = page.entities().stream()
                        .filter(log -> DataKind.entityOf(log.entity()).startsWith(prefix))
                        .toList();
                workers.forEach(logs, log -> {
                    try {
                        steps.addAll(of(log, listener));
                    } catch (DamagedRecord damaged) {
                        listener.onUnreadable(log.entity(), damaged.revision(), damaged.revision(), "damaged");
                    }
                });
                cursor = page.next();
            } while (!cursor.isEmpty());
        }
        return steps;
    }

    /** Returns the steps that processes have recorded with these lost commands. */
    public List<Step> inJournals(List<LostCommands.Missing> commands) {
        var byProcess = commands.stream()
                .flatMap(command -> command.events().stream())
                .filter(event -> !stepsIn(event).isEmpty())
                .collect(Collectors.groupingBy(Logs.Entry::log, LinkedHashMap::new, Collectors.toList()));
        var steps = new ArrayList<Step>();
        byProcess.forEach((process, events) -> {
            var name = nameIn(old, process).orElse(ByteString.EMPTY);
            var done = endedInJournal(process);
            var ofName = changes.ofProcess(process);
            var changedSignal = changes.firstChangedSignal(process);
            // A process that has erased its events since the fork may have repeated the step before.
            var first = events.get(0).revision();
            var missing = at(current, process, first).isEmpty() && StoreRetries.get(() -> current.head(process)) > first
                    ? Status.UNKNOWN
                    : Status.LOST;
            var byKey = new LinkedHashMap<String, Step>();
            for (var event : events)
                for (var call : stepsIn(event)) {
                    var key = StoredCalls.keyOf(process, name, call);
                    var keyChange = changes.ofRuns(process, key);
                    // Without an input, the step of another run may have taken the key.
                    if (!call.getDigest().isEmpty()) {
                        if (done.contains(key)) keyChange = Change.NONE;
                        else if (event.revision() > changedSignal) keyChange = keyChange.or(Change.SIGNAL);
                    }
                    if (call.hasTask() && call.getTask().getBegun() == 0) byKey.remove(key);
                    else
                        byKey.put(
                                key,
                                new Step(
                                        StoredCalls.originAt(event).event().orElseThrow(),
                                        call.getName(),
                                        key,
                                        StoredCalls.resultOf(call).orElse(null),
                                        done.contains(key) ? Status.REPEATED : missing,
                                        ofName.or(keyChange)));
                }
            steps.addAll(byKey.values());
        });
        return steps;
    }

    /** Returns the keys of the steps that have ended in the current store. */
    private Set<String> endedInJournal(String process) {
        var name = nameIn(current, process).orElse(ByteString.EMPTY);
        return read(current, process, 0, StoreRetries.get(() -> current.head(process))).stream()
                .flatMap(event -> stepsIn(event).stream())
                .filter(Calls::hasOutcome)
                .map(call -> StoredCalls.keyOf(process, name, call))
                .collect(Collectors.toSet());
    }

    /** Returns the actions of operators among the lost commands of processes. */
    public List<LostAction> actionsIn(List<LostCommands.Missing> commands) {
        var byEntity = commands.stream()
                .flatMap(command -> command.events().stream())
                .collect(Collectors.groupingBy(Logs.Entry::log, LinkedHashMap::new, Collectors.toList()));
        var actions = new ArrayList<LostAction>();
        byEntity.forEach((entity, events) -> {
            if (events.stream().allMatch(event -> LostAction.kindOf(event).isEmpty())) return;
            var since = read(
                    current, entity, events.getFirst().revision() - 1, StoreRetries.get(() -> current.head(entity)));
            actions.addAll(LostAction.in(entity, "", events, since));
        });
        return actions;
    }

    private static String consumerOf(String log) {
        return log.substring(
                DataKind.STEPS.prefix().length(),
                log.length() - DataKind.entityOf(log).length() - 1);
    }

    private static Optional<ByteString> nameIn(EventStore store, String process) {
        return at(store, process, 1).map(KeyChanges::nameOf);
    }

    private static List<ProcessCall> stepsIn(Logs.Entry event) {
        var stored = StoredCalls.eventIn(event);
        return Stream.concat(stored.getRecorded().getCallsList().stream(), Stream.of(stored.getAttempted()))
                .filter(call -> call.getKind() == ProcessCall.Kind.STEP)
                .toList();
    }

    /** Returns whether the current store has had this event since before the fork. */
    public boolean isKept(Origin.Event event) {
        return event(current, event).isPresent();
    }

    private List<Step> of(EntityExtent log, LostCommands.Listener listener) {
        var name = log.entity();
        var byEvent = new LinkedHashMap<String, List<Logs.Entry>>();
        var fork = fork(log);
        var lost = read(old, name, fork, log.head());
        for (var entry : lost)
            byEvent.computeIfAbsent(entry.event().getOutcome().getIdempotencyKey(), first -> new ArrayList<>())
                    .add(entry);
        var since = byEvent.isEmpty()
                ? List.<Logs.Entry>of()
                : read(current, name, fork, StoreRetries.get(() -> current.head(name)));
        LostAction.in(DataKind.entityOf(name), consumerOf(name), lost, since).forEach(listener::onAction);
        var steps = new ArrayList<Step>();
        byEvent.forEach((key, entries) -> {
            var results = resultsIn(entries);
            if (!results.isEmpty()) steps.addAll(of(name, key, results, since));
        });
        return steps;
    }

    /**
     * @param key that of the entries: the revision of the event, and perhaps a letter
     * @param ofAllEvents the entries that only the current store has
     */
    private List<Step> of(
            String log, String key, Map<String, Optional<StepResult>> results, List<Logs.Entry> ofAllEvents) {
        var entity = DataKind.entityOf(log);
        var consumer = consumerOf(log);
        var cause = new Origin.Event(consumer, Long.parseLong(key.replaceAll("\\D", "")), entity);
        var lost = event(old, cause);
        if (lost.isPresent() && lost.get().has(ProcessEvent.getDefaultInstance()))
            return ofProcess(cause, results, ofAllEvents);
        var again = changes.inCurrent(cause);
        var oldKey = lost.map(event -> EventKeys.external(consumer, event)).orElse("");
        var keyChange = changes.ofConsumer(cause);
        var done = resultsIn(again.map(event -> entries(log, event.shownRevision() + key.replaceAll("\\d", "")))
                .orElse(List.of()));
        var steps = new ArrayList<Step>();
        results.forEach((step, result) -> steps.add(new Step(
                cause,
                step.substring(NAMED.length()),
                oldKey,
                result.orElse(null),
                done.getOrDefault(step, Optional.empty()).isPresent() ? Status.REPEATED : Status.LOST,
                keyChange)));
        return steps;
    }

    /** In the earlier form, the key of a step is made of the id of its process, so its repetition may follow from any event. An attempt that has failed counts as begun. */
    private List<Step> ofProcess(
            Origin.Event cause, Map<String, Optional<StepResult>> results, List<Logs.Entry> since) {
        var done = resultsIn(since);
        var inJournal = endedInJournal(cause.entity());
        var steps = new ArrayList<Step>();
        results.forEach((step, attempt) -> {
            var name = step.substring(NAMED.length());
            var isRepeated = done.getOrDefault(step, Optional.empty())
                            .flatMap(StoredCalls::resultOf)
                            .isPresent()
                    || inJournal.contains(StoredCalls.keyOf(cause.entity(), name));
            steps.add(new Step(
                    cause,
                    name,
                    StoredCalls.keyOf(cause.entity(), name),
                    attempt.flatMap(StoredCalls::resultOf).orElse(null),
                    isRepeated ? Status.REPEATED : Status.LOST,
                    changes.ofProcess(cause.entity())));
        });
        return steps;
    }

    private static List<Logs.Entry> read(EventStore store, String log, long after, long head) {
        var entries = new ArrayList<Logs.Entry>();
        for (var next = after + 1; next <= head; ) {
            var from = next;
            var page = StoreRetries.get(() -> new StoreAdapter(store).read(log, from, head, PAGE));
            if (page.isEmpty()) break;
            entries.addAll(page);
            next = page.get(page.size() - 1).revision() + 1;
        }
        return entries;
    }

    private List<Logs.Entry> entries(String log, String key) {
        var logs = new StoreAdapter(current);
        return StoreRetries.get(() -> logs.head(log).thenCompose(head -> logs.find(log, key, head)));
    }

    /** Returns the steps that were begun in these entries, each with the result that has ended it. */
    private static Map<String, Optional<StepResult>> resultsIn(List<Logs.Entry> entries) {
        var results = new LinkedHashMap<String, Optional<StepResult>>();
        for (var entry : entries) {
            var planned = entry.payload(PlannedSteps.getDefaultInstance());
            for (var step : planned.getStepsList())
                if (step.getReceiver().equals(OWN_CODE)) results.putIfAbsent(step.getName(), Optional.empty());
            for (var result : planned.getResultsList())
                if (result.getName().startsWith(NAMED))
                    results.put(
                            result.getName(), Optional.of(result).filter(each -> each.hasValue() || each.hasFailure()));
        }
        return results;
    }

    /** Returns the last entry that both logs have, or that one of them has removed. Most logs need one read in each store. */
    private long fork(EntityExtent log) {
        var shared = log.deleted();
        var different = Math.min(log.head(), StoreRetries.get(() -> current.head(log.entity()))) + 1;
        for (var next = different - 1; different - shared > 1; next = (shared + different) >>> 1) {
            var ours = StoreRetries.event(current, log.entity(), next);
            if (ours.isEmpty() || ours.equals(StoreRetries.event(old, log.entity(), next))) shared = next;
            else different = next;
        }
        return shared;
    }

    static Optional<Logs.Entry> event(EventStore store, Origin.Event event) {
        return at(store, event.entity(), new ShownRevision(event.revision()).place())
                .filter(found -> found.shownRevision() == event.revision());
    }

    /** The comparison of commands has reported a damaged event. */
    static Optional<Logs.Entry> at(EventStore store, String entity, long place) {
        try {
            return place == 0
                    ? Optional.empty()
                    : StoreRetries.get(() -> new StoreAdapter(store).read(entity, place, place, 1)).stream()
                            .findFirst();
        } catch (DamagedRecord damaged) {
            return Optional.empty();
        }
    }
}
