package dev.parvi.runtime.project;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Maven or Gradle. It builds the modules that the project depends on, and everything of the project that {@link JavaBuild} cannot. */
interface BuildTool {
    /**
     * The result of a run.
     *
     * @param generatedSources folders
     * @param toCompile the class path of the compiler
     * @param modules the folders and jars in which the tool has built the modules that the project depends on
     * @param toRun the class path at run time, with the modules. It has the project's classes only if the settings need the tool
     */
    record Output(
            CompilerSettings settings,
            List<Path> generatedSources,
            List<Path> toCompile,
            List<Path> modules,
            List<Path> toRun) {}

    String name();

    /** Returns a folder in the project for temporary files. */
    Path workFolder();

    Output run() throws BuildFailure, IOException, InterruptedException;

    /** Returns the output of the last run, if it is still there. */
    Optional<Output> lastOutput() throws IOException;

    /** Returns the files and folders that the last run has read in all modules, even if it has failed. */
    Set<Path> inputs() throws IOException;
}
