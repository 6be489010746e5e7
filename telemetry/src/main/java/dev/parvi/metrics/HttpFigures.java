package dev.parvi.metrics;

import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The load of the HTTP server.
 *
 * @param requests all open requests, with those that wait for an entity to move
 * @param running the running requests
 * @param limit the current maximum of {@code running}
 * @param refused the numbers of refused requests and closed connections since the start, by reason
 */
public record HttpFigures(
        long connections, long requests, long running, long queued, long limit, Map<String, Long> refused) {

    /** Returns the values by their names in {@code GET /status}. */
    public SortedMap<String, Long> toMap() {
        var map = new TreeMap<>(refused);
        map.putAll(Map.of(
                "connections", connections,
                "requests", requests,
                "requests-at-work", running,
                "requests-queued", queued,
                "requests-limit", limit));
        return map;
    }
}
