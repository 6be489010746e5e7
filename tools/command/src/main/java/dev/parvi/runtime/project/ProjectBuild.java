package dev.parvi.runtime.project;

import dev.parvi.runtime.config.StartFailure;
import dev.parvi.runtime.project.BuildTool.Output;
import java.io.IOException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Builds the project in the fastest way that its settings allow, and loads the result. The output of the build tool is kept until a file
 * changes that is not one of the project's own Java sources.
 */
final class ProjectBuild {
    private final Path project;
    private final BuildTool tool;
    private final ProjectFiles files;
    private final ClassLoader parvi;
    private final Consumer<String> output;
    private final JavaBuild java;
    /** Lists the files that the kept output was built from. It is written when that output is complete. */
    private final Path receipt;

    private boolean hasExplainedDelay;

    /** @param parvi the class loader of Parvi, and of entities that do not belong to the project */
    ProjectBuild(Path project, BuildTool tool, ProjectFiles files, ClassLoader parvi, Consumer<String> output) {
        this.project = project;
        this.tool = tool;
        this.files = files;
        this.parvi = parvi;
        this.output = output;
        this.java = new JavaBuild(project, tool.workFolder());
        this.receipt = tool.workFolder().resolve("built-from");
    }

    /** Returns the class loader of the current code of the project. */
    ProjectClassLoader build() throws BuildFailure, InterruptedException {
        try {
            var compiledByMaven = project.resolve(ProjectFiles.TARGET).resolve("classes");
            return new ProjectClassLoader(compile(), compiledByMaven, parvi);
        } catch (IOException failure) {
            throw new BuildFailure("The output of the build is not usable: " + failure);
        } catch (StartFailure failure) {
            if (failure.exit() != StartFailure.Exit.USAGE) throw failure;
            throw new BuildFailure(failure.sentence());
        }
    }

    /** Returns the class path at run time. */
    List<Path> compile() throws BuildFailure, IOException, InterruptedException {
        if (files.known().isEmpty()) files.watch(tool.inputs(), Instant.MAX);
        var kept = keptOutput();
        var built = kept.isPresent() ? kept.get() : runTool();
        var classPath = new ArrayList<Path>();
        if (!built.settings().needsTool()) classPath.addAll(java.compile(built));
        for (var entry : built.toRun()) classPath.add(built.modules().contains(entry) ? copyOf(entry, built) : entry);
        return classPath;
    }

    private Optional<Output> keptOutput() throws IOException {
        var last = Files.exists(receipt) ? tool.lastOutput() : Optional.<Output>empty();
        return last.isPresent() && Files.readString(receipt).equals(receiptOf(last.get())) ? last : Optional.empty();
    }

    private Output runTool() throws BuildFailure, IOException, InterruptedException {
        Files.deleteIfExists(receipt);
        var began = Instant.now();
        Output built;
        try {
            built = tool.run();
        } finally {
            files.watch(tool.inputs(), began);
        }
        for (var module : built.modules()) copy(module, copyOf(module, built));
        if (!built.settings().needsTool()) {
            java.compileGenerated(built);
            Files.writeString(receipt, receiptOf(built));
        } else if (!hasExplainedDelay) {
            hasExplainedDelay = true;
            output.accept("Reloads are slower, because only " + tool.name() + " can compile this project");
        }
        return built;
    }

    /** Includes the libraries, which may be removed or installed again. Resources that the node reads in place need no build. */
    private String receiptOf(Output built) {
        var inputs = new TreeMap<>(files.known());
        var resources = project.resolve(ProjectFiles.RESOURCES);
        inputs.keySet()
                .removeIf(file -> file.startsWith(project.resolve(ProjectFiles.JAVA))
                        || (file.startsWith(resources) && built.toRun().contains(resources)));
        inputs.putAll(ProjectFiles.scan(Stream.concat(built.toCompile().stream(), built.toRun().stream())
                .filter(entry -> !entry.equals(resources))
                .distinct()
                .toList()));
        return inputs.toString();
    }

    /** The node gets a copy of each module, because the previous code still reads its files while the next build replaces them. */
    private Path copyOf(Path module, Output built) {
        return tool.workFolder().resolve("module-" + built.modules().indexOf(module));
    }

    private static void copy(Path module, Path target) throws IOException {
        ProjectFiles.delete(target);
        if (!Files.exists(module)) return;
        try (var jar = Files.isDirectory(module) ? null : FileSystems.newFileSystem(module)) {
            var root = jar == null ? module : jar.getPath("/");
            try (var entries = Files.walk(root)) {
                for (var entry : entries.toList())
                    Files.copy(entry, target.resolve(root.relativize(entry).toString()));
            }
        }
    }
}
