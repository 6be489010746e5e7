package dev.parvi.traces;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import dev.parvi.otlp.Collector;
import dev.parvi.otlp.ServiceInstance;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

class RequestSpanTest {
    private static final String TRACE = "4bf92f3577b34da6a3ce929d0e0e4736";
    private static final String PARENT = "00-" + TRACE + "-00f067aa0ba902b7-01";
    private static HttpServer collector;

    @BeforeAll
    static void listen() throws IOException {
        collector = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        collector.createContext("/", exchange -> {
            exchange.sendResponseHeaders(200, -1);
            exchange.close();
        });
        collector.start();
    }

    @AfterAll
    static void stop() {
        collector.stop(0);
    }

    private static Collector collector() {
        return new Collector("http://127.0.0.1:" + collector.getAddress().getPort());
    }

    @Test
    void without_a_collector_the_trace_context_is_forwarded() {
        assertThat(RequestSpan.begin("account", "a", "Deposit", PARENT).traceparent())
                .isEqualTo(PARENT);
        assertThat(RequestSpan.begin("account", "a", "Deposit", "").traceparent())
                .isEmpty();
        assertThat(EntitySpans.areWanted(PARENT)).isFalse();
    }

    @Test
    void the_span_of_the_entity_is_a_child_of_the_request() {
        try (var traces = Traces.open(new TracesSettings(collector(), 0), new ServiceInstance("shop", "1", "node-1"))) {
            var span = RequestSpan.begin("account", "a", "Deposit", PARENT);

            assertThat(span.traceparent())
                    .matches("00-" + TRACE + "-[0-9a-f]{16}-01")
                    .isNotEqualTo(PARENT);
            assertThat(EntitySpans.areWanted(span.traceparent())).isTrue();
            span.end("ok");
        }
        assertThat(EntitySpans.areWanted(PARENT)).isFalse();
    }

    @Test
    void unsampled_requests_are_not_exported() {
        try (var traces = Traces.open(new TracesSettings(collector(), 1), new ServiceInstance("shop", "1", "node-1"))) {
            var span = RequestSpan.begin("account", "a", "Deposit", PARENT.replaceAll("01$", "00"));

            assertThat(span.traceparent()).startsWith("00-" + TRACE).endsWith("-00");
            assertThat(EntitySpans.areWanted(span.traceparent())).isFalse();
        }
    }

    @Test
    void the_settings_determine_the_sampling_rate() {
        assertThat(isExportedWith(1)).isTrue();
        assertThat(isExportedWith(0)).isFalse();
    }

    private static boolean isExportedWith(double sample) {
        try (var traces =
                Traces.open(new TracesSettings(collector(), sample), new ServiceInstance("shop", "1", "node-1"))) {
            return EntitySpans.areWanted(
                    RequestSpan.begin("account", "a", "Deposit", "").traceparent());
        }
    }
}
