package dev.parvi.http.streams;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** The parameters of a request for live values. */
public final class WatchedPaths {
    private static final String WATCH = "watch";

    private WatchedPaths() {}

    /** Throws a {@link Rejection} that names an invalid parameter. */
    public static List<String> of(String query) {
        var paths = new ArrayList<String>();
        Parameters.of(query, Set.of(), (name, path) -> {
            if (!name.equals(WATCH)) throw Parameters.invalid(name, "is not a parameter of live values: use watch");
            paths.add(path);
        });
        return paths;
    }
}
