package dev.parvi.core.positions;

import dev.parvi.core.logs.DataKind;
import dev.parvi.core.logs.Logs;
import dev.parvi.entity.util.Futures;
import dev.parvi.protobuf.ImportMark;
import java.util.Collections;
import java.util.concurrent.CompletableFuture;

/** The log that says whether the consumers of a type must stop for an import, and where that import ends in the feed. */
public final class ImportMarks {
    private ImportMarks() {}

    /** Returns whether the consumers are still to be stopped if the log has this head. */
    static boolean isOpen(long head) {
        return head % 2 == 1;
    }

    /** Marks the start of an import, whose end is not known. */
    static CompletableFuture<Void> open(Logs logs, String entityType) {
        return logs.recover(DataKind.IMPORTS.logOf(entityType))
                .thenCompose(head -> endAt(logs, entityType, head)
                        .thenCompose(end -> isOpen(head) && end.isEmpty()
                                ? Futures.done()
                                : append(logs, entityType, head, isOpen(head) ? 2 : 1, "")
                                        .thenCompose(any -> open(logs, entityType))));
    }

    /** Records the end of the feed for an import that has none yet. No node may run. */
    public static CompletableFuture<Void> finish(DeliveryStore store, String entityType) {
        return store.recover(DataKind.IMPORTS.logOf(entityType))
                .thenCompose(head -> endAt(store, entityType, head)
                        .thenCompose(end -> !isOpen(head) || !end.isEmpty()
                                ? Futures.done()
                                : store.feedEnd()
                                        .thenCompose(cursor -> append(store, entityType, head, 2, cursor))
                                        .thenAccept(any -> {})));
    }

    /** Records that the consumers are stopped. */
    static CompletableFuture<Boolean> close(Logs logs, String entityType, long head) {
        return append(logs, entityType, head, 1, "");
    }

    /** Returns the cursor after the last import, or an empty string if it is not known. */
    public static CompletableFuture<String> endOfLast(Logs logs, String entityType) {
        return logs.head(DataKind.IMPORTS.logOf(entityType))
                .thenCompose(head -> endAt(logs, entityType, isOpen(head) ? head : head - 1));
    }

    private static CompletableFuture<String> endAt(Logs logs, String entityType, long revision) {
        if (!isOpen(revision)) return CompletableFuture.completedFuture("");
        return logs.read(DataKind.IMPORTS.logOf(entityType), revision, revision, 1)
                .thenApply(found -> found.isEmpty()
                        ? ""
                        : found.get(0).payload(ImportMark.getDefaultInstance()).getEnd());
    }

    private static CompletableFuture<Boolean> append(Logs logs, String entityType, long head, int count, String end) {
        var mark = Logs.event(ImportMark.newBuilder().setEnd(end).build()).build();
        return logs.append(DataKind.IMPORTS.logOf(entityType), head, Collections.nCopies(count, mark));
    }
}
