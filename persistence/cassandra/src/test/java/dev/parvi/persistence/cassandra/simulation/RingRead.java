package dev.parvi.persistence.cassandra.simulation;

import com.datastax.oss.driver.api.core.cql.Row;
import com.datastax.oss.driver.api.core.cql.Statement;
import com.datastax.oss.driver.internal.core.cql.DefaultRow;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The read of one page. It merges the answers of replicas, and finds what each of them lacks. */
final class RingRead {
    private static final int PAGE_SIZE = 5_000;

    private final RingRequest request;
    private final StatementKind kind;
    private final int limit;
    private final Map<Replica, Map<RowKey, PartitionData>> answers = new LinkedHashMap<>();
    private final Map<Replica, Set<RowKey>> asked = new HashMap<>();
    private final List<Repair> repairs = new ArrayList<>();
    private final List<Row> rows = new ArrayList<>();

    /** The last row of this page or of the one before. */
    private @Nullable RowKey last;

    record Repair(Replica replica, RowKey partition, PartitionData mutation) {}

    RingRead(RingRequest request) {
        this(request, number(request.kind().limit, request), null);
    }

    private RingRead(RingRequest request, int limit, @Nullable RowKey last) {
        this.request = request;
        this.kind = request.kind();
        this.limit = limit;
        this.last = last;
    }

    private static int number(StatementKind.@Nullable Operand limit, RingRequest request) {
        return limit == null ? Integer.MAX_VALUE : limit.in(request.statement()).getInt(0);
    }

    RingRequest request() {
        return request;
    }

    /** Takes what the replica has now of these partitions. */
    void ask(Replica replica, Collection<RowKey> partitions) {
        var stored = replica.partitions(kind.table.name());
        var answer = answers.computeIfAbsent(replica, first -> new HashMap<>());
        asked.computeIfAbsent(replica, first -> new HashSet<>()).addAll(partitions);
        for (var key : partitions) {
            var partition = stored.get(key);
            if (partition == null) continue;
            var slice = new PartitionData();
            answer.put(key, slice);
            slice.addStatics(partition.statics());
            for (var range : request.ranges()) slice.merge(partition.slice(range));
            // The store states a time of its own only to make the replicas drop their tombstones.
            if (request.statement().getNowInSeconds() != Statement.NO_NOW_IN_SECONDS) slice.compact();
        }
    }

    /** Computes the rows. Returns the repairs, which cover only the selected columns, and no rows after the page. */
    List<Repair> resolve() {
        var selected = new BitSet();
        kind.selectors.forEach(selector -> selected.set(selector.column().index()));
        for (var key : partitions()) {
            var room = Math.min(Math.min(limit, pageSize()) - rows.size(), number(kind.partitionLimit, request));
            if (room == 0) break;
            var merged = new PartitionData();
            for (var answer : answers.values()) if (answer.containsKey(key)) merged.merge(answer.get(key));
            merged.retain(addRows(key, merged, room), selected::get);
            answers.forEach((replica, answer) -> {
                if (asked.get(replica).contains(key)
                        && answer.computeIfAbsent(key, missing -> new PartitionData())
                                .merge(merged)) repairs.add(new Repair(replica, key, merged));
            });
        }
        return repairs;
    }

    /** Returns which rows were read. */
    private Predicate<RowKey> addRows(RowKey partition, PartitionData data, int room) {
        if (kind.isDistinct && data.statics().alive(Cells.NEVER) != null)
            rows.add(row(partition, RowKey.EMPTY, data.statics()));
        var order = order();
        var alive = data.aliveRows();
        if (last != null && isPaged()) alive.removeIf(row -> order.compare(row.getKey(), last) <= 0);
        alive.sort(Map.Entry.comparingByKey(order));
        for (var row : alive.subList(0, Math.min(room, alive.size()))) {
            last = row.getKey();
            rows.add(row(partition, last, row.getValue().merge(data.statics())));
        }
        return key -> alive.size() < room || order.compare(key, last) <= 0;
    }

    private Collection<RowKey> partitions() {
        var found = new TreeSet<RowKey>();
        answers.values().forEach(answer -> found.addAll(answer.keySet()));
        if (kind.afterToken == null) return found;
        var byToken = new TreeMap<Long, RowKey>();
        found.forEach(key -> byToken.put(kind.table.token(key), key));
        return byToken.subMap(request.afterToken(), false, request.lastToken(), true)
                .values();
    }

    private Comparator<RowKey> order() {
        if (!kind.table.isDescending()) return kind.isReversed ? Comparator.reverseOrder() : Comparator.naturalOrder();
        return Comparator.comparing((RowKey key) -> key.parts().get(0))
                .reversed()
                .thenComparing(Comparator.naturalOrder());
    }

    private Row row(RowKey partition, RowKey key, Cells cells) {
        var values = new ArrayList<@Nullable ByteBuffer>();
        for (var selector : kind.selectors) {
            var column = selector.column();
            var value = cells.value(column.index());
            values.add(
                    switch (selector.function()) {
                        case "token" -> bigint(kind.table.token(partition));
                        case "WRITETIME" ->
                            value == null
                                    ? null
                                    : bigint(cells.cell(column.index()).time());
                        default -> value == null ? keyPart(column, partition, key) : value.duplicate();
                    });
        }
        return new DefaultRow(kind.prepared.getResultSetDefinitions(), values);
    }

    private @Nullable ByteBuffer keyPart(Table.Column column, RowKey partition, RowKey key) {
        var index = kind.table.partitionKey().indexOf(column);
        if (index >= 0) return column.fromKey(partition.parts().get(index));
        index = kind.table.clustering().indexOf(column);
        return index < 0 ? null : column.fromKey(key.parts().get(index));
    }

    private static ByteBuffer bigint(long value) {
        return ByteBuffer.allocate(Long.BYTES).putLong(0, value);
    }

    /** The store's reads of several partitions fit into one page. */
    private boolean isPaged() {
        return request.partitions().size() == 1;
    }

    private int pageSize() {
        return request.statement().getPageSize() > 0 ? request.statement().getPageSize() : PAGE_SIZE;
    }

    List<Row> rows() {
        return rows;
    }

    /** Like Cassandra, offers a further page after a full one, even if that will be empty. */
    boolean hasNext() {
        return rows.size() == pageSize() && rows.size() < limit;
    }

    RingRead next(RingRequest continued) {
        return new RingRead(continued, limit - rows.size(), last);
    }
}
