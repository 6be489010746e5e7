package dev.parvi.monitoring;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** The metrics in the documentation. */
final class Reference {
    private static final Path PAGE = Path.of("..", "docs", "reference", "metrics.md");
    private static final Pattern ROW = Pattern.compile("(?m)^\\| `(parvi_\\w+)` \\| (\\w+) ");
    private static final Pattern METRIC = Pattern.compile("parvi_\\w+");

    private Reference() {}

    /** Returns the metrics in a query that are not in the documentation. */
    static Set<String> unknownIn(String query) throws IOException {
        var known = known();
        return METRIC.matcher(query)
                .results()
                .map(name -> name.group())
                .filter(name -> !known.contains(name))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private static Set<String> known() throws IOException {
        var names = new TreeSet<String>();
        ROW.matcher(Files.readString(PAGE)).results().forEach(row -> {
            var name = row.group(1);
            if (row.group(2).equals("histogram"))
                names.addAll(Set.of(name + "_bucket", name + "_count", name + "_sum"));
            else names.add(name);
        });
        return names;
    }
}
