package dev.parvi.runtime.project;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Runs Gradle with an init script, which describes the build in a file. */
final class GradleRun implements BuildTool {
    private static final String SCRIPT = "dev.gradle";
    private static final List<String> SETTINGS = List.of("settings.gradle.kts", "settings.gradle");
    private static final List<String> BUILD_FILES = List.of("build.gradle.kts", "build.gradle");

    private final Path project;
    private final Path root;
    private final ToolRun tool;
    private final Path description;
    /** Is not kept for the next process, because the scripts of a build may read anything, such as environment variables. */
    private @Nullable Output last;

    GradleRun(Path project, ToolRun tool) {
        this.project = project;
        this.root = rootOf(project).orElse(project);
        this.tool = tool;
        this.description = workFolder().resolve("description");
    }

    /** A subproject needs no build file of its own. */
    static boolean isProject(Path folder) {
        return has(folder, BUILD_FILES)
                || has(folder, SETTINGS)
                || (rootOf(folder).isPresent() && Files.isDirectory(folder.resolve("src/main")));
    }

    private static Optional<Path> rootOf(Path project) {
        return Stream.iterate(project, Objects::nonNull, Path::getParent)
                .filter(folder -> has(folder, SETTINGS))
                .findFirst();
    }

    private static boolean has(Path folder, List<String> files) {
        return files.stream().map(folder::resolve).anyMatch(Files::exists);
    }

    @Override
    public String name() {
        return "Gradle";
    }

    @Override
    public Path workFolder() {
        return project.resolve("build").resolve("dev");
    }

    @Override
    public Output run() throws BuildFailure, IOException, InterruptedException {
        var script = Files.createDirectories(workFolder()).resolve(SCRIPT);
        try (var text = Objects.requireNonNull(GradleRun.class.getResourceAsStream(SCRIPT))) {
            Files.copy(text, script, StandardCopyOption.REPLACE_EXISTING);
        }
        Files.writeString(description, "");
        var suffix = ToolRun.IS_WINDOWS ? ".bat" : "";
        tool.run(
                tool.wrapper(root, "gradlew" + suffix).orElse("gradle" + suffix),
                List.of(
                        "--quiet",
                        "--console=plain",
                        // With a cached configuration, the script would not run.
                        "--no-configuration-cache",
                        "-Dorg.gradle.unsafe.isolated-projects=false",
                        "--init-script=" + script,
                        "-Pparvi.java=" + Runtime.version().feature(),
                        "parviDev"),
                root,
                "Gradle cannot be started: install it, or add its wrapper gradlew to the project",
                GradleRun::summary);
        var settings = new CompilerSettings(
                values("option"),
                !values("check").contains("false"),
                values("plain").contains("false"));
        last = new Output(settings, paths("generated"), paths("compile"), paths("module"), paths("run"));
        return last;
    }

    @Override
    public Optional<Output> lastOutput() {
        return Optional.ofNullable(last);
    }

    @Override
    public Set<Path> inputs() throws IOException {
        var inputs = new HashSet<>(paths("input"));
        inputs.addAll(ProjectFiles.sourcesOf(project));
        var folders = new HashSet<>(paths("project"));
        folders.addAll(List.of(root, project));
        for (var folder : folders)
            Stream.of(SETTINGS, BUILD_FILES, List.of("gradle.properties", "gradle"))
                    .flatMap(List::stream)
                    .forEach(name -> inputs.add(folder.resolve(name)));
        return inputs;
    }

    private List<Path> paths(String key) throws IOException {
        return values(key).stream().map(Path::of).toList();
    }

    private List<String> values(String key) throws IOException {
        if (!Files.exists(description)) return List.of();
        return Files.readAllLines(description).stream()
                .filter(line -> line.startsWith(key + " "))
                .map(line -> line.substring(key.length() + 1))
                .toList();
    }

    /** Returns Gradle's errors without its headings and its advice on options. */
    private static List<String> summary(List<String> output) {
        return output.stream()
                .takeWhile(line -> !line.startsWith("* Try:"))
                .filter(line -> !line.startsWith("* ") && !line.startsWith("FAILURE:"))
                .toList();
    }
}
