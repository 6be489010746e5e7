package dev.parvi.core.schema;

import dev.parvi.core.logs.DataKind;
import dev.parvi.core.schema.SchemaCheck.Problem;
import dev.parvi.entity.EntityType;
import dev.parvi.entity.OwnEvents;
import dev.parvi.entity.util.EntityName;
import dev.parvi.persistence.EventStore;
import dev.parvi.persistence.EventStore.Slices;
import dev.parvi.persistence.StoredEvents;
import dev.parvi.persistence.UnusableStore;
import dev.parvi.protobuf.EventRecord;
import dev.parvi.protobuf.OutcomeRecord;
import dev.parvi.protobuf.schema.SchemaChange;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiPredicate;
import java.util.function.Function;

/** Searches the stored events and outcomes of an entity type for those that a release would misread. */
final class EventScan {

    private static final int PAGE = 1_000;
    /** A search may take hours, so a short failure of the store must not end it. */
    static final Duration TIMEOUT = Duration.ofMinutes(1);

    static final Duration UNLIMITED = Duration.ofNanos(Long.MAX_VALUE);

    private final EventStore store;
    private final EntityType<?, ?> type;
    private final int problemsMax;

    /** @param problemsMax ends the search after so many different problems */
    EventScan(EventStore store, EntityType<?, ?> type, int problemsMax) {
        this.store = store;
        this.type = type;
        this.problemsMax = problemsMax;
    }

    /** Returns the changes that affect an event. Searches all events if necessary. */
    List<Problem> affected(Collection<SchemaChange> changes) {
        return affected(
                List.of(""),
                changes,
                (change, event) ->
                        !OwnEvents.isOwn(event) && change.concerns().test(event.getType(), event.getPayload()));
    }

    /** Returns the changes that affect a checkpoint. Searches all events if necessary. */
    List<Problem> affectedStates(Collection<SchemaChange> changes) {
        return affected(
                List.of(""),
                changes,
                (change, event) -> event.hasCheckpoint()
                        && change.concerns()
                                .test(
                                        event.getCheckpoint().getType(),
                                        event.getCheckpoint().getState()));
    }

    /** Returns the changes that affect an outcome. Searches all events if necessary. */
    List<Problem> affectedOutcomes(
            Collection<SchemaChange> changes, BiPredicate<SchemaChange, OutcomeRecord> concerns) {
        return affected(
                List.of("", DataKind.OUTCOMES.prefix()),
                changes,
                (change, event) -> event.hasOutcome() && concerns.test(change, event.getOutcome()));
    }

    private List<Problem> affected(
            List<String> prefixes, Collection<SchemaChange> changes, BiPredicate<SchemaChange, EventRecord> concerns) {
        var different = changes.stream().map(SchemaChange::toString).distinct().count();
        return search(
                prefixes,
                event -> changes.stream()
                        .filter(change -> concerns.test(change, event))
                        .map(SchemaChange::toString)
                        .toList(),
                (int) Math.min(problemsMax, different),
                UNLIMITED);
    }

    /** Returns what events contain but this release does not declare, as far as it is found in this time. */
    List<Problem> undeclared(Duration timeMax) {
        return search(List.of(""), event -> UndeclaredData.in(type, event), problemsMax, timeMax);
    }

    private List<Problem> search(
            List<String> prefixes, Function<EventRecord, Collection<String>> misread, int max, Duration timeMax) {
        var examples = new LinkedHashMap<String, String>();
        for (var prefix : prefixes) search(prefix + EntityName.prefixOf(type.name()), misread, examples, max, timeMax);
        var problems = new ArrayList<Problem>();
        examples.forEach((what, example) -> problems.add(new Problem(type.name(), what, example)));
        return problems;
    }

    private void search(
            String prefix,
            Function<EventRecord, Collection<String>> misread,
            Map<String, String> examples,
            int max,
            Duration timeMax) {
        var begin = System.nanoTime();
        var progress = new ScanProgress("Comparing the stored events of " + type.name() + " with its messages");
        var cursor = "";
        var isLast = false;
        while (!isLast && examples.size() < max && System.nanoTime() - begin < timeMax.toNanos()) {
            var at = cursor;
            var page = UnusableStore.retryFor(() -> StoreReads.get(store.feed(Slices.ALL, prefix, at, PAGE)), TIMEOUT);
            for (var stored : page.events())
                for (var what : misread.apply(StoredEvents.record(stored)))
                    examples.putIfAbsent(what, stored.entity() + " at revision " + stored.revision());
            progress.add(page.events().size());
            cursor = page.next();
            isLast = page.isLast();
        }
    }
}
