/**
 * What SQLite and PostgreSQL have in common. Start with {@link dev.parvi.persistence.sql.SqlStore}.
 *
 * <p>A read runs {@code SqlReads} on a connection of the {@code ReaderPool}. A write becomes a {@code WriteTask} in a lane of the {@code
 * WriteQueue}. The writer of that lane, which each store implements, runs a group of tasks on its {@code SqlTables} in one transaction.
 */
@NullMarked
package dev.parvi.persistence.sql;

import org.jspecify.annotations.NullMarked;
