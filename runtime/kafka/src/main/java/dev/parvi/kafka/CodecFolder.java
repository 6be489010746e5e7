package dev.parvi.kafka;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Snappy and Zstandard extract native code into the temporary folder. If that forbids programs, they get the data folder instead. */
final class CodecFolder {
    private static final List<String> PROPERTIES = List.of("org.xerial.snappy.tempdir", "ZstdTempFolder");

    private CodecFolder() {}

    /** Keeps the folders that the user has chosen. */
    static void choose(Path data) {
        if (allowsPrograms()) return;
        for (var name : PROPERTIES)
            System.getProperties().putIfAbsent(name, data.toAbsolutePath().toString());
    }

    private static boolean allowsPrograms() {
        try {
            var probe = Files.createTempFile("parvi-", ".probe");
            var isAllowed = probe.toFile().setExecutable(true) && Files.isExecutable(probe);
            Files.delete(probe);
            return isAllowed;
        } catch (IOException readOnly) {
            return false;
        }
    }
}
