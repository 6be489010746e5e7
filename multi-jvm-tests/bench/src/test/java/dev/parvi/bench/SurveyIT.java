package dev.parvi.bench;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

/** Runs the whole survey for as short as possible. Tests that it produces results, not their values. */
@Tag("benchmark")
class SurveyIT {
    @Test
    void a_short_run_measures_everything_and_no_call_fails() throws IOException {
        assumeTrue(Wrk.isInstalled(), "wrk is not installed");
        var root = Path.of("../..");
        Path home;
        try (var homes = Files.list(root.resolve("tools/distribution/target/distribution"))) {
            home = homes.filter(Files::isDirectory).findFirst().orElseThrow();
        }
        var arguments = "survey --seconds 1 --warm-seconds 1 --rounds 1 --keys 20 --clone " + root + " --parvi " + home;

        assertThat(new CommandLine(new Bench()).execute(arguments.split(" "))).isZero();
    }
}
