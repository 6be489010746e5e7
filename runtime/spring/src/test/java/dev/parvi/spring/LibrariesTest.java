package dev.parvi.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.apache.kafka.common.utils.internals.AppInfoParser;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.StandardEnvironment;

/** Tests what the starter does about libraries that Parvi shares with the application. */
final class LibrariesTest {
    private static final Map<String, Object> ALL_FEATURES =
            Map.of("parvi.kafka.servers", "kafka:9092", "parvi.metrics.endpoint", "http://collector:4318");

    @TempDir
    private Path folder;

    @Test
    void the_versions_of_this_build_are_accepted() {
        assertThatCode(() -> LibraryVersions.require(ALL_FEATURES, getClass().getClassLoader()))
                .doesNotThrowAnyException();
    }

    @Test
    void the_versions_of_boot_3_are_refused_only_for_the_features_that_need_newer_ones() throws IOException {
        write("sqlite-jdbc.properties", "version=3.49.1.0");
        write("kafka/kafka-version.properties", "version=3.9.2");
        write("io/opentelemetry/sdk/common/version.properties", "sdk.version=1.49.0");
        try (var loader = folderFirst()) {
            assertThatThrownBy(() -> LibraryVersions.require(ALL_FEATURES, loader))
                    .hasMessageContainingAll(
                            "has 3.49.1.0",
                            "<sqlite-jdbc.version>3.51.3.0</sqlite-jdbc.version>",
                            "<kafka.version>" + AppInfoParser.getVersion() + "</kafka.version>",
                            "<opentelemetry.version>1.50.0</opentelemetry.version>");
            assertThatCode(() -> LibraryVersions.require(Map.of("parvi.persistence.store", "postgres://db/a"), loader))
                    .doesNotThrowAnyException();
        }
    }

    @Test
    void a_kafka_client_that_misroutes_records_starts_with_a_warning() throws IOException {
        write("kafka/kafka-version.properties", "version=4.1.0");
        try (var loader = folderFirst();
                var log = new CapturedWarnings(LibraryVersions.class)) {
            LibraryVersions.require(ALL_FEATURES, loader);
            assertThat(log.lines()).singleElement().asString().contains("4.1.0 can send a record to the wrong topic");
        }
    }

    @Test
    void a_protobuf_without_the_class_for_its_version_is_too_old() {
        assertThatThrownBy(() -> LibraryVersions.require(Map.of(), ClassLoader.getPlatformClassLoader()))
                .hasMessageContainingAll("has 3.x", "<protobuf-java.version>4.");
    }

    @Test
    void an_application_that_uses_flyway_or_cassandra_keeps_their_auto_configuration() throws IOException {
        var filter = new UnwantedAutoConfigurations();
        assertThat(filter.isUnwanted(UnwantedAutoConfigurations.FLYWAY)).isTrue();
        assertThat(filter.isUnwanted(UnwantedAutoConfigurations.CASSANDRA)).isTrue();

        write("db/migration/V1__orders.sql", "");
        try (var loader = folderFirst()) {
            filter.setBeanClassLoader(loader);
            assertThat(filter.isUnwanted(UnwantedAutoConfigurations.FLYWAY)).isFalse();
        }

        var environment = new StandardEnvironment();
        var properties = Map.<String, Object>of("spring.cassandra.keyspace-name", "a", "spring.flyway.locations", "b");
        environment.getPropertySources().addFirst(new MapPropertySource("file", properties));
        ConfigurationPropertySources.attach(environment);
        filter = new UnwantedAutoConfigurations();
        filter.setEnvironment(environment);
        assertThat(filter.isUnwanted(UnwantedAutoConfigurations.FLYWAY)).isFalse();
        assertThat(filter.isUnwanted(UnwantedAutoConfigurations.CASSANDRA)).isFalse();
    }

    private void write(String name, String text) throws IOException {
        var file = folder.resolve(name);
        Files.createDirectories(file.resolve("..").normalize());
        Files.writeString(file, text);
    }

    private URLClassLoader folderFirst() throws IOException {
        return new URLClassLoader(new URL[] {folder.toUri().toURL()}, getClass().getClassLoader()) {
            @Override
            public @Nullable URL getResource(String name) {
                return findResource(name);
            }
        };
    }
}
