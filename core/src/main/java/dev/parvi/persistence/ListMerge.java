package dev.parvi.persistence;

import com.google.protobuf.ByteString;
import dev.parvi.core.lists.ListRange;
import dev.parvi.persistence.EventStore.LostCursor;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Merges ranges of an index to one page of a list, in the order of what follows their prefixes, and then of the entities. Not thread-safe.
 *
 * @param <T> what a store knows about a listed entity
 */
public final class ListMerge<T> {
    private final boolean isDescending;
    private final int max;
    private final @Nullable Position start;
    /** An entity with several of the wanted values has the same position in each range. */
    private final TreeMap<Position, T> merged;

    /** @param max the number of entities, which is also the most that is needed of a range */
    public ListMerge(boolean isDescending, String cursor, int max) {
        this.isDescending = isDescending;
        this.max = max;
        this.start = cursor.isEmpty() ? null : Position.parse(cursor);
        this.merged = new TreeMap<>(isDescending ? Position.ORDER.reversed() : Position.ORDER);
    }

    /** Returns the position in the index after which the rows of a range are needed. */
    public Position start(ListRange range) {
        var first = new Position(isDescending ? range.to() : range.from(), Position.BEFORE_ALL);
        if (start == null) return first;
        var next = new Position(range.prefix().concat(start.key), start.entity);
        return Collections.max(List.of(first, next), merged.comparator());
    }

    /** Returns the position before which the rows of a range are needed. */
    public Position end(ListRange range) {
        return new Position(isDescending ? range.from() : range.to(), Position.BEFORE_ALL);
    }

    /** Returns whether earlier pages have contained the whole range. */
    public boolean isDone(ListRange range) {
        return merged.comparator().compare(start(range), end(range)) >= 0;
    }

    /** Adds a row of a range. */
    public void add(ListRange range, Position row, T entity) {
        merged.put(new Position(row.key.substring(range.prefix().size()), row.entity), entity);
        if (merged.size() > max) merged.pollLastEntry();
    }

    /** Returns the page. The keys of the positions are without the prefixes of the ranges. */
    public SortedMap<Position, T> page() {
        return Collections.unmodifiableSortedMap(merged);
    }

    /** Returns the cursor of the next page, which is empty after the last one. */
    public String next() {
        return merged.size() < max ? "" : merged.lastKey().toCursor();
    }

    /**
     * A position in an index.
     *
     * @param entity identifies the entity, and determines the order of entities with the same key
     */
    public record Position(ByteString key, ByteString entity) {
        static final ByteString BEFORE_ALL = ByteString.EMPTY;
        public static final Comparator<Position> ORDER = Comparator.comparing(
                        Position::key, ByteString.unsignedLexicographicalComparator())
                .thenComparing(Position::entity, ByteString.unsignedLexicographicalComparator());

        /** Returns the position of an entity with a number from 0. */
        public static Position of(ByteString key, long number) {
            return new Position(
                    key,
                    ByteString.copyFrom(
                            ByteBuffer.allocate(Long.BYTES).putLong(number).flip()));
        }

        /** Returns the number of the entity, -1 for the position before all of them. Throws {@link LostCursor} if it has none. */
        public long number() {
            if (entity.isEmpty()) return -1;
            if (entity.size() != Long.BYTES) throw new LostCursor(toCursor(), "it is from another store");
            return entity.asReadOnlyByteBuffer().getLong();
        }

        String toCursor() {
            var bytes = ByteBuffer.allocate(Integer.BYTES + entity.size() + key.size());
            bytes.putInt(entity.size());
            entity.copyTo(bytes);
            key.copyTo(bytes);
            return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes.array());
        }

        static Position parse(String cursor) {
            try {
                var bytes = ByteString.copyFrom(Base64.getUrlDecoder().decode(cursor));
                var entityEnd = Integer.BYTES + bytes.asReadOnlyByteBuffer().getInt();
                return new Position(bytes.substring(entityEnd), bytes.substring(Integer.BYTES, entityEnd));
            } catch (IllegalArgumentException | BufferUnderflowException | IndexOutOfBoundsException wrong) {
                throw new LostCursor(cursor, "it is not from a list by fields");
            }
        }
    }
}
