package dev.parvi.bench;

import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;

/**
 * One row of the results.
 *
 * @param name the name of the measurement, such as {@code command c=64}
 * @param figures the values by name; the last word of the name is the unit
 */
record Measurement(String name, Map<String, Double> figures) {
    static Measurement of(String name) {
        return new Measurement(name, new LinkedHashMap<>());
    }

    Measurement with(String figure, double value) {
        figures.put(figure, value);
        return this;
    }

    /** Returns an existing value. */
    double figure(String name) {
        return name.equals("CPU ms") ? figure("CPU us") / 1_000 : Objects.requireNonNull(figures.get(name), name);
    }

    String toJson() {
        var json = new StringBuilder("{\"name\":\"" + name + "\"");
        figures.forEach((figure, value) -> json.append(String.format(Locale.ROOT, ",\"%s\":%.4f", figure, value)));
        return json.append('}').toString();
    }
}
