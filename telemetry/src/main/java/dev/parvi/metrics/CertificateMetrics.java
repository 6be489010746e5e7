package dev.parvi.metrics;

import java.time.Instant;
import kamon.Kamon;
import kamon.metric.MeasurementUnit;
import kamon.metric.Metric;

/** Records when the certificates in use are valid. Thread-safe. */
public final class CertificateMetrics {
    private static final MeasurementUnit SECONDS = MeasurementUnit.time().seconds();
    private static final Metric.Gauge START = Kamon.gauge(
            "parvi.certificate.start.timestamp", "Time since 1970 from which a certificate in use is valid", SECONDS);
    private static final Metric.Gauge EXPIRY = Kamon.gauge(
            "parvi.certificate.expiry.timestamp", "Time since 1970 at which a certificate in use expires", SECONDS);

    private CertificateMetrics() {}

    public static void show(String file, Instant start, Instant expiry) {
        START.withTag("file", file).update(start.getEpochSecond());
        EXPIRY.withTag("file", file).update(expiry.getEpochSecond());
    }
}
