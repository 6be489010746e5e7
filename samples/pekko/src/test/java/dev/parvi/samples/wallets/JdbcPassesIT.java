package dev.parvi.samples.wallets;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.Message;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.parvi.core.copy.RoleChanges;
import dev.parvi.core.memory.InMemoryStore;
import dev.parvi.persistence.EventStore;
import dev.parvi.persistence.UnusableStore;
import dev.parvi.persistence.pekkojournal.EventClasses;
import dev.parvi.persistence.pekkojournal.JournalComparison;
import dev.parvi.persistence.pekkojournal.JournalEvent;
import dev.parvi.persistence.pekkojournal.JournalFinding;
import dev.parvi.persistence.pekkojournal.JournalSnapshot;
import dev.parvi.persistence.pekkojournal.PekkoJournal;
import dev.parvi.persistence.pekkojournal.PekkoJournalImport;
import dev.parvi.persistence.pekkojournal.PekkoJournalImport.Pass;
import dev.parvi.persistence.pekkojournal.PekkoJournalImport.Result;
import dev.parvi.persistence.pekkojournal.ProjectionBacklog;
import dev.parvi.servers.postgres.PostgresServer;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests passes over a journal that the JDBC plugin has written. The tests share it, and each has its own ids. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("import")
final class JdbcPassesIT {
    private static final String COLUMNS =
            "persistence_id, sequence_number, writer, write_timestamp, event_ser_id, event_ser_manifest, event_payload";

    private final PostgresServer server = PostgresServer.startNew();
    private final OldApplication old = OldApplication.on(server);
    private final WalletMapping right = new WalletMapping();
    private final List<String> findings = new CopyOnWriteArrayList<>();
    private EventStore store = new InMemoryStore();
    private String own = "";

    @BeforeAll
    void start() throws SQLException {
        old.book("first", new OldWallet.Credited(1, "card"));
        server.execute("""
                CREATE SCHEMA side;
                CREATE TABLE side.akka_projection_offset_store ("PROJECTION_NAME" text, "PROJECTION_KEY" text, "CURRENT_OFFSET" text, "MANIFEST" text);
                CREATE ROLE reader LOGIN PASSWORD 'reads';
                GRANT USAGE ON SCHEMA side TO reader;
                GRANT SELECT ON ALL TABLES IN SCHEMA public, side TO reader""");
    }

    @AfterAll
    void stop() {
        right.close();
        old.close();
        server.close();
    }

    @BeforeEach
    void begin() throws SQLException {
        store = new InMemoryStore();
        own = UUID.randomUUID() + "-";
        server.execute("DELETE FROM side.akka_projection_offset_store");
    }

    @Test
    void deleted_events_are_replaced_by_their_snapshot() throws SQLException {
        old.credit(own + "trim", 5);
        old.credit(own + "flagged", 10);
        pass(mapping(), Pass.LIVE);
        old.credit(own + "trim", 40);
        old.credit(own + "flagged", 10);
        await().atMost(Duration.ofMinutes(1))
                .until(() -> server.query("SELECT min(sequence_number) FROM event_journal" + of("trim"))
                        .equals("20"));
        await().atMost(Duration.ofMinutes(1))
                .until(() -> server.query("SELECT max(sequence_number) FROM snapshot" + of("flagged"))
                        .equals("20"));
        server.execute("UPDATE event_journal SET deleted = true" + of("flagged"));

        assertThat(pass(mapping(), Pass.LAST).fromSnapshots()).isEqualTo(2);
        assertThat(List.of(balance("trim"), balance("flagged"))).containsExactly(45L, 20L);
        assertThat(compare(mapping()).agree()).isEqualTo(2);
        assertThat(findings).isEmpty();
    }

