package dev.parvi.persistence.sqlite;

import dev.parvi.persistence.PersistenceSettings;
import dev.parvi.persistence.RecordChecksum;
import dev.parvi.persistence.RiskKind;
import dev.parvi.persistence.UnusableStore;
import dev.parvi.persistence.sql.ReaderPool;
import dev.parvi.persistence.sql.SqlStore;
import dev.parvi.persistence.sql.StoreThreads;
import dev.parvi.persistence.sql.WriteQueue;
import dev.parvi.protobuf.Risk;
import dev.parvi.tasks.Daemons;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.ToLongFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores all data in one SQLite file, which several processes of a host may share.
 *
 * <p>A write takes this path: {@link SqlStore} adds a task to the only lane of the {@link WriteQueue}. The single thread of {@link SqliteWriter} takes a
 * group of tasks ({@code GroupPacing} determines how long to gather them), executes it in one transaction through {@link SqliteTables},
 * syncs once, and then completes the futures. Reads use separate threads and connections ({@link ReaderPool}), and {@link SqliteUpkeep}
 * keeps the write-ahead log short. {@link SqliteKeys} indexes the hashes of idempotency keys in batches.
 *
 * <p>Every transaction takes SQLite's write lock at its start, and the writer clears its cached heads as soon as another connection has
 * written.
 */
final class SqliteStore extends SqlStore<SqliteReads> {
    private static final Logger LOG = LoggerFactory.getLogger(SqliteStore.class);

    private final SqliteFile file;
    private final ToLongFunction<String> keyHash;
    private final SqliteWriter writer;
    private final ReaderPool<SqliteReads> readers;
    private final SqliteUpkeep upkeep;
    private final Thread writerThread;
    private final Thread upkeepThread;

    private SqliteStore(
            SqliteFile file, PersistenceSettings settings, SqliteWriter.Opener opener, ToLongFunction<String> keyHash)
            throws SQLException, IOException {
        super(WriteQueue.paced(settings));
        this.file = file;
        this.keyHash = keyHash;
        this.writer = new SqliteWriter(file, opener, queue.lane(0), counters, roster);
        this.readers = new ReaderPool<>(openReaders(file, settings), settings.readerQueueMax());
        this.upkeep = new SqliteUpkeep(file, writer, counters, settings.walBytesMax());
        this.writerThread = Daemons.of("parvi-store-writer", writer);
        this.upkeepThread = Daemons.of("parvi-store-upkeep", upkeep);
        writerThread.start();
        upkeepThread.start();
    }

    static SqliteStore open(Path path, PersistenceSettings settings) {
        return open(path, settings, SqliteConnection::new);
    }

    static SqliteStore open(Path path, PersistenceSettings settings, SqliteWriter.Opener opener) {
        return open(path, settings, opener, RecordChecksum::ofKey);
    }

    static SqliteStore open(
            Path path, PersistenceSettings settings, SqliteWriter.Opener opener, ToLongFunction<String> keyHash) {
        var file = new SqliteFile(path, settings);
        file.createFolder();
        new SqliteSchema(file).migrate();
        var risk = file.durability();
        if (risk.getName().equals(RiskKind.UNSYNCED_COMMITS.text())
                && !risk.getRemedy().isEmpty()) LOG.warn("{}. {}", risk.getWhat(), risk.getRemedy());
        try {
            return new SqliteStore(file, settings, opener, keyHash);
        } catch (SQLException failure) {
            throw new UnusableStore(SqliteFailure.of(failure).of(file, failure), failure);
        } catch (IOException failure) {
            throw new UnusableStore(file + " could not be opened: " + failure, failure);
        }
    }

    private static List<SqliteReader> openReaders(SqliteFile file, PersistenceSettings settings) throws SQLException {
        var readers = new ArrayList<SqliteReader>();
        var types = new FeedTypes();
        for (var n = 0; n < settings.readers(); n++)
            readers.add(new SqliteReader(file, types, settings.verifySnapshots()));
        return readers;
    }

    @Override
    protected ReaderPool<SqliteReads> readers() {
        return readers;
    }

    @Override
    protected long hashOf(String key) {
        return keyHash.applyAsLong(key);
    }

    @Override
    public CompletableFuture<FeedPage> feed(Slices slices, String prefix, String cursor, int max) {
        return readers.read(reads -> reads.feed(slices, prefix, cursor, max));
    }

    @Override
    public CompletableFuture<String> feedEnd() {
        return readers.read(SqliteReads::feedEnd);
    }

    @Override
    public List<Risk> durability() {
        return List.of(file.durability());
    }

    @Override
    public List<Risk> risks() {
        return List.of(
                file.durability(),
                RiskKind.SINGLE_COPY.found(
                        "SQLite keeps one copy: the loss of its disk loses the commands since the last backup",
                        "Use a replicated disk and accept this risk, or use PostgreSQL or Cassandra."));
    }

    @Override
    public CompletableFuture<String> changeMark() {
        return feedEnd();
    }

    @Override
    public Stats stats() {
        return counters.toStats(queue.unanswered(), writer.stalled());
    }

    @Override
    public Optional<String> failure() {
        return writer.failure();
    }

    @Override
    public void close() {
        queue.close();
        upkeep.stop();
        readers.close();
        var ended = StoreThreads.await(writerThread) && StoreThreads.await(upkeepThread);
        if (ended) upkeep.close();
        else
            LOG.error(
                    "{}: the disk does not respond, so the store stays open; writes without an acknowledgement may be lost",
                    file);
    }
}
