package dev.parvi.entity;

import dev.parvi.entity.text.Locations;
import dev.parvi.protobuf.text.SavedText;
import java.io.CharConversionException;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The settings of your own code. A node passes them to an entity, a process, a consumer or a Kafka handler whose constructor has this parameter:
 *
 * <pre>{@code
 * public Payments(Settings settings) {
 *     url = settings.uri("payments.url");
 *     key = settings.secret("payments.key");
 * }
 * }</pre>
 *
 * <p>Read them in the constructor. The node then refuses to start if any are missing or malformed, and names all of them. Anywhere else, such
 * a setting throws an {@link IllegalArgumentException} that names its key. No message contains a value, except the name of an existing file.
 *
 * <p>Commands and queries of an entity may depend on settings. Its event methods must not, because they run again for old events.
 */
public final class Settings {
    private static final String FILE = "-file";
    private static final int SECRET_BYTES_MAX = 1 << 20;

    /** The top-level domain is reserved, so this address never exists. */
    private static final URI NO_URI = URI.create("https://missing.invalid");

    private static final String NO_TEXT = "missing";

    private final Source source;

    private Settings(Source source) {
        this.source = source;
    }

    /**
     * Returns fixed settings, for tests.
     *
     * @param values by key, such as {@code payments.url}. A value is text, as in a file, or has the type in which it is read
     */
    public static Settings of(Map<String, ?> values) {
        return new Settings(new HashMap<String, Object>(values)::get);
    }

    /** Returns the settings of another source, such as the configuration of an application. */
    public static Settings from(Source source) {
        return new Settings(source);
    }

    public String string(String key) {
        return required(key, SettingValues::text, NO_TEXT);
    }

    public String string(String key, String otherwise) {
        return optional(key, SettingValues::text, otherwise);
    }

    public int integer(String key) {
        return required(key, SettingValues::integer, 1);
    }

    public int integer(String key, int otherwise) {
        return optional(key, SettingValues::integer, otherwise);
    }

    public long longInteger(String key) {
        return required(key, SettingValues::longInteger, 1L);
    }

    public long longInteger(String key, long otherwise) {
        return optional(key, SettingValues::longInteger, otherwise);
    }

    /** Reads {@code on}, {@code true} or {@code yes}, and {@code off}, {@code false} or {@code no}. */
    public boolean bool(String key) {
        return required(key, SettingValues::bool, false);
    }

    public boolean bool(String key, boolean otherwise) {
        return optional(key, SettingValues::bool, otherwise);
    }

    /** Reads a time with its unit, such as {@code 250ms}, {@code 30s}, {@code 5 minutes} or {@code PT1H}. */
    public Duration duration(String key) {
        return required(key, SettingValues::duration, Duration.ofSeconds(1));
    }

    public Duration duration(String key, Duration otherwise) {
        return optional(key, SettingValues::duration, otherwise);
    }

    /** Reads a URI with a scheme. */
    public URI uri(String key) {
        return required(key, SettingValues::uri, NO_URI);
    }

    public URI uri(String key, URI otherwise) {
        return optional(key, SettingValues::uri, otherwise);
    }

    /** Reads a list of texts. In a variable or on the command line, commas separate them. */
    public List<String> list(String key) {
        return required(key, SettingValues::list, List.of(NO_TEXT));
    }

    public List<String> list(String key, Collection<String> otherwise) {
        return optional(key, SettingValues::list, List.copyOf(otherwise));
    }

    /**
     * Reads a text that Parvi never shows. It is either the value of the key, or the content of the file that the key with the suffix {@code
     * -file} names, without line breaks at its end. Each call reads the file again. An empty secret counts as missing.
     */
    public String secret(String key) {
        return secretOr(key, null);
    }

    public String secret(String key, String otherwise) {
        return secretOr(key, otherwise);
    }

    private String secretOr(String key, @Nullable String otherwise) {
        String secret;
        try {
            secret = findSecret(key);
        } catch (SettingValues.Malformed malformed) {
            source.onProblem(key, malformed.rule());
            return NO_TEXT;
        }
        if (secret.isEmpty() && otherwise == null) {
            source.onProblem(key, "is missing");
            return NO_TEXT;
        }
        var result = secret.isEmpty() && otherwise != null ? otherwise : secret;
        source.onRead(key, result, true);
        return result;
    }

    private String findSecret(String key) {
        var value = textOrEmpty(key);
        var file = textOrEmpty(key + FILE);
        if (file.isEmpty()) return value;
        if (!value.isEmpty()) throw new SettingValues.Malformed("is set, and so is " + key + FILE + ": remove one");
        try {
            var path = Locations.read(file, warning -> {});
            if (!Files.isRegularFile(path) || Files.size(path) > SECRET_BYTES_MAX) throw unreadable(key, file);
            source.onRead(key + FILE, file, false);
            return SavedText.secret(path);
        } catch (CharConversionException otherEncoding) {
            throw new SettingValues.Malformed("cannot be read: " + otherEncoding.getMessage());
        } catch (IOException | IllegalArgumentException failure) {
            throw unreadable(key, file);
        }
    }

    /** Does not quote the path, because it may be the secret itself under the wrong key. */
    private SettingValues.Malformed unreadable(String key, String file) {
        source.onRead(key + FILE, file, true);
        return new SettingValues.Malformed(
                "cannot be read: " + key + FILE + " must name a text file that exists and has at most 1 MiB");
    }

    private String textOrEmpty(String key) {
        var value = source.find(key);
        return value == null ? "" : SettingValues.text(value);
    }

    private <T> T required(String key, Function<Object, T> type, T placeholder) {
        var value = source.find(key);
        if (value != null) return converted(key, value, type, placeholder);
        source.onProblem(key, "is missing");
        return placeholder;
    }

    private <T> T optional(String key, Function<Object, T> type, T otherwise) {
        var value = source.find(key);
        if (value != null) return converted(key, value, type, otherwise);
        source.onRead(key, otherwise, false);
        return otherwise;
    }

    private <T> T converted(String key, Object value, Function<Object, T> type, T placeholder) {
        T converted;
        try {
            converted = type.apply(value);
        } catch (SettingValues.Malformed malformed) {
            source.onProblem(key, malformed.rule());
            return placeholder;
        }
        source.onRead(key, converted, false);
        return converted;
    }

    /** Provides the values of settings. */
    @FunctionalInterface
    public interface Source {
        /** Returns the value as text, as a collection, or in the type in which it is read. Returns null if the key is not set. */
        @Nullable
        Object find(String key);

        /** Receives each value that the code gets, which may be its default. */
        default void onRead(String key, Object value, boolean isSecret) {}

        /**
         * Reports a missing or malformed setting. If this method returns, the code continues with a placeholder, so that it reads its other
         * settings too.
         *
         * @param problem continues a sentence that starts with the key, such as "is missing"
         */
        default void onProblem(String key, String problem) {
            throw new IllegalArgumentException("The setting " + key + " " + problem);
        }
    }
}
