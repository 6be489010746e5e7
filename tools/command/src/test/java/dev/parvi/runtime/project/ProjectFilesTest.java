package dev.parvi.runtime.project;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ProjectFilesTest {
    private static final Path ITEM = Path.of("src", "main", "java", "Item.java");

    @TempDir
    private Path project = Path.of("");

    /** What the editor does between two scans of the files. */
    private final Queue<Step> steps = new ArrayDeque<>();

    private final ProjectFiles files = new ProjectFiles(this::step);

    private interface Step {
        void run() throws IOException;
    }

    @BeforeEach
    void create() throws IOException {
        write("src/main/java/Item.java", "first");
        write("src/main/protobuf/item.proto", "first");
        write("pom.xml", "first");
    }

    @Test
    void a_save_in_several_steps_is_one_change() throws Exception {
        steps.add(() -> write("src/main/java/Item.java.tmp", "the second"));
        steps.add(() -> Files.delete(project.resolve(ITEM)));
        steps.add(() -> Files.move(project.resolve("src/main/java/Item.java.tmp"), project.resolve(ITEM)));
        assertThat(changes()).containsExactly(ITEM);
        assertThat(steps).isEmpty();
    }

    @Test
    void a_file_that_is_still_written_is_awaited() throws Exception {
        steps.add(() -> write("src/main/java/Item.java", "h"));
        steps.add(() -> write("src/main/java/Item.java", "half"));
        steps.add(() -> write("src/main/java/Item.java", "the whole"));
        assertThat(changes()).containsExactly(ITEM);
        assertThat(steps).isEmpty();
    }

    @Test
    void backups_and_locks_of_editors_are_ignored() throws Exception {
        steps.add(() -> write("src/main/java/Item.java~", "backup"));
        steps.add(() -> write("src/main/java/.Item.java.swp", "vim"));
        steps.add(() -> write("src/main/java/4913", "vim"));
        steps.add(() -> write("src/main/java/#Item.java#", "emacs"));
        steps.add(() -> write("src/main/java/.#Item.java", "emacs"));
        steps.add(() -> write("src/main/resources/prices.json___jb_tmp___", "IntelliJ"));
        steps.add(() -> write("src/main/resources/prices.json", "a change"));
        assertThat(changes()).containsExactly(Path.of("src", "main", "resources", "prices.json"));
    }

    @Test
    void a_file_that_is_restored_unchanged_is_ignored() throws Exception {
        var moved = project.resolve("moved");
        steps.add(() -> Files.move(project.resolve(ITEM), moved));
        steps.add(() -> Files.move(moved, project.resolve(ITEM)));
        steps.add(() -> {});
        steps.add(() -> write("pom.xml", "a change"));
        assertThat(changes()).containsExactly(Path.of("pom.xml"));
    }

    @Test
    void a_lock_file_that_the_build_writes_is_ignored() throws Exception {
        steps.add(() -> write("src/main/protobuf/item.lock", "generated"));
        steps.add(() -> write("src/main/resources/door.lock", "a change"));
        assertThat(changes()).containsExactly(Path.of("src/main/resources/door.lock"));
    }

    @Test
    void files_that_were_saved_during_a_build_are_changes_even_in_a_module_that_it_has_discovered() throws Exception {
        var began = Instant.parse("2020-01-01T00:00:00Z");
        files.watch(Set.of(project.resolve("src"), project.resolve("pom.xml")), Instant.MAX);
        write("words/src/Before.java", "read by the build");
        Files.setLastModifiedTime(project.resolve("words/src/Before.java"), FileTime.from(began.minusSeconds(1)));
        write("words/src/During.java", "perhaps missed");
        Files.delete(project.resolve(ITEM));

        files.watch(Set.of(project.resolve("src"), project.resolve("words")), began);

        assertThat(awaitChange()).containsExactly(ITEM, Path.of("words/src/During.java"));
    }

    private List<Path> changes() throws InterruptedException {
        files.watch(Set.of(project.resolve("src"), project.resolve("pom.xml")), Instant.MAX);
        return awaitChange();
    }

    private List<Path> awaitChange() throws InterruptedException {
        return files.awaitChange().stream().map(project::relativize).toList();
    }

    private void step(long millis) {
        var step = steps.poll();
        try {
            if (step != null) step.run();
        } catch (IOException failure) {
            throw new AssertionError(failure);
        }
    }

    private void write(String file, String text) throws IOException {
        var target = project.resolve(file);
        Files.createDirectories(target.resolveSibling(""));
        Files.writeString(target, text);
    }
}
