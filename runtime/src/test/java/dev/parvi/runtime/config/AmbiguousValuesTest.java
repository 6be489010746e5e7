package dev.parvi.runtime.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class AmbiguousValuesTest {
    @ParameterizedTest
    @CsvSource({
        "parvi.sharding.live-entities-max, 250.000, read as 250.",
        "parvi.sharding.live-entities-max, 2.500, read as 2.",
        "parvi.http.rates.source-max, 1.500, read as 1.5.",
        "parvi.sharding.passivate-after, 3.600s, read as 3.6s."
    })
    void a_point_between_thousands_gets_a_warning_with_the_value_that_was_read(
            String key, String value, String warning, @TempDir Path folder) throws IOException {
        var file = Files.writeString(folder.resolve("node.conf"), key + " = " + value);
        assertThat(LayeredSettings.of(Map.of(), List.of(file), Map.of()).readings())
                .singleElement()
                .asString()
                .contains(key, warning);
        assertThat(with(key, value).readings()).singleElement().asString().contains(key, warning);
    }

    @Test
    void a_fraction_gets_no_warning_where_it_is_meant() {
        assertThat(with("parvi.http.rates.source-max", "0.5").readings()).isEmpty();
    }

    @Test
    void a_version_that_pekko_cannot_compare_is_refused_by_name() {
        assertThatThrownBy(() -> with("pekko.cluster.app-version", "1.4.202701010315"))
                .isInstanceOf(StartFailure.class)
                .hasMessageContaining("app-version");
    }

    private static LayeredSettings with(String key, String value) {
        return LayeredSettings.of(Map.of(), List.of(), Map.of(key, value));
    }
}
