package dev.parvi.sharding;

import dev.parvi.core.lists.ListEntry;
import dev.parvi.core.logs.LogAppend;
import dev.parvi.core.store.OutgoingEvent;
import dev.parvi.entity.CommandPipeline.Version;
import dev.parvi.entity.EntityType;
import dev.parvi.entity.OwnEvents;
import dev.parvi.protobuf.EventRecord;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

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
    List<Object> of(List<EventRecord> events, List<LogAppend> companions, Version<?, ?> before, Version<?, ?> after) {
        var last = events.size() - 1;
        var entries = type.indexes().isEmpty() ? null : changed(events.get(last), before, after);
        if (entries == null && companions.isEmpty()) return Collections.unmodifiableList(events);
        var outgoing = new ArrayList<Object>(events);
        outgoing.set(last, new OutgoingEvent(events.get(last), entries, companions));
        return outgoing;
    }

    private @Nullable Set<ListEntry> changed(EventRecord last, Version<?, ?> before, Version<?, ?> after) {
        // Like a new entity, an expired one has no entries, although its state would have some.
        var expires = OwnEvents.isExpiry(last);
        var entries = expires ? Set.<ListEntry>of() : entries(after);
        if (!isFirst && !expires && !after.isDeleted() && entries.equals(entries(before))) return null;
        isFirst = expires;
        return entries;
    }

    private Set<ListEntry> entries(Version<?, ?> version) {
        return version.isDeleted() || version.revision() == 0
                ? Set.of()
                : ListEntry.of(type.name(), type.indexes(), version.state());
    }
}
