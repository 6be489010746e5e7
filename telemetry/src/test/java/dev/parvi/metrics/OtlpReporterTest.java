package dev.parvi.metrics;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpServer;
import com.typesafe.config.ConfigFactory;
import dev.parvi.otlp.ServiceInstance;
import io.opentelemetry.proto.collector.metrics.v1.ExportMetricsServiceRequest;
import io.opentelemetry.proto.common.v1.KeyValue;
import io.opentelemetry.proto.metrics.v1.AggregationTemporality;
import io.opentelemetry.proto.metrics.v1.Metric;
import io.opentelemetry.sdk.resources.Resource;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import kamon.metric.PeriodSnapshot;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests the metrics that an OpenTelemetry collector receives. */
@Timeout(90)
@Tag("unit")
class OtlpReporterTest {
    private static final Duration SOON = Duration.ofSeconds(60);

    private final List<ExportMetricsServiceRequest> received = new CopyOnWriteArrayList<>();
    private final AtomicInteger waiting = new AtomicInteger();
    private final CountDownLatch held = new CountDownLatch(1);
    private volatile boolean isSlow;
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private HttpServer collector;
    private MetricsPage page;

    @BeforeEach
    void start() throws IOException {
        collector = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        collector.createContext("/v1/metrics", exchange -> {
            if (isSlow) awaitHeld();
            received.add(ExportMetricsServiceRequest.parseFrom(exchange.getRequestBody()));
            exchange.sendResponseHeaders(200, -1);
            exchange.close();
        });
        // With one thread, a second concurrent request would not be noticed.
        collector.setExecutor(threads);
        collector.start();
        var config = ConfigFactory.parseMap(Map.of(
                        "parvi.metrics.interval",
                        "1s",
                        "parvi.metrics.duration-buckets",
                        List.of(0.001, 0.1),
                        "parvi.metrics.endpoint",
                        url()))
                .withFallback(ConfigFactory.load());
        page = MetricsPage.open(config, MetricsSettings.from(config), new ServiceInstance("shop", "1.2", "n1"))
                .join();
    }

    private String url() {
        return "http://127.0.0.1:" + collector.getAddress().getPort();
    }

    @AfterEach
    void stop() {
        page.close();
        collector.stop(0);
        threads.shutdownNow();
    }

    private void awaitHeld() {
        waiting.incrementAndGet();
        try {
            held.await();
        } catch (InterruptedException ending) {
            Thread.currentThread().interrupt();
        }
    }

    @Test
    void cumulative_sums_are_exported_with_labels_and_in_base_units() {
        var type = EntityMetrics.of("told");
        type.onTaken(TimeUnit.MICROSECONDS.toNanos(500));
        type.onTaken(TimeUnit.MILLISECONDS.toNanos(50));
        type.onStarted();
        awaitDelivered(
                "parvi.entities.live", "told", metric -> metric.getGauge().getDataPointsCount() > 0);
        // Recorded in a later interval.
        type.onTaken(TimeUnit.MILLISECONDS.toNanos(200));

        var stages = awaitDelivered(
                "parvi.entity.stage.duration",
                "told",
                metric -> metric.getHistogram().getDataPointsList().stream().anyMatch(point -> point.getCount() == 3));

        assertThat(stages.getUnit()).isEqualTo("s");
        assertThat(stages.getDescription()).contains("mailbox");
        assertThat(stages.getHistogram().getAggregationTemporality())
                .isEqualTo(AggregationTemporality.AGGREGATION_TEMPORALITY_CUMULATIVE);
        var mailbox = stages.getHistogram().getDataPointsList().stream()
                .filter(point -> point.getCount() == 3)
                .findFirst()
                .orElseThrow();
        assertThat(mailbox.getAttributesList()).anySatisfy(label -> {
            assertThat(label.getKey()).isEqualTo("stage");
            assertThat(label.getValue().getStringValue()).isEqualTo("mailbox");
        });
        assertThat(mailbox.getExplicitBoundsList()).containsExactly(0.001, 0.1);
        assertThat(mailbox.getBucketCountsList()).containsExactly(1L, 1L, 1L);
        assertThat(mailbox.getSum()).isCloseTo(0.2505, within(0.01));
        assertThat(mailbox.getTimeUnixNano()).isGreaterThan(mailbox.getStartTimeUnixNano());
        assertThat(Instant.ofEpochSecond(0, mailbox.getTimeUnixNano()))
                .isBetween(Instant.now().minus(SOON), Instant.now().plusSeconds(1));
    }

    @Test
    void counters_are_monotonic_sums_with_the_name_of_the_node() {
        EntityMetrics.of("counted").onStopped(EntityMetrics.End.PASSIVATED);

        var stopped = awaitDelivered("parvi.entities.stopped", "counted", Metric::hasSum);

        assertThat(stopped.getSum().getIsMonotonic()).isTrue();
        assertThat(stopped.getUnit()).isEmpty();
        assertThat(received.get(0).getResourceMetrics(0).getResource().getAttributesList())
                .extracting(KeyValue::getKey)
                .contains("service.name", "service.instance.id", "service.version");
    }

    @Test
    void the_last_interval_is_exported_before_the_node_ends() {
        EntityMetrics.of("last").onStopped(EntityMetrics.End.MOVED);

        page.close();

        assertThat(find("parvi.entities.stopped", "last")).isPresent();
    }

    @Test
    void a_skipped_interval_is_exported_at_the_end() {
        page.close();
        received.clear();
        isSlow = true;
        var reporter =
                new OtlpReporter(url() + "/v1/metrics", Resource.empty(), new Buckets(List.of(), List.of(), List.of()));
        var uneventful = PeriodSnapshot.accumulator(SOON, Duration.ZERO).peek();
        reporter.reportPeriodSnapshot(uneventful);
        reporter.reportPeriodSnapshot(uneventful);
        held.countDown();

        reporter.stop();

        assertThat(received).hasSize(2);
    }

    @Test
    void an_unresponsive_collector_gets_one_request_at_a_time_and_all_data_later() throws InterruptedException {
        isSlow = true;
        await().atMost(SOON).until(() -> waiting.get() == 1);
        EntityMetrics.of("late").onStopped(EntityMetrics.End.FAILED);
        // Wait for two intervals.
        Thread.sleep(2_000);
        assertThat(waiting).hasValue(1);
        isSlow = false;
        held.countDown();

        var stopped = awaitDelivered("parvi.entities.stopped", "late", Metric::hasSum);

        assertThat(stopped.getSum().getDataPointsList())
                .anySatisfy(point -> assertThat(point.getAsDouble()).isEqualTo(1));
    }

    private Metric awaitDelivered(String name, String type, Predicate<Metric> isMeant) {
        return await().atMost(SOON)
                .until(() -> find(name, type).filter(isMeant), Optional::isPresent)
                .orElseThrow();
    }

    /** Returns the latest value. */
    private Optional<Metric> find(String name, String type) {
        return received.stream()
                .flatMap(request -> request.getResourceMetricsList().stream())
                .flatMap(node -> node.getScopeMetricsList().stream())
                .flatMap(scope -> scope.getMetricsList().stream())
                .filter(metric ->
                        metric.getName().equals(name) && metric.toString().contains('"' + type + '"'))
                .reduce((earlier, later) -> later);
    }
}
