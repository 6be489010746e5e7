package dev.parvi.runtime.project;

import dev.parvi.protobuf.classes.ProjectClasses;
import dev.parvi.runtime.project.BuildTool.Output;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Compiles the Java sources of the project in this process. Generated sources are compiled only after a run of the build tool. */
final class JavaBuild {
    private final Path project;
    private final Path classes;
    private final Path generated;
    private final JavaSources java;

    JavaBuild(Path project, Path workFolder) {
        this.project = project;
        this.classes = workFolder.resolve("classes");
        this.generated = workFolder.resolve("generated");
        this.java = new JavaSources(project);
    }

    void compileGenerated(Output built) throws BuildFailure, IOException {
        ProjectFiles.delete(generated);
        java.reset();
        var options = new ArrayList<>(built.settings().options());
        options.add("-proc:none");
        java.compile(sourcesIn(built.generatedSources()), options, built.toCompile(), generated);
    }

    /** Compiles the author's own files, and returns the folders with all classes of the project. */
    List<Path> compile(Output built) throws BuildFailure, IOException {
        var classPath = new ArrayList<>(List.of(generated));
        classPath.addAll(built.toCompile());
        ProjectFiles.delete(classes);
        var sources = sourcesIn(List.of(project.resolve(ProjectFiles.JAVA)));
        java.compile(sources, built.settings().options(), classPath, classes);
        list(classPath, built.settings().checksClasses());
        return List.of(classes, generated);
    }

    /** Searches the same classes as the build does. The entity of a process is among the generated ones. */
    private void list(List<Path> classPath, boolean checks) throws BuildFailure, IOException {
        var urls = new URL[classPath.size()];
        for (var i = 0; i < urls.length; i++) urls[i] = classPath.get(i).toUri().toURL();
        try (var libraries = new URLClassLoader(urls, ClassLoader.getPlatformClassLoader())) {
            var found = new ProjectClasses(List.of(classes, generated), libraries);
            var mistakes = checks ? found.mistakes() : List.<String>of();
            if (!mistakes.isEmpty()) throw new BuildFailure(String.join("\n", mistakes));
            found.list(classes);
        }
    }

    private static List<Path> sourcesIn(List<Path> folders) {
        return ProjectFiles.scan(folders).keySet().stream()
                .filter(file -> file.toString().endsWith(".java"))
                .toList();
    }
}
