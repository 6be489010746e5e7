package dev.parvi.traces;

import dev.parvi.otlp.ServiceInstance;
import dev.parvi.tasks.BackgroundTask;
import io.opentelemetry.api.trace.Tracer;
import io.opentelemetry.exporter.otlp.http.trace.OtlpHttpSpanExporter;
import io.opentelemetry.sdk.trace.SdkTracerProvider;
import io.opentelemetry.sdk.trace.export.BatchSpanProcessor;
import io.opentelemetry.sdk.trace.samplers.Sampler;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Exports spans to the collector between {@link #open} and {@link #close}. There is one exporter per process, so nodes in the same JVM
 * share it with the settings of the first node. Without a collector, spans have no cost. If the collector does not answer, spans wait in a
 * bounded queue and are dropped when it is full.
 */
public final class Traces implements AutoCloseable {
    private static final String NAME = "dev.parvi";
    private static final Duration INTERVAL = Duration.ofSeconds(1);
    private static final Duration EXPORT_MAX = Duration.ofSeconds(5);
    private static final Duration CLOSE_MAX = Duration.ofSeconds(2);
    private static final Object LOCK = new Object();
    private static int open;
    private static @Nullable SdkTracerProvider provider;
    private static volatile @Nullable Tracer tracer;

    private boolean isClosed;

    private Traces() {}

    /** Starts to export spans if a collector is configured. */
    public static Traces open(TracesSettings settings, ServiceInstance node) {
        synchronized (LOCK) {
            if (open++ == 0 && settings.collector().isThere()) {
                var made = provider(settings, node);
                provider = made;
                tracer = made.get(NAME);
            }
            return new Traces();
        }
    }

    private static SdkTracerProvider provider(TracesSettings settings, ServiceInstance node) {
        var exporter = OtlpHttpSpanExporter.builder()
                .setEndpoint(settings.collector().url("traces"))
                .setTimeout(EXPORT_MAX)
                .build();
        return SdkTracerProvider.builder()
                .setResource(node.resource())
                .setSampler(Sampler.parentBased(Sampler.traceIdRatioBased(settings.sample())))
                .addSpanProcessor(BatchSpanProcessor.builder(
                                new WatchedExporter(exporter, BackgroundTask.occasional("traces-export")))
                        .setScheduleDelay(INTERVAL)
                        .setExporterTimeout(EXPORT_MAX)
                        .build())
                .build();
    }

    /** Returns null if no spans are exported. */
    static @Nullable Tracer tracer() {
        return tracer;
    }

    /** Closes this instance. The last one exports the remaining spans within two seconds. */
    @Override
    public void close() {
        synchronized (LOCK) {
            if (isClosed) return;
            isClosed = true;
            if (--open > 0 || provider == null) return;
            tracer = null;
            provider.shutdown().join(CLOSE_MAX.toMillis(), TimeUnit.MILLISECONDS);
            provider = null;
        }
    }
}
