package dev.parvi.core.copy;

import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Keeps two restores on this machine from taking the same generation, the number that keeps the events after a restore apart from lost events. An
 * export or a read-only backup cannot record which generations are taken, so this class records each generation as an empty file.
 *
 * <p>A generation is derived from the clock, in minutes. A restore that starts some minutes later therefore gets a greater generation anyway. So a
 * file is needed only for minutes, and can be kept in the folder for temporary files.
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
