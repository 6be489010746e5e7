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
class RetentionBenchIT {
    @Test
    void a_short_run_measures_both_types_and_counts_the_events(@TempDir Path folder) throws IOException {
        assumeTrue(WrkRun.isInstalled(), "wrk is not installed");
        var json = folder.resolve("retention.json");

        var exit = new CommandLine(new Bench())
                .execute("retention", "--turns", "2", "--seconds", "2", "--json", json.toString());

        assertThat(exit).isZero();
        assertThat(Figures.of("per s", Files.readString(json))).hasSize(2).doesNotContain(0);
        assertThat(Figures.of("events", Files.readString(json))).hasSize(2).doesNotContain(0);
    }
}
