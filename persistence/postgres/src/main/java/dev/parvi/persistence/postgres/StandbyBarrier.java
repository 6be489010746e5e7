package dev.parvi.persistence.postgres;

import dev.parvi.entity.NotServing;
import dev.parvi.persistence.postgres.PostgresConnections.Session;
import dev.parvi.persistence.sql.SqlReads;
import dev.parvi.tasks.Daemons;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Holds the answers of reads back until the synchronous standby has everything that they may have seen. Thread-safe.
 *
 * <p>PostgreSQL hides a commit while it waits for the standby. But if the wait is cancelled, its session is ended or the server restarts, the
 * commit becomes visible although a failover would lose it, and nothing marks its rows. A standby receives the WAL in order, so a confirmed commit
 * that began after a read, on the same server, covers all that the read has seen.
 *
 * <p>These commits are single-flight. The first reader commits on its own connection, and repeats that while further answers arrive. The other
 * readers only add their answers, and continue with the next query. Answers run the code of callers, such as a replay, so they get other threads:
 * all reads would wait for a slow one.
 */
final class StandbyBarrier {
    /**
     * Only a transaction that has an id and has written WAL waits for the standby. A transactional message does both. It needs no privilege, is
     * allowed in a read-only transaction, and locks no rows, so the feed does not wait for it. It is left out if the events are the same as before the last confirmed commit.
     */
    private static final String COMMIT =
            "SELECT CASE WHEN current_setting('synchronous_standby_names') = '' THEN '' ELSE mark END,"
                    + " CASE WHEN mark = '' OR mark <> confirmed THEN pg_logical_emit_message(true, 'parvi', '') END"
                    + " FROM (" + PostgresFeed.FIND_MARK
                    + " OFFSET 0) AS visible, (SELECT ?::text) AS known(confirmed)";

    private static final Duration LAPSE_KEPT = Duration.ofDays(1);

    private static final long SETTING_KEPT_NANOS = Duration.ofSeconds(1).toNanos();

    private final PostgresConnections connections;
    /** Its threads end when they are idle, so it needs no shutdown. */
    private final ThreadPoolExecutor answers;
    /** The answers that wait for the next commit, by {@link Session#server}. A server has an entry while a reader commits there. */
    private final Map<Long, List<Held>> waiting = new HashMap<>();

    private volatile @Nullable Setting setting;
    private volatile Confirmed confirmed = new Confirmed(0, "");
    private volatile long lapseEndsAt = System.nanoTime();

    StandbyBarrier(PostgresConnections connections) {
        this.connections = connections;
        var threads = connections.settings().readers();
        this.answers = new ThreadPoolExecutor(
                threads,
                threads,
                10,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(),
                Daemons.numbered("parvi-store-answer"));
        answers.allowCoreThreadTimeOut(true);
    }

    private record Confirmed(long server, String mark) {}

    private record Held(Runnable answer, CompletableFuture<?> future) {}

    private record Setting(long server, boolean hasStandby, long readAtNanos) {}

    /** Returns whether commits wait for a standby. A reload of the server's settings may change this, so the answer is kept only briefly. */
    boolean isNeeded(Session session) throws SQLException {
        var now = System.nanoTime();
        var known = setting;
        if (known != null && known.server == session.server && now - known.readAtNanos < SETTING_KEPT_NANOS)
            return known.hasStandby;
        try (var find = session.connection.prepareStatement(
                        "SELECT current_setting('synchronous_standby_names') <> '', current_setting('transaction_read_only')::bool");
                var row = find.executeQuery()) {
            var hasStandby = row.next() && row.getBoolean(1);
            connections.requireWritable(row.getBoolean(2));
            if (known != null && known.server == session.server && known.hasStandby && !hasStandby)
                lapseEndsAt = now + LAPSE_KEPT.toNanos();

            setting = new Setting(session.server, hasStandby, now);
            return hasStandby;
        }
    }

    /** Returns whether the server has stopped waiting for its standby at some time in the last day. */
    boolean hasLapsed() {
        return System.nanoTime() - lapseEndsAt < 0;
    }

    /**
     * Runs the answer to a finished read of this session after the next commit, or fails its future. Returns false if a commit
     * of the session has failed. The session may then still be waiting on the server.
     */
    boolean pass(Session session, Runnable answer, CompletableFuture<?> future) {
        List<Held> group = List.of(new Held(answer, future));
        synchronized (this) {
            var next = waiting.putIfAbsent(session.server, new ArrayList<>());
            if (next != null) {
                next.addAll(group);
                return true;
            }
        }
        for (; !group.isEmpty(); group = takeNext(session.server)) {
            try {
                commit(session);
            } catch (SQLException | RuntimeException | Error failure) {
                fail(session.server, group, failure);
                return false;
            }
            group.forEach(held -> answers.execute(held.answer));
        }
        return true;
    }

    private void commit(Session session) throws SQLException {
        try (var commit = session.connection.prepareStatement(COMMIT)) {
            var known = confirmed;
            commit.setObject(1, connections.runningOn(session).unrelated());
            commit.setString(2, known.server == session.server ? known.mark : "");
            try (var row = commit.executeQuery()) {
                PostgresConnections.requireReplicated(commit.getWarnings());
                row.next();
                confirmed = new Confirmed(session.server, SqlReads.text(row, 1));
            }
        }
        session.onUsed();
    }

    private synchronized List<Held> takeNext(long server) {
        var group = takeAll(server);
        if (!group.isEmpty()) waiting.put(server, new ArrayList<>());
        return group;
    }

    private synchronized List<Held> takeAll(long server) {
        var group = waiting.remove(server);
        return group == null ? List.of() : group;
    }

    /** Also fails the answers that have arrived meanwhile, because no reader is left to commit for them. */
    private void fail(long server, List<Held> group, Throwable cause) {
        var failure = new NotServing(
                PostgresFailure.sentence(connections.url(), cause)
                        + " (while a read waited for the synchronous standby)",
                cause);
        for (var each : List.of(group, takeAll(server)))
            each.forEach(held -> held.future.completeExceptionally(failure));
    }
}
