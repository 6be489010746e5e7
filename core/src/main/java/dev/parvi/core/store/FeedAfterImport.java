package dev.parvi.core.store;

import dev.parvi.core.positions.ImportMarks;
import dev.parvi.persistence.ChangeFeed;
import dev.parvi.persistence.EventStore.FeedPage;
import dev.parvi.persistence.EventStore.Slices;
import dev.parvi.persistence.EventStore.StoredEvent;
import dev.parvi.persistence.StoredEvents;
import java.util.concurrent.CompletableFuture;

/**
 * The events that have followed the import of a Pekko journal, in a copy of the store. The feed of the copy mixes them with the imported ones, so no
 * place in it separates the two. This cursor reads the whole feed, leaves out the earlier events, and becomes a cursor of the store at the end.
 *
 * <p>An imported event is recognized by its writer. Times matter only if nodes had served the type before the import. No node runs during an import,
 * so the earlier events of nodes have earlier times than the later ones, unless the clocks differ by more than that pause.
 */
public final class FeedAfterImport {
    /** The start of the writer of each event from a journal. */
    public static final String JOURNAL_WRITER = "import:";

    private static final String PREFIX = ImportMarks.COPIED_END;
    private static final char END = '|';

    private FeedAfterImport() {}

    /**
     * Returns the first cursor. The feed must have all imported events before it is used.
     *
     * @param servedUntilMillis the time of the last event that a node has stored before the import; 0 if there is none
     */
    public static String start(long servedUntilMillis) {
        return PREFIX + servedUntilMillis + END;
    }

    public static boolean isJournal(String writer) {
        return writer.startsWith(JOURNAL_WRITER);
    }

    static boolean owns(String cursor) {
        return cursor.startsWith(PREFIX);
    }

    static CompletableFuture<FeedPage> read(ChangeFeed feed, Slices slices, String prefix, String cursor, int max) {
        var end = cursor.indexOf(END);
        var servedUntilMillis = Long.parseLong(cursor.substring(PREFIX.length(), end));
        return feed.feed(slices, prefix, cursor.substring(end + 1), max)
                .thenApply(page -> new FeedPage(
                        page.events().stream()
                                .filter(event -> follows(event, servedUntilMillis))
                                .toList(),
                        page.damaged(),
                        page.isLast() ? page.next() : start(servedUntilMillis) + page.next(),
                        page.isLast(),
                        page.delayMillis()));
    }

    /** An unreadable event has no time, and is passed on so that its consumer reports it. */
    private static boolean follows(StoredEvent event, long servedUntilMillis) {
        if (isJournal(event.writer())) return false;
        var millis = StoredEvents.record(event).getTimeMillis();
        return millis == 0 || millis > servedUntilMillis;
    }
}
