package dev.parvi.persistence.cassandra.simulation;

import com.datastax.oss.driver.api.core.ProtocolVersion;
import com.datastax.oss.driver.api.core.cql.BoundStatement;
import com.datastax.oss.driver.api.core.cql.ColumnDefinition;
import com.datastax.oss.driver.api.core.cql.PreparedStatement;
import com.datastax.oss.driver.api.core.detach.AttachmentPoint;
import com.datastax.oss.driver.api.core.type.codec.registry.CodecRegistry;
import com.datastax.oss.driver.internal.core.cql.DefaultColumnDefinition;
import com.datastax.oss.driver.internal.core.cql.DefaultColumnDefinitions;
import com.datastax.oss.driver.internal.core.cql.DefaultPreparedStatement;
import com.datastax.oss.protocol.internal.response.result.ColumnSpec;
import com.datastax.oss.protocol.internal.response.result.RawType;
import dev.parvi.persistence.cassandra.simulation.Table.Column;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A prepared statement. It knows only the forms that the store writes, and refuses any other text. */
final class StatementKind {
    private static final Map<String, StatementKind> PREPARED = new ConcurrentHashMap<>();
    private static final String TIMESTAMP = "(?: USING TIMESTAMP (?<time>\\?))?";
    private static final String TABLE = "\\w+\\.(?<table>\\w+)";
    private static final Map<String, String> FORMS = Map.of(
            "SELECT",
                    "(?<distinct>DISTINCT )?(?<columns>.+) FROM " + TABLE
                            + " WHERE (?<where>.+?)(?<reversed> ORDER BY key DESC, entity DESC)?"
                            + "(?: PER PARTITION LIMIT (?<each>\\S+))?(?: LIMIT (?<limit>\\S+))?",
            "INSERT", "INTO " + TABLE + "\\((?<columns>.+)\\) VALUES \\((?<values>.+)\\)" + TIMESTAMP,
            "UPDATE", TABLE + TIMESTAMP + " SET (?<set>.+) WHERE (?<where>.+?)(?: IF (?<if>.+))?",
            "DELETE", "(?:(?<column>\\w+) )?FROM " + TABLE + TIMESTAMP + " WHERE (?<where>.+)");

    final String text;
    final String verb;
    final Table table;
    final List<Relation> where = new ArrayList<>();
    final List<Relation> assignments = new ArrayList<>();
    final List<Relation> conditions = new ArrayList<>();
    final List<Selector> selectors = new ArrayList<>();
    final PreparedStatement prepared;

    @Nullable
    Operand timestamp;

    @Nullable
    Operand afterToken;

    @Nullable
    Operand lastToken;

    @Nullable
    Operand partitionLimit;

    @Nullable
    Operand limit;

    boolean isDistinct;
    boolean isReversed;

    private final List<ColumnDefinition> variables = new ArrayList<>();
    private final Map<Operand, Integer> markers = new HashMap<>();
    private final List<ColumnDefinition> results = new ArrayList<>();

    /** A bind marker or a constant. */
    interface Operand {
        @Nullable
        ByteBuffer in(BoundStatement statement);
    }

    record Relation(List<Column> columns, String operator, List<Operand> operands) {
        Column column() {
            return columns.get(0);
        }

        @Nullable
        ByteBuffer valueIn(BoundStatement statement) {
            return operands.get(0).in(statement);
        }
    }

    /** @param function {@code WRITETIME}, {@code token}, or empty for the value */
    record Selector(String function, Column column) {}

    static StatementKind of(String text) {
        return PREPARED.computeIfAbsent(text, StatementKind::new);
    }

    static StatementKind of(BoundStatement statement) {
        return of(statement.getPreparedStatement().getQuery());
    }

    /** The parts are read from left to right, which numbers the bind markers. */
    private StatementKind(String text) {
        this.text = text;
        verb = text.substring(0, text.indexOf(' '));
        var parts = match(verb + " " + FORMS.get(verb), text);
        table = Table.named(parts.group("table"));
        switch (verb) {
            case "SELECT" -> readSelect(parts);
            case "INSERT" -> readInsert(parts);
            case "UPDATE" -> readUpdate(parts);
            default -> readDelete(parts);
        }
        prepared = new DefaultPreparedStatement(
                ByteBuffer.allocate(0),
                text,
                DefaultColumnDefinitions.valueOf(variables),
                routingMarkers(),
                null,
                DefaultColumnDefinitions.valueOf(results),
                null,
                Map.of(),
                null,
                null,
                null,
                null,
                null,
                Map.of(),
                null,
                null,
                null,
                0,
                null,
                null,
                false,
                CodecRegistry.DEFAULT,
                ProtocolVersion.DEFAULT);
    }

