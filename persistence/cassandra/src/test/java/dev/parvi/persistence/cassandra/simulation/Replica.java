package dev.parvi.persistence.cassandra.simulation;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiPredicate;

/** The data of one server. Its commit log is synced, so it keeps its data when it stops. It also keeps the ranges that it has given up. */
final class Replica {
    private final Map<String, Map<RowKey, PartitionData>> tables = new TreeMap<>();
    private final List<Runnable> hints = new ArrayList<>();
    private boolean isUp = true;
    private boolean runs = true;

    Map<RowKey, PartitionData> partitions(String table) {
        return tables.computeIfAbsent(table, first -> new LinkedHashMap<>());
    }

    void apply(String table, RowKey partition, PartitionData mutation) {
        partitions(table)
                .computeIfAbsent(partition, first -> new PartitionData())
                .merge(mutation);
    }

    void streamTo(Replica other, BiPredicate<String, RowKey> isSent) {
        tables.forEach((table, partitions) -> partitions.forEach((key, data) -> {
            if (isSent.test(table, key)) other.apply(table, key, data);
        }));
    }

    /** Returns whether it has all that the other one has of this partition. */
    boolean hasAllOf(Replica other, String table, RowKey partition) {
        var copy = new PartitionData();
        copy.merge(partitions(table).getOrDefault(partition, new PartitionData()));
        return !copy.merge(other.partitions(table).get(partition));
    }

    /** Drops the tombstones that the store has declared short-lived. */
    void compact() {
        partitions("list_entry").values().forEach(PartitionData::compact);
    }

    boolean isUp() {
        return isUp && runs;
    }

    void setRuns(boolean now) {
        runs = now;
    }

    /** Makes it unreachable for a short time, without a restart. */
    void stop() {
        isUp = false;
    }

    void addHint(Runnable write) {
        hints.add(write);
    }

    /** Returns the writes that the server has missed. */
    List<Runnable> start() {
        isUp = true;
        return takeHints();
    }

    List<Runnable> takeHints() {
        var missed = List.copyOf(hints);
        hints.clear();
        return missed;
    }
}
