package dev.parvi.http.admission;

import com.typesafe.config.Config;
import dev.parvi.core.settings.HeapSettings;
import java.time.Duration;

/**
 * The limits of requests, a part of {@code parvi.http}. {@code reference.conf} describes them.
 *
 * @param requestsMax the maximum number of concurrent requests
 * @param requestsMin the number of concurrent requests that is always allowed, independent of latency
 * @param queueMax the maximum number of queued requests
 * @param queueWait the maximum time in the queue
 * @param latencyTarget the latency above which there are too many requests
 * @param bodiesBytesMax the maximum size of all long bodies together
 * @param entityRateMax commands per second for one entity; 0 for no limit
 * @param sourceRateMax requests per second of one client; 0 for no limit
 * @param principalRateMax requests per second of one principal; 0 for no limit
 * @param ratesMax the maximum number of entities, and of clients, whose rates are tracked
 */
public record AdmissionSettings(
        int requestsMax,
        int requestsMin,
        int queueMax,
        Duration queueWait,
        Duration latencyTarget,
        long bodiesBytesMax,
        double entityRateMax,
        double sourceRateMax,
        double principalRateMax,
        int ratesMax,
        Proxies proxies) {
    private static final int PAGES_MIN = 16;
    /** A page has up to 4 MiB, and is in memory in several forms. */
    private static final long HEAP_BYTES_PER_PAGE = 16 << 20;

    private static final int PAGES_PER_PROCESSOR = 16;
    private static final int PAGES_WAIT_FACTOR = 10;

    public AdmissionSettings {
        require(requestsMax > 0, "requests-max", "must be positive", requestsMax);
        require(
                requestsMin > 0 && requestsMin <= requestsMax,
                "requests-min",
                "must be 1 to requests-max",
                requestsMin);
        require(queueMax >= 0, "queue-max", "must not be negative", queueMax);
        require(queueWait.toMillis() > 0, "queue-wait", "must be positive", queueWait);
        require(latencyTarget.toMillis() > 0, "latency-target", "must be positive", latencyTarget);
        require(bodiesBytesMax > 0, "bodies-bytes-max", "must be positive", bodiesBytesMax);
        require(entityRateMax >= 0, "rates.entity-max", "must not be negative", entityRateMax);
        require(sourceRateMax >= 0, "rates.source-max", "must not be negative", sourceRateMax);
        require(principalRateMax >= 0, "rates.principal-max", "must not be negative", principalRateMax);
        require(ratesMax >= 16, "rates.entries-max", "must be at least 16", ratesMax);
    }

    /** Reads {@code parvi.http}. An invalid value throws an exception that names its key. */
    public static AdmissionSettings from(Config config) {
        var http = config.getConfig("parvi.http");
        return new AdmissionSettings(
                http.getInt("requests-max"),
                http.getInt("requests-min"),
                http.getInt("queue-max"),
                http.getDuration("queue-wait"),
                http.getDuration("latency-target"),
                HeapSettings.bytes(http, "bodies-bytes-max", 16, 2 * http.getBytes("body-bytes-max"), 32 << 20),
                http.getDouble("rates.entity-max"),
                http.getDouble("rates.source-max"),
                http.getDouble("rates.principal-max"),
                http.getInt("rates.entries-max"),
                Proxies.of(http.getStringList("proxies"), http.getString("proxies-header"))
                        .withPathPrefix(http.getString("path-prefix")));
    }

    /** Returns the limits of pages. They take longer than commands, so they may also wait longer. */
    AdmissionSettings ofPages() {
        var machine = Runtime.getRuntime();
        var possible = Math.min(
                machine.maxMemory() / HEAP_BYTES_PER_PAGE, (long) PAGES_PER_PROCESSOR * machine.availableProcessors());
        var places = (int) Math.min(requestsMax, Math.max(PAGES_MIN, possible));
        return new AdmissionSettings(
                places,
                places,
                queueMax,
                queueWait.multipliedBy(PAGES_WAIT_FACTOR),
                latencyTarget,
                bodiesBytesMax,
                entityRateMax,
                sourceRateMax,
                principalRateMax,
                ratesMax,
                proxies);
    }

    private static void require(boolean fulfilled, String key, String rule, Object value) {
        if (!fulfilled) throw new IllegalArgumentException("parvi.http." + key + " " + rule + ", not " + value);
    }
}
