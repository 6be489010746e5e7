package dev.parvi.core.memory;

import dev.parvi.core.lists.IndexTotals;
import dev.parvi.core.lists.ListEntry;
import dev.parvi.core.lists.ListRange;
import dev.parvi.core.lists.TotalsPlan;
import dev.parvi.persistence.EntityListing.EntityExtent;
import dev.parvi.persistence.ListMerge;
import dev.parvi.persistence.ListMerge.Position;
import dev.parvi.persistence.ListStore.ListPage;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;

/** The entries in indexes of the {@link InMemoryStore}. Not thread-safe. */
final class InMemoryLists {
    private final Map<String, Set<ListEntry>> entries = new HashMap<>();
    private final Map<String, Long> numbers = new HashMap<>();
    private final Map<Long, TreeMap<Position, String>> indexes = new HashMap<>();

    /** Replaces the entries of an entity. Returns true. */
    boolean replace(String entity, Set<ListEntry> current) {
        long number = numbers.computeIfAbsent(entity, id -> numbers.size() + 1L);
        for (var entry : of(entity)) index(entry).remove(Position.of(entry.key(), number));
        for (var entry : current) index(entry).put(Position.of(entry.key(), number), entity);
        entries.put(entity, current);
        return true;
    }

    Set<ListEntry> of(String entity) {
        return entries.getOrDefault(entity, Set.of());
    }

    ListPage read(
            long index,
            List<ListRange> ranges,
            boolean isDescending,
            String cursor,
            int max,
            Function<String, EntityExtent> extents) {
        var positions = indexes.getOrDefault(index, new TreeMap<>(Position.ORDER));
        var merge = new ListMerge<EntityExtent>(isDescending, cursor, max);
        for (var range : ranges) {
            if (merge.isDone(range)) continue;
            var start = merge.start(range);
            var end = merge.end(range);
            var part = isDescending
                    ? positions.descendingMap().tailMap(start, false).headMap(end, false)
                    : positions.tailMap(start, false).headMap(end, false);
            part.entrySet().stream()
                    .limit(max)
                    .forEach(row -> merge.add(range, row.getKey(), extents.apply(row.getValue())));
        }
        return ListPage.of(merge.page(), merge.next());
    }

    IndexTotals totals(long index, TotalsPlan plan) {
        var totals = IndexTotals.ofOneMoment(plan);
        indexes.getOrDefault(index, new TreeMap<>(Position.ORDER)).forEach((position, entity) -> {
            if (plan.contains(position.key())) totals.add(entity, position.key());
        });
        return totals;
    }

    private TreeMap<Position, String> index(ListEntry entry) {
        return indexes.computeIfAbsent(entry.index(), number -> new TreeMap<>(Position.ORDER));
    }
}
