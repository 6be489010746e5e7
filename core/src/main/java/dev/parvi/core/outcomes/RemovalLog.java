package dev.parvi.core.outcomes;

import com.google.protobuf.StringValue;
import dev.parvi.core.logs.DataKind;
import dev.parvi.core.logs.LastEntry;
import dev.parvi.core.logs.Logs;
import dev.parvi.entity.EntityCommand;
import dev.parvi.entity.KeySpelling;
import dev.parvi.entity.KeyTimes;
import dev.parvi.entity.Origin;
import dev.parvi.entity.OutcomeRecords;
import dev.parvi.protobuf.OutcomeRecord;
import dev.parvi.protobuf.RemovalEntry;
import java.time.Instant;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/**
 * The log of what remains after outcomes of one entity's commands were removed, as it was when it was read. It lets the entity recognize a late retry
 * of such a command.
 *
 * <p>An idempotency key can have a time. The log stores the latest time of any removed key, and an unknown key up to that time counts as expired. For
 * each outcome that was erased before it expired, the log also has a copy without the content. A removal appends to this log before it removes
 * outcomes. A look-up therefore reads this log last, after it has found no outcome elsewhere.
 *
 * @param last the entry at the head
 */
public record RemovalLog(Logs logs, String name, long head, RemovalEntry last) {
    /** Returns the log that ends with this entry. */
    public static RemovalLog of(Logs logs, Logs.Entry last) {
        return new RemovalLog(logs, last.log(), last.revision(), last.payload(RemovalEntry.getDefaultInstance()));
    }

    public static CompletableFuture<RemovalLog> read(Logs logs, String entity) {
        var name = DataKind.REMOVED_OUTCOMES.logOf(entity);
        return LastEntry.read(logs, name, RemovalEntry.getDefaultInstance())
                .thenApply(last -> new RemovalLog(logs, name, last.head(), last.message()));
    }

    /**
     * Searches for a removed outcome of a command whose key is neither with the events nor in the {@link OutcomeLog}. Returns the copy of that
     * outcome, a rejection for an expired key, or nothing if the key is new.
     */
    static CompletableFuture<Optional<OutcomeRecord>> find(Logs logs, EntityCommand command, Instant now) {
        var wanted = new Wanted(
                command.idempotencyKey(), command.origin(), accepted -> OutcomeRecords.answers(accepted, command));
        return find(logs, command.entity(), wanted, KeyTimes.of(command, now))
                .thenApply(found -> found.map(copy ->
                        command.hasFinalOutcome() && copy.hasOrigin() ? copy : OutcomeRecords.expired(command)));
    }

    /** Returns whether a client's key may have had an outcome that was removed. The caller has not found the key with the events. */
    public static CompletableFuture<Boolean> covers(Logs logs, String entity, String key, Origin origin) {
        return find(logs, entity, new Wanted(key, origin, origin::finds), KeyTimes.inKey(key))
                .thenApply(Optional::isPresent);
    }

    /** Returns what an erasure has left of the outcome of a consumer's command. */
    public static CompletableFuture<Optional<OutcomeRecord>> copyOf(
            Logs logs, String entity, String key, Origin origin) {
        return find(logs, entity, new Wanted(key, origin, origin::finds), KeyTimes.NONE);
    }

    /**
     * Returns the copy of the outcome, or an empty record if the key has expired. A removal stores a digest in {@link RemovedKeys} before it removes
     * a copy, so the digests are read after the copies.
     */
    private static CompletableFuture<Optional<OutcomeRecord>> find(
            Logs logs, String entity, Wanted wanted, long keyMillis) {
        var search = copyOrExpired(logs, entity, wanted, keyMillis);
        if (wanted.origin.event().isPresent() && !KeyTimes.isChosen(wanted.key, wanted.origin)) return search;
        return search.thenCompose(
                found -> found.filter(OutcomeRecord::hasOrigin).isPresent()
                        ? search
                        : RemovedKeys.find(logs, entity, wanted).thenApply(digest -> digest.or(() -> found)));
    }

    /**
     * Searches for the copy of the outcome. If there is none, checks whether the key has expired. During the search, a removal may raise the latest
     * time of the removed keys and then remove the copy. So that time is read again after the search.
     */
    private static CompletableFuture<Optional<OutcomeRecord>> copyOrExpired(
            Logs logs, String entity, Wanted wanted, long keyMillis) {
        var origin = wanted.origin;
        return read(logs, entity)
                .thenCompose(log -> !log.last.getHasOutcomes()
                        ? CompletableFuture.completedFuture(log.ifExpired(origin, keyMillis))
                        : wanted.findIn(logs, log.name, log.head)
                                .thenCompose(copy -> copy.isPresent()
                                        ? CompletableFuture.completedFuture(copy)
                                        : read(logs, entity).thenApply(later -> later.ifExpired(origin, keyMillis))));
    }

