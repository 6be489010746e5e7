package dev.parvi.runtime.management;

import dev.parvi.metrics.MetricsPage;
import dev.parvi.protobuf.StoreRole;
import dev.parvi.runtime.config.NodeSettings;
import dev.parvi.runtime.health.Liveness;
import java.time.Instant;
import java.util.Optional;

/** The routes of the management port while the store is a standby. {@link ManagementRoutes} replaces each of them after the promotion. */
public record StandbyRoutes(NodeSettings settings, State standby, Liveness liveness, MetricsPage metrics) {
    /** The node that the routes describe. Thread-safe. */
    public interface State {
        StoreRole role();

        Optional<Instant> lastCut();

        Optional<String> whyNotReady();

        String clientUrl();

        /** Begins to drain the node. Returns false if it is too late, because the store is promoted or the node has failed. */
        boolean stop();
    }

    public void addTo(ManagementServer server) {
        LogLevels.addTo(server);
        server.on("GET", "/ready", this::ready)
                .on("GET", "/alive", () -> ManagementRoutes.alive(liveness))
                .on("GET", "/status", this::status)
                .on("GET", "/metrics", () -> ManagementRoutes.metrics(metrics))
                .on("POST", "/drain", this::drain)
                .start();
    }

    private Answer ready() {
        return standby.whyNotReady()
                .map(ManagementRoutes::notReady)
                .orElseGet(() -> Answer.json(200, json -> {
                    json.writeBooleanField("ready", true);
                    json.writeStringField("http", standby.clientUrl());
                    json.writeBooleanField("standby", true);
                }));
    }

    private Answer drain() {
        return standby.stop()
                ? ManagementRoutes.draining()
                : Answer.problem(503, "busy", "The node is starting as a primary: try again later.");
    }

    private Answer status() {
        return Answer.json(200, json -> {
            ManagementRoutes.writeProcess(json, settings);
            json.writeStringField("http", standby.clientUrl());
            ManagementRoutes.writeFailingTasks(json);
            json.writeObjectFieldStart("standby");
            json.writeStringField("source", standby.role().getSource());
            json.writeBooleanField("promoting", standby.role().getKind() != StoreRole.Kind.FOLLOWING);
            var cut = standby.lastCut();
            if (cut.isPresent()) json.writeStringField("lastCut", cut.get().toString());
            json.writeEndObject();
        });
    }
}
