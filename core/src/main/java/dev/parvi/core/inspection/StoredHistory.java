package dev.parvi.core.inspection;

import dev.parvi.core.copy.StoreRetries;
import dev.parvi.persistence.DamagedRecord;
import dev.parvi.persistence.EventStore;
import dev.parvi.persistence.EventStore.StoredEvent;
import dev.parvi.persistence.StoredEvents;
import dev.parvi.protobuf.EventRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Reads the events of one entity from one store. Each method blocks, and retries after a failure of the store.
 *
 * @param head the revision of the last event
 */
record StoredHistory(EventStore store, String entity, long head) {
    private static final int PAGE = 100;

    static StoredHistory of(EventStore store, String entity) {
        return new StoredHistory(store, entity, StoreRetries.get(() -> store.head(entity)));
    }

    /** Returns null if the event is purged, or beyond the end of the history. Throws {@link DamagedRecord} if it is damaged. */
    @Nullable
    StoredEvent at(long revision) {
        var found = new ArrayList<StoredEvent>(1);
        replay(revision, revision, found);
        return found.isEmpty() ? null : found.get(0);
    }

    @Nullable
    StoredEvent last() {
        return head == 0 ? null : at(head);
    }

    boolean isDamagedAt(long revision) {
        try {
            at(revision);
            return false;
        } catch (DamagedRecord damaged) {
            return true;
        }
    }

    /** Reads from this revision to the head. Calls the handlers on this thread, so they may block. */
    void read(long from, BiConsumer<StoredEvent, EventRecord> onEvent, Consumer<DamagedRecord> onDamage) {
        for (var next = from; next <= head; ) {
            var page = new ArrayList<StoredEvent>();
            DamagedRecord damage = null;
            try {
                replay(next, head, page);
                if (page.isEmpty()) return;
            } catch (DamagedRecord damaged) {
                damage = damaged;
            }
            for (var stored : page) {
                try {
                    onEvent.accept(stored, StoredEvents.require(stored));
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

    /** If an event is damaged, fills the page with the events before it, and then throws. */
    private void replay(long from, long to, List<StoredEvent> page) {
        StoreRetries.get(() -> {
            page.clear();
            return store.replay(entity, from, to, PAGE, page::add);
        });
    }
}
