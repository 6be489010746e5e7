package dev.parvi.runtime.code;

import dev.parvi.entity.Settings;
import dev.parvi.entity.loading.ContextLoader;
import dev.parvi.runtime.config.LayeredSettings;
import dev.parvi.runtime.config.NodeSettings;
import dev.parvi.runtime.config.StartFailure;
import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Modifier;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Creates instances of the user's classes, collects the reasons why some cannot be used, and closes the instances. */
final class Instances implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Instances.class);

    private final SettingsLog log;
    private final Deque<AutoCloseable> open = new ArrayDeque<>();
    private final List<String> wrongSettings = new ArrayList<>();
    private final List<String> failures = new ArrayList<>();

    Instances(LayeredSettings layers) {
        this.log = new SettingsLog(layers);
    }

    /** Returns whether the node passes settings to the class. */
    static boolean takesSettings(Class<?> type) {
        return constructor(type, Settings.class).isPresent();
    }

    /**
     * Calls the constructor. It gets placeholders for settings that are missing or malformed, so the instance must not serve before {@link
     * #requireUsable}. Returns an empty result if the constructor fails.
     */
    <T> Optional<T> create(Class<T> type) {
        var reader = log.reader(type);
        try {
            var withSettings = constructor(type, Settings.class);
            var chosen = withSettings.or(() -> constructor(type));
            if (chosen.isEmpty() || !Modifier.isPublic(type.getModifiers()) || Modifier.isAbstract(type.getModifiers()))
                return failed(type.getName() + " must be a public class with a public constructor without parameters,"
                        + " or with Settings as its only parameter");
            var arguments = withSettings.isPresent() ? new Object[] {Settings.from(reader)} : new Object[0];
            try (var ignored = ContextLoader.of(type)) {
                var instance = type.cast(chosen.get().newInstance(arguments));
                if (instance instanceof AutoCloseable closeable) open.push(closeable);
                wrongSettings.addAll(reader.end());
                return Optional.of(instance);
            }
        } catch (InvocationTargetException thrown) {
            var problems = reader.end();
            // A placeholder is the likely reason.
            if (!problems.isEmpty()) return failed(String.join("; ", problems));
            return failed("The constructor of " + type.getName() + " failed: " + reason(thrown.getTargetException()));
        } catch (ReflectiveOperationException | LinkageError failure) {
            return failed(type.getName() + " cannot be loaded: " + reason(failure));
        }
    }

    /**
     * Returns an instance whose constructor has not run, as serialization libraries create them. It needs no settings and opens nothing, and
     * only methods that read no fields may be called.
     */
    static <T> T withoutConstructor(Class<T> type) {
        try (var ignored = ContextLoader.of(type)) {
            var factories = Class.forName("sun.reflect.ReflectionFactory");
            var constructor = (Constructor<?>) factories
                    .getMethod("newConstructorForSerialization", Class.class, Constructor.class)
                    .invoke(
                            factories.getMethod("getReflectionFactory").invoke(null),
                            type,
                            Object.class.getConstructor());
            return type.cast(constructor.newInstance());
        } catch (ReflectiveOperationException | LinkageError failure) {
            throw StartFailure.usage(NodeSettings.sentence(type.getName() + " cannot be loaded: " + root(failure)));
        }
    }

    private static Optional<Constructor<?>> constructor(Class<?> type, Class<?>... parameters) {
        return Arrays.stream(type.getConstructors())
                .filter(each -> Arrays.equals(each.getParameterTypes(), parameters))
                .findFirst();
    }

    private <T> Optional<T> failed(String reason) {
        refuse(reason);
        return Optional.empty();
    }

    /** Adds a reason why a node must not start. */
    void refuse(String reason) {
        failures.add(reason);
    }

    /** The exception itself is not logged, because its messages may quote secrets. */
    private String reason(Throwable failure) {
        var cause = root(failure);
        var text = log.masked(failure + (cause == failure ? "" : ", caused by " + cause));
        return text.lines().findFirst().orElse("");
    }

    static Throwable root(Throwable failure) {
        var cause = failure;
        while (cause.getCause() != null) cause = cause.getCause();
        return cause;
    }

    /** Throws {@link StartFailure} that names all classes that could not be created. */
    void requireCreated() {
        requireNone(failures);
    }

    /** Throws {@link StartFailure} that also names all settings that are missing or malformed. */
    void requireUsable() {
        requireNone(problems());
    }

    List<String> problems() {
        var all = new ArrayList<>(wrongSettings);
        all.addAll(failures);
        return all;
    }

    private static void requireNone(List<String> problems) {
        if (!problems.isEmpty())
            throw StartFailure.usage(NodeSettings.sentence("Your code cannot start: " + String.join("; ", problems)));
    }

    List<LayeredSettings.Setting> settings() {
        return log.settings();
    }

    List<String> warnings() {
        return log.warnings();
    }

    /** Closes each instance once, the newest first. */
    @Override
    public synchronized void close() {
        while (!open.isEmpty()) {
            var instance = open.pop();
            try (var ignored = ContextLoader.of(instance.getClass())) {
                instance.close();
            } catch (Exception | LinkageError | AssertionError failure) {
                LOG.warn("{} could not be closed: {}", instance.getClass().getName(), reason(failure));
            }
        }
    }
}
