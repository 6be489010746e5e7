package dev.parvi.runtime.project;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.w3c.dom.Element;

/** Runs Maven for the project and the modules that it depends on. Their effective POMs and a list of libraries describe the output. */
final class MavenRun implements BuildTool {
    private static final String LIST = "org.apache.maven.plugins:maven-dependency-plugin:3.11.0:list";
    private static final String EFFECTIVE_POM = "org.apache.maven.plugins:maven-help-plugin:3.5.1:effective-pom";
    /** A line of that list: the coordinates, the scope, the file, and remarks. */
    private static final Pattern LIBRARY =
            Pattern.compile("\\s*\\S+?:(compile|runtime|provided|system):(.+?)(?: \\(optional\\))?(?: -- module .*)?");

    /** The elements of {@code build} that name folders of sources, also in the settings of the build helper and the protobuf plugin. */
    private static final List<String> SOURCES = List.of(
            "sourceDirectory",
            "resources/resource/directory",
            "plugins/plugin/executions/execution/configuration/sources/source",
            "plugins/plugin/executions/execution/configuration/sourceDirectories/*");

    /** Maven resolves it in the folder of each module. */
    private static final Path LIBRARIES = ProjectFiles.TARGET.resolve("dev").resolve("dependencies");

    private final Path project;
    private final Path start;
    private final ToolRun tool;
    private final Path effectivePoms;

    /** @param start the folder in which the command was started */
    MavenRun(Path project, Path start, ToolRun tool) {
        this.project = project;
        this.start = start;
        this.tool = tool;
        this.effectivePoms = workFolder().resolve("effective-poms.xml");
    }

    @Override
    public String name() {
        return "Maven";
    }

    @Override
    public Path workFolder() {
        return project.resolve(LIBRARIES).resolveSibling("");
    }

    @Override
    public Output run() throws BuildFailure, IOException, InterruptedException {
        var reactor = MavenReactor.around(project, start);
        Files.createDirectories(workFolder());
        if (!isDescribed(reactor)) {
            Files.deleteIfExists(effectivePoms);
            if (reactor.modules().size() > 1) maven(reactor);
        }
        if (compiledByMaven().isEmpty()) maven(reactor, "generate-sources", LIST);
        var folders = compiledByMaven();
        if (!folders.isEmpty()) {
            // Maven would keep the classes and resources of files that were deleted.
            for (var folder : folders) ProjectFiles.delete(folder);
            // The list resolves the test jars of other modules too, which Maven finds only after this phase.
            maven(reactor, "test-compile", "-Dmaven.test.skip", LIST);
        }
        return lastOutput().orElseThrow(() -> new IOException("Maven has not written " + LIBRARIES));
    }

    private boolean isDescribed(MavenReactor reactor) throws IOException {
        if (!Files.exists(effectivePoms)) return false;
        var time = Files.getLastModifiedTime(effectivePoms);
        return ProjectFiles.scan(reactor.buildFiles()).values().stream()
                .allMatch(file -> file.time().compareTo(time) < 0);
    }

    /** Returns the output folders of all modules, or none if the project depends on no module and {@link JavaBuild} can compile it. */
    private List<Path> compiledByMaven() throws IOException {
        var modules = modules();
        if (modules.size() == 1 && !CompilerSettings.of(modules.getFirst()).needsTool()) return List.of();
        return outputFolders(modules);
    }

    private static List<Path> outputFolders(List<Element> modules) {
        return modules.stream()
                .flatMap(module -> Pom.folders(module, "outputDirectory"))
                .toList();
    }

    /** Returns the effective POMs of the modules that the project depends on, and then its own. */
    private List<Element> modules() throws IOException {
        if (!Files.exists(effectivePoms)) return List.of();
        var all = Pom.projects(effectivePoms);
        return all.stream()
                .filter(module -> module.equals(all.getLast()) || !Pom.has(module, "packaging", "pom"))
                .toList();
    }

