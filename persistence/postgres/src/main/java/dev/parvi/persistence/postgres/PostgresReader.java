package dev.parvi.persistence.postgres;

import dev.parvi.persistence.postgres.PostgresConnections.Session;
import dev.parvi.persistence.sql.ReaderPool;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The connection of a reader thread, opened when it is needed. */
final class PostgresReader implements ReaderPool.Reader<PostgresReads> {
    private final PostgresConnections connections;
    private final StandbyBarrier barrier;
    private final Runnable onConnected;
    private final boolean verifySnapshots;
    private @Nullable Session session;
    private @Nullable PostgresReads reads;

    PostgresReader(
            PostgresConnections connections, StandbyBarrier barrier, Runnable onConnected, boolean verifySnapshots) {
        this.connections = connections;
        this.barrier = barrier;
        this.onConnected = onConnected;
        this.verifySnapshots = verifySnapshots;
    }

    @Override
    public PostgresReads connected() throws SQLException {
        if (session != null && !session.isAlive(connections.settings().connectTimeout())) disconnect();
        var ready = reads;
        if (ready != null) return ready;
        var opened = connections.openReader();
        session = opened;
        connections.endAbandoned(opened);
        var running = connections.runningOn(opened);
        running.renew(opened.connection);
        onConnected.run();
        // A node without commands must continue its feed too.
        if (connections.hasWritten()) connections.continueFeed(opened);
        opened.connection.setTransactionIsolation(Connection.TRANSACTION_REPEATABLE_READ);
        ready = new PostgresReads(opened.connection, connections.url(), running, verifySnapshots);
        reads = ready;
        return ready;
    }

    @Override
    public void connect() throws SQLException {
        connected();
    }

    @Override
    public boolean isConnected() {
        return reads != null;
    }

    @Override
    public void release(Runnable answer, CompletableFuture<?> future) throws SQLException {
        var used = Objects.requireNonNull(session, "a read has a session");
        used.onUsed();
        if (!barrier.isNeeded(used)) answer.run();
        else if (!barrier.pass(used, answer, future)) {
            disconnect();
            connections.abandon(used);
        }
    }

    @Override
    public void disconnect() {
        if (session != null) session.drop();
        session = null;
        reads = null;
    }

    @Override
    public String sentence(SQLException failure) {
        return PostgresFailure.sentence(connections.url(), failure);
    }
}
