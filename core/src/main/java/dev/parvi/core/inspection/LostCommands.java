package dev.parvi.core.inspection;

import dev.parvi.core.copy.Progress;
import dev.parvi.core.copy.StoreRetries;
import dev.parvi.core.copy.Tally;
import dev.parvi.core.copy.Totals;
import dev.parvi.core.copy.WorkerPool;
import dev.parvi.core.logs.DataKind;
import dev.parvi.core.logs.Logs;
import dev.parvi.entity.Alarms;
import dev.parvi.entity.Origin;
import dev.parvi.persistence.EntityListing.EntityExtent;
import dev.parvi.persistence.EventStore;
import dev.parvi.persistence.StoredRole;
import dev.parvi.protobuf.EventRecord;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * Finds the commands whose events an old store has and its successor lacks, after a forced failover or a restore. Only reads.
 *
 * <p>Most entities have lost nothing, which one read in each store shows. For the others, {@link ForkSearch} finds where the two histories part,
 * {@link CommandCollector} groups the old events from there into commands, and {@link RepetitionSearch} looks for each command in the current store.
 */
public final class LostCommands {
    private static final int PAGE = 500;

    /** The time of an event comes from a node's clock, and is earlier than its acknowledgement. */
    private static final Duration TIME_MARGIN = Duration.ofMinutes(1);

    private final EventStore old;
    private final EventStore current;
    private final String prefix;
    private final Listener listener;
    private final Tally tally;
    private volatile boolean sharesEvents;

    /** @param prefix the start of the wanted ids; empty for all */
    public LostCommands(Pair stores, String prefix, Progress progress, Listener listener) {
        this.old = stores.old;
        this.current = stores.current;
        this.prefix = prefix;
        this.listener = listener;
        this.tally = new Tally(progress, Totals.NONE);
    }

    /** The store that was given up, and the one that has taken its place. */
    public record Pair(EventStore old, EventStore current) {}

    /** Receives the findings from several threads. The commands of one entity arrive in order. */
    public interface Listener {
        void onCommand(Missing command);

        /** Receives a skip that an operator has made in the old store. */
        default void onAction(LostAction action) {}

        /** Receives stored revisions of the old store whose commands may be lost, but cannot be read. */
        void onUnreadable(String entity, long first, long last, String why);
    }

    /** What the current store has instead of a command. */
    public enum Status {
        /** Nothing: the command was not repeated. */
        LOST,
        /** The same request with the same key, a command with the same cause, or another deletion. */
        REPEATED,
        /** Unknown, because events of the current store are purged or damaged. */
        UNKNOWN
    }

    /**
     * A command of the old store.
     *
     * @param events its events; the last one has the outcome
     * @param repetitions maps the shown revision of each repeated event to the stored revision of its repetition in the current store
     * @param origin the sender
     * @param hasOtherRequest whether its repetition has another request
     */
    public record Missing(
            List<Logs.Entry> events,
            Origin origin,
            Status status,
            Map<Long, Long> repetitions,
            boolean hasOtherRequest) {
        public String entity() {
            return events.get(0).log();
        }

        public EventRecord last() {
            return CommandCollector.lastOf(events).event();
        }

        /** Returns the revision of the last event, as clients saw it. */
        public long revision() {
            return CommandCollector.lastOf(events).shownRevision();
        }

        /** Returns false if an event or an alarm has caused the command, because a worker then repeats it. */
        public boolean isFromOutside() {
            return origin().event().isEmpty() && !Alarms.hasStored(last());
        }
    }

    /**
     * The result of a comparison.
     *
     * @param compared the entities and events of the old store
     * @param sharesEvents whether any event is in both stores
     * @param isLater whether the current store has a later generation, as it has after a restore or a forced promotion
     */
    public record Summary(Totals compared, boolean sharesEvents, boolean isLater) {}

    /** Compares all entities of the old store. */
    public Summary run() {
        var before = StoreRetries.get(() -> StoredRole.read(old)).role();
        var after = StoreRetries.get(() -> StoredRole.read(current)).role();
        // If both stores were restored, the store with the later cut counts as the old one, whichever was restored
        // first.
        var isLater = after.getGeneration() > before.getGeneration()
                || after.getRestoredFile() > 0 && before.getRestoredFile() > after.getRestoredFile();
        var keptUntil = (isLater ? after.getLostSinceMillis() : 0) - TIME_MARGIN.toMillis();
        try (var workers = new WorkerPool("parvi-lost")) {
            var cursor = "";
            do {
                var at = cursor;
                var page = StoreRetries.get(() -> old.entities(prefix, at, PAGE));
                var entities = page.entities().stream()
                        .filter(extent -> DataKind.isEntity(extent.entity()))
                        .toList();
                workers.forEach(entities, extent -> {
                    compare(extent, keptUntil);
                    tally.add(new Totals(1, extent.head() - extent.deleted(), 0));
                });
                cursor = page.next();
            } while (!cursor.isEmpty());
        }
        return new Summary(tally.totals(), sharesEvents, isLater);
    }

    private void compare(EntityExtent extent, long keptUntil) {
        var entity = extent.entity();
        if (ForkSearch.isSharedUpTo(old, current, entity, extent.head())) {
            sharesEvents = true;
            return;
        }
        // The head in a listing may include events that were never stored, so it is read again.
        var theirs = StoredHistory.of(old, entity);
        var ours = StoredHistory.of(current, entity);
        var search = new ForkSearch(theirs, ours);
        var found = search.find();
        if (search.hasMetSharedEvent()) sharesEvents = true;

        var fork = found.revision();
        var purged = extent.deleted();
        if (fork < purged) listener.onUnreadable(entity, fork + 1, purged, "purged in the old store");
        // If the current store has purged the event at the fork, earlier commands may be lost too.
        var isPurged = !found.isProven() && fork > 0 && !ours.isDamagedAt(fork) && ours.at(fork) == null;
        var unknownTo = ours.isDamagedAt(fork + 1) ? fork + 1 : fork;

        var collector = new CommandCollector(entity, fork, keptUntil);
        theirs.read(isPurged ? purged + 1 : Math.max(fork, purged) + 1, collector::add, damaged -> {
            collector.end();
            listener.onUnreadable(entity, damaged.revision(), damaged.revision(), "damaged in the old store");
        });
        collector.end();
        new RepetitionSearch(old, ours, fork, unknownTo).report(collector.commands(), listener);
    }
}