    @Test
    void a_deletion_that_leaves_no_flagged_row_is_no_gap_even_during_a_pass() throws SQLException {
        old.credit(own + "a", 15);
        await().atMost(Duration.ofMinutes(1))
                .until(() ->
                        server.query("SELECT count(*) FROM snapshot" + of("a")).equals("1"));
        server.execute(row("holed", 1) + ";" + row("holed", 3));
        var deleting = new OwnWallets(right, own) {
            @Override
            public List<? extends Message> events(Target entity, JournalEvent stored) {
                try {
                    server.execute("DELETE FROM event_journal" + of("a") + " AND sequence_number <= 10");
                } catch (SQLException failure) {
                    throw new IllegalStateException(failure);
                }
                return super.events(entity, stored);
            }
        };

        pass(deleting, Pass.LIVE, "page-size = 2", "parallelism = 1");
        assertThat(balance("a")).isEqualTo(15);
        assertThat(pass(mapping(), Pass.LAST).refused()).isZero();
        assertThat(compare(mapping()).agree()).isEqualTo(2);
        var found = new ArrayList<JournalFinding>();
        with(journal -> journal.inspect(found::add, progress -> {}));
        assertThat(found)
                .filteredOn(finding -> finding.persistenceId().contains(own))
                .containsExactly(new JournalFinding.Gap("Wallet|" + own + "holed", 2, 2));
    }

    @Test
    void a_row_that_commits_after_later_ones_is_copied() throws SQLException {
        old.credit(own + "slow", 1);
        try (var late = server.connect();
                var insert = late.createStatement()) {
            late.setAutoCommit(false);
            insert.execute(row("slow", 2));
            old.credit(own + "quick", 3);
            assertThat(pass(mapping(), Pass.LIVE).events()).isEqualTo(4);
            late.commit();
        }
        var last = pass(mapping(), Pass.LAST);

        assertThat(last.classes().total().read()).isOne();
        assertThat(balance("slow")).isEqualTo(2);
    }

    @Test
    void a_gap_is_replayed_and_a_row_that_fills_it_later_is_noticed() throws SQLException {
        server.execute(row("a", 1) + ";" + row("a", 3));
        var unchecked = new OwnWallets(right, own) {};
        assertThat(pass(unchecked, Pass.LIVE).events()).isEqualTo(2);

        server.execute(row("a", 2));
        pass(unchecked, Pass.LAST);
        assertThat(findings).singleElement().asString().contains("has another event at revision 2");
    }

    @Test
    void ranges_and_pages_miss_no_id() throws SQLException {
        server.execute(
                "INSERT INTO event_journal (" + COLUMNS + ") SELECT 'Wallet|" + own
                        + "' || (ARRAY['a', 'Ä', '-B', 'z '''])[n % 4 + 1] || n, number,"
                        + " writer, write_timestamp, event_ser_id, event_ser_manifest, event_payload FROM event_journal, generate_series(1, 400) n,"
                        + " generate_series(1, CASE WHEN n = 7 THEN 20001 ELSE 2 END) number WHERE persistence_id = 'Wallet|first'");
        var unchecked = new OwnWallets(right, own) {};
        for (var pageSize : List.of(1_000, 2, 2)) {
            var result = pass(unchecked, Pass.LIVE, "page-size = " + pageSize);
            assertThat(List.of(result.entities(), result.events())).containsExactly(400L, 20_799L);
        }
        server.execute("DELETE FROM event_journal WHERE persistence_id LIKE 'Wallet|" + own + "%7'");
        assertThat(pass(unchecked, Pass.LIVE).refused()).isEqualTo(40);
    }

