/**
 * The event store in a PostgreSQL database, for clusters whose operators already use one.
 *
 * <p>Start with {@code V1__event_store.sql}, then {@code PostgresTables}: the lock on an entity's row is the fence. A transaction locks the
 * rows of all its entities in a fixed order, compares the heads, and stores the events together with the new heads.
 *
 * <p>A write takes this path: {@code SqlStore} adds a {@code WriteTask} to the bounded {@code WriteQueue}. An entity always uses the
 * same lane, and each lane borrows a {@code PostgresWriter} with its connection. The writer takes the waiting tasks and stores them in one
 * round trip if all are appends ({@code FencedAppends}), and otherwise in three: lock and read, write, commit. Reads use
 * separate threads and connections ({@code PostgresReader}).
 *
 * <p>If the answer to a commit was lost, the writer repeats the group on a new connection. The locks make it wait for the old transaction.
 * It then recognises what that transaction stored by writer and bytes, and stores the rest. A query for the status of the transaction id
 * would be shorter but wrong: after a crash, the server may assign the id again.
 *
 * <p>With a synchronous standby, the result of every read waits at the {@code StandbyBarrier} until a failover cannot lose what it has seen. A
 * writer needs no barrier, even if it stores nothing: its row locks are written to the WAL, so its commit waits for the standby.
 *
 * <p>{@code PostgresFeed} returns all events in the order of their labels, below every writer that may still commit. Readers at its end
 * share one query through {@code SharedFeed}. {@code FeedLabels} and {@code moves.psql} keep this order and all cursors when the tables
 * move to another server. {@code Incarnations} and {@code PostgresCursor} find the cursors that have passed events which a failover has lost.
 *
 * <p>{@code PostgresConnections} opens connections and avoids waits for a server that is unavailable. {@code PostgresSchema} creates the tables and
 * refuses those of another version.
 *
 * <p>The label of an event is the number of its transaction plus an offset, or the label of the entity's previous event if that is greater: the
 * transaction with the lower number may store the later event. {@code pg_snapshot_xmin} alone would be a limit that any long transaction of
 * the server delays. So {@code RunningTransactions} finds out once for each transaction whether it can store events.
 *
 * <p>A move need not copy the values of sequences, because nodes advance them with the SQL function {@code continue_feed()}. The function runs with
 * the rights of its owner, and every role with {@code USAGE} on the schema may call it.
 *
 * <p>A standby may lack the last events, so tools that only read, such as {@code parvi verify}, need the primary too. They work with a role that
 * may only read. A node also refuses a read-only session, and answers clients with 503 until it gets a session that may write.
 */
@NullMarked
package dev.parvi.persistence.postgres;

import org.jspecify.annotations.NullMarked;
