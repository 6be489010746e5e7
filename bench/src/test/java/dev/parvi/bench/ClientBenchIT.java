package dev.parvi.bench;

import static dev.parvi.servers.TestLimits.TEST_SECONDS_MAX;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.parvi.servers.postgres.PostgresServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** Tests that each load is measured, not its speed. */
@Tag("long")
@Timeout(TEST_SECONDS_MAX)
class ClientBenchIT {
    @Test
    void a_short_run_measures_both_protocols_and_live_values(@TempDir Path folder) throws IOException {
        assumeTrue(PostgresServer.missing().isEmpty(), PostgresServer.missing());
        var json = folder.resolve("clients.json");

        assertThat(new CommandLine(new Bench())
                        .execute("clients", "--watched", "600", "--seconds", "1", "--json", json.toString()))
                .isZero();

        assertThat(Figures.of("per s", Files.readString(json))).hasSize(2).doesNotContain(0);
        assertThat(Files.readString(json)).contains("live lists: 500", "watched entities: 600");
    }
}
