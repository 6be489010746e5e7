package dev.parvi.core.removal;

import dev.parvi.core.delivery.StepLog;
import dev.parvi.core.logs.LogPages;
import dev.parvi.core.logs.Logs;
import dev.parvi.core.positions.Withheld;
import dev.parvi.entity.util.Futures;
import dev.parvi.entity.util.Generations;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;

/** Removes from a {@link StepLog} the entries of events that are no longer stored. These events cannot be delivered again. */
public final class StepRemoval {
    private StepRemoval() {}

    /** Removes the entries of the events before this place, as far as no other entry precedes them. */
    public static CompletableFuture<Void> leading(Logs logs, String log, long head, long place) {
        var last = new AtomicLong();
        return LogPages.scan(logs, log, 1, head, entry -> {
                    if (isBefore(entry, place)) last.set(entry.revision());
                    return last.get() == entry.revision();
                })
                .thenCompose(done -> last.get() == 0 ? Futures.done() : logs.erase(log, last.get()));
    }

    /**
     * Removes all entries of the events before this place. After a reset, some may follow those of later events. A log loses only its start, so the
     * later ones are appended again then.
     */
    static CompletableFuture<Void> all(Logs logs, String log, long place) {
        return logs.head(log).thenCompose(head -> {
            var remains = new AtomicBoolean();
            return leading(logs, log, head, place)
                    .thenCompose(done -> LogPages.scan(logs, log, 1, head, entry -> {
                        remains.set(isBefore(entry, place));
                        return !remains.get();
                    }))
                    .thenCompose(done -> remains.get() ? rewrite(logs, log, head, place) : Futures.done());
        });
    }

    private static CompletableFuture<Void> rewrite(Logs logs, String log, long head, long place) {
        var end = new AtomicLong(head);
        return LogPages.all(logs, log, 1, head, page -> {
                    var kept = page.stream()
                            .filter(entry -> !isBefore(entry, place))
                            .map(Logs.Entry::event)
                            .toList();
                    if (kept.isEmpty()) return Futures.done();
                    return logs.append(log, end.getAndAdd(kept.size()), kept).thenAccept(isStored -> {
                        if (!isStored)
                            throw new Withheld("the erasure was interrupted by a delivery that writes to " + log);
                    });
                })
                .thenCompose(done -> logs.erase(log, head));
    }

    /** A damaged entry has no key. */
    private static boolean isBefore(Logs.Entry entry, long place) {
        var revision = entry.event().getOutcome().getIdempotencyKey().replace(StepLog.OF_START, "");
        return revision.isEmpty() || Generations.stored(Long.parseLong(revision)) < place;
    }
}
