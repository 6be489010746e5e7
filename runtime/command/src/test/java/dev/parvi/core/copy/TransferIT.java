package dev.parvi.core.copy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.parvi.core.inspection.Verification;
import dev.parvi.persistence.EventStore;
import dev.parvi.persistence.StoreSettings;
import dev.parvi.persistence.cassandra.server.CassandraServers;
import dev.parvi.servers.postgres.PostgresServer;
import java.nio.file.Path;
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
            move(file, postgres, "1");
            move(postgres, last, "2");
            assertThat(Stores.differences(file, last)).isEmpty();
        }
    }

    @Test
    @Tag("long")
    void data_can_be_moved_from_sqlite_to_cassandra_and_back() {
        try (var file = Stores.file(folder.resolve("first.db"));
                var servers = CassandraServers.start(1, folder.resolve("cassandra"), progress -> {});
                var cassandra = EventStore.open(StoreSettings.config(
                        "store = \"cassandra://" + servers.contactPoint().getHostString() + ":"
                                + servers.contactPoint().getPort() + "/transfer\"",
                        "auto-migrate = on",
                        "cassandra.request-timeout = 15s",
                        "cassandra.resolve-timeout = 25s",
                        // Makes histories span several partitions.
                        "cassandra.bucket-events-max = 500"));
                var last = Stores.file(folder.resolve("last.db"))) {
            Stores.fill(file);
            move(file, cassandra, "1");
            move(cassandra, last, "2");
            assertThat(Stores.differences(file, last)).isEmpty();
            new Verification(cassandra, "", true, Progress.silent(), finding -> {
                        throw new AssertionError(finding);
                    })
                    .run();
        }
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
