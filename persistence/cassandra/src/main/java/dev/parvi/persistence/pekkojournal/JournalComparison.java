package dev.parvi.persistence.pekkojournal;

import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import dev.parvi.core.copy.RoleChanges;
import dev.parvi.core.copy.StoreRetries;
import dev.parvi.core.memory.InMemoryStore;
import dev.parvi.persistence.DamagedRecord;
import dev.parvi.persistence.EventStore;
import dev.parvi.persistence.StoredEvents;
import dev.parvi.persistence.pekkojournal.JournalMapping.Target;
import dev.parvi.protobuf.JournalRecord;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Compares the latest snapshot of each persistence id with the state that its entity has after the same events. Writes nothing. */
public final class JournalComparison {
    private static final int STATE_LENGTH_MAX = 200;
    private static final int STARTS_MAX = 20;

    private final PekkoJournal journal;
    private final CheckedMapping mapping;
    private final BiConsumer<Verdict, String> onFinding;
    private final Map<Verdict, Long> counts = new EnumMap<>(Verdict.class);
    private final Map<String, Long> leftOut = new HashMap<>();
    private final LongAdder events = new LongAdder();
    private final LongAdder laterEvents = new LongAdder();

    /** The result for one entity. */
    public enum Verdict {
        AGREES,
        /** The states differ, or the entity is refused or incomplete. */
        DIFFERS,
        NOT_COMPARED
    }

    /**
     * @param laterEvents the events after the snapshots that were compared
     * @param leftOut the number of persistence ids that the mapping skips, by their start
     */
    public record Result(
            long agree, long differ, long notCompared, long events, long laterEvents, Map<String, Long> leftOut) {}

    private record Judged(Verdict verdict, String sentence) {}

    /** @param onFinding receives a sentence for each entity that does not agree, from one thread at a time */
    public JournalComparison(PekkoJournal journal, CheckedMapping mapping, BiConsumer<Verdict, String> onFinding) {
        this.journal = journal;
        this.mapping = mapping.with(journal);
        this.onFinding = onFinding;
    }

    /** Compares the states that an import into an empty store would give. */
    public Result trial(Consumer<JournalProgress> onProgress) {
        try (var empty = new InMemoryStore()) {
            walk(onProgress, (history, target) -> {
                var replay = new Replay(history, target, Long.MAX_VALUE);
                var none = new StoredCopy(empty, target.persistenceId(), 0, 0, JournalRecord.getDefaultInstance());
                new MissingEvents(history, mapping, target, none).forEach(ofRow -> ofRow.forEach(replay::add));
                return replay.judge();
            });
        }
        return result();
    }

    /** Compares the states in a store. After the last pass, an entity that lacks events of the journal differs too. */
    public Result with(EventStore store, Consumer<JournalProgress> onProgress) {
        var isFinished = RoleChanges.read(store).role().getJournalPrefixesCount() == 0;
        var visited = new VisitedEntities();
        walk(onProgress, (history, target) -> {
            var copy = StoredCopy.of(store, target, history.persistenceId());
            if (copy.head() > 0) visited.add(target);
            return compare(new MissingEvents(history, mapping, target, copy), isFinished);
        });
        visited.forEachOther(
                store, List.of(mapping.prefix()), () -> onProgress.accept(progress(1)), this::checkUnvisited);
        return result();
    }

    private Judged compare(MissingEvents missing, boolean isFinished) {
        var copy = missing.copy();
        var firstMissing = new AtomicLong(Long.MAX_VALUE);
        missing.forEach(
                ofRow -> firstMissing.accumulateAndGet(ofRow.get(0).getOrigin().getSequenceNr(), Math::min));
        var isBehind = firstMissing.get() < Long.MAX_VALUE;
        if (isBehind && isFinished)
            throw new NotImported(copy.entity() + " lacks number " + firstMissing + " of the journal's "
                    + missing.history().persistenceId());
        if (copy.imported() > 0
                && StoreRetries.event(copy.store(), copy.entity(), 1)
                        .filter(first -> StoredEvents.parse(first).hasOrigin())
                        .isEmpty())
            return new Judged(
                    Verdict.NOT_COMPARED,
                    "the first events of " + copy.entity() + " are removed, or were imported without their numbers");
        var replay = new Replay(missing.history(), missing.target(), isBehind ? copy.reached() : Long.MAX_VALUE);
        for (var stored = copy.after(0); stored.hasNext(); ) replay.add(stored.next());
        var judged = replay.judge();
        return isBehind && judged.verdict() != Verdict.DIFFERS
                ? new Judged(Verdict.NOT_COMPARED, copy.entity() + " needs another pass")
                : judged;
    }

