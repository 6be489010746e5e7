package dev.parvi.scenarios;

import static org.assertj.core.api.Assertions.assertThat;

import dev.parvi.core.logs.DataKind;
import dev.parvi.testkit.TestNode;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** On Cassandra, conditional writes of nodes that start together may time out. */
@NullMarked
@Tag("faults")
class ContendedStartIT {
    @Test
    void a_node_starts_although_writes_to_the_catalogs_time_out(@TempDir Path data) throws IOException {
        try (var node = TestNode.start(data, "--store", "troubled:sqlite:" + data.resolve("parvi.db"))) {
            assertThat(node.awaitReady().logged())
                    .contains(
                            "a timeout for " + DataKind.SCHEMAS.prefix(), "a timeout for " + DataKind.INDEXES.prefix());
        }
    }
}
