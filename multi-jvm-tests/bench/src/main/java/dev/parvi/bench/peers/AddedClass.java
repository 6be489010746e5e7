package dev.parvi.bench.peers;

import dev.parvi.bench.twins.Twin;
import dev.parvi.entity.Entity;
import dev.parvi.entity.EventConsumer;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;

/** A class of the benchmark that an installed node loads beside its samples. */
public enum AddedClass {
    TWIN(Entity.class, Twin.class, "*"),
    PROJECTION(EventConsumer.class, DepositCount.class, "DepositCount.class");

    private final Class<?> service;
    private final Class<?> added;

    /** A glob for the files of its package that it needs. */
    private final String files;

    AddedClass(Class<?> service, Class<?> added, String files) {
        this.service = service;
        this.added = added;
        this.files = files;
    }

    /** Writes a jar below the folder, and returns the option of {@code parvi run} that loads it. */
    public String option(Path parent) throws IOException {
        var folder = Files.createDirectories(parent.resolve(name()));
        var classes = Path.of(
                added.getProtectionDomain().getCodeSource().getLocation().getPath());
        try (var jar = new JarOutputStream(Files.newOutputStream(folder.resolve("added.jar")));
                var all = Files.newDirectoryStream(
                        classes.resolve(added.getPackageName().replace('.', '/')), files)) {
            for (var file : all) {
                jar.putNextEntry(new JarEntry(classes.relativize(file).toString()));
                Files.copy(file, jar);
            }
            jar.putNextEntry(new JarEntry("META-INF/services/" + service.getName()));
            jar.write(added.getName().getBytes(StandardCharsets.UTF_8));
        }
        return "--entities=" + folder;
    }
}
