package dev.parvi.core.outcomes;

import dev.parvi.core.logs.LogPages;
import dev.parvi.core.logs.Logs;
import dev.parvi.entity.KeyTimes;
import dev.parvi.entity.Origin;
import dev.parvi.entity.util.Futures;
import dev.parvi.protobuf.EventRecord;
import dev.parvi.protobuf.OutcomeRecord;
import dev.parvi.protobuf.RemovalEntry;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The digests of one entity's keys that have no time, and whose outcomes were removed. No time in the {@link RemovalLog} can stand for them, so
 * they never age. They have a log of their own, because logs are removed from their start. It is appended before the outcomes are removed, and
 * read after they were not found.
 */
public final class RemovedKeys {
    /** The start of the names of these logs. Entity types cannot have such a name. */
    public static final String PREFIX = ".keys/";

    private RemovedKeys() {}

    /** Stores the digests for one page of the entity's events, of its {@link OutcomeLog} or of its {@link RemovalLog}. */
    public static CompletableFuture<Void> keep(Logs logs, String entity, List<Logs.Entry> page) {
        var digests = page.stream()
                .filter(entry -> entry.event().hasOutcome()
                        && KeyTimes.needsDigest(entry.event().getOutcome()))
                .map(RemovedKeys::digestOf)
                .toList();
        if (digests.isEmpty()) return Futures.done();
        var name = PREFIX + entity;
        return Futures.repeat(() -> logs.head(name)
                .thenCompose(head -> missing(logs, name, head, digests)
                        .thenCompose(missing -> missing.isEmpty()
                                ? CompletableFuture.completedFuture(true)
                                : logs.append(name, head, missing))
                        .thenApply(isStored -> !isStored)));
    }

    /** A removal that is repeated finds its first digest. Only then are the others looked up. */
    private static CompletableFuture<List<EventRecord>> missing(
            Logs logs, String name, long head, List<EventRecord> digests) {
        var missing = new ArrayList<EventRecord>();
        return has(logs, name, head, digests.get(0))
                .thenCompose(isRepeated -> !isRepeated
                        ? CompletableFuture.completedFuture(digests)
                        : Futures.inTurn(
                                        digests,
                                        digest -> has(logs, name, head, digest).thenAccept(isStored -> {
                                            if (!isStored) missing.add(digest);
                                        }))
                                .thenApply(done -> missing));
    }

    private static CompletableFuture<Boolean> has(Logs logs, String name, long head, EventRecord digest) {
        return logs.find(name, digest.getOutcome().getIdempotencyKey(), head)
                .thenApply(
                        found -> found.stream().anyMatch(entry -> entry.event().equals(digest)));
    }

    /** A client only gets {@code key-expired}. Other senders act on the kind of outcome, so they get it as after an erasure. */
    private static EventRecord digestOf(Logs.Entry entry) {
        var outcome = entry.event().getOutcome();
        var isCopy = entry.log().startsWith(RemovalLog.PREFIX);
        var copy =
                isCopy ? outcome : RemovalLog.copy(outcome).setSenderDone(true).build();
        var isShared = isCopy
                ? entry.payload(RemovalEntry.getDefaultInstance()).getShared()
                : !entry.log().startsWith(OutcomeLog.PREFIX);
        var kept = isOfClient(copy)
                ? OutcomeRecord.newBuilder()
                        .setIdempotencyKey(copy.getIdempotencyKey())
                        .setOrigin(copy.getOrigin())
                        .build()
                : copy;
        return Logs.event(RemovalEntry.newBuilder().setShared(isShared).build())
                .setOutcome(kept)
                .build();
    }

    private static boolean isOfClient(OutcomeRecord copy) {
        return !Origin.of(copy).hasFinalOutcomes();
    }

    static CompletableFuture<Optional<OutcomeRecord>> find(Logs logs, String entity, RemovalLog.Wanted wanted) {
        var name = PREFIX + entity;
        return logs.head(name)
                .thenCompose(head -> head == 0
                        ? CompletableFuture.completedFuture(Optional.empty())
                        : wanted.findIn(logs, name, head));
    }

    /**
     * Removes the digests of a deleted entity, up to the first that is not a client's. Other senders would take the rejection by the deleted entity
     * for the outcome of their command.
     *
     * @param removed the last entry that is already gone
     */
    public static CompletableFuture<Void> purge(Logs logs, String name, long removed, long head) {
        var last = new AtomicLong(removed);
        return LogPages.scan(logs, name, removed + 1, head, entry -> {
                    if (isOfClient(entry.event().getOutcome())) last.set(entry.revision());
                    return last.get() == entry.revision();
                })
                .thenCompose(done -> last.get() > removed ? logs.erase(name, last.get()) : Futures.done());
    }
}
