package dev.parvi.core.copy;

import com.google.protobuf.ByteString;
import dev.parvi.persistence.EventStore;
import dev.parvi.persistence.EventStore.StoredEvent;
import dev.parvi.persistence.SnapshotLog.SnapshotRange;
import dev.parvi.protobuf.EventRecord;
import dev.parvi.protobuf.ExportBlock;
import dev.parvi.protobuf.ExportedChanges;
import dev.parvi.protobuf.ExportedEvents;
import dev.parvi.protobuf.ExportedSnapshot;
import dev.parvi.protobuf.JournalRecord;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Writes events of the change feed as blocks. The feed contains no snapshots, so this class adds them. Otherwise, long histories would be slow to
 * load in the copy. Not thread-safe.
 */
final class ChangeBlocks {
    private static final int SNAPSHOT_EVERY = 500;
    private static final int BLOCK_BYTES = 4 << 20;
    private static final int AHEAD_BYTES_MAX = 16 << 20;

    /** The first byte of every record that holds an event of Parvi, rather than of another persistent actor. */
    private static final ByteString OWN_EVENT = JournalRecord.newBuilder()
            .setEvent(EventRecord.getDefaultInstance())
            .build()
            .toByteString()
            .substring(0, 1);

    private final EventStore store;
    private final Consumer<ExportBlock> out;

    /**
     * Snapshots that are newer than the events read from the feed so far, by entity. Each is written when the feed reaches its revision. The store
     * may have replaced the snapshot by then, so it is kept here.
     */
    private final Map<String, ExportedSnapshot> ahead = new HashMap<>();

    private long aheadBytes;

    ChangeBlocks(EventStore store, Consumer<ExportBlock> out) {
        this.store = store;
        this.out = out;
    }

    void write(List<StoredEvent> events) {
        var changes = ExportedChanges.newBuilder();
        var bytes = 0L;
        for (var run : runsOf(events)) {
            if (bytes > BLOCK_BYTES) {
                out.accept(ExportBlock.newBuilder().setChanges(changes).build());
                changes = ExportedChanges.newBuilder();
                bytes = 0;
            }
            var first = run.get(0);
            var block = ExportedEvents.newBuilder().setEntity(first.entity()).setFirst(first.revision());
            snapshotOf(first, first.revision() + run.size() - 1).ifPresent(block::setSnapshot);
            var built = HistoryReader.addEvents(block, run).build();
            changes.addRuns(built);
            bytes += built.getSerializedSize();
        }
        out.accept(ExportBlock.newBuilder().setChanges(changes).build());
    }

    private static List<List<StoredEvent>> runsOf(List<StoredEvent> events) {
        var runs = new ArrayList<List<StoredEvent>>();
        var open = new HashMap<String, List<StoredEvent>>();
        for (var event : events) {
            var run = open.get(event.entity());
            if (run == null || run.get(run.size() - 1).revision() + 1 != event.revision()) {
                run = new ArrayList<>(1);
                runs.add(run);
                open.put(event.entity(), run);
            }
            run.add(event);
        }
        return runs;
    }

    private Optional<ExportedSnapshot> snapshotOf(StoredEvent first, long last) {
        var entity = first.entity();
        var before = first.revision() - 1;
        // Persistent actors other than Parvi's entities delete the events before a snapshot, possibly before the feed
        // has delivered these events. The copy then needs the snapshot in their place. So for such an actor, a snapshot
        // is looked up for each run of events.
        if (!first.record().startsWith(OWN_EVENT)) return load(entity, before, last);
        var held = ahead.get(entity);
        if (held != null) {
            if (held.getRevision() > last) return Optional.empty();
            ahead.remove(entity);
            aheadBytes -= held.getSerializedSize();
            return Optional.of(held);
        }
        if (before / SNAPSHOT_EVERY == last / SNAPSHOT_EVERY) return Optional.empty();
        var newest = load(entity, 0, Long.MAX_VALUE);
        if (newest.isEmpty() || newest.get().getRevision() <= last) return newest;
        if (aheadBytes < AHEAD_BYTES_MAX) {
            ahead.put(entity, newest.get());
            aheadBytes += newest.get().getSerializedSize();
        }
        return Optional.empty();
    }

    private Optional<ExportedSnapshot> load(String entity, long first, long last) {
        var range = new SnapshotRange(first, last, SnapshotRange.ALL.timeMin(), SnapshotRange.ALL.timeMax());
        return StoreRetries.get(() -> store.load(entity, range)).map(HistoryReader::stored);
    }
}
