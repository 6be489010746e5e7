package dev.parvi.checks;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@code multi-jvm-tests/bench/figures} in a repository whose measurements take no time. */
final class FiguresDocTest {
    private static final String PAGE = """
            <!-- figures: ^rate -->
            head
            rate 1

            Measured by `echo warming up; echo rate 7` at commit `old`.

            <!-- figures: ^rate -->
            rate 3

            Measured by `echo rate 8; false` at commit `old`.

            <!-- figures: ^rate -->
            rate 4
            rate 5

            Measured by `echo rate 9` at commit `old`.
            """;

    @Test
    void a_table_gets_new_rows_and_the_commit_unless_its_command_fails_or_leaves_out_rows(@TempDir Path folder)
            throws IOException {
        var script = Repository.ofThisBuild().root().resolve("multi-jvm-tests/bench/figures");
        Files.copy(
                script,
                Files.createDirectories(folder.resolve("multi-jvm-tests/bench")).resolve("figures"));
        Files.writeString(
                Files.createDirectories(folder.resolve("docs/contributing")).resolve("other.md"), "");
        var readme = Files.writeString(folder.resolve("README.md"), PAGE);
        var commit = "git init -q && git add . && git -c user.name=test -c user.email=test@example.org commit -qm test";

        var run = Shell.run(
                folder, Duration.ofMinutes(2), "bash", "-c", commit + " && bash multi-jvm-tests/bench/figures");

        assertThat(run.exitCode()).isEqualTo(1);
        assertThat(Files.readString(readme))
                .containsPattern(
                        "head\\nrate 7\\n\\nMeasured by `echo warming up; echo rate 7` at commit `\\p{XDigit}{8}`, on ")
                .endsWith(PAGE.substring(PAGE.indexOf("rate 3")));
    }
}
