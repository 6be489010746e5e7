package dev.parvi.persistence.sqlite;

import dev.parvi.entity.NotServing;
import dev.parvi.entity.OutcomeUnknown;
import dev.parvi.persistence.StoreCounters;
import dev.parvi.persistence.sql.RosterCheck;
import dev.parvi.persistence.sql.WriteQueue;
import dev.parvi.persistence.sql.WriteTask;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The writer thread: stores a group of tasks in one transaction with one sync, and then completes their futures. */
final class SqliteWriter implements Runnable {
    private static final Logger LOG = LoggerFactory.getLogger(SqliteWriter.class);

    private static final Duration WARNING_INTERVAL = Duration.ofSeconds(10);

    private final SqliteFile file;
    private final Opener opener;
    private final WriteQueue.Lane lane;
    private final StoreCounters counters;
    private final RosterCheck roster;
    /** Fair, because the writer takes the lock again immediately, and other threads must get a turn. */
    private final ReentrantLock transaction = new ReentrantLock(true);

    private @Nullable SqliteConnection connection;
    private @Nullable Pause pause;
    private @Nullable SqliteFailure lastWarning;
    private long lastWarningAt;
    private volatile @Nullable String failure;
    private volatile long busySince;

    SqliteWriter(SqliteFile file, Opener opener, WriteQueue.Lane lane, StoreCounters counters, RosterCheck roster)
            throws SQLException {
        this.file = file;
        this.opener = opener;
        this.lane = lane;
        this.counters = counters;
        this.roster = roster;
        this.connection = opener.open(file);
    }

    /** Runs until the queue is closed and empty. */
    @Override
    public void run() {
        for (var group = lane.take(); !group.isEmpty(); group = lane.take()) {
            transaction.lock();
            awaitPause();
            busySince = System.nanoTime();
            try {
                write(group);
            } catch (Throwable unexpected) {
                stop("the writer failed: " + unexpected, unexpected);
                for (var task : group) task.fail(new OutcomeUnknown("the store's writer failed", unexpected));
            } finally {
                busySince = 0;
                transaction.unlock();
            }
        }
        disconnect();
    }

    /** Runs an action between two transactions. */
    <T> T between(Work<T> work) throws SQLException {
        transaction.lock();
        try {
            return work.run();
        } finally {
            transaction.unlock();
        }
    }

    /** Starts an action between two transactions. The next one waits for its end, but not for longer than the limit. */
    <T> T pausing(Duration limit, Work<T> work) throws SQLException {
        var ended = new CountDownLatch(1);
        between(() -> pause = new Pause(ended, System.nanoTime() + limit.toNanos()));
        try {
            return work.run();
        } finally {
            ended.countDown();
        }
    }

    private void awaitPause() {
        if (pause == null) return;
        try {
            var unused = pause.ended.await(pause.endNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException early) {
            // A shorter pause is harmless.
        }
        pause = null;
    }

    Optional<String> failure() {
        return Optional.ofNullable(failure);
    }

    Duration stalled() {
        var since = busySince;
        return since == 0 ? Duration.ZERO : Duration.ofNanos(Math.max(0, System.nanoTime() - since));
    }

    /** Stops the store permanently, because this process cannot find out what was stored. */
    void stop(String why, Throwable cause) {
        if (failure != null) return;
        failure = why;
        LOG.error("the store has stopped and accepts no more writes: {}", why, cause);
    }

    private void write(List<WriteTask<?>> group) {
        var stopped = failure;
        if (stopped != null) {
            fail(group, new NotServing("the store has stopped: " + stopped));
            return;
        }
        var outcome = attempt(group);
        // Only a wrong cached head can violate a constraint. The cache is cleared by now, so the transaction is
        // repeated.
        if (outcome.kind == SqliteFailure.CONSTRAINT) outcome = attempt(group);
        if (outcome.cause == null) {
            lane.done(group);
            for (var task : group) task.answer();
        } else {
            answer(group, outcome.kind, outcome.cause, outcome.committing);
        }
    }

    /** Closes the connection after any failure inside a transaction: this rolls it back, and the driver has closed the failed statement. */
    private Attempt attempt(List<WriteTask<?>> group) {
        var began = false;
        var committing = false;
        try {
            var connected = connected();
            connected.begin();
            began = true;
            connected.check(roster);
            for (var task : group) task.run(connected.tables());
            committing = true;
            connected.commit();
            if (connected.tables().wrote()) counters.onCommitted();
            return Attempt.DONE;
        } catch (SQLException | RuntimeException | Error cause) {
            var kind = SqliteFailure.of(cause);
            if (began || kind != SqliteFailure.BUSY) disconnect();
            return new Attempt(kind, cause, committing);
        }
    }

    private void answer(List<WriteTask<?>> group, SqliteFailure kind, Throwable cause, boolean committing) {
        var why = kind.of(file, cause);
        if (committing && !kind.commitsNothing()) {
            if (kind.stopsAfterCommit()) stop(why, cause);
            fail(group, new OutcomeUnknown("while committing, " + why, cause));
            return;
        }
        if (kind == SqliteFailure.DAMAGED || kind == SqliteFailure.NOT_A_DATABASE) stop(why, cause);
        warn(kind, why);
        fail(group, new NotServing(why, cause));
    }

    /** Limits repeated warnings: with a full disk, thousands of groups fail every second. */
    private void warn(SqliteFailure kind, String why) {
        var now = System.nanoTime();
        if (kind == lastWarning && now - lastWarningAt < WARNING_INTERVAL.toNanos()) return;
        lastWarning = kind;
        lastWarningAt = now;
        LOG.warn("writes are rejected and nothing is stored: {}", why);
    }

    private void fail(List<WriteTask<?>> group, RuntimeException failing) {
        lane.done(group);
        counters.onFailed(group.size());
        for (var task : group) task.fail(failing);
    }

    private SqliteConnection connected() throws SQLException {
        if (connection == null) connection = opener.open(file);
        return connection;
    }

    private void disconnect() {
        try {
            if (connection != null) connection.close();
        } catch (SQLException failing) {
            LOG.warn("cannot close {}", file, failing);
        }
        connection = null;
    }

    /** Opens the writer's connection. Tests inject one that fails. */
    @FunctionalInterface
    interface Opener {
        SqliteConnection open(SqliteFile file) throws SQLException;
    }

    /** An action between two transactions. */
    @FunctionalInterface
    interface Work<T> {
        T run() throws SQLException;
    }

    private record Pause(CountDownLatch ended, long endNanos) {}

    /** The result of one transaction. */
    private static final class Attempt {
        static final Attempt DONE = new Attempt(SqliteFailure.OTHER, null, false);
        final SqliteFailure kind;
        final @Nullable Throwable cause;
        final boolean committing;

        Attempt(SqliteFailure kind, @Nullable Throwable cause, boolean committing) {
            this.kind = kind;
            this.cause = cause;
            this.committing = committing;
        }
    }
}
