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

/** Tests that all products that are installed accept the requests. Does not compare them. */
@Timeout(TEST_SECONDS_MAX)
@Tag("benchmark")
class PeersBenchIT {
    @Test
    void a_short_run_measures_each_product_and_no_request_fails(@TempDir Path folder) throws IOException {
        assumeTrue(Wrk.isInstalled(), "wrk is not installed");
        var json = folder.resolve("peers.json");

        var exit = new CommandLine(new Bench())
                .execute("peers", "--connections", "4", "--seconds", "1", "--turns", "1", "--json", json.toString());

        assertThat(exit).isZero();
        assertThat(Figures.of("failed", Files.readString(json)))
                .hasSizeGreaterThanOrEqualTo(2)
                .containsOnly(0);
    }
}
