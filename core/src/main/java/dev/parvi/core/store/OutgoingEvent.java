package dev.parvi.core.store;

import dev.parvi.core.lists.ListEntry;
import dev.parvi.core.logs.LogAppend;
import dev.parvi.protobuf.EventRecord;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * An event on its way through Pekko's journal, with what is stored in the same transaction.
 *
 * @param entries all that the entity has in indexes after the event; null if they do not change
 */
public record OutgoingEvent(EventRecord event, @Nullable Set<ListEntry> entries, List<LogAppend> companions) {}
