/**
 * Streams that send current values: the replies of queries, the first pages of lists, and totals.
 *
 * <p>Nothing is pushed from an entity. A {@link dev.parvi.http.live.Watch} only says that an entity, or any entity of a type, may have changed. Each
 * {@link dev.parvi.http.live.LiveValue} then reads as a request would, and is sent if it differs from the last one. So a client ends with the
 * current value, and a slow one skips those between.
 *
 * <p>Values with the same path share a read if it began after the change and after their last read had ended. Reads are linearizable, so a value
 * never goes back, not even when the client connects to another node.
 *
 * <p><b>Protocol.</b> To change its paths, a client opens a new stream. If the URL gets too long, the client sends the same parameters as the body of
 * a {@code POST}. The URL of a list or total also accepts {@code Accept: text/event-stream}.
 *
 * <p><b>Limits.</b> A stream has at most 500 paths, with 131,072 characters together. A node watches at most 100,000 paths. A query is updated at
 * most ten times a second, and a list or total at most four times. Watched entities stay in memory. The last values of all streams take at most a
 * sixteenth of the heap, and a further value shows the problem {@code not-serving} until there is room.
 *
 * <p>Two kinds of value cause more load, because they are read for each caller. One is a list that includes replies by the parameter {@code with}.
 * The other is a query that uses the principal, the roles or the time, which is also repeated every two seconds.
 */
@NullMarked
package dev.parvi.http.live;

import org.jspecify.annotations.NullMarked;
