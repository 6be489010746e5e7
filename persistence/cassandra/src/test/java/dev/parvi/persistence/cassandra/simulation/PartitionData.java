package dev.parvi.persistence.cassandra.simulation;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntPredicate;
import java.util.function.Predicate;

/** What a replica has of one partition. Mutations and the answers of replicas have the same form. */
final class PartitionData {
    private final TreeMap<RowKey, Cells> rows = new TreeMap<>();
    private final Map<RowKey.Range, Long> deleted = new HashMap<>();
    private Cells statics = Cells.NONE;

    /** The tombstones of rows that outlast a compaction. Reads do not return this mark. */
    private final Map<RowKey, Cells> lasting = new HashMap<>();

    Cells statics() {
        return statics;
    }

    Cells row(RowKey key) {
        return rows.getOrDefault(key, Cells.NONE);
    }

    boolean addStatics(Cells cells) {
        var before = statics;
        statics = before.merge(cells);
        return statics != before;
    }

    boolean add(RowKey key, Cells cells) {
        var before = row(key);
        var after = before.merge(cells);
        if (after != before) rows.put(key, after);
        return after != before;
    }

    void makeLasting(RowKey key) {
        lasting.put(key, row(key));
    }

    boolean delete(RowKey.Range range, long time) {
        if (deleted.getOrDefault(range, Cells.NEVER) >= time) return false;
        deleted.put(range, time);
        return true;
    }

    /** Returns whether the other data had anything new. */
    boolean merge(PartitionData other) {
        other.lasting.forEach((key, tombstone) -> lasting.merge(key, tombstone, Cells::merge));
        var hasChanged = addStatics(other.statics);
        for (var row : other.rows.entrySet()) hasChanged |= add(row.getKey(), row.getValue());
        for (var range : other.deleted.entrySet()) hasChanged |= delete(range.getKey(), range.getValue());
        return hasChanged;
    }

    /** Returns a copy with the static cells, and with the rows and tombstones of the range. */
    PartitionData slice(RowKey.Range range) {
        var slice = new PartitionData();
        slice.statics = statics;
        if (range.from().compareTo(range.to()) >= 0) return slice;
        slice.rows.putAll(rows.subMap(range.from(), range.to()));
        deleted.forEach((whole, time) -> {
            var from = Collections.max(List.of(whole.from(), range.from()));
            var to = Collections.min(List.of(whole.to(), range.to()));
            if (from.compareTo(to) < 0) slice.delete(new RowKey.Range(from, to), time);
        });
        return slice;
    }

    /** Returns the rows that no tombstone hides, in ascending order. */
    List<Map.Entry<RowKey, Cells>> aliveRows() {
        var found = new ArrayList<Map.Entry<RowKey, Cells>>();
        rows.forEach((key, cells) -> {
            var deletedAt = Cells.NEVER;
            for (var range : deleted.entrySet())
                if (range.getKey().contains(key)) deletedAt = Math.max(deletedAt, range.getValue());
            var alive = cells.alive(deletedAt);
            if (alive != null) found.add(Map.entry(key, alive));
        });
        return found;
    }

    /** Drops the tombstones with what they hide. Another replica can then bring the hidden rows back. */
    void compact() {
        var alive = aliveRows();
        rows.clear();
        deleted.clear();
        alive.forEach(row -> rows.put(row.getKey(), row.getValue()));
        lasting.forEach(this::add);
    }

    void retain(Predicate<RowKey> keys, IntPredicate columns) {
        statics = statics.only(columns);
        rows.keySet().removeIf(keys.negate());
        rows.replaceAll((key, cells) -> cells.only(columns));
    }
}
