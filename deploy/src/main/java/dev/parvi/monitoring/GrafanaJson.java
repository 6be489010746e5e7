package dev.parvi.monitoring;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.parvi.monitoring.Dashboard.Panel;

/** Converts a dashboard to Grafana's JSON format, with two charts per row and variables for the data source and the cluster. */
final class GrafanaJson {
    private static final ObjectMapper MAPPER = new ObjectMapper().enable(SerializationFeature.INDENT_OUTPUT);
    private static final int SCHEMA = 39;
    private static final int ON_TIME_RANGE_CHANGE = 2;
    private static final int COLUMNS = 2;
    private static final int WIDTH = 12;
    private static final int HEIGHT = 8;

    private GrafanaJson() {}

    static String of(Dashboard dashboard) {
        var root = MAPPER.createObjectNode();
        root.put("uid", dashboard.name());
        root.put("title", dashboard.title());
        root.put("schemaVersion", SCHEMA);
        root.put("editable", true);
        root.put("refresh", "10s");
        root.putArray("tags").add("parvi");
        root.putObject("time").put("from", "now-1h").put("to", "now");
        var variables = root.putObject("templating").putArray("list");
        source(variables.addObject());
        label(variables.addObject(), "namespace", "parvi_node_ready");
        label(variables.addObject(), "service", "parvi_node_ready{namespace=~\"$namespace\"}");
        var panels = root.putArray("panels");
        for (var panel : dashboard.panels()) add(panels, panel);
        try {
            return MAPPER.writeValueAsString(root) + "\n";
        } catch (JsonProcessingException impossible) {
            throw new IllegalStateException(impossible);
        }
    }

    private static void source(ObjectNode variable) {
        variable.put("name", "source").put("label", "Prometheus");
        variable.put("type", "datasource").put("query", "prometheus");
    }

    /** "All" also selects nodes without this label. */
    private static void label(ObjectNode variable, String name, String series) {
        variable.put("name", name).put("type", "query").put("query", "label_values(" + series + ", " + name + ")");
        variable.put("includeAll", true).put("allValue", ".*").put("refresh", ON_TIME_RANGE_CHANGE);
        variable.putObject("current").put("text", "All").put("value", "$__all");
        variable.putObject("datasource").put("type", "prometheus").put("uid", "${source}");
    }

    private static void add(ArrayNode panels, Panel panel) {
        var index = panels.size();
        var json = panels.addObject();
        json.put("id", index + 1);
        json.put("type", "timeseries");
        json.put("title", panel.title());
        json.put("description", panel.description());
        json.putObject("gridPos")
                .put("x", index % COLUMNS * WIDTH)
                .put("y", index / COLUMNS * HEIGHT)
                .put("w", WIDTH)
                .put("h", HEIGHT);
        json.putObject("datasource").put("type", "prometheus").put("uid", "${source}");
        json.putObject("fieldConfig")
                .putObject("defaults")
                .put("unit", panel.unit())
                .put("min", 0);
        var targets = json.putArray("targets");
        for (var query : panel.queries()) {
            targets.addObject()
                    .put("refId", String.valueOf((char) ('A' + targets.size() - 1)))
                    .put("expr", query.ofSelectedCluster())
                    .put("legendFormat", query.legend());
        }
    }
}
