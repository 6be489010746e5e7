package dev.parvi.image;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("packaging")
final class RootFolderIT {
    @Test
    void a_node_starts_with_nothing_but_the_files_of_the_image(@TempDir Path folder) throws Exception {
        Containers.requireJdk();
        var root = RootFolder.fresh(folder.resolve("root"));
        Jdk.find(Optional.empty()).link(root.java());
        root.addNode(Distribution.of(Path.of("..")), List.of("kafka"));
        root.addSystem();
        root.addEntities(List.of());

        var options = Files.writeString(folder.resolve("java.options"), root.options(root.folder() + "/"));
        var printed = ProgramRuns.run(
                root.java().resolve("bin/java").toString(),
                "@" + options,
                ImageFile.MAIN,
                "run",
                "--port=0",
                "--management-port=0",
                "--data=" + folder.resolve("data"),
                "--entities=" + root.folder().resolve(RootFolder.SAMPLES),
                "--stop-when-ready");

        assertThat(printed).contains("Ready at http://127.0.0.1:");
    }
}
