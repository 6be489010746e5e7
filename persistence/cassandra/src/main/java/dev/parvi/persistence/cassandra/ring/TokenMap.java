package dev.parvi.persistence.cassandra.ring;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Gives each token of the ring a value. Immutable.
 *
 * @param byEnd the value of each range, by its last token. Neighbours differ, and the last range ends at the highest token
 */
public record TokenMap<V>(NavigableMap<Long, V> byEnd) {
    public TokenMap {
        var joined = new TreeMap<Long, V>();
        byEnd.descendingMap().forEach((end, value) -> {
            if (joined.isEmpty() || !joined.firstEntry().getValue().equals(value)) joined.put(end, value);
        });
        byEnd = Collections.unmodifiableNavigableMap(joined);
    }

    /** The tokens after the start, up to the end. As in Cassandra, it wraps around unless the end is after the start. */
    public record Span<V>(long start, long end, V value) {}

    public static <V> TokenMap<V> of(V everywhere) {
        return of(everywhere, List.of());
    }

    /** A later span replaces the values of earlier ones. */
    public static <V> TokenMap<V> of(V elsewhere, List<Span<V>> spans) {
        var byEnd = new TreeMap<>(Map.of(Long.MAX_VALUE, elsewhere));
        for (var span : spans) {
            var wraps = span.start >= span.end;
            set(byEnd, span.start, wraps ? Long.MAX_VALUE : span.end, span.value);
            if (wraps) set(byEnd, Long.MIN_VALUE, span.end, span.value);
        }
        return new TokenMap<>(byEnd);
    }

    /**
     * Sets the value of the tokens after start, up to end. A start of Long.MIN_VALUE is included in the range, which is harmless because no key has
     * that token.
     */
    private static <V> void set(NavigableMap<Long, V> byEnd, long start, long end, V value) {
        if (start == end) return;
        if (start != Long.MIN_VALUE) byEnd.put(start, byEnd.ceilingEntry(start).getValue());
        byEnd.subMap(start, false, end, true).clear();
        byEnd.put(end, value);
    }

    V at(long token) {
        return byEnd.ceilingEntry(token).getValue();
    }

    /** Returns the last token of the range that contains this one. */
    long endOf(long token) {
        return byEnd.ceilingKey(token);
    }

    Stream<V> values() {
        return byEnd.values().stream();
    }

    /** Returns the percentage of the tokens whose value matches, rounded up. */
    int percent(Predicate<V> matches) {
        var share = 0.0;
        var start = (double) Long.MIN_VALUE;
        for (var range : byEnd.entrySet()) {
            if (matches.test(range.getValue())) share += (range.getKey() - start) / 0x1p64;
            start = range.getKey();
        }
        return (int) Math.min(100, Math.ceil(share * 100));
    }

    <W, R> TokenMap<R> combine(TokenMap<W> other, BiFunction<V, W, R> combination) {
        var combined = new TreeMap<Long, R>();
        Stream.concat(byEnd.keySet().stream(), other.byEnd.keySet().stream())
                .forEach(end -> combined.put(end, combination.apply(at(end), other.at(end))));
        return new TokenMap<>(combined);
    }
}
