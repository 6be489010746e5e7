package dev.parvi.core.membership;

import dev.parvi.protobuf.Eviction.Cause;

/**
 * What the {@link WorkCheck} of a node has found.
 *
 * @param lagMillis how long a check takes or, while checks fail, for how long none has succeeded
 * @param obstacle what the check mainly waits for, or why it fails
 * @param hasWritten whether the last check has written to the store
 * @param hasFailedLately whether any of the node's appends or loads has failed in the last seconds
 * @param isLogStalled whether lines of the node's audit log wait to be written, even if the log still has room for more
 * @param perSecond the appends, loads and queries that the node completes
 */
public record WorkState(
        long lagMillis,
        Cause obstacle,
        boolean hasWritten,
        boolean hasFailedLately,
        boolean isLogStalled,
        long perSecond) {}
