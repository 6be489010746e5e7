package dev.parvi.scenarios;

import static org.assertj.core.api.Assertions.assertThat;

import dev.parvi.runtime.command.Parvi;
import dev.parvi.testkit.ProcessNode;
import dev.parvi.testkit.jvm.JavaCommands;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine;

/** The {@code parvi} command of one release. */
@NullMarked
record Release(List<String> command) {
    static Release current() {
        return new Release(JavaCommands.parvi());
    }

    static Release installedIn(Path folder) {
        return new Release(List.of(folder.resolve("bin").resolve("parvi").toString()));
    }

    Process start(Path log, List<String> arguments) throws IOException {
        var builder = new ProcessBuilder(new ArrayList<>(command));
        builder.command().addAll(arguments);
        builder.environment().put("PARVI_JAVA_OPTS", String.join(" ", ProcessNode.SMALL_JVM));
        return builder.redirectErrorStream(true)
                .redirectOutput(Redirect.appendTo(log.toFile()))
                .start();
    }

    /** Runs a subcommand of this release in this JVM, which is much quicker than a process. It must succeed. */
    static void execute(String... arguments) {
        var output = new StringWriter();
        var writer = new PrintWriter(output, true);
        var exitCode =
                new CommandLine(Parvi.class).setOut(writer).setErr(writer).execute(arguments);
        assertThat(exitCode).as("%s: %s", List.of(arguments), output).isZero();
    }

    /** Runs a subcommand, which must succeed. */
    void run(Path log, List<String> arguments) throws IOException, InterruptedException {
        var exitCode = start(log, arguments).waitFor();
        assertThat(exitCode).as(Files.readString(log)).isZero();
    }
}
