package dev.parvi.scenarios;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code parvi drill} as a user does. {@code SafetyIT} runs the controls, in which it must find violations. */
@Order(4)
class DrillScenario {
    @TempDir
    Path folder;

    /** With this seed, a kill and a restart fit into the short time. */
    @Test
    @Tag("long")
    void a_drill_passes_and_writes_its_report() throws Exception {
        var drill = drill("--seed", "1", "--seconds", "19", "--nodes", "2", "--only", "kill-one");

        assertThat(drill.exit).as(drill.output).isZero();
        assertThat(drill.answer)
                .contains("\"passed\":true")
                .contains("\"lost\":0")
                .contains("\"undecided\":0");
        assertThat(drill.report)
                .contains("<h1>Passed</h1>")
                .contains("in 1 of 1 episodes")
                .contains("parvi drill --seed 1 --seconds 19");
    }

    @Test
    @Tag("long")
    void a_drill_runs_processes() throws Exception {
        var drill = drill("--seed=1", "--seconds=19", "--nodes=2", "--only=kill-one", "--type=wire", "--type=account");

        assertThat(drill.exit).as(drill.output).isZero();
        assertThat(drill.output).containsPattern("processes that have ended: [1-9]");
    }

    @Test
    void an_invalid_option_is_reported_in_one_sentence() throws Exception {
        var drill = drill("--type", "room", "--send", "hold {\"nights\": \"many\"}");

        assertThat(drill.exit).isEqualTo(2);
        assertThat(drill.output)
                .startsWith("parvi: --send \"hold")
                .contains("invalid HoldRequest")
                .hasLineCount(1);
        assertThat(drill.answer).isEmpty();
        assertThat(folder).isDirectoryNotContaining("glob:**/parvi-drill*");
    }

    private Drill drill(String... options) throws IOException, InterruptedException {
        var report = folder.resolve("report.html");
        var command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx512m",
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-Djava.io.tmpdir=" + folder,
                "-Dparvi.terminal=false",
                "-cp",
                System.getProperty("java.class.path"),
                "dev.parvi.testkit.drill.DrillCommand"));
        command.addAll(List.of(options));
        command.addAll(List.of("--json", "--report", report.toString()));
        var answer = folder.resolve("answer");
        var output = folder.resolve("output");
        var process = new ProcessBuilder(command)
                .redirectOutput(answer.toFile())
                .redirectError(output.toFile())
                .start();
        if (!process.waitFor(10, TimeUnit.MINUTES)) process.destroyForcibly().waitFor();
        System.out.println(Files.readString(output));
        return new Drill(
                process.exitValue(),
                Files.readString(answer),
                Files.readString(output),
                Files.exists(report) ? Files.readString(report) : "");
    }

    /** The result of one run. */
    private record Drill(int exit, String answer, String output, String report) {}
}
