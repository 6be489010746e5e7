package dev.parvi.metrics;

import java.util.concurrent.ConcurrentHashMap;
import kamon.Kamon;
import kamon.metric.Counter;
import kamon.metric.Metric;
import kamon.metric.Timer;
import kamon.tag.TagSet;

/** Records the outcomes and durations of requests for one method of an entity type. Thread-safe. */
public final class RequestMetrics {
    private static final Metric.Counter REQUESTS =
            Kamon.counter("parvi.requests", "Requests for entities, by outcome: ok, replayed, or a problem code");
    private static final Metric.Timer DURATION = Kamon.timer(
            "parvi.request.duration",
            "Time from the head of a request to its response, including retries between nodes");

    /** A node sends the requests for this type to itself. */
    private static final String WARM_UP_TYPE = "parvi-probe";

    private final Metric.Counter requests;
    private final TagSet tags;
    private final Timer duration;
    private final boolean isWarmUp;
    private final ConcurrentHashMap<String, Counter> byOutcome = new ConcurrentHashMap<>();

    private RequestMetrics(Metric.Counter requests, TagSet tags, Timer duration, boolean isWarmUp) {
        this.isWarmUp = isWarmUp;
        this.requests = requests;
        this.tags = tags;
        this.duration = duration;
    }

    public static RequestMetrics of(String type, String method) {
        var tags = Tags.of("type", type, "method", method);
        return new RequestMetrics(REQUESTS, tags, DURATION.withTags(tags), type.equals(WARM_UP_TYPE));
    }

    /**
     * Records a response.
     *
     * @param nanos the time since the head of the request
     */
    public void onAnswered(String outcome, long nanos) {
        if (isWarmUp) return;
        var counter = byOutcome.get(outcome);
        if (counter == null) counter = byOutcome.computeIfAbsent(outcome, this::counter);
        counter.increment();
        duration.record(nanos);
    }

    private Counter counter(String outcome) {
        return requests.withTags(tags.withTag("outcome", outcome));
    }
}
