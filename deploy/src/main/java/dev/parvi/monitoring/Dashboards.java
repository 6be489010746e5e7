package dev.parvi.monitoring;

import dev.parvi.monitoring.Dashboard.Panel;
import dev.parvi.monitoring.Dashboard.Query;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Defines the dashboards. The main method writes their files into the given folder. */
public final class Dashboards {
    /** Grafana replaces this variable with an interval that suits the displayed time range. */
    static final String WINDOW = "[$__rate_interval]";

    private Dashboards() {}

    /** Returns all dashboards. */
    public static List<Dashboard> all() {
        return List.of(cluster(), entities(), store(), edge(), jvm());
    }

    private static Dashboard cluster() {
        return Dashboard.of("parvi-cluster", "Parvi: cluster", members(), shards());
    }

    private static List<Panel> members() {
        return List.of(
                Panel.of(
                        "Ready",
                        "short",
                        "1 if the node is ready. A node with 0 gets no requests.",
                        Query.of("parvi_node_ready", "{{instance}}")),
                Panel.of(
                        "Members",
                        "short",
                        "Members from the view of each node. Curves that differ for longer than a failover indicate a network partition.",
                        Query.of("parvi_members{status=\"up\"}", "{{instance}}")),
                Panel.of(
                        "Unreachable members",
                        "short",
                        "Members that are not removed yet. Their entities are not available.",
                        Query.of("parvi_members_unreachable", "{{instance}}")),
                Panel.of(
                        "Removed members",
                        "short",
                        "left: restart or scale-down. downed: failure.",
                        Query.of("sum by (reason) (parvi_members_removed_total)", "{{reason}}")));
    }

    private static List<Panel> shards() {
        return List.of(
                Panel.of(
                        "Shards by node",
                        "short",
                        "Should be even, except while a node joins or leaves.",
                        Query.of("sum by (instance) (parvi_shards)", "{{instance}}")),
                Panel.of(
                        "Shard moves",
                        "ops",
                        "Shards received and handed over.",
                        Query.rate("parvi_shard_moves_total", "direction, instance", "{{direction}} {{instance}}")),
                Panel.of(
                        "Dispatcher delay",
                        "s",
                        "Time that a new task waits for a thread. High if code blocks or the CPU is saturated.",
                        Query.quantile(0.99, "parvi_dispatcher_delay_seconds", "", "instance", "p99 {{instance}}")),
                Panel.of(
                        "Certificates",
                        "s",
                        "Time until they expire. No curve without TLS.",
                        Query.of("min by (file) (parvi_certificate_expiry_timestamp_seconds) - time()", "{{file}}")));
    }

    private static Dashboard entities() {
        return Dashboard.of(
                "parvi-entities",
                "Parvi: entities",
                requests(),
                liveEntities(),
                stoppedEntities(),
                consumers(),
                kafka());
    }

    private static List<Panel> requests() {
        return List.of(
                Panel.of(
                        "Requests",
                        "reqps",
                        "By outcome.",
                        Query.rate("parvi_requests_total", "type, method, outcome", "{{type}} {{method}} {{outcome}}")),
                Panel.of(
                        "Request duration",
                        "s",
                        "Measured at the node that received the request, including its retries.",
                        Query.quantile(
                                0.5, "parvi_request_duration_seconds", "", "type, method", "p50 {{type}} {{method}}"),
                        Query.quantile(
                                0.99, "parvi_request_duration_seconds", "", "type, method", "p99 {{type}} {{method}}")),
                Panel.of(
                        "Stages of a command",
                        "s",
                        "mailbox: waiting for the entity. decide: the entity's code. append: until stored.",
                        Query.quantile(
                                0.99,
                                "parvi_entity_stage_duration_seconds",
                                "",
                                "type, stage",
                                "p99 {{type}} {{stage}}")));
    }

    private static List<Panel> liveEntities() {
        return List.of(
                Panel.of(
                        "Entities in memory",
                        "short",
                        "By node.",
                        Query.of("sum by (type, instance) (parvi_entities_live)", "{{type}} {{instance}}")),
                Panel.of(
                        "Recoveries",
                        "ops",
                        "Entities restored from the store.",
                        Query.rate("parvi_entity_recovery_duration_seconds_count", "type", "{{type}}")),
                Panel.of(
                        "Recovery duration",
                        "s",
                        "High if there are many events after the last snapshot.",
                        Query.quantile(0.99, "parvi_entity_recovery_duration_seconds", "", "type", "p99 {{type}}")));
    }

