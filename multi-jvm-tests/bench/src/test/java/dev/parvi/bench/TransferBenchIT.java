package dev.parvi.bench;

import static dev.parvi.servers.TestLimits.TEST_SECONDS_MAX;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.parvi.servers.postgres.PostgresServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

@Timeout(TEST_SECONDS_MAX)
class TransferBenchIT {
    @TempDir
    Path folder;

    @Tag("features")
    @Test
    void a_process_and_the_sample_transfer_take_no_more_work_than_the_manual_says() throws IOException {
        var figures = run("--count", "--peers=process,consumer");

        assertThat(Figures.of("commits", figures)).containsExactly(6, 5);
        assertThat(Figures.of("round trips", figures)[0]).isLessThanOrEqualTo(6);
        assertThat(Figures.of("round trips", figures)[1]).isLessThanOrEqualTo(18);
    }

    @Tag("benchmark")
    @Test
    void a_short_run_measures_the_other_products_and_finds_the_right_balances() throws IOException {
        var figures = run("--peers=dbos,restate", "--warm-seconds=1", "--seconds=1", "--turns=1");

        assertThat(Figures.of("per s", figures)).hasSizeGreaterThanOrEqualTo(2);
    }

    private String run(String... options) throws IOException {
        assumeTrue(PostgresServer.missing().isEmpty(), PostgresServer.missing());
        var json = folder.resolve("transfers.json");
        var arguments = Stream.concat(Stream.of("peers", "transfers", "--json=" + json), Stream.of(options));

        assertThat(new CommandLine(new Bench()).execute(arguments.toArray(String[]::new)))
                .isZero();
        return Files.readString(json);
    }
}
