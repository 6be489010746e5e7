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

@Timeout(TEST_SECONDS_MAX)
@Tag("benchmark")
class ClusterBenchIT {
    @TempDir
    Path folder;

    @Test
    void two_nodes_answer_commands_finish_transfers_and_rest() throws IOException {
        assumeTrue(Wrk.isInstalled(), "wrk is not installed");
        assumeTrue(PostgresServer.missing().isEmpty(), PostgresServer.missing());
        var json = folder.resolve("cluster.json");

        var exit = new CommandLine(new Bench())
                .execute("cluster", "--nodes", "2", "--seconds", "5", "--transfers", "4", "--json", json.toString());

        assertThat(exit).isZero();
        assertThat(Figures.of("per s", Files.readString(json))[0]).isPositive();
        assertThat(Figures.of("failed", Files.readString(json))).containsOnly(0);
        assertThat(Figures.of("worst ms", Files.readString(json))[0]).isPositive();
    }
}
