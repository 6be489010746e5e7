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

/** Tests that each load is measured, not its speed. */
@Tag("benchmark")
@Timeout(TEST_SECONDS_MAX)
class GrowthBenchIT {
    @Test
    void a_short_run_measures_each_load(@TempDir Path folder) throws IOException {
        assumeTrue(WrkRun.isInstalled(), "wrk is not installed");
        var json = folder.resolve("growth.json");

        var exit = new CommandLine(new Bench())
                .execute("growth", "--entities", "200", "--seconds", "1", "--json", json.toString());

        assertThat(exit).isZero();
        assertThat(Figures.of("per s", Files.readString(json))).hasSize(8).doesNotContain(0);
    }
}
