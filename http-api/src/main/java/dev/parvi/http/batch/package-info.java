/**
 * Batches. A batch is only an envelope: {@code Batches} takes it apart, and each call takes the path of a single request through
 * {@link dev.parvi.http.calls.EntityCalls}. Its response becomes one outcome in the stream.
 */
@NullMarked
package dev.parvi.http.batch;

import org.jspecify.annotations.NullMarked;
