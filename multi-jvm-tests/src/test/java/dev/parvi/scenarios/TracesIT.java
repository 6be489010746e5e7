package dev.parvi.scenarios;

import static dev.parvi.servers.TestLimits.TEST_SECONDS_MAX;
import static dev.parvi.servers.TestLimits.WAIT_MAX;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.parvi.testkit.TestNode;
import io.opentelemetry.proto.collector.metrics.v1.ExportMetricsServiceRequest;
import io.opentelemetry.proto.collector.trace.v1.ExportTraceServiceRequest;
import io.opentelemetry.proto.metrics.v1.ResourceMetrics;
import io.opentelemetry.proto.resource.v1.Resource;
import io.opentelemetry.proto.trace.v1.ResourceSpans;
import io.opentelemetry.proto.trace.v1.Span;
import io.opentelemetry.proto.trace.v1.Status;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests the traces and metrics that two nodes export to a collector. */
@Timeout(TEST_SECONDS_MAX)
@Tag("features")
final class TracesIT {
    private static final String SPAN = "00f067aa0ba902b7";
    private static final int ENTITIES = 60;
    private static final Set<String> PARTS = Set.of("account Deposit", "entity", "decide", "append");

    @TempDir
    static Path data;

    private static final List<ResourceSpans> exported = new CopyOnWriteArrayList<>();
    private static final List<ResourceMetrics> measured = new CopyOnWriteArrayList<>();
    private static HttpServer collector;
    private static TestNode asked;
    private static TestNode other;