    /**
     * Describes the copy that a sender looks for. If several copies have the key, the copy with the sender's origin is preferred.
     *
     * @param shares whether the copy for an accepted command with events applies to this sender, even if the copy has another origin
     */
    record Wanted(String key, Origin origin, Predicate<OutcomeRecord> shares) {
        CompletableFuture<Optional<OutcomeRecord>> findIn(Logs logs, String name, long head) {
            return logs.find(name, digest(key), head)
                    .thenApply(found -> found.stream()
                            .filter(entry -> isOwn(entry.event().getOutcome())
                                    || entry.payload(RemovalEntry.getDefaultInstance())
                                                    .getShared()
                                            && shares.test(entry.event().getOutcome()))
                            .map(entry -> entry.event().getOutcome())
                            .max(Comparator.comparing(this::isOwn)));
        }

        private boolean isOwn(OutcomeRecord copy) {
            return Origin.of(copy).equals(origin);
        }
    }

    private Optional<OutcomeRecord> ifExpired(Origin origin, long keyMillis) {
        return keyMillis != KeyTimes.NONE && keyMillis <= horizonOf(origin)
                ? Optional.of(OutcomeRecord.getDefaultInstance())
                : Optional.empty();
    }

    /** Returns the latest time of a removed key of this kind of sender. */
    public long horizonOf(Origin origin) {
        return switch (origin.sender()) {
            case CLIENT, UNKNOWN -> last.getClientMillis();
            case CONSUMER -> last.getConsumerMillis();
            case CONNECTOR -> last.getConnectorMillis();
            case WEBHOOK -> last.getWebhookMillis();
        };
    }

    /** Raises {@code times} so that it covers the time of this outcome's key. The caller then passes {@code times} to {@link #advance}. */
    public static void include(OutcomeRecord outcome, RemovalEntry.Builder times) {
        var millis = KeyTimes.of(outcome);
        switch (Origin.of(outcome).sender()) {
            case CLIENT, UNKNOWN -> times.setClientMillis(Math.max(times.getClientMillis(), millis));
            case CONSUMER -> times.setConsumerMillis(Math.max(times.getConsumerMillis(), millis));
            case CONNECTOR -> times.setConnectorMillis(Math.max(times.getConnectorMillis(), millis));
            case WEBHOOK -> times.setWebhookMillis(Math.max(times.getWebhookMillis(), millis));
        }
    }

    /** Announces that outcomes with keys up to these times will be removed. Returns false if the log has changed since it was read. */
    public CompletableFuture<Boolean> advance(RemovalEntry times) {
        var next = last.toBuilder()
                .setClientMillis(Math.max(last.getClientMillis(), times.getClientMillis()))
                .setConnectorMillis(Math.max(last.getConnectorMillis(), times.getConnectorMillis()))
                .setWebhookMillis(Math.max(last.getWebhookMillis(), times.getWebhookMillis()))
                .clearShared();
        if (times.getConsumerMillis() != KeyTimes.NONE)
            next.setConsumerMillis(Math.max(last.getConsumerMillis() + 1, times.getConsumerMillis()));
        return logs.append(name, head, List.of(Logs.event(next.build()).build()));
    }

    /**
     * Appends copies of outcomes without their content and keys. Returns false if the log has changed since it was read.
     *
     * @param areShared whether the commands had events
     */
    public CompletableFuture<Boolean> keep(List<OutcomeRecord> outcomes, boolean areShared, boolean areSendersDone) {
        var entry = last.toBuilder().setHasOutcomes(true).setShared(areShared).build();
        var copies = outcomes.stream()
                .map(outcome -> Logs.event(entry)
                        .setTimeMillis(outcome.getTimeMillis())
                        .setOutcome(copy(outcome).setSenderDone(areSendersDone))
                        .build())
                .toList();
        return logs.append(name, head, copies);
    }

    static OutcomeRecord.Builder copy(OutcomeRecord outcome) {
        var origin = Origin.of(outcome);
        return OutcomeRecords.erased(outcome).toBuilder()
                .setIdempotencyKey(digest(outcome.getIdempotencyKey()))
                .setKeyMillis(KeyTimes.of(outcome))
                .setKeyChosen(KeyTimes.hasChosenKey(outcome))
                .setOrigin(origin.hasFinalOutcomes() ? origin.name() : Origin.CLIENT.name());
    }

    private static String digest(String key) {
        var digest = OutcomeRecords.digest(StringValue.of(KeySpelling.unquoted(key)));
        return HexFormat.of().formatHex(digest.toByteArray());
    }
}
