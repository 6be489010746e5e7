package dev.parvi.core.outcomes;

import dev.parvi.core.logs.DataKind;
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

/**
 * Keeps digests of the removed keys of an entity that the {@link RemovalLog} cannot recognize. That log recognizes a removed key by its time, which
 * does not work for a key without a time or for a key that a consumer or connector has chosen. The digests of such keys must never expire. But a log
 * can be shortened only from its start, so they cannot share a log with entries that expire, and have a log of their own. A removal appends to this
 * log before it removes outcomes, and a look-up reads it after it has found no outcome elsewhere.
 */
public final class RemovedKeys {
    private RemovedKeys() {}

    /** Stores the digests for one page of the entity's events, of its {@link OutcomeLog} or of its {@link RemovalLog}. */
    public static CompletableFuture<Void> keep(Logs logs, String entity, List<Logs.Entry> page) {
        var digests = page.stream()
                .filter(entry -> entry.event().hasOutcome()
                        && KeyTimes.needsDigest(entry.event().getOutcome()))
                .map(RemovedKeys::digestOf)
                .toList();
        if (digests.isEmpty()) return Futures.done();
        var name = DataKind.REMOVED_KEYS.logOf(entity);
        return Futures.repeat(() -> logs.head(name)
                .thenCompose(head -> missing(logs, name, head, digests)
                        .thenCompose(missing -> missing.isEmpty()
                                ? CompletableFuture.completedFuture(true)
                                : logs.append(name, head, missing))
                        .thenApply(isStored -> !isStored)));
    }

    /**
     * Returns the digests that are not stored yet. If the first digest is stored, the removal is being repeated, and each digest is looked up.
     * Otherwise all digests count as missing.
     */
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

    /**
     * Returns the record to keep for a removed outcome. A client only gets {@code key-expired}, so the digest of its key and the origin suffice.
     * Other senders act on the kind of outcome, so their record is the same copy that an erasure leaves.
     */
    private static EventRecord digestOf(Logs.Entry entry) {
        var outcome = entry.event().getOutcome();
        var isCopy = entry.log().startsWith(DataKind.REMOVED_OUTCOMES.prefix());
        var copy =
                isCopy ? outcome : RemovalLog.copy(outcome).setSenderDone(true).build();
        var isShared = isCopy
                ? entry.payload(RemovalEntry.getDefaultInstance()).getShared()
                : !entry.log().startsWith(DataKind.OUTCOMES.prefix());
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

    public static boolean isOfClient(OutcomeRecord copy) {
        return !Origin.of(copy).hasFinalOutcomes();
    }

    static CompletableFuture<Optional<OutcomeRecord>> find(Logs logs, String entity, RemovalLog.Wanted wanted) {
        var name = DataKind.REMOVED_KEYS.logOf(entity);
        return logs.head(name)
                .thenCompose(head -> head == 0
                        ? CompletableFuture.completedFuture(Optional.empty())
                        : wanted.findIn(logs, name, head));
    }
}
