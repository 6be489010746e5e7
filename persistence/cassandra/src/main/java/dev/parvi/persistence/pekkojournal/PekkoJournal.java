package dev.parvi.persistence.pekkojournal;

import com.datastax.oss.driver.api.core.DriverException;
import com.typesafe.config.Config;
import dev.parvi.persistence.UnusableStore;
import dev.parvi.persistence.cassandra.connection.CassandraConnection;
import dev.parvi.protobuf.JournalRange;
import java.util.Iterator;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.DoubleConsumer;
import java.util.function.Supplier;

/**
 * A journal that pekko-persistence-cassandra or Akka's plugin has written. It is only read, so its user needs only the right to SELECT. The
 * application may keep writing, but later events may be missed.
 *
 * <p>Methods block, and throw {@link UnusableStore} with one sentence if the cluster does not answer.
 */
public final class PekkoJournal implements AutoCloseable {

    private final CassandraConnection connection;
    private final PekkoJournalSettings settings;
    private final JournalTables tables;

    private PekkoJournal(CassandraConnection connection, PekkoJournalSettings settings, JournalTables tables) {
        this.connection = connection;
        this.settings = settings;
        this.tables = tables;
    }

    /**
     * Connects to a journal with the settings {@code parvi.pekko-journal} and {@code parvi.persistence.cassandra}. An invalid setting
     * throws an {@link IllegalArgumentException} that names its key.
     *
     * @param url {@code cassandra://<host>:<port>/<keyspace>}
     */
    public static PekkoJournal open(String url, Config config) {
        var settings = PekkoJournalSettings.from(config);
        var connection = CassandraConnection.open(url, "the journal's URL", config);
        try {
            var tables = guarded(() -> JournalTables.of(connection.session(), connection.keyspace(), settings));
            return new PekkoJournal(connection, settings, tables);
        } catch (UnusableStore failure) {
            connection.close();
            throw failure;
        }
    }

    /**
     * Reads the whole journal and reports conflicts between writers. Memory use does not depend on the size of the journal.
     *
     * @param onFinding receives findings from one thread at a time, one persistence id after the other
     * @param onProgress called about once a second
     */
    public JournalReport inspect(Consumer<JournalFinding> onFinding, Consumer<JournalProgress> onProgress) {
        var inspection = new Inspection(onFinding);
        forEach(found -> inspect(found, inspection), share -> onProgress.accept(inspection.progress(share)));
        return inspection.report();
    }

    /** A history begins at its lowest partition. A partition after an empty one begins another, because no replay reaches it. */
    private void inspect(JournalScan.Found found, Inspection inspection) {
        var key = found.key();
        if (found.table() != JournalRange.Table.MESSAGES) {
            historyAt(found)
                    .ifPresent(history ->
                            inspection.onDeleted(hasSnapshot(key.persistenceId(), history.missingTo()), true));
            return;
        }
        var below = key.number() - 1;
        if (below >= 0 && tables.hasRows(key.at(below))) return;
        while (below >= 0 && !tables.hasRows(key.at(below))) below--;
        var sink = inspection.of(key.persistenceId(), below < 0);
        var deletedTo = below < 0 ? tables.deletedTo(key.persistenceId()) : 0;
        var replay = below < 0
                ? new PluginReplay(deletedTo, settings, sink)
                : PluginReplay.behindHole(tables.lastNumber(key.at(below)), settings, sink);
        replay.onPartition();
        for (var partition = key.number();
                tables.read(
                        key.at(partition),
                        0,
                        false,
                        row -> replay.onLiveRow(row, () -> tables.deletedTo(key.persistenceId())));
                partition++) replay.onPartition();
        replay.end();
        sink.end();
        if (deletedTo > 0 && sink.isCounted()) inspection.onDeleted(hasSnapshot(key.persistenceId(), deletedTo), false);
    }

    private boolean hasSnapshot(String persistenceId, long from) {
        return tables.snapshots().oldestFrom(persistenceId, from).isPresent();
    }

    /** Returns the table of the snapshots, if it was found. */
    public Optional<String> snapshotTable() {
        return tables.snapshots().name();
    }

    /** Passes every partition of the plugin's tables to the consumer, from several threads. */
    void forEach(Consumer<JournalScan.Found> onFound, DoubleConsumer eachSecond) {
        walk(JournalWalk.wholeRing(), range -> tables.scan().partitions(range, onFound), eachSecond);
    }

    void walk(Iterator<JournalRange> ranges, Consumer<JournalRange> work, DoubleConsumer eachSecond) {
        guarded(() -> {
            new JournalWalk(ranges, work).run(settings.parallelism(), eachSecond);
            return true;
        });
    }

    Optional<JournalHistory> historyAt(JournalScan.Found found) {
        return JournalHistory.at(tables, settings, found);
    }

    JournalHistory history(String persistenceId) {
        return guarded(() -> JournalHistory.of(tables, settings, persistenceId));
    }

    JournalScan scan() {
        return tables.scan();
    }

    PekkoJournalSettings settings() {
        return settings;
    }

    String keyspace() {
        return connection.keyspace();
    }

    @Override
    public void close() {
        connection.close();
    }

    private static <T> T guarded(Supplier<T> reading) {
        try {
            return reading.get();
        } catch (DriverException noResponse) {
            throw new UnusableStore("the journal could not be read completely: " + noResponse.getMessage(), noResponse);
        }
    }
}