    /** The driver finds the partition only if each column of its key equals a bind marker. */
    private List<Integer> routingMarkers() {
        var found = table.partitionKey().stream()
                .flatMap(column ->
                        where.stream().filter(each -> each.column().equals(column) && each.operator.equals("=")))
                .flatMap(each -> Stream.ofNullable(markers.get(each.operands.get(0))))
                .toList();
        return found.size() == table.partitionKey().size() ? found : List.of();
    }

    private void readSelect(Matcher parts) {
        isDistinct = parts.group("distinct") != null;
        isReversed = parts.group("reversed") != null;
        for (var each : parts.group("columns").split(", (?![^(]*\\))", -1)) {
            var selector = match("(WRITETIME|token|)\\(?(\\w+)(?:[\\w, ]*\\) AS (\\w+))?", each);
            var column = table.column(selector.group(2));
            selectors.add(new Selector(selector.group(1), column));
            results.add(
                    selector.group(3) == null
                            ? definition(column.name(), column.type())
                            : definition(selector.group(3), Table.type("bigint")));
        }
        if (parts.group("where").equals("token(entity, bucket) > ? AND token(entity, bucket) <= ?")) {
            afterToken = optional("?", "bigint");
            lastToken = optional("?", "bigint");
        } else read(parts.group("where"), " AND ", where);
        partitionLimit = optional(parts.group("each"), "int");
        limit = optional(parts.group("limit"), "int");
    }

    private void readInsert(Matcher parts) {
        var values = List.of(parts.group("values").split(", ", -1)).iterator();
        for (var column : Table.columns(table.columns(), parts.group("columns"))) {
            var isKey =
                    table.partitionKey().contains(column) || table.clustering().contains(column);
            (isKey ? where : assignments)
                    .add(new Relation(List.of(column), "=", List.of(operand(values.next(), column.type()))));
        }
        timestamp = optional(parts.group("time"), "bigint");
    }

    private void readUpdate(Matcher parts) {
        timestamp = optional(parts.group("time"), "bigint");
        read(parts.group("set"), ", ", assignments);
        read(parts.group("where"), " AND ", where);
        if (parts.group("if") != null) read(parts.group("if"), " AND ", conditions);
    }

    private void readDelete(Matcher parts) {
        if (parts.group("column") != null)
            assignments.add(
                    new Relation(List.of(table.column(parts.group("column"))), "=", List.of(statement -> null)));
        timestamp = optional(parts.group("time"), "bigint");
        read(parts.group("where"), " AND ", where);
    }

    private void read(String relations, String separator, List<Relation> into) {
        for (var each : relations.split(separator, -1)) {
            var parts = match("(.+) (=|IN|[<>]=?) \\(?([^)]+)\\)?", each);
            var columns = Table.columns(table.columns(), parts.group(1));
            var values = List.of(parts.group(3).split(", ", -1)).iterator();
            var operands = new ArrayList<Operand>();
            for (var column : columns)
                operands.add(operand(
                        values.next(),
                        parts.group(2).equals("IN") ? new RawType.RawList(column.type()) : column.type()));
            into.add(new Relation(columns, parts.group(2), operands));
        }
    }

    private @Nullable Operand optional(@Nullable String value, String type) {
        return value == null ? null : operand(value, Table.type(type));
    }

    private Operand operand(String value, RawType type) {
        var definition = definition("marker" + variables.size(), type);
        if (value.equals("?")) {
            var index = variables.size();
            variables.add(definition);
            Operand marker = statement -> statement.getBytesUnsafe(index);
            markers.put(marker, index);
            return marker;
        }
        var codec = CodecRegistry.DEFAULT.codecFor(definition.getType());
        var constant = codec.encode(codec.parse(value), ProtocolVersion.DEFAULT);
        return statement -> constant;
    }

    static ColumnDefinition definition(String name, RawType type) {
        return new DefaultColumnDefinition(new ColumnSpec("parvi", "table", name, 0, type), AttachmentPoint.NONE);
    }

    private Matcher match(String form, String part) {
        var parts = Pattern.compile(form).matcher(part);
        if (!parts.matches()) throw new IllegalArgumentException("the simulated ring cannot execute " + text);
        return parts;
    }
}
