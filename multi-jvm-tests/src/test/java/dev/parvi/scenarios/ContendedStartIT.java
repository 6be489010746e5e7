package dev.parvi.scenarios;

import static org.assertj.core.api.Assertions.assertThat;

import dev.parvi.core.logs.DataKind;
import dev.parvi.testkit.cluster.TestCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** On Cassandra, conditional writes of nodes that start together may time out. */
@NullMarked
@Tag("features")
class ContendedStartIT {
    @Test
    void a_node_starts_although_writes_to_the_catalogs_time_out(@TempDir Path data) throws IOException {
        try (var cluster =
                TestCluster.startInOneJvm(data, 1, List.of("--store", "troubled:sqlite:" + data.resolve("parvi.db")))) {
            assertThat(Files.readString(cluster.node("A").log()))
                    .contains(
                            "a timeout for " + DataKind.SCHEMAS.prefix(), "a timeout for " + DataKind.INDEXES.prefix());
        }
    }
}
