package dev.parvi.core.outcomes;

import dev.parvi.core.logs.DataKind;
import dev.parvi.core.logs.LogAppend;
import dev.parvi.core.logs.Logs;
import dev.parvi.entity.EntityCommand;
import dev.parvi.entity.OutcomeRecords;
import dev.parvi.protobuf.EventRecord;
import dev.parvi.protobuf.OutcomeEntry;
import dev.parvi.protobuf.OutcomeRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The log that decides the outcomes of the commands that consumers send to one entity, as it was when it was read.
 *
 * @param last the entry at the head
 */
public record OutcomeLog(Logs logs, String name, long head, OutcomeEntry last) {
    /** Reads the end of the log of this entity. */
    public static CompletableFuture<OutcomeLog> read(Logs logs, String entity) {
        var name = DataKind.OUTCOMES.logOf(entity);
        var none = OutcomeEntry.getDefaultInstance();
        return logs.recover(name)
                .thenCompose(head -> head == 0
                        ? CompletableFuture.completedFuture(new OutcomeLog(logs, name, 0, none))
                        : logs.read(name, head, head, 1)
                                .thenApply(read -> new OutcomeLog(
                                        logs, name, head, read.get(0).payload(none))));
    }

    /**
     * Returns the outcome of an earlier attempt, if that outcome has no events or its events were purged.
     *
     * <p>The <i>origin</i> of a command is the event that caused it. A consumer may choose the same key for commands with different origins. A
     * rejection applies only to the command with the same origin. An acceptance applies to all commands with the key, so its outcome is stored here
     * without an origin.
     */
    CompletableFuture<Optional<OutcomeRecord>> find(EntityCommand command) {
        if (!last.getHasOutcomes()) return CompletableFuture.completedFuture(Optional.empty());
        return logs.find(name, command.idempotencyKey(), head).thenApply(found -> {
            var outcomes =
                    found.stream().map(entry -> entry.event().getOutcome()).toList();
            return outcomes.stream()
                    .filter(outcome ->
                            outcome.getOrigin().equals(command.origin().name()))
                    .findFirst()
                    .or(() -> outcomes.stream()
                            .filter(outcome -> !outcome.hasOrigin()
                                    || outcome.getRequestDigest().isEmpty()
                                            && OutcomeRecords.prevents(outcome, command))
                            .findFirst());
        });
    }

    /** Returns this log, or an empty result if it has changed since it was read. */
    CompletableFuture<Optional<OutcomeLog>> ifUnchanged() {
        return logs.head(name).thenApply(stored -> stored == head ? Optional.of(this) : Optional.empty());
    }

    /** Appends outcomes without events. Returns the log with them, or an empty result if it has changed since it was read. */
    public CompletableFuture<Optional<OutcomeLog>> append(long revision, List<OutcomeRecord> outcomes) {
        return next(revision, outcomes, List.of()).store(List.of());
    }

    /** An append to the log, and the log after it. */
    record Next(LogAppend append, OutcomeLog log) {

        /** Stores the append with its companions. Returns an empty result if this log or the log of a companion has changed since it was read. */
        CompletableFuture<Optional<OutcomeLog>> store(List<LogAppend> companions) {
            return log.logs
                    .append(append, companions)
                    .thenApply(isStored -> isStored ? Optional.of(log) : Optional.empty());
        }
    }

    /**
     * Builds an append with one entry for each outcome without events, followed by an entry for the intent. If there are neither outcomes nor an
     * intent, the append has one empty entry, which only fences other owners.
     *
     * @param revision the revision of the entity on which the commands were decided
     * @param intent the events that are appended to the entity next, if any
     */
    Next next(long revision, List<OutcomeRecord> outcomes, List<EventRecord> intent) {
        var entry = OutcomeEntry.newBuilder()
                .setRevision(revision)
                .setHasOutcomes(last.getHasOutcomes() || !outcomes.isEmpty())
                .build();
        var events = new ArrayList<EventRecord>();
        for (var outcome : outcomes)
            events.add(Logs.event(entry)
                    .setTimeMillis(outcome.getTimeMillis())
                    .setOutcome(outcome)
                    .build());
        if (!intent.isEmpty() || outcomes.isEmpty())
            events.add(
                    Logs.event(entry.toBuilder().addAllEvents(intent).build()).build());
        return new Next(new LogAppend(name, head, events), new OutcomeLog(logs, name, head + events.size(), entry));
    }

    /** Returns an entry of an outcome log without its intent, so that the entry can be copied to another store. */
    public static EventRecord withoutIntent(Logs.Entry stored) {
        var entry = stored.payload(OutcomeEntry.getDefaultInstance());
        return stored.event().toBuilder()
                .setPayload(entry.toBuilder().clearEvents().build().toByteString())
                .build();
    }
}
