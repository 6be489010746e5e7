package dev.parvi.persistence.pekkojournal;

import com.google.protobuf.Message;
import dev.parvi.persistence.pekkojournal.JournalMapping.Target;
import dev.parvi.protobuf.JournalRecord;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Finds the events that the copy of an entity lacks.
 *
 * <p>Usually these are the events after the sequence number that the copy has reached. If a number has several rows, or the mapping has changed, the
 * whole history is mapped again and must begin with the copy. If the next events are deleted, the oldest snapshot that contains them takes their place.
 */
record MissingEvents(JournalHistory history, CheckedMapping mapping, Target target, StoredCopy copy) {

    /** Passes the events for one row of the journal at a time, in order. Throws {@link NotImported} if the copy cannot be completed. */
    void forEach(Consumer<List<JournalRecord>> onMissing) {
        var survey = history.survey(copy.reached());
        if (!survey.obstacle().isEmpty()) throw history.unreplayable(survey.obstacle());
        var missingTo = history.missingTo();
        var snapshot = missingTo == 0 ? Optional.<JournalSnapshot>empty() : snapshotFor(missingTo);

        var isAtLastRow = copy.reached() <= missingTo
                || missingTo > 0 && copy.last().getOrigin().getIsSnapshot()
                || survey.millis() == copy.last().getTimestamp();
        var isSameCode = copy.last().getOrigin().getCode() == mapping.code() || copy.isServed();
        var isTrusted = survey.isPlain() && isAtLastRow && isSameCode && !copy.lacksNumbers();
        var stored = copy.after(isTrusted ? copy.imported() : 0);
        var after = isTrusted ? Math.max(copy.reached(), missingTo) : passDeleted(stored, missingTo);
        if (copy.reached() < missingTo && snapshot.isPresent()) {
            var event = mapping.snapshot(target, snapshot.get());
            stateAfter(event);
            onMissing.accept(List.of(event));
            after = snapshot.get().sequenceNr();
        }

        history.events(after, event -> {
            var mapped = mapping.events(target, event);
            if (stored.hasNext()) {
                for (var record : mapped)
                    if (!stored.hasNext() || !isSame(stored.next(), record))
                        throw changed(stored.revision(), event.sequenceNr());
            } else if (!mapped.isEmpty()) onMissing.accept(mapped);
        });
        if (stored.hasNext())
            throw new NotImported(copy.entity() + " is in the store up to revision " + copy.imported()
                    + ", but the journal's " + history.persistenceId() + " gives only " + stored.revision()
                    + " events: it has changed since the import");
    }

    /** Without a snapshot, the application itself applies the remaining events to an empty state. */
    private Optional<JournalSnapshot> snapshotFor(long missingTo) {
        var lack = "the journal's " + history.persistenceId() + " lacks its events up to number " + missingTo;
        if (copy.lacksNumbers())
            throw new NotImported(
                    lack + ", and an earlier release has imported " + copy.entity() + ": use an empty store");
        var found = history.snapshots().oldestFrom(history.persistenceId(), missingTo);
        if (found.isPresent()) return found;
        var hasTable = history.snapshots().name().isPresent();
        var beginsEmpty = mapping.beginsEmpty(target, history.persistenceId());
        if (history.snapshots().newestUpTo(history.persistenceId(), missingTo).isPresent())
            throw new NotImported(lack + ", and its snapshot is older: let the application take another one");
        if (!beginsEmpty)
            throw new NotImported(lack
                    + (hasTable
                            ? ", and has no snapshot of them: implement beginsEmpty if that is intended"
                            : ": set parvi.pekko-journal.snapshot-table"));
        if (copy.imported() > 0 && copy.after(0).peek().getOrigin().getSequenceNr() <= missingTo)
            throw new NotImported(lack + " and has no snapshot, but " + copy.entity() + " already has some of them");
        return found;
    }

    /** Passes the stored events that cannot be mapped again, and returns the number after which the others begin. */
    private long passDeleted(StoredCopy.Pages stored, long missingTo) {
        var after = missingTo;
        while (missingTo > 0 && stored.hasNext()) {
            var origin = stored.peek().getOrigin();
            // An earlier release has stored no numbers. Its events are as many as their numbers, unless some were
            // discarded.
            var number = Math.max(origin.getSequenceNr(), stored.peek().hasOrigin() ? 0 : stored.revision() + 1);
            if (!origin.getIsSnapshot() && number > missingTo) break;
            var record = stored.next();
            after = Math.max(after, number);
            if (origin.getIsSnapshot()) requireSameState(record, stored.revision());
        }
        return after;
    }

    private void requireSameState(JournalRecord record, long revision) {
        var number = record.getOrigin().getSequenceNr();
        var snapshot = history.snapshots()
                .oldestFrom(history.persistenceId(), number)
                .filter(found -> found.sequenceNr() == number);
        if (snapshot.isPresent() && !stateAfter(record).equals(stateAfter(mapping.snapshot(target, snapshot.get()))))
            throw changed(revision, number);
    }

    private Message stateAfter(JournalRecord snapshot) {
        return new ImportedState(mapping, target, history.persistenceId()).afterOnly(snapshot);
    }

    private static boolean isSame(JournalRecord stored, JournalRecord mapped) {
        return stored.getEvent().getPayload().equals(mapped.getEvent().getPayload())
                && stored.getTimestamp() == mapped.getTimestamp();
    }

    private NotImported changed(long revision, long number) {
        return new NotImported(copy.entity() + " has another event at revision " + revision + " than number " + number
                + " of the journal's " + history.persistenceId()
                + ": the journal or the mapping has changed since it was imported");
    }
}
