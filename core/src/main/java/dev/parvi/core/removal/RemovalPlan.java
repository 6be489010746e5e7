package dev.parvi.core.removal;

import dev.parvi.core.delivery.ActionLog;
import dev.parvi.core.logs.DataKind;
import dev.parvi.core.logs.Logs;
import dev.parvi.core.logs.RemovalReason;
import dev.parvi.core.outcomes.RemovedKeys;
import dev.parvi.core.positions.DeliveryStore;
import dev.parvi.entity.KeyTimes;
import dev.parvi.protobuf.EventRecord;
import dev.parvi.protobuf.IdleEntity;
import dev.parvi.protobuf.OutcomeEntry;
import dev.parvi.protobuf.PlannedSteps;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * How much of one log a removal takes. It is a pure function of the reason, the {@linkplain DataKind.Rule rule} for the log's kind, its entries, and
 * the progress of consumers and copies. It takes the entries page by page, because a log may not fit into memory.
 *
 * @param last the last entry that goes, or 0
 * @param obstacle who still needs data that should go, or an empty string
 */
record RemovalPlan(Removal removal, DeliveryStore.Extent log, DataKind kind, long last, Stage stage, String obstacle) {
    /** A key that delays a removal by more than this is reported. */
    private static final Duration KEY_AHEAD_USUAL = Duration.ofMinutes(15);

    private static final OutcomeEntry DECISION = OutcomeEntry.getDefaultInstance();

    enum Stage {
        /** All entries so far go. */
        LEADING,
        /** An entry stays, but later ones may still go. */
        SEARCHING,
        /** Entries that go follow some that stay. A log loses only its start, so those that stay are appended again. */
        REWRITING,
        /** Later entries do not matter. */
        DECIDED
    }

    /** Returns the plan before the first page. */
    static RemovalPlan of(Removal removal, DeliveryStore.Extent log) {
        return new RemovalPlan(removal, log, DataKind.of(log.log()), 0, Stage.LEADING, "");
    }

    DataKind.Rule rule() {
        return kind.on(removal.reason());
    }

    /** Returns whether {@link #with} asks for the receivers of the entity. */
    boolean needsReceivers(List<Logs.Entry> page) {
        return kind == DataKind.EVENTS && !removal.isForced() && isDue(page.get(0));
    }

    /** Returns the others for whom it asks. */
    List<Dependents.Reader> readers(List<Logs.Entry> page) {
        if (removal.isForced()) return List.of();
        if (kind == DataKind.STEPS)
            // By age, steps follow their events, which have waited for the consumer.
            return removal.reason() != RemovalReason.AGE && page.stream().anyMatch(this::isDue)
                    ? List.of(writer())
                    : List.of();
        return page.stream()
                .takeWhile(this::isDue)
                .flatMap(entry -> Dependents.causeOf(entry).stream())
                .map(Dependents::readerOf)
                .toList();
    }

    private Dependents.Reader writer() {
        return new Dependents.Reader(kind.consumerIn(log.log()), removal.entity());
    }

    /** Returns the plan after the next entries. */
    RemovalPlan with(List<Logs.Entry> page, Dependents others, long nowMillis) {
        var plan = this;
        for (var entry : page) if (plan.stage != Stage.DECIDED) plan = plan.with(entry, others, nowMillis);
        return plan;
    }

    private RemovalPlan with(Logs.Entry entry, Dependents others, long nowMillis) {
        if (!isDue(entry)) return stays(entry);
        // A purge waits for copies as a whole, after the consumers.
        var copy = removal.reason().isPurge()
                ? Optional.<String>empty()
                : others.copies().without(ageFrom(entry));
        if (copy.isPresent())
            return endedBy(
                    removal.reason() == RemovalReason.AGE ? others.copies().ifLate(copy.get(), nowMillis) : copy.get());
        return switch (rule()) {
            case BEFORE_STATE -> withEvent(entry, others);
            case DECISIONS, OLD_ENTRIES, OF_CLIENTS -> unless(others.senderOf(entry), upTo(entry.revision()));
            case OF_EVENTS, REPLIES ->
                unless(
                        others.obstacle(writer(), ActionLog.placeOf(entry)),
                        stage == Stage.LEADING && rule() == DataKind.Rule.OF_EVENTS
                                ? upTo(entry.revision())
                                : at(log.head(), Stage.REWRITING));
            case KEPT, WITH_EVENTS, BY_THE_EVENT, NEVER_SENT -> endedBy("");
        };
    }

