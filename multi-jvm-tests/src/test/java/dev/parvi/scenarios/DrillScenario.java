package dev.parvi.scenarios;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.parvi.testkit.drill.DrillCommand;
import dev.parvi.testkit.jvm.JavaCommands;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code parvi drill} as a user does. {@code SafetyIT} runs the controls, in which it must find violations. */
@Order(4)
@Tag("testkits")
class DrillScenario {
    @TempDir
    Path folder;

    /** With this seed, a kill and a restart fit into the short time. */
    @Test
    void a_drill_runs_processes_and_writes_its_report() throws Exception {
        var drill = drill(
                "--seed", "1", "--seconds", "19", "--nodes=2", "--only=kill-one", "--type=wire", "--type=account");

        assertThat(drill.exit).as(drill.output).isZero();
        assertThat(drill.output).containsPattern("processes that have ended: [1-9]");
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
    void a_drill_awaits_the_end_of_a_full_heap_and_names_the_kinds_that_it_has_no_time_for() throws Exception {
        var drill = drill("--seed=42", "--seconds=27", "--nodes=1", "--type=account", "--only=heap", "--only=restore");

        assertThat(drill.exit).as(drill.output).isZero();
        assertThat(drill.output).contains("A ended on its own, with exit code 3", "Not reached in time: restore.");
        assertThat(folder).isDirectoryNotContaining("glob:**/parvi-drill*");
    }

    /** No fault fits into this time. */
    @Test
    void a_node_that_crashes_without_a_fault_fails_the_drill_and_leaves_its_log() throws Exception {
        var process = start("--seed=1", "--seconds=10", "--nodes=1", "--type=account", "--only=restore");
        await().atMost(10, TimeUnit.MINUTES)
                .until(() -> !process.isAlive()
                        || Files.readString(folder.resolve("output")).contains("All failures"));
        process.descendants().forEach(ProcessHandle::destroyForcibly);
        var drill = resultOf(process);

        assertThat(drill.exit).as(drill.output).isOne();
        assertThat(drill.output).contains("with exit code 137 without a fault");
        assertThat(folder).isDirectoryContaining("glob:**/parvi-drill*");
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
        return resultOf(start(options));
    }

    private Process start(String... options) throws IOException {
        var command =
                JavaCommands.of(DrillCommand.class, "-Xmx512m", "-Djava.io.tmpdir=" + folder, "-Dparvi.terminal=false");
        command.addAll(List.of(options));
        command.addAll(
                List.of("--json", "--report", folder.resolve("report.html").toString()));
        return new ProcessBuilder(command)
                .redirectOutput(folder.resolve("answer").toFile())
                .redirectError(folder.resolve("output").toFile())
                .start();
    }

    private Drill resultOf(Process process) throws IOException, InterruptedException {
        var report = folder.resolve("report.html");
        var answer = folder.resolve("answer");
        var output = folder.resolve("output");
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
