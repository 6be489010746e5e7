package dev.parvi.runtime.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class BuildTest {
    private static final String HASH = "0123456789abcdef0123456789abcdef01234567";

    @Test
    @Tag("unit")
    void the_build_names_the_commit_of_its_sources() throws IOException {
        var expected = Files.exists(Path.of("..", ".git"))
                ? head()
                : Build.commitIn(Files.readString(Path.of("src", "main", "archived-commit.txt")));

        assertThat(Build.commit()).isIn(expected, expected + "-dirty");
    }

    @ParameterizedTest
    @ValueSource(strings = {HASH, HASH + "-dirty"})
    void a_recorded_commit_is_named(String commit) {
        assertThat(Build.commitIn(commit + "\n")).isEqualTo(commit);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "$Format:%H$\n"})
    void a_plain_copy_of_the_sources_has_an_unknown_commit(String recorded) {
        assertThat(Build.commitIn(recorded)).isEqualTo("unknown");
    }

    private static String head() throws IOException {
        var git = new ProcessBuilder("git", "--git-dir=../.git", "rev-parse", "HEAD").start();
        try (var output = git.getInputStream()) {
            return new String(output.readAllBytes(), StandardCharsets.UTF_8).strip();
        }
    }
}
