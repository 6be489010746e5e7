package dev.parvi.persistence.cassandra.simulation;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** One server, which has a replica of every partition. Its commit log is synced, so it keeps its data when it stops. */
final class Replica {
    private final Map<String, Map<RowKey, PartitionData>> tables = new TreeMap<>();
    private final List<Runnable> hints = new ArrayList<>();
    private boolean isUp = true;
    private boolean isLost;

    Map<RowKey, PartitionData> partitions(String table) {
        return tables.computeIfAbsent(table, first -> new LinkedHashMap<>());
    }

    void apply(String table, RowKey partition, PartitionData mutation) {
        partitions(table)
                .computeIfAbsent(partition, first -> new PartitionData())
                .merge(mutation);
    }

    void streamTo(Replica other) {
        tables.forEach((table, partitions) -> partitions.forEach((key, data) -> other.apply(table, key, data)));
    }

    /** Drops the tombstones that the store has declared short-lived. */
    void compact() {
        partitions("list_entry").values().forEach(PartitionData::compact);
    }

    boolean isUp() {
        return isUp && !isLost;
    }

    void lose() {
        isLost = true;
    }

    void stop() {
        isUp = false;
    }

    void addHint(Runnable write) {
        hints.add(write);
    }

    /** Returns the writes that the server has missed. */
    List<Runnable> start() {
        isUp = true;
        var missed = List.copyOf(hints);
        hints.clear();
        return missed;
    }
}
