package dev.parvi.core.copy;

import dev.parvi.persistence.EntityListing.EntityExtent;
import dev.parvi.persistence.EventStore;
import dev.parvi.persistence.EventStore.StoredEvent;
import dev.parvi.persistence.SnapshotLog.Snapshot;
import dev.parvi.persistence.SnapshotLog.SnapshotRange;
import dev.parvi.protobuf.ExportBlock;
import dev.parvi.protobuf.ExportedEvent;
import dev.parvi.protobuf.ExportedEvents;
import dev.parvi.protobuf.ExportedSnapshot;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Writes the blocks with the history of one entity, up to the head that the entity had when the store's entities were listed. */
final class HistoryReader {
    private static final int BLOCK_EVENTS_MAX = 1_000;
    private static final long BLOCK_BYTES_MAX = 256 << 10;

    private final EntityExtent extent;
    private final EventStore store;
    private final Consumer<ExportBlock> out;
    private final Tally tally;
    private final List<StoredEvent> events = new ArrayList<>();
    private long bytes;
    private long next;
    private long head;
    private boolean isHeadConfirmed;
    private boolean hasBegun;
    private int max = BLOCK_EVENTS_MAX;

    HistoryReader(EventStore store, EntityExtent extent, Consumer<ExportBlock> out, Tally tally) {
        this.store = store;
        this.tally = tally;
        this.extent = extent;
        this.out = out;
        this.next = extent.deleted() + 1;
        this.head = extent.head();
    }

    void write() {
        var snapshot = StoreRetries.get(() -> store.load(
                extent.entity(), new SnapshotRange(0, head, SnapshotRange.ALL.timeMin(), SnapshotRange.ALL.timeMax())));
        while (next <= head) {
            readSome();
            if (events.isEmpty() && isHeadConfirmed) break;
            if (events.isEmpty()) confirmHead();
            else if (next <= head) writeBlock(ExportedEvents.newBuilder());
        }
        var last = ExportedEvents.newBuilder().setEnds(true);
        snapshot.ifPresent(present -> last.setSnapshot(stored(present)));
        writeBlock(last);
        tally.add(extent.entity(), new Totals(1, 0, snapshot.isPresent() ? 1 : 0));
    }

    /**
     * Called when a read has found no further events, although the listed head is not reached. Reads the head again to distinguish two causes. If the
     * head is lower, the store has discarded last events that were never acknowledged. If the head is unchanged, the events were deleted on purpose,
     * and an import may treat them as deleted too.
     */
    private void confirmHead() {
        head = Math.min(head, StoreRetries.get(() -> store.head(extent.entity())));
        isHeadConfirmed = true;
    }

    private void readSome() {
        StoreRetries.get(() -> {
            events.clear();
            bytes = 0;
            return store.replay(extent.entity(), next, head, max, this::take);
        });
        max = bytes > BLOCK_BYTES_MAX ? Math.max(1, events.size()) : BLOCK_EVENTS_MAX;
        if (!events.isEmpty()) next = events.get(events.size() - 1).revision() + 1;
    }

    /** Adds the event if there is space in the block. Otherwise it is read again for the next block. */
    private void take(StoredEvent event) {
        if (!events.isEmpty() && bytes > BLOCK_BYTES_MAX) return;
        events.add(event);
        bytes += event.record().size();
    }

    private void writeBlock(ExportedEvents.Builder block) {
        addEvents(block.setEntity(extent.entity()).setFirst(first()).setContinues(hasBegun), events);
        hasBegun = true;
        out.accept(ExportBlock.newBuilder().setEvents(block).build());
        tally.add(extent.entity(), new Totals(0, events.size(), 0));
        events.clear();
    }

    /** Returns the first revision of the block, or the next revision if it has no events. */
    private long first() {
        return events.isEmpty() ? head + 1 : events.get(0).revision();
    }

    static ExportedEvents.Builder addEvents(ExportedEvents.Builder block, List<StoredEvent> events) {
        var writer = "";
        for (var event : events) {
            var stored = ExportedEvent.newBuilder().setRecord(event.record());
            if (!event.writer().equals(writer)) stored.setWriter(event.writer());
            writer = event.writer();
            block.addEvents(stored);
        }
        return block;
    }

    static ExportedSnapshot stored(Snapshot snapshot) {
        return ExportedSnapshot.newBuilder()
                .setRevision(snapshot.revision())
                .setWriter(snapshot.writer())
                .setTimeMillis(snapshot.time().toEpochMilli())
                .setRecord(snapshot.record())
                .build();
    }
}
