package dev.parvi.persistence.postgres;

import dev.parvi.core.positions.DeliveryStore;
import dev.parvi.persistence.RiskKind;
import dev.parvi.persistence.sql.SqlReads;
import dev.parvi.protobuf.Risk;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Remembers which running transactions cannot store events, and for how long the feed has waited for another one. All connections of a store to one
 * server share it. Thread-safe.
 *
 * <p>A writer locks a table before it gets its id, and keeps the lock until its end. So a transaction that a snapshot lists, and that has no such lock
 * afterwards, is unrelated for good. That verdict must last, also if the transaction takes such a lock later: otherwise the horizon would move back
 * for a reader that has already waited for it. But after a crash or on another server, the same id belongs to another transaction, so a verdict is
 * tied to the session that runs the transaction.
 */
final class RunningTransactions {
    /** A read of {@code pg_locks} locks the whole lock manager. */
    private static final long LOOKS_APART_NANOS = Duration.ofMillis(250).toNanos();

    private static final String FIND =
            "WITH held AS MATERIALIZED (SELECT * FROM pg_locks) SELECT running::text::bigint, own.virtualtransaction IN"
                    + " (SELECT virtualtransaction FROM held WHERE locktype = 'relation' AND mode IN ('RowShareLock', 'RowExclusiveLock')"
                    + " AND database = (SELECT oid FROM pg_database WHERE datname = current_database()) AND relation IN ('entity'::regclass, 'event'::regclass)),"
                    + " extract(epoch FROM pg_postmaster_start_time()) || ' ' || own.pid || ' ' || own.virtualtransaction"
                    + " FROM pg_snapshot_xip(pg_current_snapshot()) AS running JOIN held AS own"
                    + " ON own.transactionid = running::xid AND own.mode = 'ExclusiveLock' AND own.granted";

    /** Sessions of other roles show their start only to members of {@code pg_read_all_stats}. */
    private static final String DESCRIBE =
            "SELECT format('process %s of the role %s (%s)', pid, usename, application_name), extract(epoch FROM now() - xact_start)::bigint"
                    + " FROM pg_stat_activity WHERE backend_xid = ?::xid8::xid UNION ALL"
                    + " SELECT format('the prepared transaction %L of the role %s', gid, owner), extract(epoch FROM now() - prepared)::bigint"
                    + " FROM pg_prepared_xacts WHERE transaction = ?::xid8::xid";

    /** The transactions of the last look, by id. */
    private volatile Map<Long, Verdict> verdicts = Map.of();

    private long nextLookAt = System.nanoTime();
    private long heldUpBy;
    private long sinceNanos;

    /** After a failover, some connections may still lead to the former primary, where the same ids belong to other transactions. */
    static final class ByServer {
        private final Map<Long, RunningTransactions> all = new HashMap<>();
        private RunningTransactions newest = new RunningTransactions();

        /** The result for a new server is valid after {@link RunningTransactions#renew}. */
        synchronized RunningTransactions on(long server) {
            return all.computeIfAbsent(server, unknown -> {
                var next = new RunningTransactions();
                // A prepared transaction outlasts its server.
                next.verdicts = newest.verdicts;
                newest = next;
                return next;
            });
        }
    }

    /** @param session null for a prepared transaction, which Parvi never has */
    private record Verdict(boolean isUnrelated, @Nullable String session) {
        Verdict after(@Nullable Verdict earlier) {
            if (earlier == null || !earlier.isUnrelated) return this;
            return session == null || session.equals(earlier.session) ? earlier : this;
        }
    }

    long[] unrelated() {
        return verdicts.entrySet().stream()
                .filter(each -> each.getValue().isUnrelated)
                .mapToLong(Map.Entry::getKey)
                .toArray();
    }

    /** Returns whether a transaction that holds up the feed has turned out to be unrelated. */
    synchronized boolean isUnrelated(long id, Connection connection) throws SQLException {
        var looks = !verdicts.containsKey(id) && System.nanoTime() - nextLookAt >= 0;
        if (looks) {
            look(connection);
            nextLookAt = System.nanoTime() + LOOKS_APART_NANOS;
        }
        var verdict = verdicts.get(id);
        // If the look has not found the transaction, it has ended, and no longer holds up the feed.
        return verdict == null ? looks : verdict.isUnrelated;
    }

    /** Call it for each new connection, because the server may have crashed or changed. */
    synchronized void renew(Connection connection) throws SQLException {
        if (unrelated().length > 0) look(connection);
        else verdicts = Map.of();
        nextLookAt = System.nanoTime();
    }

    private void look(Connection connection) throws SQLException {
        var found = new HashMap<Long, Verdict>();
        for (var each : Queries.all(
                connection, FIND, row -> Map.entry(row.getLong(1), new Verdict(!row.getBoolean(2), row.getString(3)))))
            found.put(each.getKey(), each.getValue().after(verdicts.get(each.getKey())));
        verdicts = found;
    }

    /** Returns for how long all remaining events have been seen to wait for this transaction. */
    synchronized long millisBehind(long id) {
        var now = System.nanoTime();
        if (id != heldUpBy) {
            heldUpBy = id;
            sinceNanos = now;
        }
        return TimeUnit.NANOSECONDS.toMillis(now - sinceNanos);
    }

    /** Names a transaction that holds up the feed, unless it has only just begun. */
    Optional<Risk> riskOf(long id, Connection connection) throws SQLException {
        var seen = millisBehind(id) / 1_000;
        return Queries.all(
                        connection,
                        DESCRIBE,
                        row -> Map.entry(SqlReads.text(row, 1), Math.max(seen, row.getLong(2))),
                        Long.toString(id),
                        Long.toString(id))
                .stream()
                .filter(found -> found.getValue() >= DeliveryStore.FEED_DELAY_MAX.toSeconds())
                .findAny()
                .map(
                        found -> RiskKind.HELD_FEED.found(
                                found.getKey().replaceAll("\\p{Cc}", " ")
                                        + " has locked or changed rows of Parvi in a transaction that is at least "
                                        + found.getValue()
                                        + " s old: consumers, timers, backups and exports wait for it",
                                "End that transaction, and let other programs only read Parvi's tables, without FOR UPDATE or FOR SHARE."));
    }
}
