package dev.parvi.core.backup;

import com.google.protobuf.Message;
import dev.parvi.core.copy.ImportedEntity;
import dev.parvi.core.copy.RoleChanges;
import dev.parvi.core.copy.StoreRetries;
import dev.parvi.core.copy.TransferFailure;
import dev.parvi.core.logs.Logs;
import dev.parvi.entity.CommandPipeline;
import dev.parvi.entity.Entity;
import dev.parvi.entity.KeySpelling;
import dev.parvi.entity.Origin;
import dev.parvi.entity.OutcomeRecords;
import dev.parvi.entity.OwnEvents;
import dev.parvi.entity.util.EntityName;
import dev.parvi.persistence.EventStore;
import dev.parvi.persistence.EventStore.StoredEvent;
import dev.parvi.persistence.StoredEvents;
import dev.parvi.protobuf.EventRecord;
import dev.parvi.protobuf.ExportBlock;
import dev.parvi.protobuf.ExportedEvents;
import dev.parvi.protobuf.ProcessEvent;
import dev.parvi.protobuf.StoreRole;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the deletions and erasures that a backup has after the cut of a restore, and that the restored store lacks. Only reads.
 *
 * <p>A restore must not copy them, because they were decided on later states. Expiries are left out: they happen again by themselves.
 */
public final class LaterDeletions {
    private static final int PAGE = 1_000;
    private final EventStore store;
    private final BackupFiles files;
    private final StoreRole role;
    private final Set<String> unread = new LinkedHashSet<>();

    LaterDeletions(EventStore store, BackupFiles files, StoreRole role) {
        this.store = store;
        this.files = files;
        this.role = role;
    }

    /** Throws {@link TransferFailure} unless the store was restored from this backup. */
    public static LaterDeletions of(EventStore store, BackupPlace place) {
        var known = RoleChanges.read(store);
        var files = new BackupFiles(place);
        var backup = files.continuable(files.requireRange()).getStoreId();
        if (!known.isPrimary()
                || known.role().getRestoredFile() == 0
                || !RoleChanges.familyOf(backup)
                        .equals(RoleChanges.familyOf(known.role().getId())))
            throw new TransferFailure("The store is not the result of parvi restore from the backup in " + place);
        return new LaterDeletions(store, files, known.role());
    }

    /**
     * A deletion or an erasure.
     *
     * @param event the tombstone, or the last event of the erasing command
     * @param before the state on which it was decided; null if that is not known
     * @param principal that of the command; empty if the erased data does not reveal it
     * @param senders the entities whose events have led to commands for this one since the cut
     */
    public record Deletion(Logs.Entry event, @Nullable Message before, String principal, Set<String> senders) {}

    /** Returns the id of the restored store. */
    public String storeId() {
        return role.getId();
    }

    /** Returns a sentence for each file that could not be read so far, and may have further deletions. */
    public List<String> unread() {
        return List.copyOf(unread);
    }

    /** Returns their events by entity, oldest first. An entity without events in the store has nothing to delete, and is left out. */
    SortedMap<String, List<Logs.Entry>> events() {
        var found = new TreeMap<String, Map<Long, Logs.Entry>>();
        forEachRun((writer, run) -> {
            if (!ImportedEntity.endsWithTombstone(run)
                    && ImportedEntity.lastOf(run).getForgotten() < run.getFirst()) return;
            for (var event : entriesOf(run))
                if (isDeletion(event))
                    found.computeIfAbsent(run.getEntity(), first -> new LinkedHashMap<>())
                            .putIfAbsent(event.shownRevision(), event);
        });
        var lacking = new TreeMap<String, List<Logs.Entry>>();
        found.forEach((entity, events) -> lacking.put(entity, lacking(entity, List.copyOf(events.values()))));
        lacking.values().removeIf(List::isEmpty);
        return lacking;
    }

    /**
     * Returns them by entity, oldest first.
     *
     * @param types returns the code for the name of a type, or null
     */
    public SortedMap<String, List<Deletion>> withStates(Function<String, @Nullable Entity<?, ?>> types) {
        var events = events();
        var replays = new HashMap<String, Replay>();
        if (!events.isEmpty())
            forEachRun((writer, run) -> {
                var code = events.containsKey(run.getEntity())
                        ? types.apply(EntityName.parse(run.getEntity()).type())
                        : null;
                if (code != null)
                    replays.computeIfAbsent(run.getEntity(), entity -> new Replay(code, entity))
                            .add(writer, entriesOf(run));
            });
        var all = new TreeMap<String, List<Deletion>>();
        events.forEach((entity, ofEntity) -> {
            var replay = replays.get(entity);
            all.put(
                    entity,
                    ofEntity.stream()
                            .map(event -> replay == null
                                    ? new Deletion(event, null, event.event().getPrincipal(), Set.of())
                                    : new Deletion(
                                            event,
                                            replay.before.get(event.shownRevision()),
                                            replay.principalOf(event.event()),
                                            replay.senders))
                            .toList());
        });
        return all;
    }

    /** An expiry and the erasure with which a process drops its copies recur by themselves. */
    private static boolean isDeletion(Logs.Entry event) {
        return event.isTombstone()
                || OwnEvents.forgets(event.event(), event.revision())
                        && !OwnEvents.isExpiry(event.event())
                        && !event.has(ProcessEvent.getDefaultInstance());
    }

