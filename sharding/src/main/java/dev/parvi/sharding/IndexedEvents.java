package dev.parvi.sharding;

import dev.parvi.core.lists.ListEntry;
import dev.parvi.core.lists.ListedEvent;
import dev.parvi.entity.CommandPipeline.Version;
import dev.parvi.entity.EntityType;
import dev.parvi.entity.OwnEvents;
import dev.parvi.protobuf.EventRecord;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;

/**
 * Adds the entity's entries in indexes to its events if they have changed. The first append of an actor always has them, because the previous
 * owner may have run a release with other indexes, and so does a deletion.
 */
final class IndexedEvents {
    private final EntityType<?, ?> type;
    private boolean isFirst = true;

    IndexedEvents(EntityType<?, ?> type) {
        this.type = type;
    }

    /** Returns what to store for the events that lead from one version to the other. */
    List<Object> of(List<EventRecord> events, Version<?, ?> before, Version<?, ?> after) {
        if (type.indexes().isEmpty()) return Collections.unmodifiableList(events);
        // Like a new entity, an expired one has no entries, although its state would have some.
        var expires = OwnEvents.isExpiry(events.get(events.size() - 1));
        var entries = expires ? Set.<ListEntry>of() : entries(after);
        if (!isFirst && !expires && !after.isDeleted() && entries.equals(entries(before)))
            return Collections.unmodifiableList(events);
        isFirst = expires;
        var indexed = new ArrayList<Object>(events);
        var last = events.size() - 1;
        indexed.set(last, new ListedEvent(events.get(last), entries));
        return indexed;
    }

    private Set<ListEntry> entries(Version<?, ?> version) {
        return version.isDeleted() || version.revision() == 0
                ? Set.of()
                : ListEntry.of(type.name(), type.indexes(), version.state());
    }
}
