package dev.parvi.persistence.postgres;

import static dev.parvi.persistence.StoreClient.appendOf;
import static dev.parvi.persistence.StoreClient.failureOf;
import static dev.parvi.persistence.StoreClient.get;
import static dev.parvi.servers.TestLimits.WAIT_MAX;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.parvi.entity.NotServing;
import dev.parvi.entity.OutcomeUnknown;
import dev.parvi.persistence.EventStore;
import dev.parvi.persistence.EventStore.Slices;
import dev.parvi.persistence.EventStore.StoredEvent;
import dev.parvi.persistence.SnapshotLog.SnapshotRange;
import dev.parvi.persistence.StoreClient;
import dev.parvi.servers.postgres.PostgresServer;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests that no read returns a commit which only the primary has. */
final class SynchronousStandbyIT {
    private static final String SCHEMA = "replicated";
    private static final String ENTITY = "account/a";
    private static final String WAITING = " FROM pg_stat_activity WHERE wait_event = 'SyncRep'";

    private final List<StoredEvent> replayed = new CopyOnWriteArrayList<>();
    private PostgresServer primary;
    private PostgresServer standby;
    private EventStore writer;

    /** Another process, whose user may only read, and gets no warnings by default. */
    private EventStore reader;

    @BeforeEach
    void start() throws SQLException {
        primary = Stores.startNew();
        EventStore.migrate(Stores.config(primary, SCHEMA));
        primary.execute("CREATE ROLE guest LOGIN PASSWORD '" + PostgresServer.PASSWORD + "';"
                + " ALTER ROLE guest SET client_min_messages = error; GRANT USAGE ON SCHEMA " + SCHEMA + " TO guest;"
                + " GRANT SELECT ON ALL TABLES IN SCHEMA " + SCHEMA + " TO guest");
        standby = primary.startStandby();
        writer = open(PostgresServer.USER, "2s");
        reader = open("guest", "2s");
        new StoreClient(writer).append(ENTITY, 0, "w", "one");
    }

    private EventStore open(String user, String timeout) {
        var url = "postgres://%s@127.0.0.1:%d,127.0.0.1:%d/postgres".formatted(user, primary.port(), standby.port());
        return EventStore.open(Stores.configAt(
                url,
                SCHEMA,
                "auto-migrate = off",
                "postgres.statement-timeout = " + timeout,
                "postgres.outcome-timeout = 100ms"));
    }

    @AfterEach
    void end() throws Exception {
        for (var each : new AutoCloseable[] {primary, standby, reader, writer}) if (each != null) each.close();
    }

    @Test
    void a_commit_that_only_the_primary_has_is_never_read() throws SQLException {
        // The reader is connected before the standby becomes synchronous.
        readEverything().forEach(StoreClient::get);
        replayed.clear();
        makeSynchronous();
        var cursor = get(reader.feed(Slices.ALL, "account/", "", 10)).next();
        standby.kill();

        assertThat(failureOf(writer.append(appendOf(ENTITY, 1, "w", "lost")))).isInstanceOf(OutcomeUnknown.class);
        assertThat(count("FROM " + SCHEMA + ".event"))
                .as("events that the primary shows")
                .isEqualTo(2);
        assertThatNothingIsRead();
        assertThatNothingIsRead();
        assertThat(count(WAITING + " AND usename = 'guest'"))
                .as("abandoned sessions")
                .isLessThanOrEqualTo(4);

        primary.kill();
        primary.start();
        patiently()
                .untilAsserted(
                        () -> assertThat(failureOf(reader.head(ENTITY))).hasMessageContaining("synchronous standby"));
        assertThatNothingIsRead();
        patiently()
                .untilAsserted(() -> assertThat(failureOf(writer.append(appendOf(ENTITY, 1, "w", "lost"))))
                        .as("a retry that finds its events")
                        .isInstanceOf(OutcomeUnknown.class));

        primary.kill();
        standby.start();
        standby.promote();
        patiently().untilAsserted(() -> new StoreClient(writer).append(ENTITY, 1, "w", "two"));
        patiently().untilAsserted(() -> {
            assertThat(new StoreClient(reader).records(ENTITY)).containsExactly("one", "two");
            assertThat(get(reader.feed(Slices.ALL, "account/", cursor, 10)).events())
                    .extracting(event -> event.record().toStringUtf8())
                    .containsExactly("two");
        });
    }

