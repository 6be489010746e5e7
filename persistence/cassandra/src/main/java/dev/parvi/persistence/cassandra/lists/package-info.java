/**
 * The indexes of lists and totals. {@code EntryWrites} explains how entries follow their events without a transaction, and {@code ListSlices} how an
 * index grows. Not for applications.
 *
 * <h2>Erased values</h2>
 *
 * <p>Erasing an entity deletes its entries, including earlier values whose replacement a server has missed. The indexed value is part of the
 * entry's key, so it remains in the tombstone. That tombstone is normally dropped soon, but lasts ten days if a replica is down. Without a repair
 * in that time, the replica can bring the value back.
 *
 * <p>Cassandra does not show clients which hints it has yet to deliver. A hint can therefore restore an entry that was written while a server was
 * down, and deleted just after the server's return. Lists never show such a value, and {@code ListSweep} deletes it within a week.
 */
@NullMarked
package dev.parvi.persistence.cassandra.lists;

import org.jspecify.annotations.NullMarked;
