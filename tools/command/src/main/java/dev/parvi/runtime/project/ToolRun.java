package dev.parvi.runtime.project;

import dev.parvi.runtime.config.StartFailure;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Runs the build tool of a project as a child process, and shortens its output to the errors. */
final class ToolRun {
    static final boolean IS_WINDOWS = System.getProperty("os.name", "").startsWith("Windows");

    /** The prefixes of Maven, of the protobuf plugins of Maven and Gradle, and of Kotlin's compiler. */
    private static final Pattern MARKS = Pattern.compile(
            "^(?:\\[[A-Z]+] (?:\\[protoc [^]]*] )?(?:\\[[A-Z]+] )?|.*protoc: stdout: .*?stderr: |e: |\\s+)?(?:file://)?");

    private static final Pattern IN_A_FILE = Pattern.compile("(?:\\w:)?[^:]+\\.\\w+:\\[?\\d+[:,].*");
    /** Warnings could push the first error out of the lines that are shown. */
    private static final Pattern WARNING = Pattern.compile("\\[WARNING] .*\\.(?:java|kt):.*|w: .*|.*\\d: warning: .*");

    private static final int LINES_MAX = 10;

    private final Path project;
    private volatile @Nullable Process running;

    ToolRun(Path project) {
        this.project = project;
    }

    void stop() {
        var process = running;
        if (process != null) process.destroy();
    }

    /** Returns the wrapper script at the root of the build, or else in the project. */
    Optional<String> wrapper(Path root, String name) {
        return Stream.of(root.resolve(name), project.resolve(name))
                .filter(Files::exists)
                .map(Path::toString)
                .findFirst();
    }

    /**
     * @param root the folder of the whole build. Errors in other modules name their files from there
     * @param cure what to do if the program is missing
     * @param summary selects the lines that explain a failure without a position in a file
     */
    void run(String program, List<String> arguments, Path root, String cure, UnaryOperator<List<String>> summary)
            throws BuildFailure, InterruptedException {
        var command = new ArrayList<>(List.of(program));
        command.addAll(arguments);
        try {
            var builder =
                    new ProcessBuilder(command).directory(project.toFile()).redirectErrorStream(true);
            // mvnDebug sets it, and a second debugger could not listen on the same port.
            builder.environment().remove("MAVEN_DEBUG_OPTS");
            var process = builder.start();
            running = process;
            process.getOutputStream().close();
            var output = new String(process.getInputStream().readAllBytes(), Charset.defaultCharset());
            if (process.waitFor() != 0)
                throw new BuildFailure(errors(output.lines().toList(), root, summary));
        } catch (IOException failure) {
            throw StartFailure.of(StartFailure.Exit.MACHINE, cure + " (" + failure.getMessage() + ").");
        }
    }

    /** Returns the lines that refer to a position in a file, or otherwise the summary. */
    String errors(List<String> output, Path root, UnaryOperator<List<String>> summary) {
        var places = shortened(
                        output.stream()
                                .filter(WARNING.asMatchPredicate().negate())
                                .toList(),
                        root)
                .stream()
                .filter(line -> IN_A_FILE.matcher(line).matches())
                .toList();
        var lines = places.isEmpty() ? shortened(summary.apply(output), root) : places;
        return String.join("\n", lines.isEmpty() ? output : lines.subList(0, Math.min(lines.size(), LINES_MAX)));
    }

    private List<String> shortened(List<String> lines, Path root) {
        return lines.stream()
                .map(line -> MARKS.matcher(line)
                        .replaceFirst("")
                        .replace(project.toUri().getRawPath(), "")
                        .replace(project + "/", "")
                        .replace(root.toUri().getRawPath(), "")
                        .replace(root + "/", ""))
                .filter(line -> !line.isBlank())
                .distinct()
                .toList();
    }
}
