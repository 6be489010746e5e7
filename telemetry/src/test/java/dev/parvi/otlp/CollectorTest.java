package dev.parvi.otlp;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.opentelemetry.api.common.AttributeKey;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CollectorTest {
    @Test
    void without_an_endpoint_there_is_no_collector() {
        assertThat(collector("").isThere()).isFalse();
        assertThat(collector("http://c:4318").isThere()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"http://c:4318", "http://c:4318/", "https://c/otlp//"})
    void each_signal_has_its_path_below_the_endpoint(String endpoint) {
        assertThat(collector(endpoint).url("metrics")).matches("https?://c(:4318|/otlp)/v1/metrics");
    }

    @ParameterizedTest
    @ValueSource(strings = {"localhost:4318", "grpc://c:4317", "http://", "http://a b"})
    void an_invalid_endpoint_is_refused_with_its_key(String endpoint) {
        assertThatThrownBy(() -> collector(endpoint))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("to.endpoint")
                .hasMessageContaining("must be like http://localhost:4318");
    }

    @Test
    void a_node_is_identified_by_its_name() {
        var attributes = new ServiceInstance("shop", "1.2", "n1").resource().getAttributes();
        assertThat(attributes.get(AttributeKey.stringKey("service.instance.id")))
                .isEqualTo("n1");
        assertThat(attributes.get(AttributeKey.stringKey("service.version"))).isEqualTo("1.2");
        assertThat(attributes.get(AttributeKey.stringKey("service.name"))).isEqualTo("shop");
    }

    private static Collector collector(String endpoint) {
        return Collector.of("to.endpoint", endpoint);
    }
}
