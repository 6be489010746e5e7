package dev.parvi.persistence.cassandra.epochs;

import com.datastax.oss.driver.api.core.cql.BoundStatement;
import com.datastax.oss.driver.api.core.cql.Row;
import dev.parvi.persistence.cassandra.connection.Requests;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;

/** A read of the announcements of several epochs or slices, each of which is a partition. */
public final class MarksRead {
    private final List<Long> epochs;
    private final List<Integer> slices;
    private final BiFunction<List<Long>, List<Integer>, BoundStatement> statement;

    MarksRead(
            List<Long> epochs, List<Integer> slices, BiFunction<List<Long>, List<Integer>, BoundStatement> statement) {
        this.epochs = epochs;
        this.slices = slices;
        this.statement = statement;
    }

    public CompletableFuture<List<Row>> send(Requests requests) {
        return requests.sendForAll(
                statement.apply(epochs, slices),
                () -> Requests.forEach(parts(), requests::sendForAll)
                        .thenApply(parts -> parts.stream().flatMap(List::stream).toList()));
    }

    /** The driver finds no routing key in a statement with {@code IN}. */
    private List<BoundStatement> parts() {
        var parts = new ArrayList<BoundStatement>();
        for (var epoch : epochs)
            for (var slice : slices)
                parts.add(statement
                        .apply(List.of(epoch), List.of(slice))
                        .setRoutingKey(
                                ByteBuffer.allocate(Long.BYTES).putLong(0, epoch),
                                ByteBuffer.allocate(Integer.BYTES).putInt(0, slice)));
        return parts;
    }
}
