package dev.parvi.runtime.project;

import dev.parvi.runtime.StartFailure;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Runs Maven to generate sources and to find the libraries of the project. */
final class MavenRun {
    private static final String CLASS_PATH = "org.apache.maven.plugins:maven-dependency-plugin:3.9.0:build-classpath";
    static final String SEPARATOR = "|";

    private static final Pattern MARKS = Pattern.compile("^\\[[A-Z]+] (?:\\[protoc [^]]*] )?(?:\\[[A-Z]+] )?");
    private static final Pattern IN_A_FILE = Pattern.compile("\\S+\\.\\w+:\\d+[:,].*");
    private static final int LINES_MAX = 10;

    private final Path project;
    private volatile @Nullable Process running;

    MavenRun(Path project) {
        this.project = project;
    }

    void stop() {
        var process = running;
        if (process != null) process.destroy();
    }

    /** Generates the sources, and writes the paths of all libraries to the file. */
    void generate(Path libraries) throws BuildFailure, InterruptedException {
        var lines = run(
                "generate-sources", CLASS_PATH, "-Dmdep.outputFile=" + libraries, "-Dmdep.pathSeparator=" + SEPARATOR);
        if (!lines.isEmpty()) throw new BuildFailure(errors(lines));
    }

    /** Returns the output if Maven has failed. */
    private List<String> run(String... arguments) throws InterruptedException {
        var command = new ArrayList<>(List.of(maven(), "--batch-mode", "-Dstyle.color=never"));
        command.addAll(List.of(arguments));
        try {
            var builder =
                    new ProcessBuilder(command).directory(project.toFile()).redirectErrorStream(true);
            // mvnDebug sets it, and a second debugger could not listen on the same port.
            builder.environment().remove("MAVEN_DEBUG_OPTS");
            var process = builder.start();
            running = process;
            process.getOutputStream().close();
            var output = new String(process.getInputStream().readAllBytes(), Charset.defaultCharset());
            var code = process.waitFor();
            return code == 0 ? List.of() : output.lines().toList();
        } catch (IOException failure) {
            throw StartFailure.of(
                    StartFailure.Exit.MACHINE,
                    "Maven cannot be started: install it, or add its wrapper mvnw to the project ("
                            + failure.getMessage() + ").");
        }
    }

    /** Returns the wrapper of the project, the Maven that runs this process, or the one on the path. */
    private String maven() {
        var windows = System.getProperty("os.name", "").startsWith("Windows");
        var wrapper = project.resolve(windows ? "mvnw.cmd" : "mvnw");
        if (Files.exists(wrapper)) return wrapper.toString();
        var name = windows ? "mvn.cmd" : "mvn";
        var home = System.getProperty("maven.home");
        return home == null ? name : Path.of(home, "bin", name).toString();
    }

    /** Returns the lines that refer to a position in a file, or otherwise the start of Maven's errors. */
    private String errors(List<String> output) {
        var places = output.stream()
                .map(line -> MARKS.matcher(line).replaceFirst("").replace(project + "/", ""))
                .filter(line -> IN_A_FILE.matcher(line).matches())
                .distinct()
                .limit(LINES_MAX)
                .toList();
        if (!places.isEmpty()) return String.join("\n", places);
        return output.stream()
                .filter(line -> line.startsWith("[ERROR]") || line.startsWith("[FATAL]"))
                .map(line -> MARKS.matcher(line).replaceFirst("").replaceFirst(" -> \\[Help \\d+]$", ""))
                .filter(line -> !line.isBlank())
                .limit(2)
                .reduce((first, second) -> first + "\n" + second)
                .orElseGet(() -> String.join("\n", output));
    }
}
