package dev.parvi.samples.wallets;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.datastax.oss.driver.api.core.cql.ResultSet;
import com.datastax.oss.driver.api.core.uuid.Uuids;
import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.typesafe.config.ConfigFactory;
import dev.parvi.core.copy.RoleChanges;
import dev.parvi.core.logs.Logs;
import dev.parvi.core.memory.InMemoryStore;
import dev.parvi.core.positions.Positions;
import dev.parvi.core.schema.ConsumerCheck;
import dev.parvi.core.store.StoreAdapter;
import dev.parvi.persistence.EventLog;
import dev.parvi.persistence.EventStore;
import dev.parvi.persistence.StoredEvents;
import dev.parvi.persistence.cassandra.connection.CassandraConnection;
import dev.parvi.persistence.cassandra.server.CassandraServers;
import dev.parvi.persistence.pekkojournal.JournalComparison;
import dev.parvi.persistence.pekkojournal.JournalEvent;
import dev.parvi.persistence.pekkojournal.JournalMapping;
import dev.parvi.persistence.pekkojournal.JournalSnapshot;
import dev.parvi.persistence.pekkojournal.PekkoJournal;
import dev.parvi.persistence.pekkojournal.PekkoJournalImport;
import dev.parvi.persistence.pekkojournal.PekkoJournalImport.Pass;
import dev.parvi.persistence.pekkojournal.PekkoJournalImport.Result;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Tests what can happen between two passes, and the mistakes of mappings. The tests share a journal, in which each has its own ids. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("import")
final class PassesIT {
    private CassandraServers servers;
    private OldApplication old;
    private PekkoJournal journal;
    private CassandraConnection connection;
    private final WalletMapping right = new WalletMapping();
    private final List<String> refusals = new ArrayList<>();
    private List<JournalEvent> seen = List.of();
    private EventStore store;
    private String own = "";

    @BeforeAll
    void start(@TempDir Path folder) {
        servers = CassandraServers.start(1, folder, progress -> {});
        old = OldApplication.on(servers, "pekko");
        old.credit("first", 11);
        var url = "cassandra://" + OldApplication.addressOf(servers) + "/pekko";
        journal = PekkoJournal.open(url, ConfigFactory.load());
        connection = CassandraConnection.open(url, "the journal", ConfigFactory.load());
    }

    @AfterAll
    void stop() {
        right.close();
        connection.close();
        journal.close();
        old.close();
        servers.close();
    }

    @BeforeEach
    void begin() {
        store = new InMemoryStore();
        own = UUID.randomUUID() + "-";
    }

    @Test
    void histories_without_their_beginning_need_their_snapshots() {
        old.credit(own + "trim", 45);
        old.credit(own + "cleaned", 11);
        old.credit(own + "expired", 11);
        awaitDeleted("trim", 20);
        deleteEvents("cleaned");
        execute("INSERT INTO pekko.metadata (persistence_id, deleted_to) VALUES (?, 10)", "cleaned");
        deleteEvents("expired");

        pass(
                new JournalMapping() {
                    @Override
                    public Optional<Target> entity(String persistenceId) {
                        return new OwnIds().entity(persistenceId);
                    }
                },
                Pass.LAST);
        assertThat(refusals)
                .hasSize(3)
                .allMatch(refusal -> refusal.contains("no method snapshot") && refusal.contains(own));
        assertThat(isOpen()).isFalse();

        assertThat(pass(new OwnIds(), Pass.LAST).fromSnapshots()).isEqualTo(3);
        assertThat(List.of(balance("trim"), balance("cleaned"), balance("expired")))
                .containsExactly(45L, 10L, 10L);
        assertThat(isOpen()).isTrue();
    }

