package dev.parvi.core.membership;

import dev.parvi.protobuf.Eviction.Cause;

/**
 * What the {@link WorkCheck} of a node has found.
 *
 * @param lagMillis how long its work takes, or for how long it has not succeeded
 * @param obstacle what the work spends that time waiting for
 * @param hasWritten whether its last check has written to the store
 * @param hasFailedLately whether any of its appends or loads has failed in the last seconds
 * @param isLogStalled whether lines of its log wait to be written, even if the log still has room for more
 * @param perSecond the appends, loads and queries that the node completes
 */
public record WorkState(
        long lagMillis,
        Cause obstacle,
        boolean hasWritten,
        boolean hasFailedLately,
        boolean isLogStalled,
        long perSecond) {}