    @Test
    void a_dropped_last_event_is_refused_before_it_is_stored() throws SQLException {
        old.credit(own + "a", 110);
        old.book(own + "a", new OldWallet.Charged(110, 0));
        offset("Mails", "receipts", "SEQ");
        var dropping = new OwnWallets.Checked(right, own) {
            @Override
            public List<? extends Message> events(Target entity, JournalEvent stored) {
                return stored.manifest().endsWith("Charged") ? List.of() : super.events(entity, stored);
            }
        };

        var tried = trial(dropping);
        assertThat(tried.classes().byName())
                .containsEntry(OldWallet.Charged.class.getName(), new EventClasses.Counts(1, 1, 0));
        var verdict = List.copyOf(findings);
        assertThat(verdict)
                .singleElement()
                .asString()
                .contains("it has {cents: 110}, but the old entity has State[cents=0");
        pass(dropping, Pass.LIVE);
        assertThat(findings).isEqualTo(verdict);
        compare(dropping);
        assertThat(findings).isEqualTo(verdict);

        assertThat(pass(mapping(), Pass.LAST).classes().total()).isEqualTo(new EventClasses.Counts(111, 0, 111));
        assertThat(isOpen()).isTrue();
    }

    @Test
    void without_the_old_entity_only_events_up_to_a_snapshot_count_as_checked() throws SQLException {
        old.credit(own + "a", 13);
        await().atMost(Duration.ofMinutes(1))
                .until(() ->
                        server.query("SELECT count(*) FROM snapshot" + of("a")).equals("1"));
        var result = trial(new OwnWallets(right, own) {
            @Override
            public boolean agrees(Target entity, JournalSnapshot stored, Message state) {
                return right.agrees(entity, stored, state);
            }
        });

        assertThat(List.of(result.withLaterEvents(), result.laterEvents())).containsExactly(1L, 3L);
        assertThat(result.classes().total()).isEqualTo(new EventClasses.Counts(13, 0, 10));
    }

    @Test
    void the_first_pass_refuses_a_difference_from_a_snapshot() throws SQLException {
        old.credit(own + "a", 13);
        await().atMost(Duration.ofMinutes(1))
                .until(() ->
                        server.query("SELECT count(*) FROM snapshot" + of("a")).equals("1"));
        var wrong = new OwnWallets(right, own) {
            @Override
            public boolean agrees(Target entity, JournalSnapshot stored, Message state) {
                return ((Balance) state).getCents() == 13;
            }
        };

        pass(wrong, Pass.LIVE);
        assertThat(findings).singleElement().asString().contains("differs from the snapshot 10", "{cents: 10}");
        assertThat(store.head("wallet/a").join()).isZero();
    }

    @Test
    void an_entity_whose_last_event_is_deleted_during_the_walk_is_not_skipped() throws SQLException {
        old.credit(own + "a", 10);
        await().atMost(Duration.ofMinutes(1))
                .until(() ->
                        server.query("SELECT count(*) FROM snapshot" + of("a")).equals("1"));
        var deleting = new OwnWallets.Checked(right, own) {
            @Override
            public Optional<Target> entity(String persistenceId) {
                try {
                    if (persistenceId.contains(own))
                        server.execute("UPDATE event_journal SET deleted = true" + of("a"));
                } catch (SQLException failure) {
                    throw new IllegalStateException(failure);
                }
                return super.entity(persistenceId);
            }
        };

        assertThat(pass(deleting, Pass.LIVE, "parallelism = 1").entities()).isOne();
    }

    @Test
    void a_live_pass_and_the_comparison_refuse_what_the_last_pass_will() {
        old.credit(own + "a", 1);
        old.credit(own + "load-test", 1);
        pass(mapping(), Pass.LIVE);
        var corrected = new OwnWallets.Checked(right, own) {
            @Override
            public Optional<Target> entity(String persistenceId) {
                return super.entity(persistenceId).filter(target -> !target.id().equals("load-test"));
            }
        };

        assertThat(compare(corrected).differ()).isOne();
        for (var pass : List.of(Pass.LIVE, Pass.LAST)) {
            pass(corrected, pass);
            assertThat(findings).singleElement().asString().contains("wallet/load-test", "no longer gives");
        }
    }

    @Test
    void a_later_move_of_other_entities_is_clean_in_each_pass() {
        old.credit(own + "a", 1);
        pass(mapping(), Pass.LAST);
        own = UUID.randomUUID() + "-";
        old.credit(own + "b", 1);
        assertThat(pass(mapping(), Pass.LIVE).refused()).isZero();

        own = "others";
        pass(mapping(), Pass.LIVE);
        assertThat(findings).singleElement().asString().contains("wallet/b", "no longer gives");
    }