    @Test
    void a_snapshot_that_adds_to_the_state_cannot_follow_events() {
        var adding = new OwnIds() {
            @Override
            public Message snapshot(Target entity, JournalSnapshot stored) {
                return Wallet.toppedUp(stored.sequenceNr());
            }
        };
        old.credit(own + "trim", 5);
        pass(adding, Pass.LIVE);
        old.credit(own + "trim", 40);
        awaitDeleted("trim", 20);

        pass(adding, Pass.LAST);
        assertRefused("must replace the whole state");
        pass(new OwnIds(), Pass.LAST);
        assertThat(balance("trim")).isEqualTo(45);
    }

    @Test
    void a_later_pass_maps_only_new_events() {
        old.credit(own + "a", 15);
        old.credit(own + "b", 15);
        pass(new OwnIds(), Pass.LIVE);
        old.book(own + "a", new OldWallet.Charged(3, 1));

        var last = pass(new OwnIds(), Pass.LAST);
        assertThat(seen)
                .singleElement()
                .satisfies(event -> assertThat(event.tags()).containsExactly("receipts"));
        assertThat(List.of(last.entities(), last.events(), last.stored())).containsExactly(2L, 32L, 2L);
        assertThat(balance("a")).isEqualTo(11);
        assertThat(last.omissions()).singleElement().asString().contains("a tag such as receipts:");
        assertThat(isOpen()).isFalse();
    }

    @Test
    void a_second_writer_far_behind_the_last_event_is_noticed() {
        old.credit(own + "a", 9);
        pass(new OwnIds(), Pass.LIVE);
        var event = seen.get(0);
        execute(
                "INSERT INTO pekko.messages (persistence_id, partition_nr, sequence_nr, timestamp, writer_uuid, ser_id, ser_manifest, event, meta, meta_ser_id) VALUES (?, 0, 2, ?, 'other', ?, ?, ?, 0x61, 20)",
                "a",
                Uuids.timeBased(),
                event.serializerId(),
                event.manifest(),
                event.payload().asReadOnlyByteBuffer());

        pass(new OwnIds(), Pass.LAST);
        assertRefused("has another event at revision 2");
        assertThat(seen.get(1).metadata()).isEqualTo(new JournalEvent.Metadata(20, "", ByteString.copyFromUtf8("a")));
        pass(new OwnIds(), Pass.LAST_WITH_REFUSALS);
        assertThat(isOpen()).isTrue();
    }

    @Test
    void a_corrected_mapping_does_not_leave_wrong_events_unnoticed() {
        old.credit(own + "a", 3);
        pass(returning(Wallet.toppedUp(7)), Pass.LAST);
        pass(new OwnIds(), Pass.LAST);
        assertRefused("has another event at revision 1");
    }

    @Test
    void an_entity_that_has_left_the_journal_or_the_mapping_is_refused() {
        old.credit(own + "a", 3);
        pass(new OwnIds(), Pass.LIVE);
        pass(persistenceId -> Optional.empty(), Pass.LAST);
        assertRefused("which the mapping no longer gives");
        deleteEvents("a");
        pass(new OwnIds(), Pass.LAST);
        assertRefused("gives only 0 events");
    }

    @Test
    void events_that_are_deleted_without_a_snapshot_need_a_decision() {
        old.credit(own + "a", 5);
        execute("INSERT INTO pekko.metadata (persistence_id, deleted_to) VALUES (?, 3)", "a");
        pass(new OwnIds(), Pass.LAST);
        assertRefused("has no snapshot of them");
        pass(
                new OwnIds() {
                    @Override
                    public boolean beginsEmpty(Target entity) {
                        return true;
                    }
                },
                Pass.LAST);
        assertThat(balance("a")).isEqualTo(2);
    }

    @Test
    void what_no_node_could_serve_is_not_written() {
        old.credit(own + "a", 1);
        for (var wrong : List.of(ToppedUp.getDefaultInstance(), WalletEvent.getDefaultInstance())) {
            pass(returning(wrong), Pass.LAST);
            assertRefused("number 1 of the journal's Wallet|" + own + "a");
        }
        assertThat(store.head("wallet/a").join()).isZero();
        old.credit(own + "fleet/7", 11);
        pass(new OwnIds(), Pass.LAST);
        assertRefused("has a slash");
    }

