package dev.parvi.core.inspection;

import dev.parvi.core.copy.Progress;
import dev.parvi.core.copy.StoreRetries;
import dev.parvi.core.copy.Tally;
import dev.parvi.core.copy.Totals;
import dev.parvi.core.copy.WorkerPool;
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
import dev.parvi.entity.OutcomeRecords;
import dev.parvi.entity.OwnEvents;
import dev.parvi.persistence.DamagedRecord;
import dev.parvi.persistence.EntityListing.EntityExtent;
import dev.parvi.persistence.EventStore;
import dev.parvi.persistence.EventStore.StoredEvent;
import dev.parvi.persistence.StoredEvents;
import dev.parvi.persistence.StoredRole;
import dev.parvi.process.journal.ProcessEvents;
import dev.parvi.protobuf.EventRecord;
import dev.parvi.protobuf.OutcomeRecord;
import dev.parvi.protobuf.ProcessEvent;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the commands whose events an old store has and its successor lacks, after a forced failover or a restore. Only reads.
 *
 * <p>The two histories of an entity are the same up to one revision, the <i>fork</i>. An event is identified by its revision, writer and record, and
 * a writer continues one history only, so all events before a shared one are shared too. Most entities therefore need one read in each store, and the
 * others a binary search.
 */
public final class LostCommands {
    private static final int PAGE = 500;
    private static final int PAGE_EVENTS = 100;

    /** The time of an event is that of a node's clock, and is earlier than the acknowledgement. */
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

    /** Receives the findings from several threads, those of one entity in order. */
    public interface Listener {
        void onCommand(Missing command);

        /** Receives stored revisions of the old store whose commands may be lost, but cannot be read. */
        void onUnreadable(String entity, long first, long last, String why);
    }

    /** What the current store has instead of a command. */
    public enum Status {
        /** Nothing. */
        LOST,
        /** The same request with the same key or cause, or another deletion. */
        REPEATED,
        /** That cannot be decided, because its events are purged or damaged. */
        UNKNOWN
    }

    /**
     * A command of the old store.
     *
     * @param events its events; the last one has the outcome
     * @param repetitions by the revision of each event, the place of the one that repeats it in the current store
     * @param origin the sender
     */
    public record Missing(List<Logs.Entry> events, Origin origin, Status status, Map<Long, Long> repetitions) {
        public String entity() {
            return events.get(0).log();
        }

        public EventRecord last() {
            return lastOf(events).event();
        }

        /** Returns that of its last event, as clients saw it. */
        public long revision() {
            return lastOf(events).shownRevision();
        }

