/**
 * Streams that send current values: the replies of queries, the first pages of lists, and totals.
 *
 * <p>Nothing is pushed from an entity. A {@link dev.parvi.http.live.Watch} only says that an entity, or any entity of a type, may have changed. Each
 * {@link dev.parvi.http.live.LiveValue} then reads as a request would, and is sent if it differs from the last one. So a client ends with the
 * current value, and a slow one skips those between.
 *
 * <p>Values with the same path share a read if it began after the change and after their last read had ended. Reads are linearizable, so a value
 * never goes back, not even when the client connects to another node.
 */
@NullMarked
package dev.parvi.http.live;

import org.jspecify.annotations.NullMarked;
