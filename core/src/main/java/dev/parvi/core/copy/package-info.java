/**
 * Copies a store while its nodes keep running: to a file, to a continuous backup or to a standby, and back.
 *
 * <p>Start with {@code StoreReader}, which turns a store into the blocks of {@code export.proto}, and {@code StoreWriter}, which stores them. {@link
 * dev.parvi.core.copy.Export}, {@link dev.parvi.core.backup.Backup} and {@link dev.parvi.core.copy.Standby} differ
 * only in where the blocks go. Events are copied as the bytes that were stored, with their writers, so repeating a block is harmless.
 *
 * <p><b>Cuts.</b> No transaction spans a copy, because some stores have no such transactions, and a long transaction harms the others. The histories
 * of the entities are therefore read at different times. To reach one moment, the reader notes the end of the change feed before it reads the
 * histories. Afterwards it reads the feed from there, until it has everything that was stored meanwhile
 * ({@link dev.parvi.persistence.ChangeFeed#awaitFeed}). The end of the feed is then a <i>cut</i>: it contains only whole commands, and no effect
 * without its cause. Outcomes and recorded steps are logs in the same feed, so the cut covers them too.
 *
 * <p><b>Consumers.</b> A consumer advances its position, or removes a timer, only after the resulting commands are stored. The reader reads the
 * position and its timers before it reads the feed. The cut therefore has every command that the position counts as sent, and the outcome of every
 * timer that is gone. The position and the timers may be a moment older than the cut, as they are after a crash. A cursor is valid in one store only,
 * so a position is copied as the list of its unhandled events ({@code ProgressReader}, {@link dev.parvi.core.store.RestoredFeed}).
 *
 * <p><b>Imports.</b> After an import, consumers wait for an operator. A cut names such imports, and {@link dev.parvi.core.copy.CopiedConsumers} marks
 * them in the target. The end of an import is the place in the feed where the imported events end. It is a cursor too, but it is not copied as a list
 * of the later events. That list would grow for as long as a type has no consumer, and each start of a backup would have to read all these events.
 * The end is instead copied as a rule that recognizes the later events ({@link dev.parvi.core.store.FeedAfterImport}).
 *
 * <p><b>Deleted events</b> leave a gap in a history. Revisions are never reused, so the writer skips the same revisions in the target.
 *
 * <p><b>Missing fields</b> of older exports and cuts are completed by {@code OlderExports} as they are read.
 *
 * <p><b>Roles.</b> The {@link dev.parvi.persistence.StoredRole} of the target keeps nodes away until a copy is complete, and records where an
 * interrupted copy continues. A {@link dev.parvi.core.copy.Promotion} makes a standby a primary: either after a {@link dev.parvi.core.copy.Seal} of
 * the old primary, or by force, with a new generation.
 */
@NullMarked
package dev.parvi.core.copy;

import org.jspecify.annotations.NullMarked;