    @Test
    void a_type_that_nodes_have_served_keeps_its_consumers_unless_it_gets_events() {
        old.credit(own + "a", 5);
        pass(new OwnIds(), Pass.LAST);
        var positions = new Positions(new StoreAdapter(store));
        assertThat(positions.isImported("wallet").join()).isTrue();
        positions.stopAfterImport("wallet", List.of()).join();
        store.append(new EventLog.Append(
                        "wallet/a",
                        5,
                        "node",
                        Collections.nCopies(9, StoredEvents.toRecord(Wallet.toppedUp(1), Instant.EPOCH))))
                .join();

        pass(new OwnIds() {}, Pass.LAST);
        assertThat(refusals).isEmpty();
        assertThat(positions.isImported("wallet").join()).isFalse();
        old.credit(own + "a", 1);
        pass(new OwnIds(), Pass.LAST);
        assertRefused("both systems have accepted commands");
    }

    @Test
    void a_wrong_copy_of_events_that_are_deleted_since_is_found_by_a_snapshot() {
        old.credit(own + "trim", 20);
        pass(returning(Wallet.toppedUp(7)), Pass.LIVE);
        old.credit(own + "trim", 25);
        awaitDeleted("trim", 20);
        for (var attempt = 0; attempt < 2; attempt++) {
            pass(new OwnIds(), Pass.LAST);
            assertRefused("differs from the snapshot 40");
        }
    }

    @Test
    void the_snapshot_that_an_entity_is_made_from_does_not_vouch_for_its_later_events() {
        old.credit(own + "a", 15);
        execute("INSERT INTO pekko.metadata (persistence_id, deleted_to) VALUES (?, 10)", "a");
        var comparing = new OwnIds() {
            @Override
            public boolean agrees(Target entity, JournalSnapshot stored, Message state) {
                return right.agrees(entity, stored, state);
            }
        };
        var result = new JournalComparison(journal, OwnWallets.checked(comparing), (verdict, sentence) -> {})
                .trial(progress -> {});
        assertThat(List.of(result.agree(), result.notCompared())).containsExactly(0L, 1L);
    }

    @Test
    void a_snapshot_before_the_deleted_events_is_not_discarded() {
        old.credit(own + "a", 15);
        execute("INSERT INTO pekko.metadata (persistence_id, deleted_to) VALUES (?, 12)", "a");
        pass(
                new OwnIds() {
                    @Override
                    public boolean beginsEmpty(Target entity) {
                        return true;
                    }
                },
                Pass.LAST);
        assertRefused("its snapshot is older");
    }

    @Test
    void a_changed_id_does_not_leave_two_entities() {
        old.credit(own + "a", 1);
        pass(new OwnIds(), Pass.LAST);
        pass(
                new OwnIds() {
                    @Override
                    public Optional<Target> entity(String persistenceId) {
                        return super.entity(persistenceId + "b");
                    }
                },
                Pass.LAST);
        assertRefused("which now becomes wallet/ab");
    }

    @Test
    void a_further_import_waits_for_the_consumers_of_its_type() {
        old.credit(own + "a", 1);
        pass(new OwnIds(), Pass.LAST);
        new ConsumerCheck(
                        store,
                        List.of(Wallet.TYPE),
                        List.of(ConsumerCheck.describe(new SampleProject.Receipts(), false)),
                        List.of())
                .record();
        var logs = new StoreAdapter(store);
        new Positions(logs).stopAfterImport("wallet", List.of()).join();
        logs.append(
                        "wallet/a",
                        1,
                        List.of(Logs.event(Wallet.paid(1)).setMethod("Pay").build()))
                .join();
        old.credit(own + "b", 1);

        pass(new OwnIds(), Pass.LAST);
        assertRefused("until the consumer receipts has handled");
        new Positions(logs).reset("receipts", true).join();
        assertThat(pass(new OwnIds(), Pass.LAST).stored()).isOne();
    }

