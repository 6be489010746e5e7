package dev.parvi.runtime.project;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * The modules that Maven builds together.
 *
 * <p>The POMs are searched as text. A parser would lose the modules of a POM with a mistake, and Maven would then build the project alone,
 * with the installed versions of the other modules, instead of reporting the mistake.
 *
 * @param root the POM of the outermost aggregator
 * @param modules the POMs of the root and of its modules, at any depth
 */
record MavenReactor(Path root, Set<Path> modules) {
    private static final Pattern MODULE = Pattern.compile("<module>([^<]+)</module>");
    private static final Pattern PARENT = Pattern.compile("<relativePath>([^<]+)</relativePath>");

    /**
     * Returns the largest reactor that has the project. Its root is in a folder above, is a parent, or is in the folder where the command
     * was started.
     */
    static MavenReactor around(Path project, Path start) throws IOException {
        var own = project.resolve(ProjectFiles.POM);
        var roots = new LinkedHashSet<Path>();
        for (var above = project; above != null; above = above.getParent())
            follow(above.resolve(ProjectFiles.POM), PARENT, roots);
        roots.add(start.resolve(ProjectFiles.POM));
        var largest = of(own);
        for (var root : roots) {
            var other = of(root);
            if (other.modules.contains(own) && other.modules.size() > largest.modules.size()) largest = other;
        }
        return largest;
    }

    static MavenReactor of(Path root) throws IOException {
        var modules = new LinkedHashSet<Path>();
        follow(root, MODULE, modules);
        return new MavenReactor(root, modules);
    }

    Path folder() {
        return root.resolveSibling("");
    }

    List<Path> moduleFolders() {
        return modules.stream().map(pom -> pom.resolveSibling("")).toList();
    }

    /** Returns the POMs of the modules and of their parents, and the options of Maven. */
    Set<Path> buildFiles() throws IOException {
        var files = new LinkedHashSet<Path>();
        for (var pom : modules) {
            follow(pom, PARENT, files);
            // The default of relativePath.
            follow(pom.resolveSibling("..").resolve(ProjectFiles.POM).normalize(), PARENT, files);
        }
        files.add(folder().resolve(".mvn/maven.config"));
        return files;
    }

    /** Adds the POM, and all POMs that it refers to with this element, directly or not. */
    private static void follow(Path pom, Pattern element, Set<Path> found) throws IOException {
        if (!Files.isRegularFile(pom) || !found.add(pom)) return;
        var text = new String(Files.readAllBytes(pom), StandardCharsets.UTF_8).replaceAll("(?s)<!--.*?-->", "");
        for (var match : element.matcher(text).results().toList()) {
            var next = pom.resolveSibling(match.group(1).strip()).normalize();
            follow(Files.isDirectory(next) ? next.resolve(ProjectFiles.POM) : next, element, found);
        }
    }
}
