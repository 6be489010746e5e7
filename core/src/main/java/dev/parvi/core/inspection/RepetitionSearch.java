package dev.parvi.core.inspection;

import static dev.parvi.core.inspection.CommandCollector.lastOf;

import dev.parvi.core.copy.StoreRetries;
import dev.parvi.core.inspection.LostCommands.Missing;
import dev.parvi.core.inspection.LostCommands.Status;
import dev.parvi.core.logs.DataKind;
import dev.parvi.core.logs.Logs;
import dev.parvi.core.outcomes.RemovalLog;
import dev.parvi.core.process.StoredCalls;
import dev.parvi.core.store.StoreAdapter;
import dev.parvi.entity.CommandPipeline;
import dev.parvi.entity.EntityCommand;
import dev.parvi.entity.KeySpelling;
import dev.parvi.entity.KeyTimes;
import dev.parvi.entity.Origin;
import dev.parvi.persistence.DamagedRecord;
import dev.parvi.persistence.EventStore;
import dev.parvi.persistence.EventStore.StoredEvent;
import dev.parvi.persistence.StoredEvents;
import dev.parvi.process.journal.ProcessEvents;
import dev.parvi.protobuf.EventRecord;
import dev.parvi.protobuf.OutcomeRecord;
import dev.parvi.protobuf.ProcessEvent;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds out whether the commands that one entity has lost were repeated in the current store. */
final class RepetitionSearch {
    private final EventStore old;
    private final StoredHistory current;
    private final String entity;
    private final long fork;

    /** The current store may have had the events up to this revision. */
    private final long unknownTo;

    /** The events after the fork that have the name or the generated key of a lost event, by that name or key. Stores index neither. */
    private final Map<Object, Logs.Entry> later = new HashMap<>();

    RepetitionSearch(EventStore old, StoredHistory current, long fork, long unknownTo) {
        this.old = old;
        this.current = current;
        this.entity = current.entity();
        this.fork = fork;
        this.unknownTo = unknownTo;
    }

    /** Reports each command with its status, in order. */
    void report(List<List<Logs.Entry>> commands, LostCommands.Listener listener) {
        var wanted = commands.stream()
                .flatMap(List::stream)
                .flatMap(lost -> marksOf(lost.event()))
                .collect(Collectors.toSet());
        BiConsumer<StoredEvent, EventRecord> keep = (stored, event) -> marksOf(event)
                .filter(wanted::contains)
                .forEach(mark -> later.put(mark, new Logs.Entry(entity, stored.revision(), event)));
        if (!wanted.isEmpty()) current.read(fork + 1, keep, damaged -> {});
        commands.forEach(events -> listener.onCommand(compare(events)));
    }

    private static Stream<Object> marksOf(EventRecord event) {
        var key = KeySpelling.unquoted(event.getOutcome().getIdempotencyKey());
        return Stream.concat(
                Stream.of(event.getName()).filter(name -> !name.isEmpty()),
                Stream.of(key).filter(each -> each.startsWith(EntityCommand.GENERATED_KEY_PREFIX)));
    }

    /**
     * Looks for a repetition by the key of the command, and by the names of its events. A consumer repeats a command with another key, because its
     * cause has another revision, but the names stay the same.
     */
    private Missing compare(List<Logs.Entry> events) {
        var last = lastOf(events);
        var repetitions = new HashMap<Long, Long>();
        try {
            var byKey = last.isTombstone()
                    ? Optional.<Logs.Entry>empty()
                    : repetition(last.event().getOutcome());
            for (var event : events) {
                var byName = later.get(event.event().getName());
                if (byName != null) repetitions.put(event.shownRevision(), byName.revision());
                else
                    byKey.filter(found -> found.log().equals(entity))
                            .map(found -> found.revision() - last.revision() + event.revision())
                            .filter(place -> place > fork)
                            .ifPresent(place -> repetitions.put(event.shownRevision(), place));
            }
            var isRepeated = last.isTombstone()
                    ? isDeleted()
                    : byKey.isPresent() || !repetitions.isEmpty() || isStartedAgain(last);
            return new Missing(
                    events,
                    originOf(events),
                    isRepeated ? Status.REPEATED : withoutEvents(events),
                    Map.copyOf(repetitions),
                    byKey.isEmpty()
                            && !repetitions.isEmpty()
                            && hasOtherRequest(last, Collections.max(repetitions.values())));
        } catch (DamagedRecord damaged) {
            return new Missing(events, originOf(events), Status.UNKNOWN, Map.of(), false);
        }
    }