    /** The event that remains stands for the earlier ones from then on, so consumers must have handled it too. */
    private RemovalPlan withEvent(Logs.Entry event, Dependents others) {
        var receiver = others.receiverOf(removal.entity(), Math.max(event.revision(), removal.place()));
        if (!receiver.isEmpty()) return endedBy(receiver);
        if (removal.reason().isPurge() && event.revision() >= removal.place())
            return at(removal.place() - 1, Stage.DECIDED);
        var next = !removal.reason().isPurge() && event.event().hasCheckpoint() ? upTo(event.revision() - 1) : this;
        return next.unless(others.senderOf(event), next);
    }

    /** Returns whether the entry should go, or for an event, whether those before it may. */
    boolean isDue(Logs.Entry entry) {
        return switch (rule()) {
            case BEFORE_STATE -> isOld(entry);
            case DECISIONS -> isEarlierDecision(entry);
            case OLD_ENTRIES ->
                isOld(entry) && (entry.revision() < log.head() || entry.event().hasOutcome());
            // Other senders would take the rejection by the deleted entity for the outcome of their command.
            case OF_CLIENTS ->
                removal.isDeleted() && RemovedKeys.isOfClient(entry.event().getOutcome());
            case OF_EVENTS -> ActionLog.placeOf(entry) < removal.place();
            case REPLIES ->
                entry.has(PlannedSteps.getDefaultInstance())
                        && entry.payload(PlannedSteps.getDefaultInstance()).getResultsList().stream()
                                .anyMatch(removal::takes);
            case KEPT, WITH_EVENTS, BY_THE_EVENT, NEVER_SENT -> false;
        };
    }

    private boolean isEarlierDecision(Logs.Entry entry) {
        var decision = entry.has(DECISION) ? entry.payload(DECISION) : DECISION;
        var isEarlier = decision.getRevision() < removal.place();
        if (removal.reason().isPurge()) return isEarlier || removal.isDeleted();
        var event = entry.event();
        // An outcome without an origin is what remains of a deleted entity, for ever.
        if (!isOld(entry) || event.hasOutcome() && !event.getOutcome().hasOrigin()) return false;
        // The last entry gets an empty successor. An intent must remain the last one until events follow it.
        return entry.revision() < log.head() || event.hasOutcome() || decision.getEventsCount() > 0 && isEarlier;
    }

    private boolean isOld(Logs.Entry entry) {
        return removal.reason().isPurge() || ageFrom(entry) <= removal.oldMillis();
    }

    /** Returns the time from which an entry ages. A key remains until its own time is old, or newer keys would be refused. */
    static long ageFrom(Logs.Entry entry) {
        var event = entry.event();
        if (entry.has(IdleEntity.getDefaultInstance()))
            return entry.payload(IdleEntity.getDefaultInstance()).getSinceMillis();
        var intent = entry.has(DECISION) ? entry.payload(DECISION).getEventsList() : List.<EventRecord>of();
        if (!intent.isEmpty()) return intent.get(0).getTimeMillis();
        // The outcome in an entry of steps only has the revision of their event.
        var hasKey = event.hasOutcome() && DataKind.of(entry.log()) != DataKind.STEPS;
        return Math.max(event.getTimeMillis(), hasKey ? KeyTimes.of(event.getOutcome()) : 0);
    }

    private RemovalPlan stays(Logs.Entry entry) {
        if (removal.reason() == RemovalReason.AGE) {
            var isKeyAhead = !isOld(entry)
                    && entry.event().hasOutcome()
                    && entry.event().getTimeMillis() <= removal.oldMillis() - KEY_AHEAD_USUAL.toMillis();
            return endedBy(isKeyAhead ? "a key whose time was in the future; correct the clock of its sender" : "");
        }
        if (stage != Stage.LEADING) return this;
        // A purge also completes what an interrupted one has only marked as removed. After a reset, steps are in any
        // order.
        return at(
                removal.reason().isPurge() ? entry.revision() - 1 : 0,
                kind == DataKind.STEPS ? Stage.SEARCHING : Stage.DECIDED);
    }

    /** Returns the plan after the last page. */
    RemovalPlan completed() {
        if (!removal.reason().isPurge() || stage != Stage.LEADING) return this;
        return upTo(kind == DataKind.EVENTS ? removal.place() - 1 : log.head());
    }

    private RemovalPlan unless(String needed, RemovalPlan next) {
        return needed.isEmpty() ? next : endedBy(needed);
    }

    private RemovalPlan upTo(long revision) {
        return at(revision, stage);
    }

    private RemovalPlan at(long revision, Stage next) {
        return new RemovalPlan(removal, log, kind, revision, next, "");
    }

    /** A log is rewritten as a whole or not at all. */
    private RemovalPlan endedBy(String needed) {
        return new RemovalPlan(removal, log, kind, stage == Stage.REWRITING ? 0 : last, Stage.DECIDED, needed);
    }
}
