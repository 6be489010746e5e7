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

/** Tests that nodes accept the token and the certificate of the benchmark. Does not measure their cost. */
@Tag("long")
@Timeout(TEST_SECONDS_MAX)
class SecurityBenchIT {
    @Test
    void a_short_run_measures_all_three_and_no_request_fails(@TempDir Path folder) throws IOException {
        assumeTrue(WrkRun.isInstalled(), "wrk is not installed");
        var json = folder.resolve("security.json");

        var exit = new CommandLine(new Bench())
                .execute("security", "--turns", "1", "--seconds", "10", "--json", json.toString());

        assertThat(exit).isZero();
        assertThat(Figures.of("failed", Files.readString(json))).containsExactly(0, 0, 0);
    }
}
