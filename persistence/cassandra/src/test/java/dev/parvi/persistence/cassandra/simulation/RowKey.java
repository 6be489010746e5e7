package dev.parvi.persistence.cassandra.simulation;

import java.util.List;

/**
 * The values of key columns, or a bound of the keys that begin with them.
 *
 * @param side negative before these keys, positive after them, and 0 for a whole key
 */
record RowKey(List<String> parts, int side) implements Comparable<RowKey> {
    static final RowKey EMPTY = new RowKey(List.of(), 0);

    RowKey with(String part) {
        var longer = parts.toArray(new String[parts.size() + 1]);
        longer[parts.size()] = part;
        return new RowKey(List.of(longer), 0);
    }

    RowKey before() {
        return new RowKey(parts, -1);
    }

    RowKey after() {
        return new RowKey(parts, 1);
    }

    @Override
    public int compareTo(RowKey other) {
        for (var n = 0; n < Math.min(parts.size(), other.parts.size()); n++) {
            var order = parts.get(n).compareTo(other.parts.get(n));
            if (order != 0) return order;
        }
        if (parts.size() == other.parts.size()) return Integer.compare(side, other.side);
        return parts.size() < other.parts.size() ? side : -other.side;
    }

    /** The keys between two bounds. */
    record Range(RowKey from, RowKey to) {
        boolean contains(RowKey key) {
            return from.compareTo(key) < 0 && key.compareTo(to) < 0;
        }
    }
}
