package dev.parvi.persistence.cassandra.ring;

import com.datastax.oss.driver.api.core.ConsistencyLevel;
import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.cql.AsyncResultSet;
import com.datastax.oss.driver.api.core.cql.BoundStatement;
import com.datastax.oss.driver.api.core.cql.PreparedStatement;
import com.datastax.oss.driver.api.core.cql.Row;
import com.datastax.oss.driver.api.core.cql.SimpleStatement;
import com.datastax.oss.driver.api.core.cql.Statement;
import dev.parvi.entity.util.Futures;
import dev.parvi.persistence.cassandra.connection.CassandraSettings;
import dev.parvi.persistence.cassandra.connection.Requests.RequestFailure;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** Stores the {@link RingRecord}, in rows of the table {@code meta} that earlier releases never read. */
public final class RingRecords {
    private static final String RECORD = "ring";
    private static final String CONFIRMATION = "ring repaired";
    private static final String NEW = "new";

    private final CqlSession session;
    private final String keyspace;
    private final ConsistencyLevel quorum;
    private final PreparedStatement find;
    private final PreparedStatement set;

    public RingRecords(CqlSession session, String keyspace, CassandraSettings.Scope scope) {
        this.session = session;
        this.keyspace = keyspace;
        this.quorum = scope.quorum();
        find = session.prepare("SELECT value, WRITETIME(value) AS version FROM " + keyspace + ".meta WHERE name = ?");
        set = session.prepare("INSERT INTO " + keyspace + ".meta(value, name) VALUES (?, ?) USING TIMESTAMP ?");
    }

    /** Returns the write that lets the first node of a new keyspace start without all servers. Each record wins against it. */
    public static SimpleStatement markAsNew(String keyspace) {
        return SimpleStatement.newInstance(
                "INSERT INTO " + keyspace + ".meta(name, value) VALUES (?, ?) USING TIMESTAMP 0", RECORD, NEW);
    }

    /** Returns an empty result if no node has stored a record. A quorum cannot show that, because its replicas may be new. */
    CompletableFuture<Optional<RingRecord>> readFirst() {
        var unknown = RingRecord.unknown(new Topology("", Set.of()));
        return find(RECORD, ConsistencyLevel.ALL)
                .thenApply(row -> row.flatMap(RingRecords::parse))
                .exceptionallyCompose(failure ->
                        find(RECORD, quorum).thenApply(row -> row.isEmpty() ? Optional.of(unknown) : parse(row.get())));
    }

    Statement<?> anyRead() {
        return find.bind(RECORD).setConsistencyLevel(quorum).setIdempotent(true);
    }

    /** May return an older record than before, or none. */
    CompletableFuture<Optional<RingRecord>> read() {
        return find(RECORD, quorum).thenApply(row -> row.flatMap(RingRecords::parse));
    }

    /** A role that may only read keeps the record in memory. */
    CompletableFuture<Void> write(RingRecord record) {
        return execute(set.bind(record.text(), RECORD, record.version()), quorum)
                .thenRun(() -> {})
                .exceptionallyCompose(failure ->
                        RequestFailure.isReadOnly(failure) ? Futures.done() : CompletableFuture.failedFuture(failure));
    }

    CompletableFuture<Boolean> isConfirmed(RingRecord changed) {
        return find(CONFIRMATION, quorum)
                .thenApply(row -> row.filter(found -> changed.changeId().equals(found.getString("value")))
                        .isPresent());
    }

    /** Returns what an operator can do about a change. */
    String remedy(RingRecord changed) {
        return (changed.isUnknown()
                        ? "Start all servers."
                        : "Run nodetool repair --full -pr " + keyspace + " on every server, with all of them up.")
                + " If the ring is repaired and Parvi does not see it, confirm that: INSERT INTO " + keyspace
                + ".meta (name, value) VALUES ('"
                + CONFIRMATION + "', '" + changed.changeId() + "');";
    }

    private static Optional<RingRecord> parse(Row row) {
        return Optional.ofNullable(row.getString("value"))
                .filter(text -> !text.equals(NEW))
                .map(text -> RingRecord.parse(text, row.getLong("version")));
    }

    private CompletableFuture<Optional<Row>> find(String name, ConsistencyLevel level) {
        return execute(find.bind(name), level).thenApply(rows -> Optional.ofNullable(rows.one()));
    }

    private CompletableFuture<AsyncResultSet> execute(BoundStatement statement, ConsistencyLevel level) {
        return session.executeAsync(statement.setConsistencyLevel(level).setIdempotent(true))
                .toCompletableFuture();
    }
}
