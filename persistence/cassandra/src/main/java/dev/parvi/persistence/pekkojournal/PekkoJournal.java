package dev.parvi.persistence.pekkojournal;

import com.datastax.oss.driver.api.core.DriverException;
import com.typesafe.config.Config;
import dev.parvi.persistence.UnusableStore;
import dev.parvi.persistence.cassandra.connection.CassandraConnection;
import dev.parvi.persistence.pekkojournal.JournalTables.PartitionKey;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * A journal that pekko-persistence-cassandra or Akka's plugin has written. It is only read, so its user needs only the right to SELECT. The
 * application may keep writing, but later events may be missed.
 *
 * <p>Methods block, and throw {@link UnusableStore} with one sentence if the cluster does not answer.
 */
public final class PekkoJournal implements AutoCloseable {
    private static final Duration TICK = Duration.ofSeconds(1);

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
        walk(
                new JournalWalk.Visitor() {
                    @Override
                    public void onBeginning(PartitionKey lowest) {
                        var sink = inspection.of(lowest.persistenceId(), true);
                        follow(lowest, false, sink);
                        sink.end();
                    }

                    @Override
                    public void onHole(PartitionKey below, PartitionKey above) {
                        var sink = inspection.of(above.persistenceId(), false);
                        follow(above, false, PluginReplay.behindHole(tables.lastNumber(below), settings, sink));
                        sink.end();
                    }
                },
                () -> onProgress.accept(inspection.progress()));
        return inspection.report();
    }

    /** Passes every persistence id with events to the consumer, once, from several threads. */
    public void forEach(Consumer<Replay> onReplay, Runnable eachSecond) {
        walk(
                new JournalWalk.Visitor() {
                    @Override
                    public void onBeginning(PartitionKey lowest) {
                        onReplay.accept(new Replay(lowest));
                    }

                    @Override
                    public void onHole(PartitionKey below, PartitionKey above) {
                        // {@link Replay#obstacle} reports the gap.
                    }
                },
                eachSecond);
    }

    /** Returns the replay of one persistence id, even if it has no events. */
    public Replay replay(String persistenceId) {
        return guarded(() -> {
            var first = new PartitionKey(persistenceId, tables.deletedTo(persistenceId) / settings.partitionSize());
            var next = first.at(first.number() + 1);
            return new Replay(!tables.hasRows(first) && tables.hasRows(next) ? next : first);
        });
    }

    @Override
    public void close() {
        connection.close();
    }

    /** The events that a persistent actor would receive if it started from its first event. */
    public final class Replay {
        private final PartitionKey lowest;

        private Replay(PartitionKey lowest) {
            this.lowest = lowest;
        }

        public String persistenceId() {
            return lowest.persistenceId();
        }

        /** Passes the events that the replay filter accepts to the consumer in order, up to the first missing number. */
        public void events(Consumer<JournalEvent> onEvent) {
            guarded(() -> follow(lowest, true, new Delivered(onEvent)));
        }

        /** Returns why the replay does not reach the last stored event, or an empty result if it does. */
        public Optional<String> obstacle() {
            return guarded(() -> {
                var obstacles = new Obstacles();
                var afterLast = follow(lowest, false, obstacles);
                if (obstacles.sentence.isEmpty() && tables.hasRows(lowest.at(afterLast + 1)))
                    obstacles.sentence = "partition " + afterLast + " is empty, but later ones are not";
                return obstacles.sentence.isEmpty() ? Optional.empty() : Optional.of(obstacles.sentence);
            });
        }
    }

    /** Passes on the events that a replay delivers. */
    private record Delivered(Consumer<JournalEvent> onEvent) implements PluginReplay.Sink {
        @Override
        public void onRow(JournalEvent event, Fate fate) {
            if (fate == Fate.KEPT) onEvent.accept(event);
        }

        @Override
        public void onGap(long from, long to) {
            // If gaps matter, later events are not reached.
        }
    }

    /** Keeps the first reason why a replay fails. */
    private final class Obstacles implements PluginReplay.Sink {
        private String sentence = "";

        @Override
        public void onRow(JournalEvent event, Fate fate) {
            if (fate == Fate.NOT_REACHED && sentence.isEmpty())
                sentence = "the replay filter fails at number " + event.sequenceNr();
        }

        @Override
        public void onGap(long from, long to) {
            if (settings.gapFree() && sentence.isEmpty())
                sentence = from == to
                        ? "number " + from + " is missing"
                        : "numbers " + from + " to " + to + " are missing";
        }
    }

    private void walk(JournalWalk.Visitor visitor, Runnable eachSecond) {
        guarded(() -> {
            new JournalWalk(tables, visitor).run(settings.parallelism(), TICK, eachSecond);
            return true;
        });
    }

    /** Reads the history from this partition on, and returns the number of the first partition without rows. */
    private long follow(PartitionKey lowest, boolean withPayload, PluginReplay.Sink sink) {
        return follow(lowest, withPayload, new PluginReplay(tables.deletedTo(lowest.persistenceId()), settings, sink));
    }

    private long follow(PartitionKey lowest, boolean withPayload, PluginReplay history) {
        var partition = lowest;
        history.onPartition();
        while (tables.read(partition, withPayload, history::onRow)) {
            partition = partition.at(partition.number() + 1);
            history.onPartition();
        }
        history.end();
        return partition.number();
    }

    private static <T> T guarded(Supplier<T> reading) {
        try {
            return reading.get();
        } catch (DriverException noResponse) {
            throw new UnusableStore("the journal could not be read completely: " + noResponse.getMessage(), noResponse);
        }
    }
}