    @Test
    void the_trial_finds_ids_that_become_one_entity() {
        old.credit(own + "a", 1);
        old.credit(own + "A", 1);
        trial(new OwnWallets.Checked(right, own) {
            @Override
            public Optional<Target> entity(String persistenceId) {
                return super.entity(persistenceId)
                        .map(target -> new Target("wallet", target.id().toLowerCase(Locale.ROOT)));
            }
        });

        assertThat(findings).singleElement().asString().contains("both become wallet/a");
    }

    @Test
    void a_projection_that_is_behind_keeps_the_store_closed() throws SQLException {
        old.book(own + "a", new OldWallet.Charged(1, 0));
        offset("Mails", "receipts", "SEQ");
        offset("FromKafka", "topic-0", "LNG");
        for (var id : List.of(own + "a", own + "b", "not-moved")) old.book(id, new OldWallet.Charged(1, 0));

        var live = pass(mapping(), Pass.LIVE).projections();
        assertThat(live.behind())
                .singleElement()
                .satisfies(backlog -> assertThat(backlog.eventsByTag()).isEqualTo(Map.of("receipts", 2L)));
        assertThat(live.isFailure()).isFalse();
        assertThat(live.unchecked()).singleElement().asString().contains("FromKafka");

        assertThat(pass(mapping(), Pass.LAST).projections().isFailure()).isTrue();
        assertThat(isOpen()).isFalse();

        offset("Mails", "receipts", "SEQ");
        offset("Audit", "0", "SEQ");
        assertThat(pass(mapping(), Pass.LIVE).projections().isFailure())
                .as("a key that is no tag")
                .isTrue();
        var named = new OwnWallets.Checked(right, own) {
            @Override
            public Optional<String> tag(String projection, String key) {
                return projection.equals("Audit") ? Optional.of("receipts") : Optional.empty();
            }
        };
        assertThat(pass(named, Pass.LAST).projections().current()).containsExactly("Audit");
        assertThat(isOpen()).isTrue();
    }

    @Test
    void tagged_events_without_an_offset_keep_the_store_closed_until_the_operator_accepts_it() throws SQLException {
        old.book("not-moved", new OldWallet.Charged(1, 0));
        old.credit(own + "a", 1);
        assertThat(pass(mapping(), Pass.LIVE).omissions()).isEmpty();

        old.book(own + "a", new OldWallet.Charged(1, 0));
        assertOmitted("a tag such as receipts:");
        offset("FromKafka", "receipts", "LNG");
        assertOmitted("a tag such as receipts:");
        pass(mapping(), Pass.LAST_WITH_REFUSALS);
        assertThat(isOpen()).isTrue();

        offset("Mails", "receipts", "SEQ");
        server.execute("INSERT INTO event_tag SELECT ordering, 'orders-1' FROM event_journal" + of("a"));
        assertOmitted("a tag such as orders-1:");
    }

    @Test
    void durable_state_and_a_newer_legacy_table_keep_the_store_closed() throws SQLException {
        old.credit(own + "a", 2);
        server.execute("CREATE TABLE side.state (state_payload bytea); CREATE TABLE side.journal AS SELECT ordering,"
                + " persistence_id, sequence_number, event_payload AS message FROM event_journal");
        try {
            assertOmitted("side.journal may have events that public.event_journal lacks");
            server.execute("GRANT SELECT ON side.journal TO reader");
            assertThat(pass(mapping(), Pass.LAST).omissions()).isEmpty();

            server.execute("INSERT INTO side.state VALUES ('')");
            assertOmitted("side.state may have durable state");
            server.execute("GRANT SELECT ON side.state TO reader");
            assertOmitted("side.state has durable state");

            server.execute(
                    "DELETE FROM side.state; INSERT INTO side.journal SELECT ordering + 1, persistence_id, 3 FROM"
                            + " side.journal" + of("a") + " AND sequence_number = 2");
            assertOmitted("the legacy table side.journal has events that");
            old.credit(own + "of-a-trial", 2);
            assertOmitted("the legacy table side.journal has events that");
        } finally {
            server.execute("DROP TABLE side.state, side.journal");
        }
    }

