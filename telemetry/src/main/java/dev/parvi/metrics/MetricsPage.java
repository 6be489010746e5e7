package dev.parvi.metrics;

import com.typesafe.config.Config;
import dev.parvi.otlp.ServiceInstance;
import io.opentelemetry.sdk.resources.Resource;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import kamon.Kamon;
import kamon.module.Module.Registration;
import kamon.prometheus.PrometheusReporter;
import org.jspecify.annotations.Nullable;

/**
 * All metrics of this process in Prometheus' format. Kamon exists once per process, so nodes in the same JVM share their metrics and the
 * settings of the first node.
 */
public final class MetricsPage implements AutoCloseable {
    private static final Object LOCK = new Object();
    private static @Nullable PrometheusReporter reporter;
    private static final List<Registration> registrations = new ArrayList<>();
    private static @Nullable OtlpReporter otlpReporter;
    private static boolean isInitialized;
    private static int open;

    private final PrometheusReporter shown;
    private boolean isClosed;

    private MetricsPage(PrometheusReporter shown) {
        this.shown = shown;
    }

    /**
     * Starts to collect metrics in the background, because the start of Kamon takes some time.
     *
     * @param root the whole configuration, including the section {@code kamon}
     */
    public static CompletableFuture<MetricsPage> open(Config root, MetricsSettings settings, ServiceInstance node) {
        var page = new CompletableFuture<MetricsPage>();
        Runnable opening = () -> {
            try {
                page.complete(openNow(root, settings, node.resource()));
            } catch (RuntimeException | Error failure) {
                page.completeExceptionally(failure);
            }
        };
        // Kamon's threads outlive the node that opens the page first, so they must not belong to its thread group.
        var thread = new Thread(outermostGroup(), opening, "parvi-metrics-open");
        thread.setDaemon(true);
        thread.start();
        return page;
    }

    private static ThreadGroup outermostGroup() {
        var group = Thread.currentThread().getThreadGroup();
        while (group.getParent() != null) group = group.getParent();
        return group;
    }

    private static MetricsPage openNow(Config root, MetricsSettings settings, Resource node) {
        synchronized (LOCK) {
            var config = settings.forKamon(root);
            if (!isInitialized) Kamon.initWithoutAttaching(config);
            isInitialized = true;
            var known = reporter;
            if (known == null) {
                known = new PrometheusReporter(PrometheusReporter.DefaultConfigPath(), config);
                registrations.add(Kamon.addReporter("parvi-metrics", known));
                var collector = settings.collector();
                if (collector.isThere()) {
                    var toCollector = new OtlpReporter(collector.url("metrics"), node, settings.toBuckets(config));
                    registrations.add(Kamon.addReporter("parvi-collector", toCollector));
                    otlpReporter = toCollector;
                }
                reporter = known;
            }
            open++;
            return new MetricsPage(known);
        }
    }

    /** Returns the text for Prometheus. Empty until the first interval has ended. */
    public String text() {
        return shown.scrapeData();
    }

    /** Closes the page. The last one sends the remaining metrics to the collector, for some seconds at most. */
    @Override
    public void close() {
        OtlpReporter last;
        synchronized (LOCK) {
            if (isClosed) return;
            isClosed = true;
            if (--open > 0) return;
            registrations.forEach(Registration::cancel);
            registrations.clear();
            reporter = null;
            last = otlpReporter;
            otlpReporter = null;
        }
        if (last != null) last.awaitStopped();
    }
}