    private void checkUnvisited(String entity, String persistenceId) {
        try {
            var history = journal.history(persistenceId);
            if (mapping.targetOfCopy(entity, persistenceId).isEmpty())
                report(new Judged(
                        Verdict.NOT_COMPARED, "the mapping does not give " + entity + ", which was imported"));
            else if (!history.hasEvents() && history.missingTo() == 0)
                throw new NotImported("the store has " + entity + ", but the journal has nothing of " + persistenceId);
        } catch (NotImported refusal) {
            report(refusal);
        }
    }

    private void walk(Consumer<JournalProgress> onProgress, BiFunction<JournalHistory, Target, Judged> judge) {
        journal.forEach(
                found -> {
                    try {
                        var target = mapping.target(found.key().persistenceId());
                        if (target.isPresent())
                            journal.historyAt(found)
                                    .ifPresent(history -> report(
                                            history.<Judged>read(current -> judge.apply(current, target.get()))));
                        else if (journal.historyAt(found).isPresent())
                            onLeftOut(found.key().persistenceId());
                    } catch (NotImported | DamagedRecord refusal) {
                        if (journal.historyAt(found).isPresent()) report(refusal);
                    }
                },
                share -> onProgress.accept(progress(share)));
    }

    private synchronized void onLeftOut(String persistenceId) {
        var start = persistenceId.replaceFirst("(?s)\\P{L}.*", "");
        leftOut.merge(leftOut.size() < STARTS_MAX || leftOut.containsKey(start) ? start : "", 1L, Long::sum);
    }

    private void report(RuntimeException refusal) {
        report(new Judged(Verdict.DIFFERS, String.valueOf(refusal.getMessage())));
    }

    private synchronized void report(Judged judged) {
        counts.merge(judged.verdict(), 1L, Long::sum);
        if (judged.verdict() != Verdict.AGREES) onFinding.accept(judged.verdict(), judged.sentence());
    }

    private JournalProgress progress(double share) {
        var soFar = result();
        return new JournalProgress(soFar.agree() + soFar.differ() + soFar.notCompared(), soFar.events(), share);
    }

    private synchronized Result result() {
        return new Result(
                counts.getOrDefault(Verdict.AGREES, 0L),
                counts.getOrDefault(Verdict.DIFFERS, 0L),
                counts.getOrDefault(Verdict.NOT_COMPARED, 0L),
                events.sum(),
                laterEvents.sum(),
                new TreeMap<>(leftOut));
    }

    /** Applies the events of one entity, and keeps its state at the snapshot. */
    private final class Replay {
        private final Target target;
        private final JournalHistory history;
        private final ImportedState state;
        private @Nullable JournalSnapshot snapshot;
        private Message atSnapshot;
        private long later;
        private boolean isFromSnapshot;

        Replay(JournalHistory history, Target target, long numberMax) {
            this.target = target;
            this.history = history;
            this.state = new ImportedState(mapping, target, history.persistenceId());
            this.atSnapshot = state.state();
            // A snapshot before deleted events may describe a state that the entity never has.
            this.snapshot = history.snapshots()
                    .newestUpTo(history.persistenceId(), numberMax)
                    .filter(found -> found.sequenceNr() >= history.missingTo())
                    .orElse(null);
        }

        void add(JournalRecord record) {
            state.apply(record);
            events.increment();
            if (snapshot != null && record.getOrigin().getSequenceNr() <= snapshot.sequenceNr()) {
                atSnapshot = state.state();
                isFromSnapshot = record.getOrigin().getIsSnapshot()
                        && record.getOrigin().getSequenceNr() == snapshot.sequenceNr();
            } else if (record.getOrigin().getIsSnapshot()) snapshot = null;
            else later++;
        }

        Judged judge() {
            if (snapshot == null)
                return new Judged(Verdict.NOT_COMPARED, "there is no snapshot for " + target.persistenceId());
            var place = CheckedMapping.placeOf(snapshot);
            var agrees = mapping.agrees(target, snapshot, atSnapshot);
            if (agrees.isEmpty())
                return new Judged(Verdict.NOT_COMPARED, "the mapping has no method agrees for " + place);
            if (agrees.get() && isFromSnapshot && history.hasEventsAfter(snapshot.sequenceNr()))
                return new Judged(
                        Verdict.NOT_COMPARED,
                        target.persistenceId() + " has its state from " + place
                                + ", and no later one checks its events");
            laterEvents.add(later);
            if (agrees.get()) return new Judged(Verdict.AGREES, "");
            var text = TextFormat.printer()
                    .emittingSingleLine(true)
                    .printToString(atSnapshot)
                    .strip();
            return new Judged(
                    Verdict.DIFFERS,
                    target.persistenceId() + " differs from " + place + ", where it has {"
                            + (text.length() > STATE_LENGTH_MAX ? text.substring(0, STATE_LENGTH_MAX) + "…" : text)
                            + "}");
        }
    }
}
