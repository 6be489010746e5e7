package dev.parvi.testkit.drill;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.parvi.core.timers.Schedule.Change;
import dev.parvi.entity.util.EntityName;
import dev.parvi.protobuf.CommandEnvelope;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Checks that each scheduled command takes effect in time, unless a later event of the same entity has replaced or cancelled it. */
final class ScheduledEffects {
    private final KnownRevisions known;
    private final Duration notice;
    private final ClockFaults clockFaults;
    private final Map<String, Map<String, Scheduled>> pending = new HashMap<>();
    private final List<Scheduled> all = new ArrayList<>();
    private int effective;
    private int ended;

    /**
     * @param notice the time that a cancellation needs to be effective
     */
    ScheduledEffects(KnownRevisions known, Duration notice, ClockFaults clockFaults) {
        this.clockFaults = clockFaults;
        this.known = known;
        this.notice = notice;
    }

    /** Applies the changes of one event. */
    void change(String consumer, List<Change> changes) {
        for (var change : changes) {
            var own = pending.computeIfAbsent(consumer + "/" + change.entity(), first -> new HashMap<>());
            if (change.name().equals(Change.ALL)) {
                own.values().forEach(scheduled -> scheduled.endedBy = change.revision());
                own.clear();
                continue;
            }
            var earlier = own.remove(change.name());
            if (earlier != null) earlier.endedBy = change.revision();
            if (change.isCancellation()) continue;
            var next = new Scheduled(change);
            own.put(change.name(), next);
            all.add(next);
        }
    }

    /** Ignores what an entity has scheduled until now, because it is not known whether it was cancelled. */
    void forget(String consumer, String entity) {
        var own = pending.remove(consumer + "/" + entity);
        if (own != null) all.removeAll(own.values());
    }

    /**
     * @param effects finds the stored effect of a command by its key
     * @param isAccepted whether an entity type accepts each scheduled command. Otherwise, a missing effect may have been rejected
     */
    void check(
            Function<String, Effects.@Nullable Stored> effects,
            Predicate<String> isAccepted,
            Consumer<String> onViolation) {
        var now = Instant.now();
        for (var scheduled : all) {
            var effect = effects.apply(scheduled.command.getIdempotencyKey());
            if (effect != null) check(scheduled, effect, onViolation);
            else if (scheduled.endedBy > 0) ended++;
            else if (scheduled.time().isBefore(now) && isAccepted.test(scheduled.command.getEntityType()))
                onViolation.accept(scheduled + " has no effect");
        }
    }

    private void check(Scheduled scheduled, Effects.Stored effect, Consumer<String> onViolation) {
        effective++;
        var stored = known.timeOf(effect.entity(), effect.revision());
        var since = known.notBefore(scheduled.change.entity(), scheduled.change.revision());
        var hadRightClocks = !clockFaults.overlap(since, scheduled.time());
        if (effect.time().isBefore(scheduled.time()) || hadRightClocks && stored.isBefore(scheduled.time()))
            onViolation.accept(scheduled + " has taken effect too early, at revision " + effect.revision());
        if (scheduled.endedBy == 0 || !hadRightClocks) return;
        var ended = known.timeOf(scheduled.change.entity(), scheduled.endedBy);
        if (ended.isBefore(scheduled.time().minus(notice)))
            onViolation.accept(scheduled + " has taken effect at revision " + effect.revision()
                    + ", although a client knew at " + ended + " that revision " + scheduled.endedBy + " of "
                    + scheduled.change.entity() + " had replaced or cancelled it");
    }

    @Override
    public String toString() {
        return String.format(
                Locale.ROOT,
                "of %,d scheduled commands, %,d took effect, and %,d were replaced or cancelled",
                all.size(),
                effective,
                ended);
    }

    /** One scheduled command. */
    private static final class Scheduled {
        private final Change change;
        private final CommandEnvelope command;
        /** The revision of the event that has replaced or cancelled it, or 0. */
        private long endedBy;

        Scheduled(Change change) {
            this.change = change;
            try {
                this.command = CommandEnvelope.parseFrom(change.command());
            } catch (InvalidProtocolBufferException impossible) {
                throw new IllegalStateException(impossible);
            }
        }

        Instant time() {
            return Instant.ofEpochMilli(command.getNotBeforeMillis());
        }

        @Override
        public String toString() {
            return "the " + command.getMethod() + " of "
                    + new EntityName(command.getEntityType(), command.getEntityId()) + " that revision "
                    + change.revision() + " of " + change.entity() + " scheduled for " + time();
        }
    }
}