    /** An erasure since the restore that repeats none of these has removed the restored data as well. */
    private List<Logs.Entry> lacking(String entity, List<Logs.Entry> later) {
        var last = stored(entity, StoreRetries.get(() -> store.head(entity)));
        if (last.isEmpty() || last.get().isTombstone()) return List.of();
        var erasure = stored(entity, last.get().event().getForgotten());
        if (erasure.isEmpty()) return later;
        if (!isNew(erasure.get()))
            return later.stream()
                    .filter(each -> each.isTombstone()
                            || each.revision() > erasure.get().revision())
                    .toList();
        var repeated = IntStream.range(0, later.size())
                .filter(n -> KeySpelling.isSame(keyOf(later.get(n)), keyOf(erasure.get())))
                .max();
        return repeated.isPresent()
                ? later.subList(repeated.getAsInt() + 1, later.size())
                : later.stream().filter(Logs.Entry::isTombstone).toList();
    }

    private static String keyOf(Logs.Entry event) {
        return event.event().getOutcome().getIdempotencyKey();
    }

    private boolean isNew(Logs.Entry event) {
        return event.event().getGeneration() >= role.getGeneration();
    }

    private Optional<Logs.Entry> stored(String entity, long place) {
        return place == 0
                ? Optional.empty()
                : StoreRetries.event(store, entity, place).map(LaterDeletions::entryOf);
    }

    private static Logs.Entry entryOf(StoredEvent stored) {
        return new Logs.Entry(stored.entity(), stored.revision(), StoredEvents.record(stored));
    }

    private static List<Logs.Entry> entriesOf(ExportedEvents run) {
        return IntStream.range(0, run.getEventsCount())
                .mapToObj(n -> entryOf(new StoredEvent(
                        run.getEntity(),
                        run.getFirst() + n,
                        "",
                        run.getEvents(n).getRecord())))
                .toList();
    }

    /** Passes the events of the later files, with the id of the store that has written them. The restored store may have added files itself. */
    private void forEachRun(BiConsumer<String, ExportedEvents> onRun) {
        var range = files.requireRange();
        var next = new AtomicLong(role.getRestoredFile() + 1);
        if (next.getAndAccumulate(range.first(), Math::max) < range.first())
            unread.add("The files of the backup in " + files.place() + " before " + BackupPlace.nameOf(range.first())
                    + " are gone");
        while (next.get() <= range.last()) {
            try {
                files.forEach(LongStream.rangeClosed(next.get(), range.last()), file -> {
                    next.incrementAndGet();
                    var writer = BackupFiles.stateIn(file).getStoreId();
                    if (writer.equals(role.getId())) return;
                    for (ExportBlock block : file) {
                        if (block.hasEvents()) onRun.accept(writer, block.getEvents());
                        block.getChanges().getRunsList().forEach(run -> onRun.accept(writer, run));
                    }
                });
            } catch (TransferFailure.Damage damaged) {
                unread.add(damaged.sentence());
                next.incrementAndGet();
            }
        }
    }

    /** Replays the lost history of an entity: the restored events, and then those of the later files. */
    private final class Replay {
        private final Entity<?, ?> code;
        private final String entity;
        private final Set<String> senders = new HashSet<>();
        private final Set<String> principals = new HashSet<>();

        /** By the shown revision of each deletion. */
        private final Map<Long, Message> before = new HashMap<>();

        /** By the id of a store, because the backup may continue with the history of an earlier restore. */
        private final Map<String, History> histories = new HashMap<>();

        Replay(Entity<?, ?> code, String entity) {
            this.code = code;
            this.entity = entity;
        }

        void add(String writer, List<Logs.Entry> events) {
            if (events.isEmpty()) return;
            var isFirst = histories.isEmpty();
            var history = histories.computeIfAbsent(writer, first -> new History());
            if (isFirst) addRestored(history, events.get(0).revision() - 1);
            for (var event : events) {
                Origin.of(event.event().getOutcome()).event().ifPresent(cause -> senders.add(cause.entity()));
                history.add(event);
            }
        }

        /** An erasing command has only a digest of its principal, who is usually the entity's id or has sent an earlier command. */
        String principalOf(EventRecord event) {
            if (!OutcomeRecords.lacksPrincipal(event)) return event.getPrincipal();
            return Stream.concat(Stream.of(EntityName.parse(entity).id()), principals.stream())
                    .filter(principal -> OutcomeRecords.belongsTo(event.getOutcome(), principal))
                    .findAny()
                    .orElse("");
        }

        private void addRestored(History history, long last) {
            var page = new ArrayList<StoredEvent>();
            for (var next = 1L; next <= last; next = page.get(page.size() - 1).revision() + 1) {
                var from = next;
                StoreRetries.get(() -> {
                    page.clear();
                    return store.replay(entity, from, last, PAGE, page::add);
                });
                if (page.isEmpty()) return;
                page.stream()
                        .map(LaterDeletions::entryOf)
                        .filter(event -> !isNew(event))
                        .forEach(history::add);
            }
        }

        private final class History {
            private final CommandPipeline<?, ?> pipeline =
                    CommandPipeline.of(code, EntityName.parse(entity).id(), CommandPipeline.Limits.NO_OUTCOMES);

            /** The state after the last whole command. */
            private Message state = pipeline.state();

            /** A purge may have removed events before the backup read them. The state is then unknown until the next checkpoint. */
            void add(Logs.Entry event) {
                principals.add(event.event().getPrincipal());
                var isNext = event.revision() == pipeline.revision() + 1;
                if (event.revision() <= pipeline.revision() || pipeline.isDeleted()) return;
                if (isNext && isDeletion(event)) before.putIfAbsent(event.shownRevision(), state);
                if (!isNext && !event.event().hasCheckpoint()) return;
                pipeline.replay(event.event(), event.revision());
                if (OwnEvents.endsCommand(event.event()) || event.event().hasCheckpoint()) state = pipeline.state();
            }
        }
    }
}
