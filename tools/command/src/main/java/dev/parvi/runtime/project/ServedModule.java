package dev.parvi.runtime.project;

import dev.parvi.runtime.config.StartFailure;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Chooses the module that {@code parvi dev} serves. */
final class ServedModule {
    private static final Pattern PARVI_CODE = Pattern.compile("\\bdev\\.parvi\\.(?:entity|process|kafka)\\.");
    private static final Pattern NO_MODULE = Pattern.compile("\\..*|src|build|buildSrc|target|node_modules");

    private ServedModule() {}

    /** Returns the folder itself, unless only a module in it has Parvi code. Throws {@link StartFailure} if several have. */
    static Path in(Path folder) {
        var isMaven = Files.exists(folder.resolve(ProjectFiles.POM));
        if (!isMaven && !GradleRun.isProject(folder))
            throw StartFailure.usage(folder
                    + " has no pom.xml or build.gradle.kts: use the folder of a project, such as parvi new creates.");
        var found = new ArrayList<Path>();
        try {
            var modules =
                    isMaven ? MavenReactor.of(folder.resolve(ProjectFiles.POM)).moduleFolders() : subfolders(folder);
            for (var module : modules) if (hasParviCode(module)) found.add(module);
        } catch (IOException failure) {
            throw StartFailure.usage("The modules in " + folder + " cannot be read: " + failure + ".");
        }
        if (found.isEmpty() || found.contains(folder)) return folder;
        if (found.size() == 1) return found.getFirst();
        throw StartFailure.usage(
                "Several modules have Parvi code: "
                        + found.stream()
                                .map(module -> folder.relativize(module).toString())
                                .sorted()
                                .collect(Collectors.joining(", "))
                        + ". Start parvi dev in the folder of one of them. It also serves the modules that this one depends on.");
    }

    /**
     * Returns the folder and all folders below it that may be Gradle projects. Asking Gradle for the exact list would take seconds.
     */
    private static List<Path> subfolders(Path folder) throws IOException {
        var all = new ArrayList<>(List.of(folder));
        try (var children = Files.list(folder)) {
            for (var child : children.toList())
                if (Files.isDirectory(child, LinkOption.NOFOLLOW_LINKS)
                        && Files.isReadable(child)
                        && !NO_MODULE
                                .matcher(String.valueOf(child.getFileName()))
                                .matches()) all.addAll(subfolders(child));
        }
        return all;
    }

    private static boolean hasParviCode(Path module) throws IOException {
        for (var file : ProjectFiles.scan(ProjectFiles.sourcesOf(module)).keySet())
            if (file.toString().matches(".*\\.(?:java|kt)")
                    && PARVI_CODE
                            .matcher(Files.readString(file, StandardCharsets.ISO_8859_1))
                            .find()) return true;
        return false;
    }
}
