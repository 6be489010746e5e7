/**
 * The epochs that order the change feed. Appends write announcements into them, and the feed reads these. Not for applications.
 *
 * <p>Partitions have no common order, so an entity is announced in an epoch before events are appended to it ({@code Announcements}, {@code
 * Epochs}). {@code Feed} reads the announcements of closed epochs, and the events themselves from their histories.
 *
 * <p>An append reads the epoch first, so no effect has an earlier epoch than its cause, and the end of an epoch is a cut. It reads the epoch
 * again when it is stored, and repeats its announcement if that epoch is about to close. A recent value would not do, because the clocks of a
 * suspended machine stand still. An unacknowledged write that Cassandra applies after its epoch has closed appears with the next event or
 * takeover of its entity. Time buckets would let a slow append fall behind a reader, and a second table of events would double the writes.
 */
@NullMarked
package dev.parvi.persistence.cassandra.epochs;

import org.jspecify.annotations.NullMarked;
