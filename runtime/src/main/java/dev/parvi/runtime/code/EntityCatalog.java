package dev.parvi.runtime.code;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.zip.ZipFile;

/** Finds the jars with the entities that a node runs. {@link UserCode} creates their classes. */
public final class EntityCatalog {
    private static final String SAMPLES = "parvi.samples";

    private EntityCatalog() {}

    /**
     * Returns the class loader of the entities on the class path and in these folders. Without any on the class path and without folders, these
     * are the samples of the launcher, for users who have no entities of their own yet.
     */
    public static ClassLoader loaderOrSamples(List<Path> folders) {
        return loader(servesSamples(folders) ? List.of(Path.of(System.getProperty(SAMPLES))) : folders);
    }

    /** Returns whether {@link #loaderOrSamples} loads the samples of the launcher. */
    public static boolean servesSamples(List<Path> folders) {
        return folders.isEmpty()
                && !System.getProperty(SAMPLES, "").isEmpty()
                && ListedClasses.of(loader(folders)).entities().isEmpty();
    }

    /** Identifies the content of the jars in these folders and of their libraries. A build of the same sources has the same result. */
    public static long digest(List<Path> folders) {
        var sum = 0L;
        for (var jar : EntityJars.classPath(folders)) {
            try (var zip = new ZipFile(jar.toFile())) {
                sum += zip.stream()
                        .filter(entry -> !entry.getName().startsWith("META-INF/maven/"))
                        .mapToLong(entry -> entry.getCrc() * (entry.getName().hashCode() | 1))
                        .sum();
            } catch (IOException unreadable) {
                // The class loader has warned of it, and skips it too.
                continue;
            }
        }
        return sum;
    }

    public static boolean hasEntities(ClassLoader loader) {
        return loader instanceof BootJar || !ListedClasses.of(loader).entities().isEmpty();
    }

    /** Refuses the class loader of an application that runs its own node. */
    public static ClassLoader forNode(ClassLoader loader) {
        if (loader instanceof BootJar jar) throw jar.notForANode();
        return loader;
    }

    /** Returns a class loader for the jars in these folders, or for these jars, and for the libraries in {@code lib} beside them. A single jar may be one of Spring Boot. */
    public static ClassLoader loader(List<Path> folders) {
        var jars = EntityJars.jars(folders);
        return (jars.size() == 1 ? BootJar.of(jars.get(0)) : Optional.<ClassLoader>empty())
                .orElseGet(() -> EntityClassLoader.of(folders));
    }
}
