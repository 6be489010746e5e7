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

/** Tests that thousands of entities create no more series than one. */
@Tag("long")
@Timeout(TEST_SECONDS_MAX)
class MetricsBenchIT {
    @TempDir
    Path folder;

    @Test
    void thousands_of_entities_create_no_more_series_than_one() throws IOException {
        assumeTrue(WrkRun.isInstalled(), "wrk is not installed");
        var json = folder.resolve("metrics.json");

        var exit = new CommandLine(new Bench())
                .execute("metrics", "--entities", "2000", "--seconds", "3", "--json", json.toString());

        assertThat(exit).isZero();
        var figures = Files.readString(json);
        var entities = Figures.of("entities", figures);
        var series = Figures.of("series", figures);
        assertThat(entities[1]).isGreaterThan(2_000);
        assertThat(series[0]).isGreaterThan(100);
        assertThat(series[1]).isEqualTo(series[0]);
    }
}
