package dev.parvi.persistence.cassandra.simulation;

import com.datastax.oss.driver.internal.core.metadata.token.Murmur3Token;
import com.datastax.oss.driver.internal.core.metadata.token.Murmur3TokenFactory;
import com.datastax.oss.driver.internal.core.util.RoutingKey;
import com.datastax.oss.protocol.internal.ProtocolConstants.DataType;
import com.datastax.oss.protocol.internal.response.result.RawType;
import dev.parvi.persistence.cassandra.schema.CassandraSchema;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The columns and keys of a table, as the store's scripts create it. */
record Table(
        String name, List<Column> columns, List<Column> partitionKey, List<Column> clustering, boolean isDescending) {
    private static final Map<String, Table> ALL = read();

    static Table named(String name) {
        return Objects.requireNonNull(ALL.get(name), name);
    }

    long token(RowKey partition) {
        var parts = IntStream.range(0, partitionKey.size())
                .mapToObj(n -> partitionKey.get(n).fromKey(partition.parts().get(n)));
        return ((Murmur3Token) new Murmur3TokenFactory().hash(RoutingKey.compose(parts.toArray(ByteBuffer[]::new))))
                .getValue();
    }

    Column column(String wanted) {
        return column(columns, wanted);
    }

    private static Column column(List<Column> columns, String wanted) {
        return columns.stream()
                .filter(column -> column.name.equals(wanted))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("the simulated ring has no column " + wanted));
    }

    private static Map<String, Table> read() {
        var scripts = IntStream.rangeClosed(1, CassandraSchema.VERSION)
                .mapToObj(Table::script)
                .collect(Collectors.joining());
        return Pattern.compile("CREATE TABLE IF NOT EXISTS (\\w+)\\(([^;]+);")
                .matcher(scripts)
                .results()
                .map(created -> of(created.group(1), created.group(2), scripts))
                .collect(Collectors.toMap(Table::name, table -> table));
    }

    private static Table of(String name, String definition, String scripts) {
        var columns = new ArrayList<Column>();
        var column = "([a-z_]+) ([a-z<>]+)( static)?";
        Stream.concat(
                        Pattern.compile("(?m)^  " + column).matcher(definition).results(),
                        Pattern.compile("ALTER TABLE " + name + " ADD IF NOT EXISTS " + column)
                                .matcher(scripts)
                                .results())
                .forEach(found -> columns.add(
                        new Column(found.group(1), columns.size(), type(found.group(2)), found.group(3) != null)));
        var key =
                Pattern.compile("PRIMARY KEY\\((\\([^)]+\\)|\\w+), ([^)]+)\\)").matcher(definition);
        return key.find()
                ? new Table(
                        name,
                        columns,
                        columns(columns, key.group(1)),
                        columns(columns, key.group(2)),
                        definition.contains(" DESC"))
                : new Table(name, columns, List.of(columns.get(0)), List.of(), false);
    }

    static List<Column> columns(List<Column> all, String names) {
        return Pattern.compile("\\w+")
                .matcher(names)
                .results()
                .map(name -> column(all, name.group()))
                .toList();
    }

    static RawType type(String name) {
        return switch (name) {
            case "frozen<list<bigint>>" -> new RawType.RawList(type("bigint"));
            case "frozen<list<text>>" -> new RawType.RawList(type("text"));
            case "frozen<set<blob>>" -> new RawType.RawSet(type("blob"));
            default ->
                RawType.PRIMITIVES.get(
                        switch (name) {
                            case "text" -> DataType.VARCHAR;
                            case "bigint" -> DataType.BIGINT;
                            case "int" -> DataType.INT;
                            case "tinyint" -> DataType.TINYINT;
                            case "boolean" -> DataType.BOOLEAN;
                            case "blob" -> DataType.BLOB;
                            case "uuid" -> DataType.UUID;
                            default -> throw new IllegalArgumentException("the simulated ring has no type " + name);
                        });
        };
    }

    private static String script(int version) {
        try (var script =
                CassandraSchema.class.getResourceAsStream(String.format(Locale.ROOT, "schema-%04d.cql", version))) {
            return new String(script.readAllBytes(), StandardCharsets.UTF_8).replaceAll("--.*", "");
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }

    record Column(String name, int index, RawType type, boolean isStatic) {
        /** Returns a text that sorts as Cassandra sorts the value. */
        String toKey(ByteBuffer value) {
            var bytes = new byte[value.remaining()];
            value.get(value.position(), bytes);
            return new String(withFlippedSign(bytes), StandardCharsets.ISO_8859_1);
        }

        ByteBuffer fromKey(String key) {
            return ByteBuffer.wrap(withFlippedSign(key.getBytes(StandardCharsets.ISO_8859_1)));
        }

        private byte[] withFlippedSign(byte[] bytes) {
            if (type.id == DataType.BIGINT || type.id == DataType.INT || type.id == DataType.TINYINT)
                bytes[0] ^= Byte.MIN_VALUE;
            return bytes;
        }
    }
}
