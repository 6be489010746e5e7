package dev.parvi.core.positions;

import dev.parvi.core.logs.DataKind;
import dev.parvi.core.logs.Logs;
import dev.parvi.entity.util.Futures;
import dev.parvi.protobuf.ImportMark;
import java.util.Collections;
import java.util.concurrent.CompletableFuture;

/** The log that says whether the consumers of a type must stop for an import, and where that import ends in the feed. */
public final class ImportMarks {
    /** The start of a cursor that stands for the end of an import in a copy. */
    public static final String COPIED_END = "after-import:";

    private ImportMarks() {}

    /**
     * The last import of a type.
     *
     * @param head the head of the log, which differs after each change
     */
    public record State(long head, ImportMark mark) {
        /** Returns whether the consumers are still to be stopped. */
        public boolean isOpen() {
            return ImportMarks.isOpen(head);
        }

        public boolean hasEnd() {
            return !mark.getEnd().isEmpty();
        }
    }

    /** Returns whether the consumers are still to be stopped if the log has this head. */
    static boolean isOpen(long head) {
        return head % 2 == 1;
    }

    /** Records that the consumers must stop for an import. The mark is empty at the start of the import, and has its end afterwards. */
    public static CompletableFuture<Void> open(Logs logs, String entityType, ImportMark mark) {
        return logs.recover(DataKind.IMPORTS.logOf(entityType))
                .thenCompose(head -> stateAt(logs, entityType, head))
                .thenCompose(state -> state.isOpen() && state.mark.equals(mark)
                        ? Futures.done()
                        : append(logs, entityType, state.head, state.isOpen() ? 2 : 1, mark)
                                .thenCompose(any -> open(logs, entityType, mark)));
    }

    /** Records that the consumers are stopped. */
    static CompletableFuture<Boolean> close(Logs logs, String entityType, long head) {
        return append(logs, entityType, head, 1, ImportMark.getDefaultInstance());
    }

    /** Returns the cursor after the last import, or an empty string if it is not known. */
    public static CompletableFuture<String> endOfLast(Logs logs, String entityType) {
        return read(logs, entityType).thenApply(state -> state.mark.getEnd());
    }

    public static CompletableFuture<State> read(Logs logs, String entityType) {
        return logs.head(DataKind.IMPORTS.logOf(entityType)).thenCompose(head -> stateAt(logs, entityType, head));
    }

    private static CompletableFuture<State> stateAt(Logs logs, String entityType, long head) {
        var empty = ImportMark.getDefaultInstance();
        if (head == 0) return CompletableFuture.completedFuture(new State(head, empty));
        var revision = isOpen(head) ? head : head - 1;
        return logs.read(DataKind.IMPORTS.logOf(entityType), revision, revision, 1)
                .thenApply(found ->
                        new State(head, found.isEmpty() ? empty : found.get(0).payload(empty)));
    }

    private static CompletableFuture<Boolean> append(
            Logs logs, String entityType, long head, int count, ImportMark mark) {
        var event = Logs.event(mark).build();
        return logs.append(DataKind.IMPORTS.logOf(entityType), head, Collections.nCopies(count, event));
    }
}
