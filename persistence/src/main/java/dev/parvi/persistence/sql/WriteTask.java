package dev.parvi.persistence.sql;

import dev.parvi.entity.OutcomeUnknown;
import dev.parvi.persistence.EventLog.Append;
import dev.parvi.persistence.EventLog.AppendResult;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** One accepted write of one entity: the work inside a transaction, and the future that completes after the commit. */
public abstract class WriteTask<T> {
    final long sizeBytes;
    final CompletableFuture<T> future = new CompletableFuture<>();
    /** The answer if the current transaction commits. */
    @Nullable
    T result;

    private final String entity;
    private final String writer;
    private final boolean addsEntity;
    private @Nullable OutcomeUnknown unknown;

    WriteTask(String entity, String writer, long sizeBytes, boolean addsEntity) {
        this.entity = entity;
        this.writer = writer;
        this.sizeBytes = sizeBytes;
        this.addsEntity = addsEntity;
    }

    /** Throws {@link OutcomeUnknown} if it is impossible to find out whether an earlier transaction has stored the write. */
    abstract @Nullable T write(SqlTables tables) throws SQLException;

    /** Updates counters and logs once after the commit. */
    void onStored(T stored) {}

    public final String entity() {
        return entity;
    }

    /** Returns the writer that is stored with the events or the snapshot, and an empty string for other writes. */
    public final String writer() {
        return writer;
    }

    /** Returns whether the task creates the entity's row if it does not exist. */
    public final boolean addsEntity() {
        return addsEntity;
    }

    /** Returns the appends to other logs that are a part of this write. */
    public List<Append> companions() {
        return List.of();
    }

    /** Adds the write to a statement that stores only events, instead of {@link #run}. Returns false if that is not possible. */
    public boolean addTo(EventStatement statement) {
        return false;
    }

    /** Runs on a writer's thread, and again if the transaction is repeated. */
    public final void run(SqlTables tables) throws SQLException {
        unknown = null;
        try {
            result = write(tables);
        } catch (OutcomeUnknown undecidable) {
            unknown = undecidable;
        }
    }

    /** Completes the future after the commit. Returns false if the outcome of this task is unknown. */
    public final boolean answer() {
        if (unknown != null) {
            fail(unknown);
            return false;
        }
        try {
            if (result != null) onStored(result);
        } finally {
            future.complete(result);
        }
        return true;
    }

    public final void fail(RuntimeException failure) {
        future.completeExceptionally(failure);
    }

    /** A statement that stores the events of many entities and compares their heads itself. */
    public interface EventStatement {
        /** Returns the result of the append if the head of its entity is as expected, or null if it cannot be added. */
        @Nullable
        AppendResult add(Append append, long[] keyHashes);
    }
}
