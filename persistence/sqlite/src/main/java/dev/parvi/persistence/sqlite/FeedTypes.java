package dev.parvi.persistence.sqlite;

import dev.parvi.entity.util.BoundedMaps;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.Map;

/**
 * Caches which entity types have events in each block of positions. Each worker of each consumer reads the whole feed, so without this cache, they
 * would all examine the events of the other types. All readers of a process share it. Thread-safe.
 *
 * <p>A copy can be restored into the open file, which then has other events at the same positions. SQLite raises the schema version
 * with each restore, so a block counts only for the version at which it was read.
 */
final class FeedTypes {
    static final int BLOCK_POSITIONS = 10_000;

    /** Limits the time for which one page occupies a reader. */
    private static final int BLOCKS_AT_ONCE = 5;

    private static final int BLOCKS_MAX = 1_000;

    private final Map<Key, Block> blocks = BoundedMaps.lastUsed(BLOCKS_MAX);

    private record Key(long schemaVersion, long number) {}

    /**
     * @param last the position of the last known event, or 0
     * @param lastByType for each type, with a slash, the position of its last event
     */
    private record Block(long last, Map<String, Long> lastByType) {
        static final Block EMPTY = new Block(0, Map.of());
    }

    /** The statements of one reader. */
    record Queries(PreparedStatement findTypes, PreparedStatement findVersion) {
        static Queries of(Connection connection) throws SQLException {
            return new Queries(
                    connection.prepareStatement("SELECT substr(id, 1, instr(id, '/')), max(position) FROM event"
                            + " CROSS JOIN entity ON number = entity WHERE position >= ? AND position < ? GROUP BY 1"),
                    connection.prepareStatement("PRAGMA schema_version"));
        }

        private long schemaVersion() throws SQLException {
            try (var rows = findVersion.executeQuery()) {
                return rows.next() ? rows.getLong(1) : 0;
            }
        }
    }

    /**
     * Returns the position at which a reader can continue without missing an event of its type. It is the given position, or follows an event.
     *
     * @param prefix the type with a slash; nothing is known about other prefixes
     * @param from the first position that the reader has not examined
     * @param feedEnd follows the last event of the reader's transaction
     */
    long skip(String prefix, long from, long feedEnd, Queries queries) throws SQLException {
        if (prefix.isEmpty() || prefix.indexOf('/') != prefix.length() - 1) return from;
        var next = from;
        var version = queries.schemaVersion();
        var first = from / BLOCK_POSITIONS;
        for (var n = first; n < first + BLOCKS_AT_ONCE && next < feedEnd; n++) {
            var block = block(new Key(version, n), queries);
            // A later transaction may have added events to the block that this one does not see.
            if (block.last >= feedEnd || block.lastByType.getOrDefault(prefix, 0L) >= next) break;
            next = Math.max(next, block.last + 1);
        }
        return next;
    }

    private synchronized Block block(Key key, Queries queries) throws SQLException {
        var known = blocks.getOrDefault(key, Block.EMPTY);
        var lastByType = new HashMap<>(known.lastByType);
        var last = known.last;
        queries.findTypes.setLong(1, Math.max(last + 1, key.number * BLOCK_POSITIONS));
        queries.findTypes.setLong(2, (key.number + 1) * BLOCK_POSITIONS);
        try (var rows = queries.findTypes.executeQuery()) {
            while (rows.next()) {
                lastByType.put(rows.getString(1), rows.getLong(2));
                last = Math.max(last, rows.getLong(2));
            }
        }
        var block = new Block(last, lastByType);
        blocks.put(key, block);
        return block;
    }
}
