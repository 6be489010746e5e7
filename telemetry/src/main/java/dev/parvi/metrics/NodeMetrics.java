package dev.parvi.metrics;

import dev.parvi.tasks.LogBacklog;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import kamon.Kamon;
import kamon.metric.Counter;
import kamon.metric.Gauge;
import kamon.metric.MeasurementUnit;
import kamon.metric.Metric;
import kamon.metric.Timer;

/** Records the state of a node every few seconds: the cluster, the store, the HTTP server and the JVM. Not thread-safe. */
public final class NodeMetrics {
    private static final MeasurementUnit MILLIS = MeasurementUnit.time().milliseconds();

    private static final Gauge READY = Kamon.gauge(
                    "parvi.node.ready", "1 if the node is ready for requests, otherwise 0")
            .withoutTags();
    private static final Metric.Gauge MEMBERS =
            Kamon.gauge("parvi.members", "Members of the cluster as this node sees it, by status");
    private static final Metric.Gauge RISK =
            Kamon.gauge("parvi.risk", "1 while the cluster has this risk, unless it is accepted");
    private static final Gauge UNREACHABLE =
            Kamon.gauge("parvi.members.unreachable", "Unreachable members").withoutTags();
    private static final Metric.Counter REMOVED =
            Kamon.counter("parvi.members.removed", "Members that left or were downed");
    private static final Gauge QUARANTINED = Kamon.gauge(
                    "parvi.entities.quarantined",
                    "Entities that this node cannot restore, or whose code is quarantined")
            .withoutTags();
    private static final Counter COMMITS =
            Kamon.counter("parvi.store.commits", "Transactions with changes").withoutTags();
    private static final Gauge QUEUED =
            Kamon.gauge("parvi.store.queued", "Writes that wait for the store").withoutTags();
    private static final Gauge STALLED = Kamon.gauge(
                    "parvi.store.stalled", "Duration of the current transaction", MILLIS)
            .withoutTags();
    private static final Gauge CONNECTIONS =
            Kamon.gauge("parvi.http.connections", "Client connections").withoutTags();
    private static final Metric.Gauge REQUESTS =
            Kamon.gauge("parvi.http.requests", "Accepted requests, in progress or queued");
    private static final Gauge REQUESTS_AT_WORK = REQUESTS.withTag("state", "at-work");
    private static final Gauge REQUESTS_QUEUED = REQUESTS.withTag("state", "queued");
    private static final Gauge REQUESTS_LIMIT = Kamon.gauge(
                    "parvi.http.requests.limit", "Maximum number of concurrent requests, adapted to the load")
            .withoutTags();
    private static final Metric.Counter REFUSED =
            Kamon.counter("parvi.http.refusals", "Refused requests and connections closed by the node, by reason");
    private static final Timer DISPATCHER = Kamon.timer(
                    "parvi.dispatcher.delay", "Time that a new task waits for a thread")
            .withoutTags();

    private static final Counter LOG_DROPPED = Kamon.counter(
                    "parvi.log.dropped", "Lines for which the queue of the log had no room")
            .withoutTags();

    private final Total commits = new Total(COMMITS);
    private final Total logDropped = new Total(LOG_DROPPED);
    private final Map<String, Total> refused = new HashMap<>();

    public static void showRisk(String name, boolean isOpen) {
        RISK.withTag("name", name).update(isOpen ? 1 : 0);
    }

    /** Updates the metrics with the current values. */
    public void show(Figures figures) {
        READY.update(figures.isReady() ? 1 : 0);
        figures.members()
                .forEach((status, members) -> MEMBERS.withTag("status", status).update(members));
        UNREACHABLE.update(figures.unreachable());
        QUARANTINED.update(figures.quarantined());
        commits.reach(figures.commits());
        QUEUED.update(figures.queued());
        STALLED.update(figures.stalled().toMillis());
        logDropped.reach(LogBacklog.now().dropped());
        show(figures.http());
        JvmMetrics.OF_THIS_PROCESS.update();
    }

    private void show(HttpFigures http) {
        CONNECTIONS.update(http.connections());
        REQUESTS_AT_WORK.update(http.running());
        REQUESTS_QUEUED.update(http.queued());
        REQUESTS_LIMIT.update(http.limit());
        http.refused()
                .forEach((reason, total) -> refused.computeIfAbsent(
                                reason, each -> new Total(REFUSED.withTag("reason", each)))
                        .reach(total));
    }

    /** Counts a removed member. */
    public static void onRemoved(boolean isDowned) {
        REMOVED.withTag("reason", isDowned ? "downed" : "left").increment();
    }

    /** Records the time between the submission and the start of an empty task. */
    public static void onTaskTaken(long nanos) {
        DISPATCHER.record(nanos);
    }

    /**
     * The state of a node and its cluster.
     *
     * @param members the number of members by status
     * @param unreachable the number of unreachable members
     * @param commits the transactions since the start
     * @param queued the writes that wait for the store
     * @param stalled the duration of the current transaction
     */
    public record Figures(
            boolean isReady,
            Map<String, Long> members,
            int unreachable,
            long quarantined,
            long commits,
            int queued,
            Duration stalled,
            HttpFigures http) {}
}