    @Test
    void a_projection_owes_events_that_are_deleted_or_not_yet_in_the_table_of_tags() {
        for (var n = 0; n < 5; n++) old.book(own + "a", new OldWallet.Charged(1, 0));
        pass(new OwnIds(), Pass.LIVE);
        var session = connection.session();
        session.execute(
                "CREATE TABLE pekko.offset_store (projection_name text, partition int, projection_key text, offset text, manifest text,"
                        + " last_updated timestamp, PRIMARY KEY ((projection_name, partition), projection_key))");
        var offset =
                "INSERT INTO pekko.offset_store (projection_name, partition, projection_key, offset, manifest) VALUES ('Mails', 0, 'receipts', ?, 'TBU')";
        var newest = seen.get(4).timestamp();
        session.execute(offset, seen.get(1).timestamp().toString());
        try (var again = PekkoJournal.open(
                "cassandra://" + OldApplication.addressOf(servers) + "/pekko", ConfigFactory.load())) {
            Supplier<Result> last =
                    () -> new PekkoJournalImport(again, store, OwnWallets.checked(new OwnIds()), refusals::add)
                            .run(Pass.LAST_WITH_REFUSALS, progress -> {});
            await().atMost(Duration.ofMinutes(1))
                    .until(() -> execute("SELECT * FROM pekko.tag_views WHERE persistence_id = ? ALLOW FILTERING", "a")
                                    .all()
                                    .size()
                            == 5);
            execute(
                    "DELETE FROM pekko.messages WHERE persistence_id = ? AND partition_nr = 0 AND sequence_nr < 5",
                    "a");
            assertThat(last.get().projections().events()).isEqualTo(3);

            session.execute("TRUNCATE pekko.tag_views");
            assertThat(last.get().projections().events()).isOne();

            session.execute(offset, newest.toString());
            assertThat(last.get().projections().current()).containsExactly("Mails");
        } finally {
            session.execute("TRUNCATE pekko.offset_store");
        }
    }

    private Result pass(JournalMapping mapping, Pass pass) {
        refusals.clear();
        seen = mapping instanceof OwnWallets wallets ? wallets.seen : List.of();
        return new PekkoJournalImport(journal, store, OwnWallets.checked(mapping), refusals::add)
                .run(pass, progress -> {});
    }

    private void assertRefused(String reason) {
        assertThat(refusals).singleElement().asString().contains(reason);
        assertThat(isOpen()).isFalse();
    }

    private boolean isOpen() {
        return RoleChanges.read(store).isPrimary();
    }

    private long balance(String id) {
        return OwnWallets.balance(store, id);
    }

    private void awaitDeleted(String id, long to) {
        await().atMost(Duration.ofMinutes(1))
                .until(() ->
                        execute("SELECT deleted_to FROM pekko.metadata WHERE persistence_id = ?", id).all().stream()
                                .anyMatch(row -> row.getLong(0) >= to));
    }

    private void deleteEvents(String id) {
        execute("DELETE FROM pekko.messages WHERE persistence_id = ? AND partition_nr = 0", id);
    }

    private ResultSet execute(String statement, String id, Object... others) {
        return connection
                .session()
                .execute(
                        statement,
                        Stream.concat(Stream.of("Wallet|" + own + id), Stream.of(others))
                                .toArray());
    }

    private JournalMapping returning(Message event) {
        return new OwnIds() {
            @Override
            public List<? extends Message> events(Target entity, JournalEvent stored) {
                return List.of(event);
            }
        };
    }

    private class OwnIds extends OwnWallets {
        OwnIds() {
            super(right, own);
        }
    }
}
