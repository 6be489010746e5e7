package dev.parvi.testkit.simulation.memory;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import dev.parvi.core.lists.FieldConditions;
import dev.parvi.core.lists.IndexTotals;
import dev.parvi.core.lists.ListEntry;
import dev.parvi.core.lists.ListPlan;
import dev.parvi.core.lists.ListRange;
import dev.parvi.entity.ListQuery;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Answers lists from states in memory, with the keys and ranges that stores use. */
public final class MemoryLists {
    private static final Comparator<ByteString> BYTES = ByteString.unsignedLexicographicalComparator();

    private MemoryLists() {}

    /** @param states those of the entities of the type that exist, by id */
    public static ListQuery.Page page(ListQuery.Request request, Map<String, ? extends Message> states) {
        var plan = FieldConditions.planOf(request);
        var order = plan.isDescending() ? Comparator.<String>reverseOrder() : Comparator.<String>naturalOrder();
        var byCursor = new TreeMap<String, String>(order);
        states.forEach((id, state) ->
                sortKeys(request, plan, state).min(order).ifPresent(key -> byCursor.put(key + " " + id, id)));
        var rest = request.cursor().isEmpty() ? byCursor : byCursor.tailMap(request.cursor(), false);
        var page = rest.entrySet().stream().limit(request.limit()).toList();
        return new ListQuery.Page(
                page.stream().map(Map.Entry::getValue).toList(),
                rest.size() > page.size() ? page.get(page.size() - 1).getKey() : "");
    }

    static ListQuery.Sums totals(
            ListQuery.Request request, String groupBy, List<String> sums, Map<String, Message> states) {
        var plan = FieldConditions.of(request).toTotals(sums, groupBy);
        var totals = IndexTotals.ofOneMoment(plan);
        states.forEach((id, state) -> {
            for (var entry :
                    ListEntry.of(request.type().name(), List.of(plan.list().index()), state))
                if (plan.list().ranges().stream().anyMatch(range -> contains(range, entry.key())))
                    totals.add(id, entry.key());
        });
        return totals.toSums(sums);
    }

    private static Stream<String> sortKeys(ListQuery.Request request, ListPlan plan, Message state) {
        return ListEntry.of(request.type().name(), List.of(plan.index()), state).stream()
                .flatMap(entry -> plan.ranges().stream()
                        .filter(range -> contains(range, entry.key()))
                        .map(range -> entry.key().substring(range.prefix().size())))
                .map(key -> HexFormat.of().formatHex(key.toByteArray()));
    }

    private static boolean contains(ListRange range, ByteString key) {
        return BYTES.compare(range.from(), key) <= 0 && BYTES.compare(key, range.to()) < 0;
    }
}
