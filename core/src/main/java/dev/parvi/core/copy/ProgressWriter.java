package dev.parvi.core.copy;

import dev.parvi.core.logs.DataKind;
import dev.parvi.core.positions.PositionLog;
import dev.parvi.core.positions.Workers;
import dev.parvi.core.store.RestoredFeed;
import dev.parvi.core.store.StoreAdapter;
import dev.parvi.core.timers.Schedule.Change;
import dev.parvi.core.timers.Schedule.Timer;
import dev.parvi.entity.util.EntityName;
import dev.parvi.persistence.EventLog.Append;
import dev.parvi.persistence.EventLog.Appended;
import dev.parvi.persistence.EventStore;
import dev.parvi.persistence.NamedCursor;
import dev.parvi.persistence.StoredEvents;
import dev.parvi.protobuf.ExportedEvents;
import dev.parvi.protobuf.ExportedProgress;
import dev.parvi.protobuf.ExportedTimers;
import dev.parvi.protobuf.RevisionRange;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;

/** Stores the timers and positions that a {@link ProgressReader} has written. Any block can be repeated. Not thread-safe. */
final class ProgressWriter {
    private static final int PAGE = 500;

    private final EventStore target;
    private final StoreAdapter logs;

    /** The positions that are not stored yet, by the name of their log. */
    private final Map<String, Pending> pending = new HashMap<>();

    ProgressWriter(EventStore target) {
        this.target = target;
        this.logs = new StoreAdapter(target);
    }

    void store(ExportedTimers block) {
        var log = new PositionLog(logs, block.getConsumer(), block.getWorker());
        if (block.getReplacesAll()) cancelAll(log);
        var changes = new ArrayList<Change>();
        var wanted = new LinkedHashSet<Timer>();
        for (var timer : block.getTimersList())
            wanted.add(new Timer(
                    timer.getEntity(),
                    timer.getName(),
                    timer.getRevision(),
                    timer.getTimeMillis(),
                    timer.getCommand()));
        var all = List.copyOf(wanted);
        for (var timers : StoreRetries.all(
                block.getReplacedList(), entity -> target.timers().of(log.name(), entity)))
            for (var timer : timers) if (!wanted.remove(timer)) changes.add(cancellation(timer));
        // A cancellation and a new timer can have the same revision. Cassandra then lets the change of the later append
        // win. So the cancellations get an append of their own, before the new timers.
        change(log, changes);
        change(log, wanted.stream().map(Change::set).toList());
        for (var part : StoreRetries.inParts(all))
            StoreRetries.all(part, timer -> target.timers().revive(log.name(), timer));
    }

    private void cancelAll(PositionLog log) {
        List<Timer> page = List.of();
        do {
            var after = page.isEmpty() ? null : page.get(page.size() - 1);
            page = StoreRetries.get(() -> target.timers().page(log.name(), after, PAGE));
            change(log, page.stream().map(ProgressWriter::cancellation).toList());
        } while (page.size() == PAGE);
    }

    private static Change cancellation(Timer timer) {
        return Change.cancel(timer.entity(), timer.name(), timer.revision());
    }

    private static void change(PositionLog log, List<Change> changes) {
        if (!changes.isEmpty())
            requireAlone(StoreRetries.get(() -> log.recoverHead().thenCompose(any -> log.change(changes))));
    }

    /** Keeps the position until {@link #flush}. */
    void add(ExportedProgress block) {
        // A block without a consumer has no content. It is written only so that a backup does not skip a cut.
        if (block.getConsumer().isEmpty()) return;
        var log = new PositionLog(logs, block.getConsumer(), block.getWorker());
        if (block.hasPosition()) pending.put(log.name(), new Pending(log, block, new LinkedHashMap<>()));
        var worker = Objects.requireNonNull(pending.get(log.name()), "a backlog follows its position");
        for (var range : block.getBacklogList()) worker.backlog.put(range.getEntity(), range.getFirst());
    }

    /** Adds these events to the backlogs of the pending positions. The positions were read before the events, so the events count as unhandled. */
    void onChanged(ExportedEvents run) {
        if (pending.isEmpty() || !DataKind.isEntity(run.getEntity())) return;
        var type = EntityName.parse(run.getEntity()).type();
        var slice = logs.sliceOf(run.getEntity());
        for (var worker : pending.values())
            if (Workers.reads(worker.block.getWorker(), slice)
                    && worker.block.getEntityType().equals(type)
                    && worker.hasBacklog()) worker.backlog.merge(run.getEntity(), run.getFirst(), Math::min);
    }

    boolean hasPending() {
        return !pending.isEmpty();
    }

    /**
     * Stores the positions. Call it when all events so far are stored. Each position gets a cursor near the current end of the target's feed, so
     * events that reach that feed later are delivered again.
     */
    void flush() {
        if (pending.isEmpty()) return;
        var end = NamedCursor.placeOf(StoreRetries.get(target::recentCursor));
        for (var worker : pending.values()) {
            var name = RestoredFeed.logOf(worker.log);
            var before = StoreRetries.get(() -> logs.recover(name));
            var head = before;
            for (var entry : RestoredFeed.entriesOf(rangesOf(worker.backlog))) {
                var append =
                        new Append(name, head++, UUID.randomUUID().toString(), List.of(StoredEvents.toRecord(entry)));
                requireAlone(StoreRetries.get(() -> target.append(append)) instanceof Appended);
            }
            var cursor = worker.block.getAtStart() ? "" : RestoredFeed.cursorOf(name, before + 1, head, end);
            // The worker of an alarm lists all entities to set their timers, and keeps the cursor of that listing in
            // its position. The cursor is valid in one store only, so it is cleared, and the listing begins again.
            var position = worker.block.getPosition().toBuilder()
                    .setCursor(cursor)
                    .clearAlarms()
                    .build();
            requireAlone(
                    StoreRetries.get(() -> worker.log.recoverHead().thenCompose(any -> worker.log.write(position))));
            if (before > 0) StoreRetries.get(() -> logs.erase(name, before));
        }
        pending.clear();
    }

    /**
     * Limits the backlog to the events that the target has. A backlog may name events after the cut, because the source's feed was read beyond it. If
     * such events are copied later, the consumer finds them in the target's feed.
     */
    private List<RevisionRange> rangesOf(Map<String, Long> backlog) {
        var ranges = new ArrayList<RevisionRange>();
        for (var part : StoreRetries.inParts(List.copyOf(backlog.entrySet()))) {
            var heads = StoreRetries.all(part, unhandled -> target.head(unhandled.getKey()));
            for (var n = 0; n < part.size(); n++)
                if (part.get(n).getValue() <= heads.get(n))
                    ranges.add(RevisionRange.newBuilder()
                            .setEntity(part.get(n).getKey())
                            .setFirst(part.get(n).getValue())
                            .setLast(heads.get(n))
                            .build());
        }
        return ranges;
    }

    private static void requireAlone(boolean isStored) {
        if (!isStored) throw new TransferFailure("Another writer has changed the position of a consumer in the target");
    }

    /** @param backlog the first unhandled revision of each entity */
    private record Pending(PositionLog log, ExportedProgress block, Map<String, Long> backlog) {
        boolean hasBacklog() {
            return !block.getAtStart() && block.getPosition().getStopped().isEmpty();
        }
    }
}
