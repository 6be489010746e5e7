package dev.parvi.persistence.pekkojournal;

import dev.parvi.persistence.pekkojournal.JournalTables.PartitionKey;
import dev.parvi.protobuf.JournalRange.Table;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/** What the journal has of one persistence id. The application may add and delete events while it is read. */
final class JournalHistory {
    private static final int ATTEMPTS_MAX = 10;

    private final JournalTables tables;
    private final PekkoJournalSettings settings;
    private final PartitionKey highest;
    private final long deletedTo;

    /** The lowest number that is not deleted, and its partition. The number is 0 if no event is left. */
    private long first;

    private long lowest;
    private String hole = "";

    /**
     * What a replay finds.
     *
     * @param obstacle why it does not reach the last event; empty if it does
     * @param isPlain whether each number has exactly one row. No row can then have replaced another
     * @param millis the time of the event that was asked for, or 0 if it is not delivered
     */
    record Survey(String obstacle, boolean isPlain, long millis) {}

    private JournalHistory(JournalTables tables, PekkoJournalSettings settings, PartitionKey highest, long deletedTo) {
        this.tables = tables;
        this.settings = settings;
        this.highest = highest;
        this.deletedTo = deletedTo;
        this.lowest = highest.number() + 1;
        for (var partition = highest.number(); partition >= 0 && first != deletedTo + 1; partition--) {
            var number = tables.firstAfter(highest.at(partition), deletedTo);
            if (number == 0) continue;
            if (first > 0 && partition < lowest - 1)
                hole = "partition " + (partition + 1) + " is empty, but later ones are not";
            first = number;
            lowest = partition;
        }
    }

    /** Finds the events as the plugin does, which looks past one empty partition. */
    static JournalHistory of(JournalTables tables, PekkoJournalSettings settings, String persistenceId) {
        var deletedTo = tables.deletedTo(persistenceId);
        var highest = new PartitionKey(persistenceId, deletedTo / settings.partitionSize());
        for (var next = highest.number() + 1; next <= highest.number() + 2; next++)
            if (tables.hasRows(highest.at(next))) highest = highest.at(next);
        return new JournalHistory(tables, settings, highest, deletedTo);
    }

    /**
     * Returns the history if this partition represents it, so that a walk of all tables finds it once. That is its highest partition with events, or
     * else its mark of deletion, or else its snapshots.
     */
    static Optional<JournalHistory> at(JournalTables tables, PekkoJournalSettings settings, JournalScan.Found found) {
        var key = found.key();
        // The application may have deleted the last event, or added one, since the scan.
        if (tables.hasMarksAmongEvents() && found.table() != Table.SNAPSHOTS)
            return Optional.of(of(tables, settings, key.persistenceId()))
                    .filter(history -> history.hasEvents() || history.deletedTo > 0);
        if (found.table() != Table.MESSAGES)
            return Optional.of(of(tables, settings, key.persistenceId()))
                    .filter(history ->
                            !history.hasEvents() && (history.deletedTo > 0) == (found.table() == Table.METADATA));
        if (tables.hasRows(key.at(key.number() + 1))) return Optional.empty();
        return Optional.of(new JournalHistory(tables, settings, key, tables.deletedTo(key.persistenceId())))
                .filter(JournalHistory::hasEvents);
    }

    String persistenceId() {
        return highest.persistenceId();
    }

    boolean hasEvents() {
        return first > 0;
    }

    /** Returns whether the application has stored rows after this number, or deleted some, since the history was found. */
    boolean hasGrownBeyond(long sequenceNr) {
        var now = of(tables, settings, persistenceId());
        return now.deletedTo != deletedTo || tables.firstAfter(now.highest, sequenceNr) > 0;
    }

    boolean isInOnePartition() {
        return lowest == highest.number();
    }

    /** Returns the last number of the missing beginning, or 0. Events can be gone without a mark, as after a time to live. */
    long missingTo() {
        if (hasEvents()) return first - 1;
        return Math.max(
                deletedTo,
                snapshots()
                        .newestUpTo(persistenceId(), Long.MAX_VALUE)
                        .map(JournalSnapshot::sequenceNr)
                        .orElse(0L));
    }