    private static List<Panel> stoppedEntities() {
        return List.of(
                Panel.of(
                        "Entities removed from memory",
                        "ops",
                        "passivated: idle. moved: change of the cluster. failed: error of the store.",
                        Query.rate("parvi_entities_stopped_total", "reason", "{{reason}}")),
                Panel.of(
                        "Quarantined entities",
                        "short",
                        "Entities that this release cannot recover.",
                        Query.of("parvi_entities_quarantined", "{{instance}}")));
    }

    private static List<Panel> consumers() {
        return List.of(
                Panel.of(
                        "Consumer lag",
                        "s",
                        "Age of the oldest event that waits for a consumer.",
                        Query.of("max by (consumer) (parvi_consumer_lag_seconds)", "{{consumer}}")),
                Panel.of(
                        "Events handled by consumers",
                        "ops",
                        "By outcome. Events that failed are repeated.",
                        Query.rate("parvi_consumer_events_total", "consumer, outcome", "{{consumer}} {{outcome}}")),
                Panel.of(
                        "Entities held back",
                        "short",
                        "Their events wait because one of them failed.",
                        Query.of("sum by (consumer) (parvi_consumer_held)", "{{consumer}}")),
                Panel.of(
                        "Lateness of scheduled commands",
                        "s",
                        "From the time of a command until it is sent.",
                        Query.quantile(
                                0.9, "parvi_consumer_timer_lateness_seconds", "", "consumer", "p90 {{consumer}}")));
    }

    private static List<Panel> kafka() {
        return List.of(
                Panel.of(
                        "Records from Kafka",
                        "ops",
                        "dead-letter: the record has had no effect.",
                        Query.rate("parvi_kafka_records_total", "topic, outcome", "{{topic}} {{outcome}}")),
                Panel.of(
                        "Waiting records",
                        "short",
                        "Records of Kafka that have not become commands yet.",
                        Query.of("max by (topic) (parvi_kafka_lag)", "{{topic}}")));
    }

    private static Dashboard store() {
        return Dashboard.of("parvi-store", "Parvi: store", appends(), waits());
    }

    private static List<Panel> appends() {
        return List.of(
                Panel.of(
                        "Appends",
                        "ops",
                        "fenced: another node had written. Expect a few while shards move, otherwise none.",
                        Query.rate("parvi_store_append_duration_seconds_count", "result", "{{result}}")),
                Panel.of(
                        "Append duration",
                        "s",
                        "Includes the queue of the store.",
                        Query.quantile(0.5, "parvi_store_append_duration_seconds", "", "result", "p50 {{result}}"),
                        Query.quantile(0.99, "parvi_store_append_duration_seconds", "", "result", "p99 {{result}}")),
                Panel.of(
                        "Events",
                        "ops",
                        "Stored events by node.",
                        Query.rate("parvi_store_append_events_sum", "instance", "{{instance}}")),
                Panel.of(
                        "Events per commit",
                        "short",
                        "Under higher load, more events share one sync.",
                        Query.of(
                                "sum by (instance) (rate(parvi_store_append_events_sum" + WINDOW
                                        + ")) / sum by (instance) (rate(parvi_store_commits_total" + WINDOW
                                        + "))",
                                "{{instance}}")));
    }

    private static List<Panel> waits() {
        return List.of(
                Panel.of(
                        "Bytes",
                        "Bps",
                        "Stored events in binary form.",
                        Query.rate("parvi_store_append_size_bytes_sum", "instance", "{{instance}}")),
                Panel.of(
                        "Waiting writes",
                        "short",
                        "Writes that are accepted but not completed.",
                        Query.of("parvi_store_queued", "{{instance}}")),
                Panel.of(
                        "Current transaction",
                        "s",
                        "Its duration. More than a second means that the store hangs.",
                        Query.of("parvi_store_stalled_seconds", "{{instance}}")),
                Panel.of(
                        "Age of backup and standby",
                        "s",
                        "Commands of this time are not copied yet. Expect a few seconds, and no curve without a backup or a standby.",
                        Query.of("max(parvi_backup_age_seconds)", "backup"),
                        Query.of("max(parvi_standby_age_seconds)", "standby")),
                Panel.of(
                        "Delay of retention",
                        "s",
                        "Time since all old data of a type was removed. Expect up to two hours, and no curve without retention.",
                        Query.of("max by (type) (parvi_retention_delay_seconds)", "{{type}}")));
    }

