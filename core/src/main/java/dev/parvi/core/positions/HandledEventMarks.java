package dev.parvi.core.positions;

import dev.parvi.core.logs.DataKind;
import dev.parvi.core.logs.LastEntry;
import dev.parvi.core.logs.Logs;
import dev.parvi.core.outcomes.RemovalLog;
import dev.parvi.entity.CommandOutcome;
import dev.parvi.entity.EntityCommand;
import dev.parvi.entity.KeyTimes;
import dev.parvi.entity.Origin;
import dev.parvi.entity.Rejection;
import dev.parvi.entity.util.Futures;
import dev.parvi.protobuf.HandledMark;
import dev.parvi.protobuf.OutcomeRecord;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Decides whether a consumer's command was executed, if its key has expired. Before the outcome of a consumer's command is removed, its event must be
 * handled, and a mark says so. A later delivery of a marked event sends nothing. Without a mark, the consumer is only late: no outcome of its
 * command was removed, so it may send it with a later time.
 */
public final class HandledEventMarks {
    private static final int KEPT_MAX = 4;

    private HandledEventMarks() {}

    /** @param later the command with a time that the receiver accepts, unless it removes more outcomes */
    public record Verdict(boolean wasHandled, EntityCommand later) {}

    public static boolean isExpired(CommandOutcome outcome) {
        return outcome instanceof Rejection rejection && rejection.code() == Rejection.Code.KEY_EXPIRED;
    }

    /** A removal writes the mark before it advances the time, so they are read in the other order. */
    public static CompletableFuture<Verdict> judge(Logs logs, EntityCommand command) {
        var event = command.origin().event().orElseThrow();
        return RemovalLog.read(logs, command.entity())
                .thenCompose(removals -> read(logs, event)
                        .thenApply(mark -> new Verdict(
                                covers(
                                        mark.message(),
                                        event.revision(),
                                        command.notBefore().toEpochMilli()),
                                command.withKeyTime(Instant.ofEpochMilli(removals.horizonOf(command.origin()) + 1)))));
    }

    /** Returns whether outcomes of commands that have followed from this event may be removed. */
    public static CompletableFuture<Boolean> isMarked(Logs logs, Origin.Event event) {
        return read(logs, event).thenApply(mark -> covers(mark.message(), event.revision(), 0));
    }

    /** Returns whether a consumer is done. */
    public interface Senders {
        /** Fails with {@link Withheld} unless the event and all before it are handled, and the entity has no timers for times up to this one. */
        CompletableFuture<Void> requireFinished(Origin.Event event, long timeMillis);
    }

    /** Marks the events from which the commands with these outcomes have followed. Fails with {@link Withheld} if one is not handled. */
    public static CompletableFuture<Void> mark(Logs logs, Senders progress, List<OutcomeRecord> outcomes) {
        var wanted = new LinkedHashMap<Origin.Event, HandledMark>();
        for (var outcome : outcomes)
            Origin.of(outcome)
                    .event()
                    .ifPresent(event -> wanted.merge(
                            new Origin.Event(event.consumer(), 0, event.entity()),
                            HandledMark.newBuilder()
                                    .setRevision(event.revision())
                                    .setTimeMillis(KeyTimes.of(outcome))
                                    .build(),
                            HandledEventMarks::both));
        return Futures.inTurn(
                wanted.entrySet(),
                each -> Futures.repeat(() -> markOrRepeat(logs, progress, each.getKey(), each.getValue())));
    }

    /** The revision and the time of a mark must be true together, so the whole new mark is checked. Returns true after a conflict. */
    private static CompletableFuture<Boolean> markOrRepeat(
            Logs logs, Senders progress, Origin.Event source, HandledMark wanted) {
        return read(logs, source).thenCompose(last -> {
            var next = both(last.message(), wanted);
            if (next.equals(last.message())) return CompletableFuture.completedFuture(false);
            return progress.requireFinished(
                            new Origin.Event(source.consumer(), next.getRevision(), source.entity()),
                            next.getTimeMillis())
                    .thenCompose(finished -> last.replace(next, KEPT_MAX))
                    .thenApply(isStored -> !isStored);
        });
    }

    private static HandledMark both(HandledMark one, HandledMark other) {
        return HandledMark.newBuilder()
                .setRevision(Math.max(one.getRevision(), other.getRevision()))
                .setTimeMillis(Math.max(one.getTimeMillis(), other.getTimeMillis()))
                .build();
    }

    private static boolean covers(HandledMark mark, long revision, long scheduledMillis) {
        return revision <= mark.getRevision() && scheduledMillis <= mark.getTimeMillis();
    }

    private static CompletableFuture<LastEntry<HandledMark>> read(Logs logs, Origin.Event event) {
        return LastEntry.read(
                logs, DataKind.HANDLED_MARKS.logOf(event.consumer(), event.entity()), HandledMark.getDefaultInstance());
    }
}
