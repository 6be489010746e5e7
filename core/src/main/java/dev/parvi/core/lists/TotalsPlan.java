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
    /** Returns whether an entry with this key counts. */
    public boolean contains(ByteString key) {
        var order = ByteString.unsignedLexicographicalComparator();
        return list.ranges().stream()
                .anyMatch(range -> order.compare(range.from(), key) <= 0 && order.compare(key, range.to()) < 0);
    }
}
