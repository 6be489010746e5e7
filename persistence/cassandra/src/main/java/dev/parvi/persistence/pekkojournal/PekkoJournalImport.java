package dev.parvi.persistence.pekkojournal;

import dev.parvi.persistence.EventStore;
import dev.parvi.persistence.UnusableStore;
import java.time.Duration;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Stores the events that a replay by the plugin delivers in an event store, as events of Parvi. Appends are fenced: an entity must be new
 * in the store, or all its events must be from this import. An interrupted import can therefore be repeated.
 *
 * <p>During the import, neither the journal's application nor a node of Parvi may write to these entities.
 */
public final class PekkoJournalImport {
    private final PekkoJournal journal;
    private final EventStore store;
    private final JournalMapping mapping;
    private final long startNanos = System.nanoTime();
    private final LongAdder entities = new LongAdder();
    private final LongAdder leftOut = new LongAdder();
    private final LongAdder stored = new LongAdder();
    private final LongAdder wereThere = new LongAdder();
    private final LongAdder refused = new LongAdder();

    private PekkoJournalImport(PekkoJournal journal, EventStore store, JournalMapping mapping) {
        this.journal = journal;
        this.store = store;
        this.mapping = mapping;
    }

    /** Creates an import for a single {@link #run}. */
    public static PekkoJournalImport of(PekkoJournal journal, EventStore store, JournalMapping mapping) {
        return new PekkoJournalImport(journal, store, mapping);
    }

    /**
     * Imports every persistence id that the mapping accepts. An entity that cannot be imported is reported, and the import continues.
     * Throws {@link UnusableStore} if the journal or the store is unavailable for too long.
     *
     * @param onRefusal receives refused entities from one thread at a time
     * @param onProgress called about once a second
     */
    public Result run(Consumer<Refusal> onRefusal, Consumer<JournalProgress> onProgress) {
        journal.forEach(
                replay -> take(replay, onRefusal),
                () -> onProgress.accept(new JournalProgress(entities.sum(), stored.sum() + wereThere.sum(), took())));
        return new Result(entities.sum(), leftOut.sum(), stored.sum(), wereThere.sum(), refused.sum(), took());
    }

    /**
     * The totals of an import.
     *
     * @param entities entities that are complete in the store
     * @param leftOut persistence ids that the mapping skips
     * @param stored events that this run stored
     * @param wereThere events that an earlier run had stored
     * @param refused entities that could not be imported, or only in part
     */
    public record Result(long entities, long leftOut, long stored, long wereThere, long refused, Duration took) {}

    /** An entity that was not imported, or only in part, with the reason in a sentence that names it. */
    public record Refusal(String persistenceId, String sentence) {}

    private void take(PekkoJournal.Replay replay, Consumer<Refusal> onRefusal) {
        var persistenceId = replay.persistenceId();
        try {
            var target = mapped(persistenceId, () -> mapping.entity(persistenceId));
            if (target.isEmpty()) {
                leftOut.increment();
                return;
            }
            var writer = new EntityImport(store, persistenceId, target.get(), mapping);
            writer.begin();
            replay.obstacle().ifPresent(why -> {
                throw new EntityImport.NotImported("the journal's " + persistenceId + " cannot be replayed: " + why
                        + "; skip it in the mapping, or repair the journal");
            });
            try {
                replay.events(writer::onEvent);
                writer.end();
                entities.increment();
            } finally {
                stored.add(writer.stored());
                wereThere.add(writer.found());
            }
        } catch (EntityImport.NotImported refusal) {
            refused.increment();
            synchronized (this) {
                onRefusal.accept(new Refusal(persistenceId, String.valueOf(refusal.getMessage())));
            }
        }
    }

    private static <T> T mapped(String persistenceId, Supplier<T> work) {
        try {
            return work.get();
        } catch (RuntimeException thrown) {
            throw new EntityImport.NotImported("the mapping failed at " + persistenceId + ": " + thrown);
        }
    }

    private Duration took() {
        return Duration.ofNanos(System.nanoTime() - startNanos);
    }
}
