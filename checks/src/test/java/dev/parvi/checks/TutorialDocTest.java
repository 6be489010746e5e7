package dev.parvi.checks;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Writes the files of the tutorial and types its commands, in the order of the page. */
@Execution(ExecutionMode.CONCURRENT)
@Tag("packaging")
class TutorialDocTest {
    private static final Repository REPOSITORY = Repository.ofThisBuild();
    private static final List<Markdown.Block> BLOCKS = new Markdown(REPOSITORY.file("docs/tutorial.md")).blocks();
    private static final Pattern FILE = Pattern.compile("// (?<path>src/[\\w/.]+)(?<continued>, continued)?\n");

    @Test
    void the_code_compiles_and_passes_its_tests(@TempDir Path folder) throws IOException {
        var withoutNode = BLOCKS.stream()
                .takeWhile(block -> !block.text().startsWith("$ parvi run"))
                .toList();
        assertThat(withoutNode).anyMatch(block -> block.text().contains("Tests run:"));
        follow(withoutNode, folder);
    }

    @Test
    void the_process_ends_as_shown_after_a_kill(@TempDir Path folder) throws IOException {
        assertThat(BLOCKS).anyMatch(block -> block.text().contains("$ kill -9 "));
        follow(BLOCKS, folder);
    }

    private static void follow(List<Markdown.Block> blocks, Path folder) throws IOException {
        var user = new RestrictedUser(REPOSITORY, folder);
        try (var terminal = new Terminal(user.home(), user.home(), environment(user, folder))) {
            for (var block : blocks) {
                switch (block.language()) {
                    case "console" -> block.commands().forEach(terminal::type);
                    case "text" -> {} // A picture.
                    default -> write(block, terminal.workingDirectory());
                }
            }
        }
        user.assertNothingWasRefused();
    }

    /** Puts this build of Parvi and its Maven on the {@code PATH}. */
    private static Map<String, String> environment(RestrictedUser user, Path folder) throws IOException {
        var path = user.path();
        var bin = Files.createDirectory(folder.resolve("bin"));
        // The wrapper may call the installed Maven, and must not find itself under that name.
        var mvn = "#!/bin/sh\nPATH='%s' exec '%s/mvnw' \"$@\"\n".formatted(path, REPOSITORY.root());
        Files.setPosixFilePermissions(
                Files.writeString(bin.resolve("mvn"), mvn), PosixFilePermissions.fromString("rwx------"));
        var environment = new HashMap<>(FirstServiceDocTest.mavenEnvironment(folder));
        environment.putAll(user.environment());
        environment.put("PATH", bin + ":" + Path.of(LibrariesDocTest.parvi()).getParent() + ":" + path);
        return environment;
    }

    private static void write(Markdown.Block block, Path project) throws IOException {
        var file = FILE.matcher(block.text());
        assertThat(file.lookingAt())
                .as("the block in line " + block.line() + " names its file")
                .isTrue();
        var mode = file.group("continued") == null ? CREATE_NEW : APPEND;
        Files.writeString(project.resolve(file.group("path")), block.text(), mode);
    }
}