    private static Dashboard edge() {
        return Dashboard.of("parvi-edge", "Parvi: edge", load(), refusals());
    }

    private static List<Panel> load() {
        return List.of(
                Panel.of(
                        "Connections",
                        "short",
                        "Client connections by node.",
                        Query.of("parvi_http_connections", "{{instance}}")),
                Panel.of(
                        "Accepted requests",
                        "short",
                        "In progress or queued.",
                        Query.of("sum by (state, instance) (parvi_http_requests)", "{{state}} {{instance}}")),
                Panel.of(
                        "Request limit",
                        "short",
                        "Decreases when responses get slower, and increases again.",
                        Query.of("parvi_http_requests_limit", "{{instance}}")));
    }

    private static List<Panel> refusals() {
        return List.of(
                Panel.of(
                        "Refused requests and closed connections",
                        "ops",
                        "By reason.",
                        Query.rate("parvi_http_refusals_total", "reason", "{{reason}}")),
                Panel.of(
                        "Error rate",
                        "percentunit",
                        "Share of responses with an error that the client did not cause.",
                        Query.of(
                                "sum(rate(parvi_requests_total{outcome=~\"not-serving|overloaded|outcome-unknown|internal\"}"
                                        + WINDOW + ")) / sum(rate(parvi_requests_total" + WINDOW
                                        + ")) or vector(0)",
                                "share")),
                Panel.of(
                        "Replayed responses",
                        "reqps",
                        "Retries of stored commands, which got the stored outcome.",
                        Query.of(
                                "sum(rate(parvi_requests_total{outcome=\"replayed\"}" + WINDOW + ")) or vector(0)",
                                "replayed")));
    }

    private static Dashboard jvm() {
        return Dashboard.of("parvi-jvm", "Parvi: JVM", memory(), process());
    }

    private static List<Panel> memory() {
        return List.of(
                Panel.of(
                        "CPU",
                        "short",
                        "Cores in use.",
                        Query.rate("parvi_process_cpu_seconds_total", "instance", "{{instance}}")),
                Panel.of(
                        "Heap",
                        "bytes",
                        "Used and maximum size.",
                        Query.of("parvi_jvm_memory_used_bytes{area=\"heap\"}", "used {{instance}}"),
                        Query.of("parvi_jvm_memory_max_bytes{area=\"heap\"}", "max {{instance}}")),
                Panel.of(
                        "Non-heap memory",
                        "bytes",
                        "Classes, code and buffers of the JVM.",
                        Query.of("parvi_jvm_memory_used_bytes{area=\"non-heap\"}", "{{instance}}"),
                        Query.of("parvi_jvm_memory_committed_bytes", "committed {{area}} {{instance}}")),
                Panel.of(
                        "Garbage collection",
                        "percentunit",
                        "Share of the time.",
                        Query.rate(
                                "parvi_jvm_gc_duration_seconds_total",
                                "collector, instance",
                                "{{collector}} {{instance}}"),
                        Query.rate("parvi_jvm_gc_collections_total", "instance", "collections {{instance}}")));
    }

    private static List<Panel> process() {
        return List.of(
                Panel.of("Threads", "short", "Live threads.", Query.of("parvi_jvm_threads", "{{instance}}")),
                Panel.of(
                        "Open files",
                        "short",
                        "Includes connections.",
                        Query.of("parvi_process_open_files", "{{instance}}")),
                Panel.of(
                        "Uptime",
                        "s",
                        "Returns to zero when the process restarts.",
                        Query.of("parvi_process_uptime_seconds", "{{instance}}")));
    }

    public static void main(String[] args) throws IOException {
        for (var dashboard : all())
            Files.writeString(Path.of(args[0], dashboard.name() + ".json"), GrafanaJson.of(dashboard));
    }
}
