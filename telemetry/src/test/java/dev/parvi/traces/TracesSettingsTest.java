package dev.parvi.traces;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import dev.parvi.otlp.Collector;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TracesSettingsTest {
    private static final Collector NO_COLLECTOR = new Collector("");

    @Test
    void nothing_is_exported_by_default() {
        assertThat(TracesSettings.from(ConfigFactory.load()).collector().isThere())
                .isFalse();
    }

    @ParameterizedTest
    @ValueSource(doubles = {-0.1, 1.1, Double.POSITIVE_INFINITY})
    void the_sampling_rate_is_between_0_and_1(double sample) {
        assertThatThrownBy(() -> new TracesSettings(NO_COLLECTOR, sample)).hasMessageContaining("parvi.traces.sample");
    }
}
