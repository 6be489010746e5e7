package dev.parvi.core.lists;

import com.google.protobuf.ByteString;
import dev.parvi.protobuf.schema.ListIndex;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The count of the entities in a list, and sums of their fields. The index of the list has all of these fields.
 *
 * @param groupBy the field whose values have totals of their own, or null
 */
public record TotalsPlan(ListPlan list, List<ListIndex.Field> sums, ListIndex.@Nullable Field groupBy) {
    /**
     * Returns the end of the keys from this one on that a store may count without reading them, because they belong to one group and to different
     * entities. Returns null if the keys must be read, or if the entries of a group lie scattered.
     */
    public @Nullable ByteString endOfEqualKeys(ListRange range, ByteString key) {
        if (!sums.isEmpty() || list.index().fields().stream().anyMatch(ListIndex.Field::isRepeated)) return null;
        if (groupBy == null) return range.to();
        var values = new KeyValues(list.index(), key);
        if (values.startOf(groupBy) > range.prefix().size()) return null;
        var end = values.upTo(groupBy).concat(ListPlan.AFTER_VALUE);
        return ByteString.unsignedLexicographicalComparator().compare(end, range.to()) < 0 ? end : range.to();
    }

    /** Returns whether an entry with this key counts. */
    public boolean contains(ByteString key) {
        var order = ByteString.unsignedLexicographicalComparator();
        return list.ranges().stream()
                .anyMatch(range -> order.compare(range.from(), key) <= 0 && order.compare(key, range.to()) < 0);
    }
}