    /** The names of events do not depend on the request of a consumer. Its digest is in the last event of the command, unless it was erased. */
    private boolean hasOtherRequest(Logs.Entry lost, long repetition) {
        var digest = lost.event().getOutcome().getRequestDigest();
        if (digest.isEmpty()) return false;
        for (var stored = current.at(repetition); stored != null; stored = current.at(stored.revision() + 1)) {
            var event = StoredEvents.require(stored);
            var again = event.getOutcome().getRequestDigest();
            if (event.hasOutcome()) return !again.isEmpty() && !again.equals(digest);
        }
        return false;
    }

    /** A process writes its journal without keys. Each such write follows from the event before it. */
    private Origin originOf(List<Logs.Entry> events) {
        var last = lastOf(events);
        if (last.event().hasOutcome()
                || !last.event().getMethod().startsWith(".")
                || !last.has(ProcessEvent.getDefaultInstance()))
            return Origin.of(last.event().getOutcome());
        var place = events.get(0).revision() - 1;
        return StoredCalls.originAt(
                LostSteps.at(old, entity, place).orElse(new Logs.Entry(entity, place, last.event())));
    }

    /**
     * Returns the status of a command for which no repetition was found. Retention may have removed one. If the removal log has the digest of the
     * key, the command was repeated. If the log only covers the time in the key, that is unknown.
     */
    private Status withoutEvents(List<Logs.Entry> lost) {
        var outcome = lastOf(lost).event().getOutcome();
        var key = outcome.getIdempotencyKey();
        var origin = Origin.of(outcome);
        if (!key.isEmpty()
                && origin.event().isEmpty()
                && StoreRetries.get(() -> RemovalLog.covers(new StoreAdapter(current.store()), entity, key, origin)))
            return KeyTimes.inKey(key) == KeyTimes.NONE ? Status.REPEATED : Status.UNKNOWN;
        return lost.get(0).revision() <= unknownTo ? Status.UNKNOWN : Status.LOST;
    }

    /** The id of a process makes its start repeatable, whatever the key is. */
    private boolean isStartedAgain(Logs.Entry lost) {
        var prototype = ProcessEvent.getDefaultInstance();
        var first = lost.revision() == 1 && lost.has(prototype) ? current.at(1) : null;
        if (first == null) return false;
        var ours = new Logs.Entry(entity, 1, StoredEvents.require(first))
                .payload(prototype)
                .getStarted();
        var theirs = lost.payload(prototype).getStarted();
        return ours.hasTime()
                && ours.getPrincipal().equals(theirs.getPrincipal())
                && ProcessEvents.requestOf(ours).equals(ProcessEvents.requestOf(theirs));
    }

    private boolean isDeleted() {
        var last = current.last();
        return last != null && CommandPipeline.isTombstone(StoredEvents.require(last));
    }

    private Optional<Logs.Entry> repetition(OutcomeRecord lost) {
        var key = KeySpelling.unquoted(lost.getIdempotencyKey());
        if (key.isEmpty()) return Optional.empty();
        if (key.startsWith(EntityCommand.GENERATED_KEY_PREFIX))
            return Optional.ofNullable(later.get(key))
                    .filter(found -> repeats(found.event().getOutcome(), lost));
        // The log has the outcomes of consumers' commands that had no events, or whose events were purged.
        return repetitionIn(entity, lost)
                .or(() -> Origin.of(lost).equals(Origin.CLIENT)
                        ? Optional.empty()
                        : repetitionIn(DataKind.OUTCOMES.logOf(entity), lost));
    }

    private Optional<Logs.Entry> repetitionIn(String log, OutcomeRecord lost) {
        return StoreRetries.get(() -> current.store().find(log, lost.getIdempotencyKey())).stream()
                .map(found -> new Logs.Entry(log, found.revision(), StoredEvents.require(found)))
                .filter(found -> repeats(found.event().getOutcome(), lost))
                .findFirst();
    }

    /** Returns whether the later outcome is that of an accepted retry. The digest of a purged entity's outcome is empty. */
    private static boolean repeats(OutcomeRecord later, OutcomeRecord lost) {
        return KeySpelling.isSame(later.getIdempotencyKey(), lost.getIdempotencyKey())
                && Origin.of(lost).finds(later)
                && !later.hasRejection()
                && later.getMethod().equals(lost.getMethod())
                && (later.getRequestDigest().isEmpty()
                        || later.getRequestDigest().equals(lost.getRequestDigest()));
    }
}
