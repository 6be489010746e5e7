package dev.parvi.persistence.sqlite;

import dev.parvi.persistence.sql.ReaderPool;
import java.sql.SQLException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The connection of a reader thread. A failure closes it, because the driver has closed its statement and its transaction may still be open. */
final class SqliteReader implements ReaderPool.Reader<SqliteReads> {
    private static final Logger LOG = LoggerFactory.getLogger(SqliteReader.class);

    private final SqliteFile file;
    private final FeedTypes types;
    private final boolean verifySnapshots;
    private @Nullable SqliteReads reads;

    /** Connects at once, so that a store with an unreadable file does not start. */
    SqliteReader(SqliteFile file, FeedTypes types, boolean verifySnapshots) throws SQLException {
        this.file = file;
        this.types = types;
        this.verifySnapshots = verifySnapshots;
        this.reads = new SqliteReads(file, types, verifySnapshots);
    }

    @Override
    public SqliteReads connected() throws SQLException {
        if (reads == null) reads = new SqliteReads(file, types, verifySnapshots);
        return reads;
    }

    @Override
    public void disconnect() {
        try {
            if (reads != null) reads.close();
        } catch (SQLException failure) {
            LOG.warn("{}: cannot close a reader", file, failure);
        }
        reads = null;
    }

    @Override
    public String sentence(SQLException failure) {
        return SqliteFailure.of(failure).of(file, failure);
    }
}
