package dev.parvi.runtime.code;

import dev.parvi.entity.application.ApplicationBeans;
import dev.parvi.entity.loading.ContextLoader;
import dev.parvi.runtime.config.NodeSettings;
import dev.parvi.runtime.config.StartFailure;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.jar.JarOutputStream;
import java.util.zip.ZipException;

/** Loads the classes of a jar that Spring Boot has packaged. Its parts are copied to temporary files, which the JVM deletes at its end. */
final class BootJar extends EntityClassLoader {
    private static final String CLASSES = "BOOT-INF/classes/";
    private static final String STARTER = "dev.parvi.spring.StoppedApplication";

    private final Path file;
    private final String mainClass;

    private BootJar(Path file, String mainClass, List<Path> parts) {
        super("entities", parts, BootJar.class.getClassLoader());
        this.file = file;
        this.mainClass = mainClass;
        // Boot chooses the version of protobuf-java. Generated classes refuse the one of the command if it is too old
        // for them.
        registerDrivers();
    }

    /** Returns an empty result for any other file. */
    static Optional<ClassLoader> of(Path file) {
        try (var jar = new JarFile(file.toFile(), false)) {
            var manifest = jar.getManifest();
            var mainClass =
                    manifest == null ? null : manifest.getMainAttributes().getValue("Start-Class");
            if (mainClass == null
                    || jar.stream().noneMatch(entry -> entry.getName().startsWith(CLASSES))) return Optional.empty();
            return Optional.of(new BootJar(file, mainClass, unpack(jar, file)));
        } catch (ZipException notAJar) {
            return Optional.empty();
        } catch (IOException failure) {
            throw StartFailure.usage("The jar " + file + " cannot be read: " + failure + ".");
        }
    }

    /** The jar itself follows the classes, because Boot leaves {@code META-INF} at its root. */
    private static List<Path> unpack(JarFile jar, Path file) throws IOException {
        var classes = temporary();
        var parts = new ArrayList<>(List.of(classes, file));
        try (var out = new JarOutputStream(Files.newOutputStream(classes))) {
            for (var entry : jar.stream().toList()) {
                var name = entry.getName();
                if (name.startsWith(CLASSES) && !name.equals(CLASSES)) {
                    out.putNextEntry(new JarEntry(name.substring(CLASSES.length())));
                    jar.getInputStream(entry).transferTo(out);
                } else if (name.startsWith("BOOT-INF/lib/") && !entry.isDirectory()) {
                    var library = temporary();
                    try (var copy = Files.newOutputStream(library)) {
                        jar.getInputStream(entry).transferTo(copy);
                    }
                    parts.add(library);
                }
            }
        }
        return parts;
    }

    private static Path temporary() throws IOException {
        var file = Files.createTempFile("parvi-boot-", ".jar");
        file.toFile().deleteOnExit();
        return file;
    }

    /**
     * Passes the beans of the application to the reader, which closes them later. Returns false if the jar has no starter that provides them; it
     * must then list its classes like any other.
     */
    boolean read(Consumer<ApplicationBeans> reader) {
        if (findResource(STARTER.replace('.', '/') + ".class") == null) return false;
        try (var ignored = ContextLoader.of(loadClass(mainClass))) {
            reader.accept((ApplicationBeans)
                    loadClass(STARTER).getConstructor(Class.class).newInstance(loadClass(mainClass)));
            return true;
        } catch (StartFailure refused) {
            throw refused;
        } catch (ReflectiveOperationException | RuntimeException | LinkageError failure) {
            throw StartFailure.usage(NodeSettings.sentence(
                            "The application in " + file + " cannot create its beans: " + Instances.root(failure))
                    + " It reads its properties from variables and files, as at its start.");
        }
    }

    StartFailure notForANode() {
        return StartFailure.usage(
                file + " is an application of Spring Boot, which runs its own node: start it with java -jar.");
    }
}
