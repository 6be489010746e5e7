package dev.parvi.persistence.cassandra.simulation;

import com.datastax.oss.driver.api.core.cql.BatchStatement;
import com.datastax.oss.driver.api.core.cql.BoundStatement;
import com.datastax.oss.driver.api.core.cql.Statement;
import com.datastax.oss.protocol.internal.ProtocolConstants;
import dev.parvi.testkit.simulation.loop.EventLoop;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;

/** A statement with its values, and the partitions and rows that it names. The store names key columns in their order. */
record RingRequest(StatementKind kind, BoundStatement statement, List<RowKey> partitions, List<RowKey.Range> ranges) {
    /** Returns the statements of a batch, or the one statement. */
    static List<RingRequest> allOf(Statement<?> statement) {
        if (!(statement instanceof BatchStatement batch)) return List.of(of((BoundStatement) statement));
        var all = new ArrayList<RingRequest>();
        batch.forEach(each -> all.add(of((BoundStatement) each)));
        if (all.stream().anyMatch(each -> !each.partitions.equals(all.get(0).partitions)))
            throw new IllegalArgumentException("a batch is atomic only within one partition");
        return all;
    }

    static RingRequest of(BoundStatement statement) {
        var kind = StatementKind.of(statement);
        if (kind.afterToken != null) return new RingRequest(kind, statement, List.of(), List.of());
        var keyParts = kind.table.partitionKey().size();
        var clustering = kind.where.subList(keyParts, kind.where.size());
        var ranges = new ArrayList<RowKey.Range>();
        if (!kind.isDistinct)
            for (var prefix : keys(clustering, statement)) ranges.add(range(prefix, clustering, statement));
        return new RingRequest(kind, statement, keys(kind.where.subList(0, keyParts), statement), ranges);
    }

    long afterToken() {
        return kind.afterToken.in(statement).getLong(0);
    }

    long lastToken() {
        return kind.lastToken.in(statement).getLong(0);
    }

    private static List<RowKey> keys(List<StatementKind.Relation> relations, BoundStatement statement) {
        var keys = List.of(RowKey.EMPTY);
        for (var relation : relations) {
            if (isBound(relation)) continue;
            var values = values(relation, relation.valueIn(statement));
            var longer = new ArrayList<RowKey>();
            for (var key : keys) for (var value : values) longer.add(key.with(value));
            keys = longer;
        }
        return keys;
    }

    private static Collection<String> values(StatementKind.Relation relation, ByteBuffer value) {
        if (relation.operator().equals("=")) return List.of(relation.column().toKey(value));
        var list = value.duplicate();
        var values = new TreeSet<String>();
        for (var left = list.getInt(); left > 0; left--) {
            var element = new byte[list.getInt()];
            list.get(element);
            values.add(relation.column().toKey(ByteBuffer.wrap(element)));
        }
        return values;
    }

    private static boolean isBound(StatementKind.Relation relation) {
        return !relation.operator().equals("=") && !relation.operator().equals("IN");
    }

    private static RowKey.Range range(RowKey prefix, List<StatementKind.Relation> relations, BoundStatement statement) {
        var from = prefix.before();
        var to = prefix.after();
        for (var relation : relations) {
            if (!isBound(relation)) continue;
            var key = prefix;
            for (var n = 0; n < relation.columns().size(); n++)
                key = key.with(relation.columns()
                        .get(n)
                        .toKey(relation.operands().get(n).in(statement)));
            switch (relation.operator()) {
                case ">" -> from = key.after();
                case ">=" -> from = key.before();
                case "<" -> to = key.before();
                default -> to = key.after();
            }
        }
        return new RowKey.Range(from, to);
    }

    /** Returns what the writes of one partition change. Statements without a timestamp get this one. */
    static PartitionData mutationOf(List<RingRequest> writes, long timestamp) {
        var mutation = new PartitionData();
        for (var write : writes)
            write.addTo(
                    mutation,
                    write.kind.timestamp == null
                            ? timestamp
                            : write.kind.timestamp.in(write.statement).getLong(0));
        return mutation;
    }

    private void addTo(PartitionData mutation, long time) {
        var range = ranges.get(0);
        var key = new RowKey(range.from().parts(), 0);
        if (kind.verb.equals("DELETE") && kind.assignments.isEmpty()) {
            if (key.parts().size() < kind.table.clustering().size()) mutation.delete(range, time);
            else mutation.add(key, new Cells(new Cells.Cell[0], Cells.NEVER, time));
            // The age of a tombstone counts from the time that its statement states.
            if (statement.getNowInSeconds() * 1_000L > EventLoop.START_MILLIS) mutation.makeLasting(key);
            return;
        }
        var regular = new Cells.Cell[kind.table.columns().size()];
        var statics = new Cells.Cell[regular.length];
        for (var assignment : kind.assignments) {
            var value = assignment.valueIn(statement);
            if (value != ProtocolConstants.UNSET_VALUE)
                (assignment.column().isStatic() ? statics : regular)
                        [assignment.column().index()] = new Cells.Cell(value, time);
        }
        mutation.addStatics(new Cells(statics, Cells.NEVER, Cells.NEVER));
        mutation.add(key, new Cells(regular, kind.verb.equals("INSERT") ? time : Cells.NEVER, Cells.NEVER));
    }

    /** The store's conditions are on static columns, or on tables with one row in a partition. */
    boolean holdsIn(PartitionData data) {
        return kind.conditions.stream()
                .allMatch(condition -> Objects.equals(
                        condition.valueIn(statement),
                        (condition.column().isStatic() ? data.statics() : data.row(RowKey.EMPTY))
                                .value(condition.column().index())));
    }

    @Override
    public String toString() {
        var text = new StringBuilder(kind.verb + " " + kind.table.name());
        for (var n = 0; n < statement.size(); n++) {
            var value = statement.isSet(n) ? statement.getObject(n) : null;
            text.append(' ').append(value instanceof ByteBuffer || value instanceof Set ? "..." : value);
        }
        return text.toString();
    }
}
