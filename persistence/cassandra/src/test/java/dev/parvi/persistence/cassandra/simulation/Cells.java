package dev.parvi.persistence.cassandra.simulation;

import com.google.protobuf.ByteString;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/** The cells of one row with their timestamps. Immutable. */
final class Cells {
    static final long NEVER = Long.MIN_VALUE;
    static final Cells NONE = new Cells(new Cell[0], NEVER, NEVER);

    private final @Nullable Cell[] cells;
    private final long insertedAt;
    private final long deletedAt;

    /**
     * @param cells by the index of the column
     * @param insertedAt the timestamp of an insert, which keeps a row without values alive
     */
    Cells(@Nullable Cell[] cells, long insertedAt, long deletedAt) {
        this.cells = cells;
        this.insertedAt = insertedAt;
        this.deletedAt = deletedAt;
    }

    /** @param value null for a tombstone */
    record Cell(@Nullable ByteBuffer value, long time) {
        /** With equal timestamps, a tombstone wins, and then the greater value. */
        boolean replaces(@Nullable Cell other) {
            if (other == null) return true;
            if (time != other.time) return time > other.time;
            if (this == other || other.value == null) return false;
            return value == null
                    || ByteString.unsignedLexicographicalComparator()
                                    .compare(
                                            ByteString.copyFrom(value.duplicate()),
                                            ByteString.copyFrom(other.value.duplicate()))
                            > 0;
        }
    }

    @Nullable
    Cell cell(int column) {
        return column < cells.length ? cells[column] : null;
    }

    @Nullable
    ByteBuffer value(int column) {
        var cell = cell(column);
        return cell == null ? null : cell.value;
    }

    /** Returns this instance if the other cells change nothing. */
    Cells merge(Cells other) {
        if (this == other) return this;
        var merged = cells;
        for (var n = 0; n < other.cells.length; n++)
            if (other.cells[n] != null && other.cells[n].replaces(cell(n))) {
                if (merged == cells) merged = Arrays.copyOf(cells, other.cells.length);
                merged[n] = other.cells[n];
            }
        return merged == cells && insertedAt >= other.insertedAt && deletedAt >= other.deletedAt
                ? this
                : new Cells(merged, Math.max(insertedAt, other.insertedAt), Math.max(deletedAt, other.deletedAt));
    }

    /** Returns what no tombstone hides, or null if that is nothing. */
    @Nullable
    Cells alive(long rangeDeletedAt) {
        var hidden = Math.max(deletedAt, rangeDeletedAt);
        var alive = new Cell[cells.length];
        var isAlive = insertedAt > hidden;
        for (var n = 0; n < cells.length; n++)
            if (value(n) != null && cells[n].time > hidden) {
                alive[n] = cells[n];
                isAlive = true;
            }
        return isAlive ? new Cells(alive, insertedAt > hidden ? insertedAt : NEVER, NEVER) : null;
    }

    Cells only(IntPredicate columns) {
        var selected = new Cell[cells.length];
        for (var n = 0; n < cells.length; n++) if (columns.test(n)) selected[n] = cells[n];
        return new Cells(selected, insertedAt, deletedAt);
    }
}
