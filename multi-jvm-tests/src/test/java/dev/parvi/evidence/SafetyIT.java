package dev.parvi.evidence;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.parvi.testkit.cluster.Needs;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

@Isolated("A drill uses all processors, so nodes of other tests could not start.")
@Tag("nightly")
class SafetyIT {
    private static final Duration DRILL = Duration.ofSeconds(48);

    @TempDir
    Path folder;

    @Test
    void a_drill_passes_and_its_controls_fail() throws InterruptedException, IOException {
        var missing = Needs.NETWORK.missing();
        assumeTrue(missing.isEmpty(), "skipped, not passed: it needs " + missing);
        var scale = FaultKinds.all().stream()
                .filter(faultKind -> faultKind.name().equals("scale"))
                .toList();
        var out = new PrintWriter(System.out, true);

        var rows = new Safety(folder, DRILL, 42, out).run(scale, 1);

        new SurveyPage(out, "").safety(rows, 42);
        assertThat(rows).hasSize(3).allMatch(Safety.Row::isGood);
        var drill = Objects.requireNonNull(rows.get(0).outcome());
        assertThat(drill.acknowledged()).isPositive();
        assertThat(drill.broken()).isPositive();
        assertThat(drill.lost() + drill.twice() + drill.others()).isZero();
        assertThat(Files.readString(folder.resolve("scale.html"))).contains("<h1>Passed</h1>", "add D E", "remove D E");

        var unfenced = Objects.requireNonNull(rows.get(1).outcome());
        assertThat(unfenced.lost() + unfenced.twice()).isPositive();
        assertThat(lastReport("control-unfenced-")).contains("<h1>Failed</h1>", " was acknowledged ");

        var skipping = Objects.requireNonNull(rows.get(2).outcome());
        assertThat(skipping.sentences()).anyMatch(sentence -> sentence.startsWith("effect: "));
    }

    /** A control may have run more than once. */
    private String lastReport(String prefix) throws IOException {
        var last = "";
        for (var n = 1; Files.exists(folder.resolve(prefix + n + ".html")); n++)
            last = Files.readString(folder.resolve(prefix + n + ".html"));
        return last;
    }
}
