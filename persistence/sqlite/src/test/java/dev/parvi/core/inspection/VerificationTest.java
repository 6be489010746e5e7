package dev.parvi.core.inspection;

import static dev.parvi.persistence.StoreClient.get;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.parvi.core.copy.Progress;
import dev.parvi.core.copy.Stores;
import dev.parvi.core.copy.Totals;
import dev.parvi.core.inspection.Verification.Finding;
import dev.parvi.entity.Origin;
import dev.parvi.persistence.EventLog.Append;
import dev.parvi.persistence.EventStore;
import dev.parvi.persistence.EventStore.Record;
import dev.parvi.persistence.StoredEvents;
import dev.parvi.protobuf.EventRecord;
import dev.parvi.protobuf.OutcomeRecord;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class VerificationTest {
    @TempDir
    Path folder = Path.of("");

    private EventStore store = Stores.memory();

    @BeforeEach
    void fill() {
        store = Stores.file(folder.resolve("store.db"));
        Stores.fill(store);
    }

    @AfterEach
    void close() {
        store.close();
    }

    @Test
    void an_intact_store_has_no_findings() {
        var findings = new ArrayList<Finding>();
        var totals = new Verification(store, "", true, Progress.silent(), findings::add).run();
        assertThat(findings).isEmpty();
        assertThat(totals).isEqualTo(new Totals(705, 5_323, 2));
    }

    @Test
    void damaged_and_missing_data_is_reported_and_the_rest_is_read() throws SQLException {
        change("UPDATE event SET record = x'00' WHERE " + row("long/1", 70));
        change("DELETE FROM event WHERE " + row("long/1", 2_500));
        change("UPDATE event SET record = x'01' WHERE " + row("counter/3", 1));
        change("UPDATE event SET key_hash = NULL WHERE " + row("deleted/some", 20));
        var findings = new ArrayList<Finding>();
        var totals = new Verification(store, "", true, Progress.silent(), findings::add).run();
        assertThat(findings)
                .containsExactlyInAnyOrder(
                        new Finding("long/1", 70, "is damaged: its checksum does not match"),
                        new Finding("long/1", 2_500, "is missing"),
                        new Finding("counter/3", 1, "is damaged: its checksum does not match"),
                        new Finding("deleted/some", 20, "is not found by its idempotency key"));
        assertThat(totals.events()).isEqualTo(5_323);
    }

    @Test
    void repeated_keys_and_wrong_outcomes_are_reported() {
        append("twice/1", Stores.record(1, "k", 5), Stores.record(2, "other", 5), Stores.record(3, "k", 5));
        append("wrong/1", Stores.record(9, "k", 5));
        append("noise/1", new Record(ByteString.copyFromUtf8("no record"), ""));
        assertThat(findings(""))
                .containsExactlyInAnyOrder(
                        new Finding("twice/1", 3, "has the idempotency key of revision 1"),
                        new Finding("wrong/1", 1, "carries an outcome of revision 9"),
                        new Finding("noise/1", 1, "is not readable"));
        assertThat(findings("wrong/")).hasSize(1);
    }

    @Test
    void each_caller_may_have_the_key_of_a_webhook_once() {
        append("hooked/1", ofWebhook(1, "one"), ofWebhook(2, "other"), ofWebhook(3, "one"));
        assertThat(findings("")).containsExactly(new Finding("hooked/1", 3, "has the idempotency key of revision 1"));
    }

    private static Record ofWebhook(long revision, String caller) {
        var outcome = OutcomeRecord.newBuilder()
                .setIdempotencyKey("k")
                .setRevision(revision)
                .setOrigin(Origin.ofWebhook(caller).name());
        return StoredEvents.toRecord(EventRecord.newBuilder()
                .setType("test.Event")
                .setOutcome(outcome)
                .build());
    }

    private List<Finding> findings(String prefix) {
        var findings = new ArrayList<Finding>();
        new Verification(store, prefix, false, Progress.silent(), findings::add).run();
        return findings;
    }

    private void append(String entity, Record... records) {
        get(store.append(new Append(entity, 0, "w", List.of(records))));
    }

    private static String row(String entity, long revision) {
        return "revision = " + revision + " AND entity = (SELECT number FROM entity WHERE id = '" + entity + "')";
    }

    private void change(String sql) throws SQLException {
        try (var connection = DriverManager.getConnection("jdbc:sqlite:" + folder.resolve("store.db"));
                var statement = connection.createStatement()) {
            assertThat(statement.executeUpdate(sql)).isEqualTo(1);
        }
    }
}
