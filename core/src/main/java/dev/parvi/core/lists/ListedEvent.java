package dev.parvi.core.lists;

import dev.parvi.protobuf.EventRecord;
import java.util.Set;

/**
 * An event to store together with the entries that its entity has after it, in all indexes.
 *
 * @param entries replace those that are stored
 */
public record ListedEvent(EventRecord event, Set<ListEntry> entries) {
    public ListedEvent {
        entries = Set.copyOf(entries);
    }
}
