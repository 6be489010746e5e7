package dev.parvi.persistence.postgres;

import dev.parvi.persistence.postgres.PostgresConnections.Session;
import dev.parvi.persistence.sql.ReaderPool;
import java.sql.SQLException;
import org.jspecify.annotations.Nullable;

/** The connection of a reader thread, opened when it is needed. */
final class PostgresReader implements ReaderPool.Reader<PostgresReads> {
    private final PostgresConnections connections;
    private final WriterWait delay;
    private final Runnable onConnected;
    private final boolean verifySnapshots;
    private @Nullable Session session;
    private @Nullable PostgresReads reads;

    PostgresReader(PostgresConnections connections, WriterWait delay, Runnable onConnected, boolean verifySnapshots) {
        this.connections = connections;
        this.delay = delay;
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
        onConnected.run();
        ready = new PostgresReads(opened.connection, connections.url(), delay, verifySnapshots);
        reads = ready;
        return ready;
    }

    @Override
    public void onUsed() {
        if (session != null) session.onUsed();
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
