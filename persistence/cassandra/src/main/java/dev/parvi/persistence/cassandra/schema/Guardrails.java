package dev.parvi.persistence.cassandra.schema;

import com.datastax.oss.driver.api.core.ConsistencyLevel;
import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.DriverException;
import com.datastax.oss.driver.api.core.cql.SimpleStatement;
import dev.parvi.persistence.EventStore.Slices;
import dev.parvi.persistence.RiskKind;
import dev.parvi.protobuf.Risk;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * Finds the guardrails that would refuse statements of the store, by sending the most demanding ones. The settings of the servers would need a
 * further permission, and do not show whether they apply to this role. All methods block.
 *
 * <p>A node refuses to start if the guardrails on {@code IN} clauses or on the page size are too strict, because the change feed could never move.
 * It reports the other guardrails that it finds as a risk.
 */
final class Guardrails {
    /** The open epochs of the feed, with all slices. */
    private static final int EPOCHS = 5;

    private static final int FENCED_NAMES = 512;

    /** No store has this id. */
    private static final UUID OWNER = new UUID(0, 1);

    private final CqlSession session;
    private final String keyspace;

    Guardrails(CqlSession session, String keyspace) {
        this.session = session;
        this.keyspace = keyspace;
    }

    /** Returns Cassandra's sentence if the change feed could never move. */
    Optional<String> againstFeed() {
        return violation(SimpleStatement.newInstance(
                "SELECT epoch FROM " + keyspace + ".feed_mark WHERE epoch IN ? AND slice IN ? LIMIT 1000",
                LongStream.range(-EPOCHS, 0).boxed().toList(),
                IntStream.range(0, Slices.COUNT).boxed().toList()));
    }

    /** The deletion has the latest timestamp, so the fence never appears. */
    List<Risk> risks() {
        var fence = keyspace + ".fence";
        var found = Stream.of(
                        againstFeed(),
                        violation(SimpleStatement.newInstance("SELECT key FROM system.local WHERE key = 'local'")
                                .setConsistencyLevel(ConsistencyLevel.ALL)),
                        violation(SimpleStatement.newInstance(
                                "DELETE FROM " + fence + " USING TIMESTAMP ? WHERE owner = ?",
                                Long.MAX_VALUE / 2,
                                OWNER)),
                        violation(SimpleStatement.newInstance(
                                "INSERT INTO " + fence + "(owner, taker, entities) VALUES (?, ?, ?) USING TIMESTAMP 1",
                                OWNER,
                                OWNER,
                                Collections.nCopies(FENCED_NAMES, "type/" + OWNER))))
                .flatMap(Optional::stream)
                .distinct()
                .map(sentence -> RiskKind.GUARDRAILS.found(
                        "Cassandra refuses a statement that Parvi needs (" + sentence + ")",
                        "Set the guardrail as docs/cassandra.md lists it."))
                .toList();
        return found.isEmpty()
                ? List.of(RiskKind.GUARDRAILS.absent("no guardrail has refused Parvi's statements"))
                : found;
    }

    /** Other failures say nothing about guardrails, and have risks of their own. */
    private Optional<String> violation(SimpleStatement statement) {
        try {
            session.execute(statement.setIdempotent(true));
            return Optional.empty();
        } catch (DriverException failure) {
            var sentence = String.valueOf(failure.getMessage());
            return sentence.startsWith("Guardrail") ? Optional.of(sentence) : Optional.empty();
        }
    }
}