    @Test
    void reads_share_a_commit_and_accept_none_whose_wait_was_cancelled() throws SQLException {
        makeSynchronous();
        try (var patient = open("guest", "100s")) {
            standby.freeze();
            var cancelled = patient.head(ENTITY);
            patiently().until(() -> count("FROM (SELECT pg_cancel_backend(pid)" + WAITING + ") AS cancelled") > 0);
            assertThat(failureOf(cancelled)).isInstanceOf(NotServing.class);

            var heads = Stream.generate(() -> patient.head(ENTITY)).limit(50).toList();
            patiently().until(() -> count(WAITING) == 1);
            assertThat(heads).noneMatch(CompletableFuture::isDone);
            standby.thaw();
            assertThat(heads).allSatisfy(head -> assertThat(get(head)).isEqualTo(1));
        }
    }

    @Test
    void a_caller_that_blocks_after_its_read_does_not_stop_other_reads() throws SQLException {
        makeSynchronous();
        try (var patient = open("guest", "100s")) {
            standby.freeze();
            var nested = patient.head(ENTITY).thenApply(head -> head + get(patient.head(ENTITY)));
            standby.thaw();
            assertThat(get(nested)).isEqualTo(2);
        }
    }

    @Test
    void reads_of_an_unchanged_store_commit_nothing() throws SQLException {
        makeSynchronous();
        readEverything().forEach(StoreClient::get);
        for (var n = 0; n < 20; n++) {
            var before = Long.parseLong(primary.query("SELECT pg_current_xact_id()"));
            get(reader.head(ENTITY));
            if (Long.parseLong(primary.query("SELECT pg_current_xact_id()")) == before + 1) return;
        }
        throw new AssertionError("each read has used a transaction id");
    }

    private void assertThatNothingIsRead() {
        assertThat(readEverything())
                .allSatisfy(read -> assertThat(failureOf(read)).isInstanceOf(NotServing.class));
        assertThat(replayed).isEmpty();
    }

    private List<CompletableFuture<?>> readEverything() {
        return List.of(
                reader.recover(ENTITY),
                reader.replay(ENTITY, 1, Long.MAX_VALUE, Long.MAX_VALUE, replayed::add),
                reader.find(ENTITY, "key"),
                reader.load(ENTITY, SnapshotRange.ALL),
                reader.entities("", "", 10),
                reader.feed(Slices.ALL, "account/", "", 10),
                reader.feed(Slices.ALL, "", "", 10),
                reader.feedEnd(),
                reader.lists().orElseThrow().of(ENTITY),
                reader.timers().due(ENTITY, 0, 10));
    }

    /** The standby keeps its own setting, so it needs no standby after its promotion. */
    private void makeSynchronous() throws SQLException {
        primary.execute("ALTER SYSTEM SET synchronous_standby_names = '*'");
        primary.execute("SELECT pg_reload_conf()");
        patiently()
                .until(() -> count(
                                "FROM pg_stat_replication WHERE sync_state = 'sync' AND flush_lsn = pg_current_wal_flush_lsn()")
                        == 1);
    }

    private long count(String rows) throws SQLException {
        try (var connection = primary.connect();
                var query = connection.prepareStatement("SELECT count(*) " + rows);
                var row = query.executeQuery()) {
            row.next();
            return row.getLong(1);
        }
    }

    private static ConditionFactory patiently() {
        return await().atMost(WAIT_MAX).ignoreExceptions();
    }
}
