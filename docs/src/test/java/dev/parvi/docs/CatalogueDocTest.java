package dev.parvi.docs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.parvi.core.logs.DataKind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** Keeps the manual's list of stored data complete. */
final class CatalogueDocTest {
    @Test
    void the_architecture_lists_each_kind_with_its_name() throws IOException {
        var rows = Files.readAllLines(Path.of("architecture.md"));
        for (var kind : DataKind.values())
            assertThat(rows)
                    .as(kind.name())
                    .anyMatch(row -> row.startsWith("| `")
                            && row.contains("`" + kind + "`")
                            && (!kind.isLog() || row.contains(kind.prefix())));
    }
}
