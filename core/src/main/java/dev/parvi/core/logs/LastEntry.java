package dev.parvi.core.logs;

import com.google.protobuf.Message;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The end of one of Parvi's own logs in which only the last entry counts, as it was when it was read. */
public record LastEntry<M extends Message>(Logs logs, String name, long head, M message) {
    /** @param none the message of a log without entries */
    public static <M extends Message> CompletableFuture<LastEntry<M>> read(Logs logs, String name, M none) {
        return read(logs, name, none, -1);
    }

    /** @param missing a head whose entry was gone, because a writer had replaced it */
    private static <M extends Message> CompletableFuture<LastEntry<M>> read(
            Logs logs, String name, M none, long missing) {
        return logs.head(name).thenCompose(head -> {
            if (head == 0) return CompletableFuture.completedFuture(new LastEntry<>(logs, name, 0, none));
            if (head == missing) throw new IllegalStateException("revision " + head + " of " + name + " is missing");
            return logs.read(name, head, head, 1)
                    .thenCompose(found -> found.isEmpty()
                            ? read(logs, name, none, head)
                            : CompletableFuture.completedFuture(new LastEntry<>(
                                    logs, name, head, found.get(0).payload(none))));
        });
    }

    /**
     * Stores the next entry. Returns false if the log has changed since it was read.
     *
     * @param keptMax earlier entries are removed when there are this many, which costs a write of its own
     */
    public CompletableFuture<Boolean> replace(M next, int keptMax) {
        return logs.append(name, head, List.of(Logs.event(next).build()))
                .thenCompose(isStored -> isStored && head > 0 && head % keptMax == 0
                        ? logs.erase(name, head).thenApply(done -> true)
                        : CompletableFuture.completedFuture(isStored));
    }
}
