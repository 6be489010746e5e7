package dev.parvi.bench;

import static dev.parvi.servers.TestLimits.TEST_SECONDS_MAX;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

@Tag("benchmark")
@Timeout(TEST_SECONDS_MAX)
class BackupBenchIT {
    @TempDir
    Path folder;

    @Test
    void the_backups_of_a_loaded_node_and_of_a_filled_store_are_restored() throws IOException {
        assumeTrue(WrkRun.isInstalled(), "wrk is not installed");
        var json = folder.resolve("backup.json");

        var exit = new CommandLine(new Bench())
                .execute("backup", "--seconds", "2", "--turns", "1", "--events", "20000", "--json", json.toString());

        assertThat(exit).isZero();
        var events = Figures.of("events", Files.readString(json));
        assertThat(events[0]).isPositive();
        assertThat(events[2]).isEqualTo(20_000);
    }
}
