/**
 * Reads the change feed. Start with {@code Feed}. Not for applications.
 *
 * <p>The {@linkplain dev.parvi.persistence.cassandra.epochs epochs} explain why the feed finds every append. The section on readers of the
 * {@linkplain dev.parvi.persistence.cassandra.history histories} explains why it delivers no event that a takeover discards.
 */
@NullMarked
package dev.parvi.persistence.cassandra.feed;

import org.jspecify.annotations.NullMarked;
