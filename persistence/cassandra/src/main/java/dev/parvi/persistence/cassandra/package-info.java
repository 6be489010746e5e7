/**
 * The event store in Cassandra. {@code CassandraStore} connects these topics, each of which depends only on topics before it:
 *
 * <ol>
 *   <li>{@link dev.parvi.persistence.cassandra.connection}: settings, sessions and requests.
 *   <li>{@link dev.parvi.persistence.cassandra.ring}: reads that stay complete while servers and replication change.
 *   <li>{@link dev.parvi.persistence.cassandra.schema}: migration, and checks of the cluster.
 *   <li>{@link dev.parvi.persistence.cassandra.epochs}: the order of the change feed, and watermarks.
 *   <li>{@link dev.parvi.persistence.cassandra.history}: events and snapshots, and the protocol of appends and fencing.
 *   <li>{@link dev.parvi.persistence.cassandra.feed}: reads of the change feed.
 *   <li>{@link dev.parvi.persistence.cassandra.lists}: indexes.
 *   <li>{@link dev.parvi.persistence.cassandra.timers}: timers.
 * </ol>
 *
 * <p>The loggers of all topics are named as if their classes were in this package, because the logging configurations of users contain these
 * names.
 *
 * <h2>Deleted rows</h2>
 *
 * <p>A deletion leaves a tombstone until a compaction drops it. A read passes every tombstone between its start and its last row, also the rows
 * under a deleted range, and fails if it counts too many ({@code Tombstones}). Each table with deletions has a reason why its reads stay short:
 *
 * <ul>
 *   <li><b>Events and snapshots</b>, and so the positions and step logs of consumers, are deleted from the start of a partition. Each such range
 *       replaces the previous one.
 *   <li><b>Announcements</b> are deleted by partition, and not read afterwards.
 *   <li><b>Active owners</b> leave one tombstone for each process that has ended, which is not counted.
 *   <li><b>Timers</b> are read from the first one that is left ({@code OpenTimes}).
 *   <li><b>Versions of entries</b> are read newest first, with a limit that ends before the deleted ones ({@code ListVersions}).
 *   <li><b>Entries of indexes</b> are deleted anywhere, and any node may add one among the deleted ones. A list can therefore leave out no part
 *       of its range, and a deleted range could hide the entry of a node with a slow clock. Instead, their tombstones are not counted, may be
 *       dropped at once, and the table is flushed and compacted often ({@code CassandraSchema}).
 * </ul>
 */
@NullMarked
package dev.parvi.persistence.cassandra;

import org.jspecify.annotations.NullMarked;
