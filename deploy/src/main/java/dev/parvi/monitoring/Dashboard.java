package dev.parvi.monitoring;

import java.util.List;
import java.util.regex.Matcher;
import java.util.stream.Stream;

/**
 * A Grafana dashboard.
 *
 * @param name the name of its file, and its id in Grafana
 */
public record Dashboard(String name, String title, List<Panel> panels) {
    @SafeVarargs
    static Dashboard of(String name, String title, List<Panel>... groups) {
        return new Dashboard(
                name, title, Stream.of(groups).flatMap(List::stream).toList());
    }

    /**
     * One chart.
     *
     * @param description an explanation for readers who do not know the chart
     * @param unit the unit as named by Grafana
     */
    public record Panel(String title, String description, String unit, List<Query> queries) {
        static Panel of(String title, String unit, String description, Query... queries) {
            return new Panel(title, description, unit, List.of(queries));
        }
    }

    /**
     * A Prometheus query of a chart.
     *
     * @param legend the name of each curve, with labels in double braces
     */
    public record Query(String expression, String legend) {
        private static final String SELECTOR =
                Matcher.quoteReplacement("namespace=~\"$namespace\",service=~\"$service\"");

        static Query of(String expression, String legend) {
            return new Query(expression, legend);
        }

        /** Returns the expression for the cluster that the variables of the dashboard select. */
        String ofSelectedCluster() {
            return expression
                    .replaceAll("(parvi_\\w+)\\{", "$1{" + SELECTOR + ",")
                    .replaceAll("(parvi_\\w++)(?!\\{)", "$1{" + SELECTOR + "}");
        }

        /** Returns the rate of a counter, summed by these labels. */
        static Query rate(String metric, String by, String legend) {
            return of("sum by (" + by + ") (rate(" + metric + Dashboards.WINDOW + "))", legend);
        }

        /** Returns a quantile of a duration over all nodes, by these labels. */
        static Query quantile(double quantile, String metric, String selector, String by, String legend) {
            var labels = by.isEmpty() ? "le" : "le, " + by;
            return of(
                    "histogram_quantile(" + quantile + ", sum by (" + labels + ") (rate(" + metric + "_bucket"
                            + selector + Dashboards.WINDOW + ")))",
                    legend);
        }
    }
}