    /** Returns the newest snapshot. One before deleted events does not count, because it may describe a state that the entity never has. */
    Optional<JournalSnapshot> latestSnapshot() {
        return snapshots()
                .newestUpTo(persistenceId(), Long.MAX_VALUE)
                .filter(found -> found.sequenceNr() >= missingTo());
    }

    SnapshotTable snapshots() {
        return tables.snapshots();
    }

    /** Runs the work, and repeats it on the current history if it was refused while the application deleted events. */
    <T> T read(Function<JournalHistory, T> work) {
        var history = this;
        for (var attempt = 1; ; attempt++) {
            try {
                return work.apply(history);
            } catch (NotImported refusal) {
                if (attempt == ATTEMPTS_MAX || !history.hasLostEvents()) throw refusal;
                history = of(tables, settings, persistenceId());
            }
        }
    }

    /** The plugin moves its mark before it deletes rows. */
    private boolean hasLostEvents() {
        return tables.deletedTo(persistenceId()) != deletedTo;
    }

    /** Reads all rows without their payloads. */
    Survey survey(long sequenceNr) {
        var surveyor = new Surveyor(sequenceNr);
        if (hasEvents()) replay(first - 1, false, surveyor);
        // After a deletion, the first partition is computed from the configured size. A wrong size would skip events.
        if (deletedTo > 0 && surveyor.last > 0 && (surveyor.last - 1) / settings.partitionSize() != highest.number())
            throw new NotImported("number " + surveyor.last + " of the journal's " + persistenceId()
                    + " is in partition " + highest.number()
                    + ": set parvi.pekko-journal.target-partition-size as the application does");
        return new Survey(surveyor.obstacle, surveyor.isPlain, surveyor.millis);
    }

    /** Passes the events after this number that a replay delivers. Throws {@link NotImported} where the replay would fail. */
    void events(long after, Consumer<JournalEvent> onEvent) {
        replay(after, true, new PluginReplay.Sink() {
            @Override
            public void onRow(JournalEvent event, Fate fate) {
                if (fate == Fate.KEPT) onEvent.accept(event);
                else if (fate == Fate.NOT_REACHED) throw unreplayable(failure(event));
            }

            @Override
            public void onGap(long from, long to) {
                if (settings.gapFree() || hasLostEvents()) throw unreplayable(missing(from, to));
            }
        });
    }

    NotImported unreplayable(String obstacle) {
        return new NotImported("the journal's " + persistenceId() + " cannot be replayed: " + obstacle
                + "; skip it in the mapping, or repair the journal");
    }

    private void replay(long after, boolean withPayload, PluginReplay.Sink sink) {
        var replay = new PluginReplay(after, settings, sink);
        for (var partition = lowest; partition <= highest.number(); partition++) {
            replay.onPartition();
            tables.read(highest.at(partition), after, withPayload, replay::onRow);
        }
        replay.end();
    }

    private static String failure(JournalEvent event) {
        return "the replay filter fails at number " + event.sequenceNr();
    }

    private static String missing(long from, long to) {
        return from == to ? "number " + from + " is missing" : "numbers " + from + " to " + to + " are missing";
    }

    private final class Surveyor implements PluginReplay.Sink {
        private final long wanted;
        private String obstacle = hole;
        private boolean isPlain = true;

        private long millis;
        private long last;

        Surveyor(long wanted) {
            this.wanted = wanted;
        }

        @Override
        public void onRow(JournalEvent event, Fate fate) {
            if (fate == Fate.NOT_REACHED && obstacle.isEmpty()) obstacle = failure(event);
            if (fate != Fate.KEPT || event.sequenceNr() <= last) isPlain = false;
            if (fate == Fate.KEPT && event.sequenceNr() == wanted)
                millis = event.time().toEpochMilli();
            last = Math.max(last, event.sequenceNr());
        }

        @Override
        public void onGap(long from, long to) {
            isPlain = false;
            if (settings.gapFree() && obstacle.isEmpty()) obstacle = missing(from, to);
        }
    }
}
