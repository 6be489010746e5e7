package dev.parvi.bench;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.DoubleStream;

/** The measurements of a run, as a table and as JSON. */
final class Report {
    private final List<Measurement> measurements = new ArrayList<>();

    /** Adds a measurement and returns its line, so that a long run can print its results immediately. */
    String add(Measurement measurement) {
        measurements.add(measurement);
        return line(measurement);
    }

    List<Measurement> measurements() {
        return List.copyOf(measurements);
    }

    /** Returns a table in Markdown, with a row for each name and a column for each figure. Repeated measurements are shown as a range. */
    String table() {
        var figures = measurements.stream()
                .flatMap(each -> each.figures().keySet().stream())
                .distinct()
                .toList();
        var table = new StringBuilder(
                "| | " + String.join(" | ", figures) + " |\n|---|" + "--:|".repeat(figures.size()) + "\n");
        for (var name : measurements.stream().map(Measurement::name).distinct().toList())
            table.append(figures.stream()
                    .map(figure -> range(name, figure))
                    .collect(Collectors.joining(" | ", "| " + name + " | ", " |\n")));
        return table.toString();
    }

    /** Returns the lowest and the highest value, or an empty string if this figure was not measured. */
    private String range(String name, String figure) {
        var values = measurements.stream()
                .filter(each -> each.name().equals(name) && each.figures().containsKey(figure))
                .mapToDouble(each -> each.figure(figure))
                .summaryStatistics();
        if (values.getCount() == 0) return "";
        var format = values.getMax() >= 100 || values.getMax() == 0 ? "%,.0f" : values.getMax() >= 1 ? "%.1f" : "%.2f";
        return DoubleStream.of(values.getMin(), values.getMax())
                .mapToObj(value -> String.format(Locale.ROOT, format, value))
                .distinct()
                .collect(Collectors.joining("-"));
    }

    static String rounded(double value) {
        return String.format(Locale.ROOT, value >= 100 ? "%,.0f" : "%.1f", value);
    }

    private static String line(Measurement measurement) {
        return String.format(Locale.ROOT, "%-36s", measurement.name())
                + measurement.figures().entrySet().stream()
                        .map(figure ->
                                String.format(Locale.ROOT, "%12s %s", number(figure.getValue()), figure.getKey()))
                        .collect(Collectors.joining("  "));
    }

    private static String number(double value) {
        if (value >= 1_000) return String.format(Locale.ROOT, "%,.0f", value);
        return String.format(Locale.ROOT, value >= 10 ? "%.1f" : "%.3f", value);
    }

    String toJson() {
        return measurements.stream().map(Measurement::toJson).collect(Collectors.joining(",\n  ", "[\n  ", "\n]\n"));
    }
}
