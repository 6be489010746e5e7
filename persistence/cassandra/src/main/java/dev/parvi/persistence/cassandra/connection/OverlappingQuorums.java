package dev.parvi.persistence.cassandra.connection;

import com.datastax.oss.driver.api.core.cql.AsyncResultSet;
import com.datastax.oss.driver.api.core.cql.Statement;
import java.util.concurrent.CompletableFuture;

/** Executes statements so that each read finds all writes that a quorum has acknowledged. */
public interface OverlappingQuorums {
    /**
     * A read that has no routing key or token counts as one of all ranges, and may be refused although each of its parts can be read.
     *
     * @param isOfEachAppend whether every append waits for such a read, which must then cause no further request on a healthy ring
     */
    CompletableFuture<AsyncResultSet> execute(Statement<?> statement, boolean isOfEachAppend);

    /** Returns whether the condition of a write finds these writes too. Otherwise, its columns must be read first, which repairs them. */
    boolean suffice();

    /** Returns the last token that a part of a refused read may cover together with this one. */
    long rangeEnd(long token);
}
