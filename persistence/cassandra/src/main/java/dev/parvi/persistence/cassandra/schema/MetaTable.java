package dev.parvi.persistence.cassandra.schema;

import com.datastax.oss.driver.api.core.ConsistencyLevel;
import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.DriverException;
import com.datastax.oss.driver.api.core.cql.Row;
import com.datastax.oss.driver.api.core.cql.SimpleStatement;
import dev.parvi.persistence.cassandra.connection.CassandraSettings.Scope;
import dev.parvi.persistence.cassandra.connection.Requests;
import dev.parvi.persistence.cassandra.connection.Requests.RequestFailure;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Stores properties of the keyspace, on which all datacenters agree. */
final class MetaTable {
    private static final Logger LOG = LoggerFactory.getLogger("dev.parvi.persistence.cassandra.MetaTable");
    private static final String VERSION = "schema-version";

    private final CqlSession session;
    private final String table;
    private final Scope scope;

    MetaTable(CqlSession session, String keyspace, Scope scope) {
        this.session = session;
        this.table = keyspace + ".meta";
        this.scope = scope;
    }

    /**
     * Returns the version of the schema, or an empty result if there are no tables.
     *
     * @param expected the versions that are also accepted if only this datacenter confirms them
     */
    OptionalInt version(Set<String> expected) {
        var query = find(VERSION).setConsistencyLevel(ConsistencyLevel.SERIAL);
        var found = Requests.repeat(
                () -> {
                    var row = session.execute(query).one();
                    // New replicas have no version yet, and a migration from 0 would reset the epoch of the feed.
                    if (row == null) row = fromAll(VERSION);
                    return row == null ? "" : String.valueOf(row.getString("value"));
                },
                failure -> findHere(VERSION, expected, failure));
        return found.isEmpty() ? OptionalInt.empty() : OptionalInt.of(Integer.parseInt(found));
    }

    void moveVersion(int to) {
        var change = SimpleStatement.newInstance(
                "UPDATE " + table + " SET value = ? WHERE name = ? IF value = ?",
                String.valueOf(to),
                VERSION,
                to == 1 ? null : String.valueOf(to - 1));
        Requests.execute(session, change.setConsistencyLevel(ConsistencyLevel.QUORUM));
    }

    /** Returns the value of this property. Sets it to {@code ours} if it had none. */
    String establish(String name, String ours) {
        try {
            var stored = fromAll(name);
            if (stored != null) return String.valueOf(stored.getString("value"));
        } catch (DriverException incomplete) {
            LOG.debug("only a quorum decides {}", name, incomplete);
        }
        var insert = SimpleStatement.newInstance(
                        "INSERT INTO " + table + "(name, value) VALUES (?, ?) IF NOT EXISTS", name, ours)
                .setConsistencyLevel(ConsistencyLevel.QUORUM)
                .setSerialConsistencyLevel(ConsistencyLevel.SERIAL);
        return Requests.repeat(
                () -> {
                    var rows = session.execute(insert);
                    var row = rows.wasApplied() ? null : rows.one();
                    return row == null ? ours : String.valueOf(row.getString("value"));
                },
                failure -> findHere(name, Set.of(ours), failure));
    }

    /**
     * Reads from this datacenter alone if too few replicas of all datacenters are available to agree. Appends with the local scope do not
     * need the other datacenters either. The read is a plain one, because half of the replicas must not complete a transaction of all.
     */
    private Optional<String> findHere(String name, Set<String> expected, DriverException failure) {
        if (scope == Scope.GLOBAL || RequestFailure.of(failure) == RequestFailure.UNCERTAIN) return Optional.empty();
        String found;
        try {
            var row = session.execute(find(name).setConsistencyLevel(ConsistencyLevel.LOCAL_QUORUM))
                    .one();
            found = row == null ? "" : String.valueOf(row.getString("value"));
            if (!expected.contains(found)) return Optional.empty();
        } catch (DriverException unanswered) {
            return Optional.empty();
        }
        LOG.warn(
                "too few replicas of {} answer in all datacenters together; this one says that {} is \"{}\", as expected",
                table,
                name,
                found);
        return Optional.of(found);
    }

    private @Nullable Row fromAll(String name) {
        return session.execute(find(name).setConsistencyLevel(ConsistencyLevel.ALL))
                .one();
    }

    private SimpleStatement find(String name) {
        return SimpleStatement.newInstance("SELECT value FROM " + table + " WHERE name = ?", name);
    }
}
