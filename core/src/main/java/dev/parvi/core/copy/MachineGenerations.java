package dev.parvi.core.copy;

import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Records the generations that were taken on this machine, as empty files. Two restores must not take the same generation, but an export or a
 * read-only backup cannot record which are taken. A generation is a count of minutes of the clock, so a restore that starts some minutes later gets a
 * greater generation anyway. A file is therefore needed only for minutes, and the folder for temporary files keeps it long enough.
 */
final class MachineGenerations {
    private MachineGenerations() {}

    static long reserve(long least) {
        var user = System.getProperty("user.name").replaceAll("\\W", "_");
        var folder = Path.of(System.getProperty("java.io.tmpdir"), "parvi-generations-" + user);
        var generation = least;
        try {
            Files.createDirectories(folder);
            while (!create(folder.resolve(Long.toString(generation)))) generation++;
            return generation;
        } catch (IOException readOnly) {
            // Without the files, restores in different minutes still get different generations from the clock.
            return generation;
        }
    }

    private static boolean create(Path file) throws IOException {
        try {
            Files.createFile(file);
            return true;
        } catch (FileAlreadyExistsException taken) {
            return false;
        }
    }
}
