package dev.parvi.fuzz;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

/** Runs each target briefly. For a long run, use {@code multi-jvm-tests/fuzz/run edge}. */
@Tag("features")
final class FuzzIT {
    @TempDir
    private Path findings;

    @ParameterizedTest
    @CsvSource({"edge, 2000", "codec, 20000"})
    void finds_nothing(String target, String inputs) {
        assertThat(fuzz(target, "--inputs", inputs)).isZero();
        assertThat(findings).isEmptyDirectory();
    }

    /** The canary is a word that valid answers contain. */
    @Test
    void finds_a_canary() {
        assertThat(fuzz("edge", "--inputs", "20000", "--seconds", "600", "--canary", "balance"))
                .isNotZero();
        assertThat(findings).isNotEmptyDirectory();
    }

    private int fuzz(String target, String... options) {
        return new CommandLine(new Fuzz())
                .execute(java.util.stream.Stream.concat(
                                java.util.stream.Stream.of(target, "--findings", findings.toString()),
                                java.util.stream.Stream.of(options))
                        .toArray(String[]::new));
    }
}
