package dev.parvi.samples.wallets;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import dev.parvi.persistence.EventStore;
import dev.parvi.persistence.cassandra.server.CassandraServers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the unchanged actors of the Pekko application on Parvi's journal. */
@Tag("import")
final class OwnActorsIT {
    private static final OldWallet.Event CENT = new OldWallet.Credited(1, "card");

    @TempDir
    private Path folder = Path.of("");

    @Test
    void actors_recover_and_a_second_writer_is_fenced() {
        check("sqlite:" + folder.resolve("wallets.db"));
    }

    @Test
    void the_same_holds_on_cassandra() {
        try (var servers = CassandraServers.start(1, folder, progress -> {})) {
            check("cassandra://" + OldApplication.addressOf(servers) + "/wallets");
        }
    }

    private static void check(String store) {
        var config = ConfigFactory.parseMap(Map.of("parvi.persistence.store", store))
                .withFallback(ConfigFactory.parseResources("own-actors.conf"));
        EventStore.migrate(config.withFallback(ConfigFactory.load()));
        try (var stale = new OldApplication(config);
                var fresh = new OldApplication(config)) {
            stale.credit("trim", 44);
            assertThat(stale.book("trim", new OldWallet.Charged(3, 1))).isEqualTo(40);
            assertThat(fresh.book("trim", CENT)).isEqualTo(41);
            assertThat(stale.send("trim", new OldWallet.Credited(100, "card"), Duration.ofSeconds(2)))
                    .failsWithin(Duration.ofMinutes(1));
        }
        try (var restarted = new OldApplication(config)) {
            assertThat(restarted.book("trim", CENT)).isEqualTo(42);
        }
    }
}
