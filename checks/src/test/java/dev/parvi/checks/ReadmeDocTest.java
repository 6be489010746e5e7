package dev.parvi.checks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

@Tag("quick")
class ReadmeDocTest {
    private static final Repository REPOSITORY = Repository.ofThisBuild();
    private static final Markdown README = new Markdown(REPOSITORY.file("README.md"));
    private static final int FIRST_SCREEN_LINES = 40;

    @Test
    void the_first_screen_has_the_two_commands() {
        var firstScreen =
                README.source().text().lines().limit(FIRST_SCREEN_LINES).toList();
        assertThat(firstScreen).contains("$ ./parvi run", "./mvnw verify");
    }

    @Test
    void the_first_screen_quotes_an_entity_of_the_samples() {
        assertThat(README.blocks())
                .filteredOn(block -> block.line() + block.text().lines().count() < FIRST_SCREEN_LINES)
                .anyMatch(block ->
                        block.origin().startsWith("samples/") && block.text().contains("persist("));
    }

    @Test
    void continuous_integration_runs_the_test_command_of_the_readme_with_the_linters() {
        var maven = Pattern.compile("^.*\\bmvnw?\\b.*$", Pattern.MULTILINE);
        var commands = REPOSITORY.file(".ci/run").text().lines().filter(line -> !line.startsWith("#"));
        assertThat(commands.filter(maven.asPredicate())).containsExactly("./mvnw verify -Plint");
    }

    @ParameterizedTest
    @MethodSource("pages")
    void every_link_has_a_target(String page) {
        assertThat(new Markdown(REPOSITORY.file(page)).deadLinks(REPOSITORY)).isEmpty();
    }

    @ParameterizedTest
    @MethodSource("pages")
    void every_snippet_is_part_of_the_file_that_it_names(String page) {
        var stray = new Markdown(REPOSITORY.file(page)).strayBlocks(REPOSITORY);
        assertThat(stray).isEmpty();
    }

    @Test
    @Tag("packaging")
    void a_node_does_what_the_readme_shows_and_keeps_its_state_after_a_kill(@TempDir Path directory)
            throws IOException {
        var commands = README.commands().stream()
                .takeWhile(command -> !isCluster(command))
                .toList();
        assertThat(commands).anyMatch(command -> command.text().startsWith("kill -9 "));
        type(commands, directory);
    }

    @Tag("packaging")
    @Test
    void a_cluster_does_what_the_readme_shows_and_survives_a_kill(@TempDir Path directory) throws IOException {
        var commands = README.commands().stream()
                .dropWhile(command -> !isCluster(command))
                .toList();
        assertThat(commands).anyMatch(command -> command.text().startsWith("kill -9 "));
        type(commands, directory);
    }

    private static void type(List<Markdown.Command> commands, Path directory) throws IOException {
        var curl = Shell.run(REPOSITORY.root(), Duration.ofSeconds(10), "bash", "-c", "command -v curl");
        assumeTrue(curl.exitCode() == 0, "no curl on this machine");
        var user = new RestrictedUser(REPOSITORY, directory);
        var checkout = builtCopy(user.home().resolve("checkout"));
        try (var terminal = new Terminal(checkout, user.home(), user.environment())) {
            commands.forEach(terminal::type);
        }
        user.assertNothingWasRefused();
        assertThat(checkout.resolve("target/parvi-build.log")).doesNotExist();
    }

    /** Copies the distribution after the sources, so that it is newer and {@code ./parvi} builds nothing. */
    private static Path builtCopy(Path checkout) throws IOException {
        var target = Files.createDirectory(REPOSITORY.copyTo(checkout).resolve("tools/distribution/target"));
        // An archive of classes names the paths of the original.
        var copy = "cp -R tools/distribution/target/distribution \"$0\" && rm -f \"$0\"/*/*/classes-*";
        var copied = Shell.run(REPOSITORY.root(), Duration.ofMinutes(5), "sh", "-c", copy, target.toString());
        assertThat(copied.exitCode()).as(copied.output()).isZero();
        return checkout;
    }

    private static boolean isCluster(Markdown.Command command) {
        return command.text().startsWith("./parvi cluster");
    }

    private static Stream<String> pages() {
        return REPOSITORY.files().stream().map(SourceFile::path).filter(path -> path.endsWith(".md"));
    }
}