    @BeforeAll
    static void start() throws IOException {
        collector = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 16);
        collector.createContext("/v1/traces", TracesIT::collect);
        collector.createContext("/v1/metrics", TracesIT::collectMetrics);
        collector.start();
        var endpoint = "http://127.0.0.1:" + collector.getAddress().getPort();
        asked = node(endpoint, "asked");
        other = node(endpoint, "other");
        asked.awaitReady();
        other.awaitReady();
    }

    private static TestNode node(String endpoint, String name) {
        return TestNode.start(
                data,
                "--set",
                "parvi.traces.endpoint=" + endpoint,
                "--set",
                "parvi.traces.sample=0",
                "--set",
                "parvi.metrics.endpoint=" + endpoint,
                "--set",
                "parvi.metrics.interval=1s",
                "--set",
                "parvi.node.name=" + name);
    }

    @AfterAll
    static void stop() {
        asked.close();
        other.close();
        collector.stop(0);
    }

    @Test
    void a_trace_goes_from_the_client_through_the_http_server_to_the_entity_on_another_node() throws IOException {
        for (var n = 0; n < ENTITIES; n++) deposit("e" + n, parent(n, "01"));

        for (var n = 0; n < ENTITIES; n++) awaitWhole(trace(n));
        var crossed = 0;
        for (var n = 0; n < ENTITIES; n++) {
            var ofTrace = ofTrace(trace(n));
            var serverSpan = only(ofTrace, "account Deposit");
            assertThat(serverSpan.node()).isEqualTo("asked");
            assertThat(serverSpan.parent()).isEqualTo(SPAN);
            assertThat(serverSpan.span().getKind()).isEqualTo(Span.SpanKind.SPAN_KIND_SERVER);
            assertThat(serverSpan.attribute("parvi.entity")).isEqualTo("account/e" + n);
            assertThat(serverSpan.attribute("parvi.outcome")).isEqualTo("ok");
            var entity = only(ofTrace, "entity");
            assertThat(entity.parent()).isEqualTo(serverSpan.id());
            assertThat(only(ofTrace, "decide").parent()).isEqualTo(entity.id());
            assertThat(history("e" + n)).contains("\"traceparent\":\"00-" + trace(n) + "-" + serverSpan.id() + "-01\"");
            var append = only(ofTrace, "append");
            assertThat(append.parent()).isEqualTo(entity.id());
            assertThat(append.span().getEndTimeUnixNano())
                    .isEqualTo(entity.span().getEndTimeUnixNano());
            assertThat(entity.span().getStartTimeUnixNano())
                    .isLessThan(append.span().getStartTimeUnixNano());
            if (!entity.node().equals(serverSpan.node())) crossed++;
        }
        assertThat(crossed).as("entities on the other node").isBetween(1, ENTITIES - 1);
    }

    @Test
    void a_trace_continues_through_consumers_and_timers() throws IOException {
        deposit("payer", parent(2_000, "00"));
        post("/transfer/t1/start", "{\"from\": \"payer\", \"to\": \"payee\", \"amount\": 1}", 2_001);
        post("/reminder/r1/set", "{\"text\": \"tea\", \"seconds\": 1}", 2_002);

        assertThat(awaitChain(2_001, "account/payee"))
                .containsExactly(
                        "transfer Start", "consumer transfer-steps", "consumer transfer-steps", "entity Deposit");
        assertThat(awaitChain(2_002, "reminder/r1"))
                .containsExactly("reminder Set", "timer reminder Ring", "entity Ring");
    }

    @Test
    void a_failed_delivery_is_an_error_in_the_trace_and_in_the_log() throws IOException {
        deposit("giver", parent(2_003, "00"));
        post("/account/full/deposit", "{\"amount\": \"" + Long.MAX_VALUE + "\"}", 2_004);
        post("/transfer/t2/start", "{\"from\": \"giver\", \"to\": \"full\", \"amount\": 1}", 2_005);

        await().atMost(WAIT_MAX)
                .untilAsserted(() -> assertThat(ofTrace(trace(2_005)))
                        .filteredOn(found -> found.span().getStatus().getCode() == Status.StatusCode.STATUS_CODE_ERROR)
                        .map(found -> found.name() + " " + found.attribute("parvi.entity"))
                        .contains("consumer transfer-steps transfer/t2"));
        assertThat((asked.logged() + other.logged()).lines())
                .anyMatch(line -> line.contains("Consumer transfer-steps failed")
                        && line.contains(
                                "\"entity\":\"transfer/t2\",\"revision\":\"2\",\"trace_id\":\"" + trace(2_005)));
    }

    /** Returns the names of the spans from the request to the last command of this entity. */
    private static List<String> awaitChain(int number, String entity) {
        return await().atMost(WAIT_MAX).until(() -> chain(ofTrace(trace(number)), entity), names -> names.size() > 2);
    }

    private static List<String> chain(List<ExportedSpan> spans, String entity) {
        var byId = spans.stream().collect(Collectors.toMap(ExportedSpan::id, found -> found));
        var names = new ArrayDeque<String>();
        var next = spans.stream()
                .filter(found -> found.name().equals("entity")
                        && found.attribute("parvi.entity").equals(entity))
                .max(Comparator.comparing(found -> found.span().getStartTimeUnixNano()))
                .orElse(null);
        for (; next != null; next = byId.get(next.parent())) {
            names.addFirst(next.name().equals("entity") ? "entity " + next.attribute("parvi.method") : next.name());
            if (next.parent().equals(SPAN)) return List.copyOf(names);
        }
        return List.of();
    }

    private static void post(String path, String body, int trace) throws IOException {
        var answer = TestNode.send("POST", asked.url() + path, body, "traceparent", parent(trace, "01"));
        assertThat(answer.statusCode()).as(answer.body()).isEqualTo(200);
    }

    @Test
    void unsampled_traces_and_requests_without_a_trace_are_not_exported() throws IOException {
        deposit("unsampled", parent(1_000, "00"));
        TestNode.send("POST", asked.url() + "/account/untraced/deposit", "{\"amount\": 1}");
        deposit("sampled", parent(1_001, "01"));

        awaitWhole(trace(1_001));
        assertThat(there().map(found -> found.attribute("parvi.entity")))
                .contains("account/sampled")
                .doesNotContain("account/unsampled", "account/untraced");
        assertThat(history("untraced")).contains("deposited").doesNotContain("-01\"");
    }

    @Test
    void each_node_exports_its_metrics_too() throws IOException {
        deposit("measured", parent(1_002, "00"));

        await().atMost(WAIT_MAX)
                .until(() -> measured.stream()
                                .anyMatch(
                                        of -> node(of.getResource()).equals("asked") && hasMetric(of, "parvi.requests"))
                        && measured.stream()
                                .anyMatch(of ->
                                        node(of.getResource()).equals("other") && hasMetric(of, "parvi.node.ready")));
    }

    private static boolean hasMetric(ResourceMetrics of, String name) {
        return of.getScopeMetricsList().stream()
                .flatMap(scope -> scope.getMetricsList().stream())
                .anyMatch(metric -> metric.getName().equals(name));
    }

    private static void collectMetrics(HttpExchange exchange) throws IOException {
        try (exchange) {
            measured.addAll(ExportMetricsServiceRequest.parseFrom(exchange.getRequestBody())
                    .getResourceMetricsList());
            exchange.sendResponseHeaders(200, -1);
        }
    }

    /** Each node exports its spans in batches, so the parts of a trace arrive at different times. */
    private static void awaitWhole(String trace) {
        await().atMost(WAIT_MAX)
                .until(() -> ofTrace(trace).stream()
                        .map(ExportedSpan::name)
                        .collect(Collectors.toSet())
                        .containsAll(PARTS));
    }

    private static String history(String id) throws IOException {
        return TestNode.send("GET", asked.url() + "/account/" + id + "/events", "")
                .body();
    }

    private static void deposit(String id, String traceparent) throws IOException {
        var answer = TestNode.send(
                "POST", asked.url() + "/account/" + id + "/deposit", "{\"amount\": 1}", "traceparent", traceparent);
        assertThat(answer.statusCode()).as(answer.body()).isEqualTo(200);
    }

    private static String parent(int trace, String flags) {
        return "00-" + trace(trace) + "-" + SPAN + "-" + flags;
    }

    private static String trace(int number) {
        return String.format(Locale.ROOT, "4bf92f3577b34da6%016x", number + 1);
    }

    private static void collect(HttpExchange exchange) throws IOException {
        try (exchange) {
            var request = ExportTraceServiceRequest.parseFrom(exchange.getRequestBody());
            exported.addAll(request.getResourceSpansList());
            exchange.sendResponseHeaders(200, -1);
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    private static List<ExportedSpan> ofTrace(String trace) {
        return there().filter(found -> hex(found.span().getTraceId()).equals(trace))
                .toList();
    }

    private static ExportedSpan only(List<ExportedSpan> all, String name) {
        var named = all.stream().filter(found -> found.name().equals(name)).toList();
        assertThat(named).as(name).hasSize(1);
        return named.get(0);
    }

    private static Stream<ExportedSpan> there() {
        return exported.stream()
                .flatMap(of -> of.getScopeSpansList().stream()
                        .flatMap(scope -> scope.getSpansList().stream())
                        .map(span -> new ExportedSpan(node(of.getResource()), span)))
                // A node resends spans that were not confirmed in time.
                .distinct();
    }

    private static String node(Resource of) {
        return of.getAttributesList().stream()
                .filter(attribute -> attribute.getKey().equals("service.instance.id"))
                .findFirst()
                .orElseThrow()
                .getValue()
                .getStringValue();
    }

    private static String hex(ByteString bytes) {
        return HexFormat.of().formatHex(bytes.toByteArray());
    }

    private record ExportedSpan(String node, Span span) {
        String name() {
            return span.getName();
        }

        String id() {
            return hex(span.getSpanId());
        }

        String parent() {
            return hex(span.getParentSpanId());
        }

        String attribute(String key) {
            return span.getAttributesList().stream()
                    .filter(attribute -> attribute.getKey().equals(key))
                    .map(attribute -> attribute.getValue().getStringValue())
                    .findFirst()
                    .orElse("");
        }
    }
}
