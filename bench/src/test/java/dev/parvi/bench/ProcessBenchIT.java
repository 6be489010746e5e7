package dev.parvi.bench;

import static dev.parvi.servers.TestLimits.TEST_SECONDS_MAX;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** Tests that each load is measured, not its speed. The lists of its classes are in a folder, and the classes on the node's class path. */
@Tag("benchmark")
@Timeout(TEST_SECONDS_MAX)
class ProcessBenchIT {
    @Test
    void a_short_run_measures_long_processes_a_fan_out_and_sleepers(@TempDir Path folder) throws IOException {
        var json = folder.resolve("processes.json");

        var exit = new CommandLine(new Bench())
                .execute("processes", "--calls", "10", "--count", "50", "--json", json.toString());

        assertThat(exit).isZero();
        assertThat(Figures.of("10 in s", Files.readString(json))).hasSize(3);
        assertThat(Figures.of("heap MB", Files.readString(json))).hasSize(1).doesNotContain(0);
    }
}
