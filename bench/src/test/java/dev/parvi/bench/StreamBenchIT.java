package dev.parvi.bench;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** Tests that every stream receives every event, not how fast. */
@Tag("long")
class StreamBenchIT {
    @TempDir
    Path folder;

    @Test
    void a_short_run_receives_every_event() throws IOException {
        var json = folder.resolve("streams.json");

        var exit = new CommandLine(new Bench())
                .execute("streams", "--streams", "1,20", "--rates", "10", "--seconds", "1", "--json", json.toString());

        assertThat(exit).isZero();
        var figures = Files.readString(json);
        assertThat(figures).contains("streams=1 commands/s=10", "streams=20 commands/s=10");
        assertThat(Figures.of("missed", figures)).containsExactly(0, 0);
    }
}
