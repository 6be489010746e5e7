package dev.parvi.runtime.code;

import dev.parvi.entity.Entity;
import dev.parvi.entity.EventConsumer;
import dev.parvi.runtime.config.NodeSettings;
import dev.parvi.runtime.config.StartFailure;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The classes that the lists in {@code META-INF/services} name. Each list is read once, so {@code parvi dev} can start earlier code again after a
 * build has replaced the files. {@link java.util.ServiceLoader} is not used, because it refuses constructors with parameters. Not thread-safe.
 */
public final class ListedClasses {
    private final ClassLoader loader;
    private final List<Class<?>> entities;
    private @Nullable List<Class<?>> consumers;

    private ListedClasses(ClassLoader loader) {
        this.loader = loader;
        this.entities = read(Entity.class, loader);
    }

    /** Loads the classes of entities without initializing them. Throws {@link StartFailure} that names one that cannot be loaded. */
    public static ListedClasses of(ClassLoader loader) {
        return new ListedClasses(loader);
    }

    List<Class<?>> entities() {
        return entities;
    }

    List<Class<?>> consumers() {
        if (consumers == null) consumers = read(EventConsumer.class, loader);
        return consumers;
    }

    private static List<Class<?>> read(Class<?> base, ClassLoader loader) {
        var list = "META-INF/services/" + base.getName();
        var classes = new ArrayList<Class<?>>();
        for (var name : names(list, loader)) {
            try {
                var found = Class.forName(name, false, loader);
                // Loads the types of the parameters, which may be in a library that is missing.
                var unused = found.getConstructors();
                classes.add(found.asSubclass(base));
            } catch (ClassNotFoundException | LinkageError | ClassCastException failure) {
                throw StartFailure.usage(
                        NodeSettings.sentence(list + " names " + name + ", which cannot be loaded: " + failure));
            }
        }
        return classes;
    }

    private static Set<String> names(String list, ClassLoader loader) {
        var names = new LinkedHashSet<String>();
        try {
            for (var url : Collections.list(loader.getResources(list))) {
                var connection = url.openConnection();
                // A cached jar would stay open, and outlive a new build of it.
                connection.setUseCaches(false);
                try (var bytes = connection.getInputStream()) {
                    new String(bytes.readAllBytes(), StandardCharsets.UTF_8)
                            .lines()
                            .map(line -> line.replaceFirst("#.*", "").strip())
                            .filter(line -> !line.isEmpty())
                            .forEach(names::add);
                }
            }
        } catch (IOException failure) {
            throw StartFailure.usage(NodeSettings.sentence(list + " cannot be read: " + failure));
        }
        return names;
    }
}
