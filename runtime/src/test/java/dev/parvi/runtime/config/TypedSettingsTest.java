package dev.parvi.runtime.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.parvi.core.backup.BackupSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class TypedSettingsTest {
    private static final String HOME = System.getProperty("user.home");
    private static final String TIMEOUT = "parvi.http.request-timeout";

    @ParameterizedTest
    @CsvSource({
        "parvi.backup.keep, 604800",
        "parvi.backup.keep, 94608000",
        "parvi.http.request-timeout, 30",
        "parvi.http.request-timeout, 1.5"
    })
    void a_number_that_would_delete_data_or_fail_all_requests_is_refused(String key, String value) {
        assertThatThrownBy(() -> with(key, value)).hasMessageContainingAll(key, "without a unit");
    }

    @ParameterizedTest
    @CsvSource({
        "parvi.backup.keep, 2592000000",
        "parvi.backup.keep, 604800000",
        "parvi.http.request-timeout, 250",
        "parvi.node.drain.notice, 5",
        "parvi.sharding.passivate-after, 600",
        "parvi.http.backoff-min, 20",
        "pekko.cluster.gossip-interval, 1"
    })
    void another_number_starts_with_a_warning(String key, long value) {
        var settings = with(key, String.valueOf(value));

        assertThat(settings.effective().getDuration(key)).hasMillis(value);
        assertThat(settings.warnings(Set.of())).singleElement().asString().contains(key, value + " milliseconds");
    }

    @ParameterizedTest
    @CsvSource({
        "parvi.node.drain.notice, 0",
        "parvi.http.request-timeout, 30ms",
        "parvi.http.body-bytes-max, 30",
        "pekko.http.server.parsing.max-content-length, 30",
        "parvi.backup.to, s3://backups/shop",
        "parvi.backup.to, shop-10:41/files",
        "parvi.node.data, ./~/a:b",
        "parvi.security.keys, https://example.org/keys"
    })
    void a_clear_value_stays_as_it_is(String key, String value) {
        var settings = with(key, value);

        assertThat(settings.effective().getString(key)).isEqualTo(value);
        assertThat(settings.readings()).isEmpty();
    }

    @Test
    void each_source_is_checked(@TempDir Path folder) throws IOException {
        var file = Files.writeString(folder.resolve("a.conf"), "shop { request-timeout = 30 }\nparvi.http = ${shop}");

        assertThatThrownBy(() -> LayeredSettings.of(Map.of(), List.of(file), Map.of()))
                .hasMessageContainingAll(TIMEOUT, "a.conf");
        assertThatThrownBy(() -> LayeredSettings.of(Map.of("PARVI_HTTP_REQUEST_TIMEOUT", "30"), List.of(), Map.of()))
                .hasMessageContainingAll(TIMEOUT, "environment");
        assertThatThrownBy(() -> LayeredSettings.embedded(Map.of(), List.of(), Map.of(TIMEOUT, 30)))
                .hasMessageContainingAll(TIMEOUT, "application");
    }

    @Test
    void only_a_keep_that_is_set_is_chosen() {
        assertThat(BackupSettings.from(with(TIMEOUT, "9s").effective()).isKeepChosen())
                .isFalse();
        assertThat(BackupSettings.from(with(BackupSettings.KEEP, "30d").effective())
                        .isKeepChosen())
                .isTrue();
    }

    @ParameterizedTest
    @CsvSource({
        "parvi.node.data, ~/shop",
        "parvi.node.entities, ~/shop",
        "parvi.backup.to, ~/shop",
        "parvi.persistence.store, sqlite:~/shop",
        "parvi.http.tls.folder, ~/shop",
        "parvi.security.tokens, ~/shop",
        "parvi.webhooks, [{secret-file: \"~/shop\"}]"
    })
    void a_tilde_is_the_home_folder(String key, String value) {
        var effective = with(key, value).effective();

        assertThat(effective.getAnyRef(key).toString())
                .contains(Path.of(HOME, "shop").toString());
        assertThat(effective.getString("parvi.persistence.store")).doesNotContain("~");
    }

    @ParameterizedTest
    @ValueSource(strings = {"nas:/srv/shop", "me@10.0.0.12:shop", "10.0.0.12:9000/shop", "s3:/b", "~ann/a", "$HOME/a"})
    void a_location_that_means_another_place_is_refused(String location) {
        for (var key : List.of("parvi.backup.to", "parvi.node.data"))
            assertThatThrownBy(() -> with(key, location)).hasMessageContaining(key);
        assertThatThrownBy(() -> with("parvi.persistence.store", "sqlite:" + location))
                .hasMessageContaining("parvi.persistence.store");
    }

    @Test
    void data_in_a_folder_that_is_named_with_a_tilde_stays_in_use() throws IOException {
        var literal = Files.createDirectories(Path.of("~", "typed-values")).toAbsolutePath();
        try {
            var settings = with("parvi.node.data", "~/typed-values");

            assertThat(settings.effective().getString("parvi.persistence.store"))
                    .isEqualTo("sqlite:" + literal + "/parvi.db");
            assertThat(settings.readings()).singleElement().asString().contains("parvi.node.data", literal.toString());
        } finally {
            Files.delete(literal);
            Files.delete(literal.getParent());
        }
    }

    private static LayeredSettings with(String key, String value) {
        return LayeredSettings.of(Map.of(), List.of(), Map.of(key, value));
    }
}
