package dev.parvi.core.copy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.parvi.core.inspection.Verification;
import dev.parvi.core.positions.ImportMarks;
import dev.parvi.core.store.FeedAfterImport;
import dev.parvi.core.store.StoreAdapter;
import dev.parvi.persistence.EventStore;
import dev.parvi.persistence.StoreSettings;
import dev.parvi.servers.postgres.PostgresServer;
import dev.parvi.testkit.rings.TemporaryRing;
import java.nio.file.Path;
import java.util.ArrayList;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Transfers data between real stores of different kinds. */
final class TransferIT {
    @TempDir
    Path folder = Path.of("");

    @BeforeAll
    static void requirePostgres() {
        assumeTrue(PostgresServer.missing().isEmpty(), PostgresServer.missing());
    }

    @Test
    void data_can_be_moved_from_sqlite_to_postgres_and_back() {
        try (var file = Stores.file(folder.resolve("first.db"));
                var postgres = postgres();
                var last = Stores.file(folder.resolve("last.db"))) {
            Stores.fill(file);
            importJournal(file);
            move(file, postgres, "1");
            move(postgres, last, "2");
            assertEndOfImport(postgres);
            assertEndOfImport(last);
            assertThat(Stores.differences(file, last)).isEmpty();
        }
    }

    @Tag("features")
    @Test
    void data_can_be_moved_from_sqlite_to_cassandra_and_back() {
        try (var file = Stores.file(folder.resolve("first.db"));
                var cassandra = EventStore.open(StoreSettings.config(
                        "store = \"" + TemporaryRing.shared().freshUrl() + "\"",
                        "auto-migrate = on",
                        "cassandra.request-timeout = 15s",
                        "cassandra.resolve-timeout = 25s",
                        // Makes histories span several partitions.
                        "cassandra.bucket-events-max = 500"));
                var last = Stores.file(folder.resolve("last.db"))) {
            Stores.fill(file);
            importJournal(file);
            move(file, cassandra, "1");
            move(cassandra, last, "2");
            assertEndOfImport(cassandra);
            assertEndOfImport(last);
            assertThat(Stores.differences(file, last)).isEmpty();
            new Verification(cassandra, "", true, Progress.silent(), finding -> {
                        throw new AssertionError(finding);
                    })
                    .run();
        }
    }

    private static void importJournal(EventStore store) {
        var guards = new ImportGuards(store);
        guards.beforeAppend("wallet/a");
        Stores.append(store, "wallet/a", FeedAfterImport.JOURNAL_WRITER + "a", 20, 10);
        guards.finishJournal("wallet");
        Stores.append(store, "wallet/a", "node", 2, 10);
    }

    private static void assertEndOfImport(EventStore copy) {
        var logs = new StoreAdapter(copy);
        var state = ImportMarks.read(logs, "wallet").join();
        var revisions = new ArrayList<Long>();
        var cursor = state.mark().getEnd();
        // The second end is reached with the store's own cursor.
        for (var ends = 0; ends < 2; ) {
            var page = logs.feed(logs.workerOf("wallet/a"), "wallet", cursor, 7).join();
            page.events().forEach(event -> revisions.add(event.revision()));
            cursor = page.next();
            if (page.isLast()) ends++;
        }
        assertThat(state.isOpen()).isTrue();
        assertThat(revisions).containsExactly(21L, 22L);
    }

    private static EventStore postgres() {
        var server = PostgresServer.shared();
        return EventStore.open(StoreSettings.config(
                "store = \"" + server.url() + "\"",
                "postgres.password-file = \"" + server.passwordFile() + "\"",
                "postgres.schema = " + PostgresServer.freshSchema(),
                "postgres.connect-timeout = 20s",
                "postgres.statement-timeout = 30s",
                "auto-migrate = on"));
    }

    private void move(EventStore from, EventStore to, String name) {
        var path = folder.resolve(name + ".export");
        var exported = new Export(from, "", Progress.silent()).toFile(path);
        assertThat(new Import(to, "", Progress.silent()).from(path)).isEqualTo(exported);
    }
}
