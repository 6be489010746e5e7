package dev.parvi.testkit.jvm;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ClassArchiveTest {
    private final Path classes;
    private final Path script;

    ClassArchiveTest(@TempDir Path folder) throws IOException {
        classes = folder.resolve("classes");
        script = Files.createDirectories(classes.resolve("db/scripts")).resolve("V1.sql");
        Files.writeString(script, "select 1");
    }

    @Test
    void a_packed_folder_has_the_same_resources() throws IOException {
        var jar = classes.resolveSibling("classes.jar");
        ClassArchive.pack(classes, jar);

        try (var loader = new URLClassLoader(new URL[] {jar.toUri().toURL()}, null)) {
            assertThat(loader.getResource("db/scripts")).isNotNull();
            assertThat(loader.getResourceAsStream("db/scripts/V1.sql")).hasContent("select 1");
        }
    }

    @Test
    void a_changed_or_deleted_file_needs_a_new_archive() throws IOException {
        var first = ClassArchive.stampOf(List.of(classes));
        assertThat(ClassArchive.stampOf(List.of(classes))).isEqualTo(first);

        Files.setLastModifiedTime(script, FileTime.fromMillis(0));
        var changed = ClassArchive.stampOf(List.of(classes));
        Files.delete(script);

        assertThat(List.of(first, changed, ClassArchive.stampOf(List.of(classes))))
                .doesNotHaveDuplicates();
    }
}