    private void assertOmitted(String sentence) {
        assertThat(pass(mapping(), Pass.LAST).omissions())
                .singleElement()
                .asString()
                .contains(sentence);
        assertThat(isOpen()).isFalse();
    }

    @Test
    void a_projection_is_behind_on_a_tag_for_which_it_has_no_offset_yet() throws SQLException {
        server.execute(row("a", 1) + ";" + row("a", 2) + "; UPDATE event_journal SET write_timestamp = 1000" + of("a")
                + "; INSERT INTO event_tag SELECT ordering, 'slice-' || sequence_number FROM event_journal" + of("a"));
        offset("Mails", "1", "SEQ");
        var numbered = new OwnWallets(right, own) {
            @Override
            public Optional<String> tag(String projection, String key) {
                return Optional.of("slice-" + Integer.parseInt(key));
            }
        };

        var report = pass(numbered, Pass.LIVE).projections();
        assertThat(report.behind())
                .containsExactly(new ProjectionBacklog("Mails", Map.of("slice-2", 1L), Instant.ofEpochSecond(1)));
        assertThat(report.isFailure()).isTrue();
    }

    @Test
    void offsets_that_cannot_be_read_and_events_that_were_deleted_too_early_are_named() throws SQLException {
        offset("Mails", "receipts", "SEQ");
        old.book(own + "a", new OldWallet.Charged(1, 0));
        server.execute("UPDATE event_journal SET deleted = true" + of("a"));
        var report = pass(mapping(), Pass.LIVE).projections();
        assertThat(report.current()).isEmpty();
        assertThat(report.unchecked())
                .singleElement()
                .asString()
                .contains("deleted events before the projection Mails");

        server.execute("REVOKE SELECT ON side.akka_projection_offset_store FROM reader");
        try {
            assertThat(pass(mapping(), Pass.LIVE).projections().isFailure()).isTrue();
        } finally {
            server.execute("GRANT SELECT ON side.akka_projection_offset_store TO reader");
        }
    }

    @Test
    void tags_that_refer_to_sequence_numbers_are_read() throws SQLException {
        old.book(own + "a", new OldWallet.Charged(1, 0));
        offset("Mails", "receipts", "SEQ");
        old.book(own + "a", new OldWallet.Charged(1, 0));
        server.execute(
                "CREATE TABLE later_tag AS SELECT null::bigint AS event_id, persistence_id, sequence_number, tag FROM event_tag JOIN event_journal"
                        + " ON event_id = ordering; ALTER TABLE later_tag ADD PRIMARY KEY (persistence_id, sequence_number, tag); GRANT SELECT ON later_tag TO reader");
        for (var table : List.of("event_tag", "later_tag")) {
            store = new InMemoryStore();
            var mapping = mapping();
            assertThat(pass(mapping, Pass.LIVE, "tag-table = " + table)
                            .projections()
                            .events())
                    .isOne();
            assertThat(mapping.seen).hasSize(2).allSatisfy(event -> {
                assertThat(event.tags()).containsExactly("receipts");
                assertThat(event.time()).isBetween(Instant.now().minusSeconds(600), Instant.now());
            });
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "CREATE TABLE journal (ordering bigint, message bytea) | the legacy schema",
                "CREATE TABLE event_journal (slice int, seq_nr bigint) | R2DBC",
                "CREATE TABLE event_journal (persistence_id text) | has no column deleted",
                "CREATE TABLE events (event_ser_manifest text) | set parvi.pekko-journal.table and schema for one of other.events",
                "CREATE TABLE event_journal (LIKE public.event_journal) | may not read other.event_journal",
                "CREATE TABLE event_journal AS TABLE public.event_journal; CREATE TABLE event_tag (LIKE public.event_tag);"
                        + " GRANT SELECT ON event_journal, event_tag TO reader; ALTER TABLE event_journal ENABLE ROW LEVEL SECURITY | row-level security"
            })
    void another_schema_is_refused_by_name(String tables, String reason) throws SQLException {
        server.execute(
                "CREATE SCHEMA other; GRANT USAGE ON SCHEMA other TO reader; SET search_path = other; " + tables);
        try {
            assertThatThrownBy(() -> pass(mapping(), Pass.LAST, "schema = other"))
                    .isInstanceOf(UnusableStore.class)
                    .hasMessageContaining(reason);
        } finally {
            server.execute("DROP SCHEMA other CASCADE");
        }
    }

