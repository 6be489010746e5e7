package dev.parvi.runtime.project;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The files that the code of a project is built from, in all of its modules. Changes are found by polling modification times and sizes, which works on
 * every file system and however an editor saves.
 */
final class ProjectFiles {
    static final Path JAVA = Path.of("src", "main", "java");
    static final Path RESOURCES = Path.of("src", "main", "resources");
    static final Path POM = Path.of("pom.xml");
    static final Path TARGET = Path.of("target");

    private static final long POLL_INTERVAL_MILLIS = 100;
    /** Editors save in several steps, such as deleting a file and renaming another. */
    private static final long SETTLE_MILLIS = 50;
    /** Backups, locks and temporary files of editors. */
    private static final Pattern FOREIGN = Pattern.compile("[.#].*|.*~|.*\\.(?:sw[a-z]|tmp|bak|orig)|4913|.*___jb_.*");

    private final Pause pause;
    private Set<Path> watched = Set.of();
    private Map<Path, Stamp> known = Map.of();

    /** Waits between two scans of the files. */
    interface Pause {
        void await(long millis) throws InterruptedException;
    }

    record Stamp(FileTime time, long length) {}

    ProjectFiles(Pause pause) {
        this.pause = pause;
    }

    /** Returns the usual folders of the sources of a module. */
    static List<Path> sourcesOf(Path module) {
        return Stream.of("java", "kotlin", "protobuf", "proto", "resources")
                .map(module.resolve(JAVA)::resolveSibling)
                .toList();
    }

    /** Returns the files as they were before the current build. */
    Map<Path, Stamp> known() {
        return known;
    }

    /**
     * Watches these files and folders instead of the earlier ones. A build names its inputs only when it has read them, so a new input that
     * was saved after the build began counts as changed.
     */
    void watch(Set<Path> inputs, Instant buildBegan) {
        var next = new TreeMap<>(scan(inputs));
        next.entrySet()
                .removeIf(file -> isIn(watched, file.getKey())
                        || file.getValue().time().toInstant().isAfter(buildBegan));
        known.forEach((file, stamp) -> {
            if (isIn(inputs, file)) next.put(file, stamp);
        });
        watched = inputs;
        known = next;
    }

    private static boolean isIn(Set<Path> inputs, Path file) {
        return Stream.iterate(file, Objects::nonNull, Path::getParent).anyMatch(inputs::contains);
    }

    /** Waits until the files are different from the known ones, and no longer change. Returns those that were added, changed or removed. */
    List<Path> awaitChange() throws InterruptedException {
        var before = known;
        while (known.equals(before)) {
            pause.await(POLL_INTERVAL_MILLIS);
            var now = scan(watched);
            if (!now.equals(before)) known = awaitSettled(now);
        }
        return difference(before, known);
    }

    private Map<Path, Stamp> awaitSettled(Map<Path, Stamp> changing) throws InterruptedException {
        var last = changing;
        while (true) {
            pause.await(SETTLE_MILLIS);
            var now = scan(watched);
            if (now.equals(last)) return now;
            last = now;
        }
    }

    private static List<Path> difference(Map<Path, Stamp> before, Map<Path, Stamp> after) {
        var files = new TreeSet<>(before.keySet());
        files.addAll(after.keySet());
        files.removeIf(file -> before.containsKey(file) && before.get(file).equals(after.get(file)));
        return List.copyOf(files);
    }

    /** Returns these files, and those in these folders. */
    static Map<Path, Stamp> scan(Collection<Path> inputs) {
        var found = new TreeMap<Path, Stamp>();
        var visitor = new SimpleFileVisitor<Path>() {
            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
                var name = file.getFileName().toString();
                // The build itself writes the lock files beside the contracts.
                var isLock = name.endsWith(".lock") && !file.toString().contains(RESOURCES.toString());
                if (!isLock && !FOREIGN.matcher(name).matches())
                    found.put(file, new Stamp(attributes.lastModifiedTime(), attributes.size()));
                return FileVisitResult.CONTINUE;
            }

            /** The file was removed during the scan. */
            @Override
            public FileVisitResult visitFileFailed(Path file, IOException failure) {
                return FileVisitResult.CONTINUE;
            }
        };
        try {
            for (var input : inputs) Files.walkFileTree(input, visitor);
            return found;
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    static void delete(Path folder) throws IOException {
        if (!Files.exists(folder)) return;
        try (var files = Files.walk(folder)) {
            for (var file : files.sorted(Comparator.reverseOrder()).toList()) Files.deleteIfExists(file);
        }
    }
}
