package dev.parvi.core.copy;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Empty;
import dev.parvi.persistence.EventStore;
import dev.parvi.persistence.EventStore.StoredEvent;
import dev.parvi.persistence.SnapshotLog.Snapshot;
import dev.parvi.persistence.SnapshotLog.SnapshotRange;
import dev.parvi.persistence.StoredEvents;
import dev.parvi.protobuf.ExportBlock;
import dev.parvi.protobuf.ExportedEvents;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests which snapshots go with the changes, and that they do not make blocks large. */
final class ChangeBlocksTest {
    private static final ByteString EVENT =
            StoredEvents.toRecord(Empty.getDefaultInstance(), Instant.EPOCH).bytes();

    private final EventStore source = Stores.memory();
    private final List<ExportBlock> blocks = new ArrayList<>();
    private final ChangeBlocks changes = new ChangeBlocks(source, blocks::add);

    @Test
    void an_entity_that_is_ahead_of_the_feed_gets_its_snapshot_with_later_events() {
        Stores.append(source, "a/1", "w", 900, 1);
        Stores.save(source, "a/1", 700, "w");
        changes.write(List.of(event("a/1", 500)));
        Stores.save(source, "a/1", 800, "w");
        Stores.save(source, "a/1", 900, "w");

        for (var revision = 699; revision <= 701; revision++) changes.write(List.of(event("a/1", revision)));

        assertThat(blocks)
                .extracting(block -> block.getChanges().getRuns(0).getSnapshot().getRevision())
                .containsExactly(0L, 0L, 700L, 0L);
    }

    @Test
    void changes_that_wait_together_are_stored_with_their_snapshots_and_counted_once() {
        var events = new ArrayList<StoredEvent>();
        for (var n = 0; n < 200; n++) {
            Stores.append(source, "a/" + n, "w", 500, 1);
            Stores.save(source, "a/" + n, 500, "w");
        }
        for (var revision = 1; revision <= 500; revision++) {
            for (var n = 0; n < 200; n++) events.add(event("a/" + n, revision));
            changes.write(events);
            events.clear();
        }
        var target = Stores.memory();

        try (var writer = new StoreWriter(target, "", true, CopyHost.SYSTEM)) {
            blocks.forEach(writer::store);
            blocks.subList(400, 500).forEach(writer::store);
            writer.drain();
            assertThat(writer.totals()).isEqualTo(new Totals(200, 100_000, 0));
        }

        for (var n = 0; n < 200; n++)
            assertThat(target.load("a/" + n, SnapshotRange.ALL).join())
                    .map(Snapshot::revision)
                    .hasValue(500L);
    }

    @Test
    void large_snapshots_are_divided_among_blocks() {
        var state = ByteString.copyFrom(new byte[1 << 20]);
        var events = new ArrayList<StoredEvent>();
        for (var n = 0; n < 20; n++) {
            Stores.append(source, "a/" + n, "w", 500, 1);
            source.save(new Snapshot("a/" + n, 500, "w", Instant.EPOCH, state), 2)
                    .join();
            events.add(event("a/" + n, 500));
        }

        changes.write(events);

        assertThat(blocks).allMatch(block -> block.getSerializedSize() < 6 << 20);
        assertThat(blocks)
                .flatExtracting(block -> block.getChanges().getRunsList())
                .hasSize(20)
                .allMatch(ExportedEvents::hasSnapshot);
    }

    private static StoredEvent event(String entity, long revision) {
        return new StoredEvent(entity, revision, "w", EVENT);
    }
}