    @Test
    void another_database_or_a_standby_is_refused_by_name() {
        assertThatThrownBy(() -> PekkoJournal.open("jdbc:mysql://127.0.0.1/shop?password=secret", config()))
                .hasMessageContaining("begins with jdbc:mysql:, which is not supported")
                .hasMessageNotContaining("secret");
        try (var standby = server.startStandby()) {
            assertThatThrownBy(() -> PekkoJournal.open(urlOf(standby), config()))
                    .hasMessageContaining("use the primary");
        }
    }

    private OwnWallets mapping() {
        return new OwnWallets.Checked(right, own);
    }

    private String of(String id) {
        return " WHERE persistence_id = 'Wallet|" + own + id + "'";
    }

    /** Returns the insert of a credit of one cent. */
    private String row(String id, long number) {
        return "INSERT INTO event_journal (" + COLUMNS + ") SELECT 'Wallet|" + own + id + "', " + number
                + ", writer, write_timestamp + " + number
                + ", event_ser_id, event_ser_manifest, event_payload FROM event_journal WHERE persistence_id = 'Wallet|first'";
    }

    /** Stores the offset of a projection that has handled all events. */
    private void offset(String projection, String key, String manifest) throws SQLException {
        server.execute("DELETE FROM side.akka_projection_offset_store WHERE \"PROJECTION_NAME\" = '" + projection
                + "'; INSERT INTO side.akka_projection_offset_store SELECT '" + projection + "', '" + key
                + "', max(ordering), '" + manifest + "' FROM event_journal");
    }

    private static String urlOf(PostgresServer server) {
        return "jdbc:postgresql://127.0.0.1:" + server.port() + "/postgres?reWriteBatchedInserts=true";
    }

    private static Config config(String... settings) {
        return ConfigFactory.parseString("parvi.pekko-journal { user = reader, password = reads, parallelism = 2, "
                        + String.join(", ", settings) + " }")
                .withFallback(ConfigFactory.load());
    }

    private <T> T with(Function<PekkoJournal, T> work, String... settings) {
        findings.clear();
        try (var journal = PekkoJournal.open(urlOf(server), config(settings))) {
            return work.apply(journal);
        }
    }

    private Result pass(OwnWallets mapping, Pass pass, String... settings) {
        return with(
                journal -> new PekkoJournalImport(journal, store, OwnWallets.checked(mapping), findings::add)
                        .run(pass, progress -> {}),
                settings);
    }

    private JournalComparison.Result trial(OwnWallets mapping) {
        return with(journal -> comparison(journal, mapping).trial(progress -> {}));
    }

    private JournalComparison.Result compare(OwnWallets mapping) {
        return with(journal -> comparison(journal, mapping).with(store, progress -> {}));
    }

    private JournalComparison comparison(PekkoJournal journal, OwnWallets mapping) {
        return new JournalComparison(
                journal, OwnWallets.checked(mapping), (verdict, sentence) -> findings.add(sentence));
    }

    private boolean isOpen() {
        return RoleChanges.read(store).isPrimary();
    }

    private long balance(String id) {
        return OwnWallets.balance(store, id);
    }
}
