package dev.parvi.testkit;

import com.google.protobuf.Message;
import dev.parvi.core.logs.Logs;
import dev.parvi.entity.CommandPipeline;
import dev.parvi.entity.EntityCommand;
import dev.parvi.entity.EntityType;
import dev.parvi.entity.KeySpelling;
import dev.parvi.entity.KeyTimes;
import dev.parvi.entity.Origin;
import dev.parvi.entity.OutcomeRecords;
import dev.parvi.entity.OwnEvents;
import dev.parvi.entity.Rejection;
import dev.parvi.protobuf.EventRecord;
import dev.parvi.protobuf.Expiry;
import dev.parvi.protobuf.IdleEntity;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** What retention has done to the history of an entity by a time, if consumers and backups do not delay it. */
record AgedHistory(EntityType<?, ?> type, List<EventRecord> events) {
    /** One of Parvi's own events, and when an idle entity stores it. */
    record Due(Message event, Instant time) {
        EntityCommand command(EntityType<?, ?> type, String id) {
            return OwnEvents.command(type, id, event, EntityCommand.ANY_REVISION, Instant.MAX);
        }
    }

    /** @param mayExpire false while the entity has scheduled commands */
    Optional<Due> next(boolean mayExpire) {
        if (events.isEmpty()) return Optional.empty();
        var last = events.get(events.size() - 1);
        if (CommandPipeline.isTombstone(last) || OwnEvents.isExpiry(last)) return Optional.empty();
        var since = Instant.ofEpochMilli(activeAt(last));
        var keep = type.retention().keep();
        var expireAfter = type.retention().expireAfter();
        var due = new ArrayList<Due>();
        if (expireAfter != null && mayExpire) due.add(new Due(Expiry.getDefaultInstance(), since.plus(expireAfter)));
        if (keep != null && !OwnEvents.isOwn(last))
            due.add(new Due(
                    IdleEntity.newBuilder().setSinceMillis(since.toEpochMilli()).build(), since.plus(keep)));
        return due.stream().min(Comparator.comparing(Due::time));
    }

    /** Returns the events that are still stored. */
    List<EventRecord> stored(Instant now) {
        var first = 0;
        for (var n = 0; n < events.size(); n++) {
            var event = events.get(n);
            var isOld = event.hasCheckpoint()
                    && isOlder(activeAt(event), type.retention().keep(), now);
            if (isOld || CommandPipeline.isTombstone(event) || OwnEvents.forgets(event, n + 1)) first = n;
        }
        return events.subList(first, events.size());
    }

    /** Returns the rejection of a client's command whose outcome may have been removed. */
    Optional<Rejection> ofExpiredKey(EntityCommand command, Instant now) {
        if (!type.retention().isDeclared()
                || command.idempotencyKey().isEmpty()
                || command.origin().hasFinalOutcomes()) return Optional.empty();
        var stored = stored(now);
        if (stored.stream().anyMatch(event -> CommandPipeline.isTombstone(event) || has(event, command)))
            return Optional.empty();
        // The keys of generated clients have the time of the system clock, not that of the test.
        var millis = command.keyIsFresh() ? KeyTimes.NONE : KeyTimes.inKey(command.idempotencyKey());
        var hasExpired = events.subList(0, events.size() - stored.size()).stream()
                .anyMatch(event -> has(event, command)
                        || isOlder(event.getTimeMillis(), type.retention().window(), now)
                                && millis != KeyTimes.NONE
                                && millis <= event.getOutcome().getKeyMillis()
                                && !isGenerated(event));
        return hasExpired
                ? Optional.of(Rejection.of(Rejection.Code.KEY_EXPIRED, OutcomeRecords.EXPIRED))
                : Optional.empty();
    }

    private static boolean isGenerated(EventRecord event) {
        var outcome = event.getOutcome();
        return !Origin.CLIENT.finds(outcome)
                || outcome.getIdempotencyKey().startsWith(EntityCommand.GENERATED_KEY_PREFIX);
    }

    private static boolean has(EventRecord event, EntityCommand command) {
        return command.origin().finds(event.getOutcome())
                && KeySpelling.isSame(event.getOutcome().getIdempotencyKey(), command.idempotencyKey());
    }

    private static long activeAt(EventRecord event) {
        var idle = IdleEntity.getDefaultInstance();
        var entry = new Logs.Entry("", 0, event);
        return entry.has(idle) ? entry.payload(idle).getSinceMillis() : event.getTimeMillis();
    }

    private static boolean isOlder(long millis, @Nullable Duration age, Instant now) {
        return age != null && millis + age.toMillis() <= now.toEpochMilli();
    }
}
