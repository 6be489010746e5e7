package dev.parvi.spring;

import com.google.protobuf.RuntimeVersion;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.module.ModuleDescriptor.Version;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Refuses libraries that are too old for the features in use. Spring Boot's dependency management overrides the versions that Parvi asks
 * for, and some of the resulting errors would only appear in a background thread.
 */
final class LibraryVersions {
    private static final Logger LOG = LoggerFactory.getLogger(LibraryVersions.class);

    /** The compiler copies these constants, so they are those of Parvi's build. */
    private static final String PROTOBUF_MIN =
            RuntimeVersion.OSS_MAJOR + "." + RuntimeVersion.OSS_MINOR + "." + RuntimeVersion.OSS_PATCH;

    /** The version of Parvi's build. The oldest clients that are accepted have a known fault. */
    private static final String KAFKA_ADVISED = "4.4.0";

    private final ClassLoader loader;
    private final List<Library> used = new ArrayList<>();

    private LibraryVersions(ClassLoader loader) {
        this.loader = loader;
    }

    /** Throws a {@link SetupFailure} with the properties to set. */
    static void require(Map<String, Object> settings, ClassLoader loader) {
        var versions = new LibraryVersions(loader);
        versions.used.add(new Library("protobuf-java", versions.protobuf(), PROTOBUF_MIN));
        if (settings.getOrDefault("parvi.persistence.store", "sqlite:")
                .toString()
                .startsWith("sqlite:")) versions.add("sqlite-jdbc", "3.51.3.0", "sqlite-jdbc.properties", "version");
        if (isSet(settings, "parvi.kafka.servers"))
            versions.add("kafka", "4.1.0", "kafka/kafka-version.properties", "version");
        if (isSet(settings, "parvi.metrics.endpoint"))
            versions.add("opentelemetry", "1.50.0", "io/opentelemetry/sdk/common/version.properties", "sdk.version");
        refuse(versions.used.stream().filter(Library::isTooOld).toList());
        for (var library : versions.used)
            if (library.name.equals("kafka") && library.found.matches("4\\.1\\.[01]"))
                LOG.warn(
                        "The Kafka client {} can send a record to the wrong topic (CVE-2026-35554). Set {}.",
                        library.found,
                        library.property());
    }

    private static boolean isSet(Map<String, Object> settings, String key) {
        return !settings.getOrDefault(key, "").equals("");
    }

    private static void refuse(List<Library> old) {
        if (old.isEmpty()) return;
        throw new SetupFailure(
                old.stream()
                        .map(each -> "Parvi needs " + each.name + " " + each.advised()
                                + " or newer, but the class path has " + each.found + ".")
                        .collect(Collectors.joining(" ")),
                "Override the version that Spring Boot manages, in the <properties> of the POM or with ext[...] in Gradle: "
                        + old.stream().map(Library::property).collect(Collectors.joining(" ")));
    }

    /** A library that is absent is reported by the part of the node that needs it. */
    private void add(String name, String min, String resource, String key) {
        try (var stream = loader.getResourceAsStream(resource)) {
            if (stream == null) return;
            var properties = new Properties();
            properties.load(stream);
            used.add(new Library(name, properties.getProperty(key, min), min));
        } catch (IOException unreadable) {
            throw new UncheckedIOException(resource, unreadable);
        }
    }

    private String protobuf() {
        try {
            var version = loader.loadClass("com.google.protobuf.RuntimeVersion");
            var parts = new ArrayList<String>();
            for (var part : List.of("MAJOR", "MINOR", "PATCH"))
                parts.add(String.valueOf(version.getField(part).getInt(null)));
            return String.join(".", parts);
        } catch (ReflectiveOperationException older) {
            return "3.x";
        }
    }

    /** A library, under the name of its version property in Spring Boot. */
    private record Library(String name, String found, String min) {
        boolean isTooOld() {
            return Version.parse(found).compareTo(Version.parse(min)) < 0;
        }

        String advised() {
            return name.equals("kafka") ? KAFKA_ADVISED : min;
        }

        String property() {
            return "<" + name + ".version>" + advised() + "</" + name + ".version>";
        }
    }
}