        /** Returns false if it follows from an event, so that its consumer repeats it. */
        public boolean isFromOutside() {
            return origin().event().isEmpty();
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
        // A restore of a later cut stands for the old store, whenever it was made.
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
                    new Comparison(extent, keptUntil).run();
                    tally.add(new Totals(1, extent.head() - extent.deleted(), 0));
                });
                cursor = page.next();
            } while (!cursor.isEmpty());
        }
        return new Summary(tally.totals(), sharesEvents, isLater);
    }

    private static Logs.Entry lastOf(List<Logs.Entry> events) {
        return events.get(events.size() - 1);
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

    /** Compares the two histories of one entity. */
    private final class Comparison {
        private final String entity;
        private final long purged;

        /** Commands before this time are in the current store. */
        private final long keptUntil;

        private long head;
        private long currentHead;
        private long fork;

        /** The current store may have had the events up to this revision. */
        private long unknownTo;

        private final List<List<Logs.Entry>> commands = new ArrayList<>();

        /** The events of a command whose last event has not been read. */
        private final List<Logs.Entry> open = new ArrayList<>();

        private String openWriter = "";

        /** The later events of the current store that have the name or the generated key of a lost one. Stores index neither. */
        private final Map<Object, Logs.Entry> later = new HashMap<>();

        Comparison(EntityExtent extent, long keptUntil) {
            this.entity = extent.entity();
            this.purged = extent.deleted();
            this.head = extent.head();
            this.keptUntil = keptUntil;
        }

        void run() {
            if (hasSame(head)) return;
            // The head in a listing may include events that were never stored.
            head = StoreRetries.get(() -> old.head(entity));
            currentHead = StoreRetries.get(() -> current.head(entity));
            var isDeletedAgain = isDeletedAgain();
            fork = isDeletedAgain ? currentHead - 1 : findFork();
            if (fork < purged) listener.onUnreadable(entity, fork + 1, purged, "purged in the old store");
            var isPurged = !isDeletedAgain && fork > 0 && !isDamagedInCurrent(fork) && at(current, fork) == null;
            unknownTo = isDamagedInCurrent(fork + 1) ? fork + 1 : fork;
            read(old, isPurged ? purged + 1 : Math.max(fork, purged) + 1, head, this::add, damaged -> {
                end();
                listener.onUnreadable(entity, damaged.revision(), damaged.revision(), "damaged in the old store");
            });
            end();
            readLater();
            commands.forEach(events -> listener.onCommand(compare(events)));
        }

        /** A restore by release 9e712a5 has appended a copy of a later tombstone right after the restored events, so their purge leaves no doubt about them. */
        private boolean isDeletedAgain() {
            try {
                var ours = currentHead == 0 ? null : at(current, currentHead);
                var theirs = at(old, head);
                if (ours == null || theirs == null) return false;
                var copy = StoredEvents.record(ours);
                var original = StoredEvents.record(theirs);
                return CommandPipeline.isTombstone(copy)
                        && copy.getGeneration() > original.getGeneration()
                        && isOneCommand(copy, original);
            } catch (DamagedRecord damaged) {
                return false;
            }
        }

        private long findFork() {
            var shared = 0L;
            var different = Math.min(head, currentHead) + 1;
            while (different - shared > 1) {
                var middle = (shared + different) >>> 1;
                if (mayBeShared(middle, different)) shared = middle;
                else different = middle;
            }
            return shared;
        }

        /** A damaged event is shared if the next readable one is. */
        private boolean mayBeShared(long from, long different) {
            for (var revision = from; revision < different; revision++) {
                try {
                    var ours = at(current, revision);
                    if (ours == null) return true;
                    var theirs = at(old, revision);
                    return theirs == null ? precedesDeletion(StoredEvents.record(ours)) : isSame(theirs, ours);
                } catch (DamagedRecord damaged) {
                    continue;
                }
            }
            return false;
        }

        /** Returns whether an event of the current store may be a copy of one that the old store has purged. */
        private boolean precedesDeletion(EventRecord event) {
            var last = at(old, head);
            if (last == null) return true;
            var tombstone = StoredEvents.record(last);
            return event.getGeneration() <= tombstone.getGeneration()
                    && event.getTimeMillis() <= tombstone.getTimeMillis();
        }

        private boolean hasSame(long revision) {
            try {
                var theirs = at(old, revision);
                return theirs != null && isSame(theirs, at(current, revision));
            } catch (DamagedRecord damaged) {
                return false;
            }
        }

        private boolean isSame(StoredEvent theirs, @Nullable StoredEvent ours) {
            if (!theirs.equals(ours)) return false;
            sharesEvents = true;
            return true;
        }

        /** The events of a command have the same metadata. Only the last one has an outcome, and only if the command had a key. */
        private void add(StoredEvent stored, EventRecord event) {
            if (!open.isEmpty()
                    && !(openWriter.equals(stored.writer())
                            && isOneCommand(lastOf(open).event(), event))) end();
            openWriter = stored.writer();
            open.add(new Logs.Entry(entity, stored.revision(), event));
            if (event.hasOutcome()) end();
        }

        private static boolean isOneCommand(EventRecord one, EventRecord next) {
            return one.getTimeMillis() == next.getTimeMillis()
                    && one.getMethod().equals(next.getMethod())
                    && (one.getPrincipal().equals(next.getPrincipal()) || OutcomeRecords.lacksPrincipal(next))
                    && one.getTrace().equals(next.getTrace());
        }

        private void end() {
            if (open.isEmpty()) return;
            var last = lastOf(open);
            var isKept = last.revision() <= fork && last.event().getTimeMillis() < keptUntil;
            // The current store repeats checkpoints and expiries by itself.
            if (!isKept && (!OwnEvents.isOwn(last.event()) || last.isTombstone())) commands.add(List.copyOf(open));
            open.clear();
        }

        private void readLater() {
            var wanted = commands.stream()
                    .flatMap(List::stream)
                    .flatMap(lost -> marksOf(lost.event()))
                    .collect(Collectors.toSet());
            EventHandler keep = (stored, event) -> marksOf(event)
                    .filter(wanted::contains)
                    .forEach(mark -> later.put(mark, new Logs.Entry(entity, stored.revision(), event)));
            if (!wanted.isEmpty()) read(current, fork + 1, currentHead, keep, damaged -> {});
        }

        private static Stream<Object> marksOf(EventRecord event) {
            var key = KeySpelling.unquoted(event.getOutcome().getIdempotencyKey());
            return Stream.concat(
                    Stream.of(event.getName()).filter(name -> !name.isEmpty()),
                    Stream.of(key).filter(each -> each.startsWith(EntityCommand.GENERATED_KEY_PREFIX)));
        }

        /** The repeated command of a consumer has another key, because its cause has another revision. Its events have the same names. */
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
                        Map.copyOf(repetitions));
            } catch (DamagedRecord damaged) {
                return new Missing(events, originOf(events), Status.UNKNOWN, Map.of());
            }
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

        /** Retention may have removed a repetition. The digest of a key proves that, and the time of a key only allows it. */
        private Status withoutEvents(List<Logs.Entry> lost) {
            var outcome = lastOf(lost).event().getOutcome();
            var key = outcome.getIdempotencyKey();
            var origin = Origin.of(outcome);
            if (!key.isEmpty()
                    && origin.event().isEmpty()
                    && StoreRetries.get(() -> RemovalLog.covers(new StoreAdapter(current), entity, key, origin)))
                return KeyTimes.inKey(key) == KeyTimes.NONE ? Status.REPEATED : Status.UNKNOWN;
            return lost.get(0).revision() <= unknownTo ? Status.UNKNOWN : Status.LOST;
        }

        /** The id of a process makes its start repeatable, whatever the key is. */
        private boolean isStartedAgain(Logs.Entry lost) {
            var prototype = ProcessEvent.getDefaultInstance();
            var first = lost.revision() == 1 && lost.has(prototype) ? at(current, 1) : null;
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
            var last = currentHead == 0 ? null : at(current, currentHead);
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
            return StoreRetries.get(() -> current.find(log, lost.getIdempotencyKey())).stream()
                    .map(found -> new Logs.Entry(log, found.revision(), StoredEvents.require(found)))
                    .filter(found -> repeats(found.event().getOutcome(), lost))
                    .findFirst();
        }

        private boolean isDamagedInCurrent(long revision) {
            try {
                at(current, revision);
                return false;
            } catch (DamagedRecord damaged) {
                return true;
            }
        }

        /** Returns null if the event is purged, or beyond the head. */
        private @Nullable StoredEvent at(EventStore store, long revision) {
            var found = new ArrayList<StoredEvent>(1);
            replay(store, revision, revision, found);
            return found.isEmpty() ? null : found.get(0);
        }

        /** Calls the handlers on this thread, because they wait for the stores. */
        private void read(
                EventStore store, long from, long to, EventHandler onEvent, Consumer<DamagedRecord> onDamage) {
            for (var next = from; next <= to; ) {
                var page = new ArrayList<StoredEvent>();
                DamagedRecord damage = null;
                try {
                    replay(store, next, to, page);
                    if (page.isEmpty()) return;
                } catch (DamagedRecord damaged) {
                    damage = damaged;
                }
                for (var stored : page) {
                    try {
                        onEvent.on(stored, StoredEvents.require(stored));
                    } catch (DamagedRecord unreadable) {
                        onDamage.accept(unreadable);
                    }
                }
                if (damage != null) onDamage.accept(damage);
                next = 1
                        + (damage != null
                                ? damage.revision()
                                : page.get(page.size() - 1).revision());
            }
        }

        /** The page has the events before a damaged one, too. */
        private void replay(EventStore store, long from, long to, List<StoredEvent> page) {
            StoreRetries.get(() -> {
                page.clear();
                return store.replay(entity, from, to, PAGE_EVENTS, page::add);
            });
        }
    }

    private interface EventHandler {
        void on(StoredEvent stored, EventRecord event);
    }
}