    @Override
    public Optional<Output> lastOutput() throws IOException {
        var modules = modules();
        var list = project.resolve(LIBRARIES);
        if (modules.isEmpty() || !Files.exists(list)) return Optional.empty();
        var own = modules.getLast();
        var settings = CompilerSettings.of(own);
        var toRun = new ArrayList<>(
                settings.needsTool() ? outputFolders(List.of(own)) : List.of(project.resolve(ProjectFiles.RESOURCES)));
        var libraries = libraries(list, "compile|runtime");
        toRun.addAll(libraries);
        return Optional.of(new Output(
                settings,
                generatedSources(),
                libraries(list, "compile|runtime|provided|system"),
                libraries.stream().filter(Files::isDirectory).toList(),
                toRun));
    }

    private List<Path> generatedSources() throws IOException {
        var sources = project.resolve(ProjectFiles.TARGET).resolve("generated-sources");
        if (!Files.exists(sources)) return List.of();
        try (var folders = Files.list(sources)) {
            // Annotation processors run again in JavaBuild.
            return folders.filter(folder -> !folder.endsWith("annotations")).toList();
        }
    }

    @Override
    public Set<Path> inputs() throws IOException {
        var reactor = MavenReactor.around(project, start);
        var inputs = new HashSet<>(reactor.buildFiles());
        inputs.add(project.resolve(ProjectFiles.POM));
        inputs.addAll(ProjectFiles.sourcesOf(project));
        for (var module : modules()) {
            var sources = Pom.folders(module, "sourceDirectory").toList();
            var folder = reactor.moduleFolders().stream()
                    .filter(each -> sources.stream().anyMatch(source -> source.startsWith(each)))
                    .max(Comparator.comparingInt(Path::getNameCount))
                    .orElse(project);
            inputs.addAll(ProjectFiles.sourcesOf(folder));
            SOURCES.stream()
                    .flatMap(path -> Pom.folders(module, path.split("/", -1)))
                    .map(source -> folder.resolve(source).normalize())
                    // Each build changes its own folder, which would start the next build.
                    .filter(source -> Pom.folders(module, "directory")
                            .noneMatch(built -> built.startsWith(source) || source.startsWith(built)))
                    .forEach(inputs::add);
        }
        return inputs;
    }

    /** Writes the effective POMs too. */
    private void maven(MavenReactor reactor, String... goals) throws BuildFailure, InterruptedException {
        var arguments = new ArrayList<>(List.of(
                "--batch-mode",
                "-Dstyle.color=never",
                "-Doutput=" + effectivePoms,
                "-DoutputFile=" + LIBRARIES,
                "-DoutputEncoding=UTF-8",
                "-DoutputAbsoluteArtifactFilename"));
        if (reactor.modules().size() > 1)
            arguments.addAll(List.of(
                    "--file=" + reactor.root(),
                    "--projects=" + reactor.folder().relativize(project.resolve(ProjectFiles.POM)),
                    "--also-make"));
        arguments.addAll(List.of(goals));
        arguments.add(EFFECTIVE_POM);
        tool.run(
                program(reactor.folder()),
                arguments,
                reactor.folder(),
                "Maven cannot be started: install it, or add its wrapper mvnw to the project",
                MavenRun::summary);
    }

    private static List<Path> libraries(Path list, String scopes) throws IOException {
        return Files.readAllLines(list).stream()
                .map(LIBRARY::matcher)
                .filter(Matcher::matches)
                .filter(line -> line.group(1).matches(scopes))
                .map(line -> Path.of(line.group(2)))
                .filter(file -> !file.toString().endsWith(".pom"))
                .toList();
    }

    /** Returns the wrapper of the project, the Maven that runs this process, or the one on the path. */
    private String program(Path root) {
        var name = ToolRun.IS_WINDOWS ? "mvn.cmd" : "mvn";
        var home = System.getProperty("maven.home");
        return tool.wrapper(root, ToolRun.IS_WINDOWS ? "mvnw.cmd" : "mvnw")
                .orElse(home == null ? name : Path.of(home, "bin", name).toString());
    }

    /** Returns Maven's errors without its advice on options. */
    private static List<String> summary(List<String> output) {
        return output.stream()
                .filter(line -> line.startsWith("[ERROR]") || line.startsWith("[FATAL]"))
                .takeWhile(line -> !line.contains("To see the full stack trace") && !line.contains("around Ant part"))
                .map(line -> line.replaceFirst(" -> \\[Help \\d+]$", " "))
                .toList();
    }
}
