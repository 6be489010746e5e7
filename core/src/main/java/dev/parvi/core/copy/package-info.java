/**
 * Copies a store while its nodes keep running: to a file, to a continuous backup or to a standby, and back.
 *
 * <p>Start with {@code StoreReader}, which turns a store into the blocks of {@code export.proto}, and {@code StoreWriter}, which stores them.
 * {@link dev.parvi.core.copy.Export}, {@link dev.parvi.core.backup.Backup} and {@link dev.parvi.core.copy.Standby} differ only in where the blocks
 * go. Events are copied as the bytes that were stored, with the ids of their writers. The target can therefore recognize an event that it already
 * has, so repeating a block is harmless.
 *
 * <p><b>Cuts.</b> A copy is not read in one transaction. Some stores have no such transactions, and a long transaction would harm the stores that
 * have them. The histories of the entities are therefore read at different times. To reach one moment, the reader notes the end of the change feed
 * before it reads the histories. Afterwards it reads the feed from there, until it has everything that was stored meanwhile
 * ({@link dev.parvi.persistence.ChangeFeed#awaitFeed}). The end of the feed is then a <i>cut</i>: it contains only whole commands, and no effect
 * without its cause. The stored outcomes of commands and the recorded steps of consumers are logs in the same feed, so the cut covers them too.
 *
 * <p><b>Consumers.</b> A consumer advances its position, or removes a timer, only after the resulting commands are stored. The reader reads the
 * position and its timers before it reads the feed. So if the position is past an event, the cut has the commands that resulted from the event. If a
 * timer is gone, the cut has the outcome of its command. The position and the timers may be a moment older than the cut, as they are after a crash.
 *
 * <p>A position contains a cursor of the feed, and a cursor is valid in one store only. A position is therefore copied with a <i>backlog</i> instead:
 * the list of the events that the consumer has not handled yet ({@code ProgressReader}, {@link dev.parvi.core.store.RestoredFeed}).
 *
 * <p><b>Imports.</b> After events were imported into a store, the consumers of their types wait until an operator chooses where they continue. Such
 * an import is <i>pending</i>. A cut lists the pending imports of the source, and {@link dev.parvi.core.copy.CopiedConsumers} makes the same
 * consumers wait in the target.
 *
 * <p>The operator may choose the <i>end</i> of the import: the place in the feed after the imported events. That place is a cursor too, but it is not
 * copied as a list of the later events. The list would grow for as long as a type has no consumer, and each start of a backup would have to read all
 * these events. The end is instead copied as a rule that distinguishes later events from imported events
 * ({@link dev.parvi.core.store.FeedAfterImport}).
 *
 * <p><b>Deleted events</b> leave a gap in a history. Revisions are never reused, so the writer skips the same revisions in the target.
 *
 * <p><b>Missing fields</b> of older exports and cuts are completed by {@code OlderExports} as they are read.
 *
 * <p><b>Roles.</b> The {@link dev.parvi.persistence.StoredRole} of the target keeps nodes away until a copy is complete, and records where an
 * interrupted copy continues. A {@link dev.parvi.core.copy.Promotion} makes a standby a primary. A planned promotion first closes the old primary
 * with a {@link dev.parvi.core.copy.Seal}, and loses nothing. A forced promotion may lose the last events. It therefore begins a new
 * <i>generation</i>, a number that keeps new events apart from the lost events that had the same revisions.
 */
@NullMarked
package dev.parvi.core.copy;

import org.jspecify.annotations.NullMarked;
