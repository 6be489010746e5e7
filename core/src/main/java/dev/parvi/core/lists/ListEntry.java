package dev.parvi.core.lists;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import dev.parvi.protobuf.schema.ListIndex;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * The position of an entity in an index.
 *
 * @param index the {@linkplain ListIndex#number number} of the index
 * @param key the values of its fields in the entity's state, as {@link KeyBytes}
 */
public record ListEntry(long index, ByteString key) {
    /** Returns the entries of an entity with this state. */
    public static Set<ListEntry> of(String entityType, List<ListIndex> indexes, Message state) {
        var entries = new LinkedHashSet<ListEntry>();
        for (var index : indexes) {
            var keys = KeyBytes.of(index, state);
            if (keys.isEmpty()) continue;
            var number = index.number(entityType);
            for (var key : keys) entries.add(new ListEntry(number, key));
        }
        return entries;
    }
}
