package dev.parvi.core.workers;

import dev.parvi.core.delivery.Delivery;
import dev.parvi.core.delivery.NextAttempt;
import dev.parvi.core.limits.StepTicket;
import dev.parvi.core.logs.Logs;
import dev.parvi.core.outcomes.RetryPolicy;
import dev.parvi.core.positions.Positions;
import dev.parvi.core.positions.Withheld;
import dev.parvi.core.process.StoredCalls;
import dev.parvi.core.time.Moment;
import dev.parvi.entity.Retry;
import dev.parvi.process.journal.ProcessEvents;
import dev.parvi.protobuf.HeldEntity;
import dev.parvi.protobuf.HoldReason;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The undelivered events of one entity, and the state of their delivery. A lane does one thing at a time. */
final class Lane {
    /** The number of attempts after which an event waits for an operator. With the longest pause, these attempts take a day. */
    private static final int ATTEMPTS_MAX = 300;

    /**
     * If an event waits for a full mailbox or a quarantine, its attempts are counted only up to this number. They therefore never run out, and the
     * pause between them stays at about a minute.
     */
    private static final int WAITING_ATTEMPTS_MAX = 7;

    private static final Duration PAUSE_MIN = Duration.ofSeconds(1);
    private static final Duration PAUSE_MAX = Retry.PAUSE_MAX;

    private static final long UNKNOWN = Long.MAX_VALUE;

    private final String entity;

    /** The next events, as far as they are in memory. */
    private final ArrayDeque<Logs.Entry> events = new ArrayDeque<>(1);

    private State state = new Ready();
    private long next;

    /**
     * The last revision that the feed has contained or a hint has named, or {@link #UNKNOWN}. The lane leaves later events to the feed. If it read
     * them from the history, the feed would deliver them again after a restart.
     */
    private long last;

    private int attempts;
    private String failure = "";
    private HoldReason reason = HoldReason.HOLD_REASON_UNSPECIFIED;
    private boolean isHastened;
    private boolean isForced;
    private boolean asksAgain;
    private @Nullable StepTicket ticket;
    private long waitingSince;

    /** What a lane waits for. */
    sealed interface State {}

    /** The lane can start as soon as the worker has room for another delivery. */
    record Ready() implements State {}

    /** The lane waits for events from the history of the entity. */
    record Reading(long to, CompletableFuture<List<Logs.Entry>> events) implements State {}

    /** The lane waits for the consumer. */
    record Delivering(Delivery delivery) implements State {}

    /** The lane waits for the permit of a step, for the end of a step's pause, or for room in a mailbox. */
    record Waiting() implements State {}

    /** The lane waits for the next attempt at this time, or for an operator if the time is 0. */
    record Failed(long retryMillis) implements State {}

    Lane(String entity, long next) {
        this.entity = entity;
        this.next = next;
        this.last = next;
    }

    Lane(HeldEntity stored) {
        this(stored.getEntity(), stored.getRevision());
        last = stored.getLastRevision() == 0 ? UNKNOWN : stored.getLastRevision();
        attempts = stored.getAttempts();
        failure = stored.getFailure();
        reason = Withheld.reasonOf(stored);
        isForced = stored.getForced();
        asksAgain = stored.getAsksAgain();
        if (stored.getRetryMillis() != Positions.AT_ONCE) state = new Failed(stored.getRetryMillis());
    }

    HeldEntity toStored() {
        return HeldEntity.newBuilder()
                .setEntity(entity)
                .setRevision(next)
                .setLastRevision(last == UNKNOWN ? 0 : last)
                .setAttempts(attempts)
                .setFailure(failure)
                .setReason(reason)
                .setForced(isForced)
                .setAsksAgain(asksAgain)
                .setRetryMillis(state instanceof Failed failed ? failed.retryMillis : Positions.AT_ONCE)
                .build();
    }

    String entity() {
        return entity;
    }

    State state() {
        return state;
    }

    void enter(State other) {
        state = other;
        if (other instanceof Ready) isHastened = false;
    }

    /**
     * Returns the time at which the event first waited for a limit. The event is queued with this time, so it keeps its place in the queue after a
     * pause.
     */
    long waitingSince(long nowMillis) {
        if (waitingSince == 0) waitingSince = nowMillis;
        return waitingSince;
    }

    void await(@Nullable StepTicket queued) {
        ticket = queued;
        state = new Waiting();
        events.clear();
    }

    /** Returns the ticket of the step that has waited, or null. The caller must close it. */
    @Nullable
    StepTicket takeTicket() {
        var taken = ticket;
        ticket = null;
        return taken;
    }

    /** Returns whether the next event may remain undelivered for long. */
    boolean isDelayed() {
        return attempts > 0 || state instanceof Waiting;
    }

    /** Lets the next attempt follow a failure without a pause. */
    void hasten() {
        isHastened = true;
    }

    /**
     * Returns whether it is time for the next attempt. An attempt that is further away than the longest pause was planned with a wrong clock, and is
     * due now.
     */
    boolean isDue(Moment now) {

        if (isHastened && state instanceof Failed) return true;
        if (!(state instanceof Failed failed) || failed.retryMillis == 0) return false;
        return failed.retryMillis <= now.millis() || failed.retryMillis > now.millis() + PAUSE_MAX.toMillis();
    }

    /** Returns the revision of the first undelivered event. */
    long next() {
        return next;
    }

    /** Returns the last revision to read from the history. */
    long last() {
        return last;
    }

    int attempts() {
        return attempts;
    }

    boolean isForced() {
        return isForced;
    }

    boolean asksAgain() {
        return asksAgain;
    }

    boolean isEmpty() {
        return next > last();
    }

    /** Returns the next event, or null if it must be read from the history. */
    Logs.@Nullable Entry first() {
        return events.peekFirst();
    }

    /** Returns the next events, as far as they are in memory. */
    Collection<Logs.Entry> events() {
        return events;
    }

    /** Records that the feed contains this revision. */
    void extendTo(long revision) {
        last = last == UNKNOWN ? revision : Math.max(last, revision);
    }

    /** Keeps an event of the feed in memory, if it directly follows the events that are already in memory. */
    void offer(Logs.Entry event) {
        extendTo(event.revision());
        if (attempts == 0 && !(state instanceof Reading) && event.revision() == next + events.size())
            events.addLast(event);
    }

    /** Drops the events from memory. The lane reads them again from the history of the entity when it needs them. */
    void forget() {
        events.clear();
    }

    /** Takes the first events of the history up to a revision. Events that the history lacks were purged by force, and are skipped. */
    void onRead(long to, List<Logs.Entry> history) {
        events.clear();
        events.addAll(history);
        if (!history.isEmpty() && history.get(0).revision() > next)
            moveTo(history.get(0).revision());
        else if (history.isEmpty() && to != UNKNOWN) moveTo(Math.max(next, to + 1));
        else if (history.isEmpty() && last == UNKNOWN) last = next - 1;
    }

    void onHandled() {
        events.pollFirst();
        moveTo(next + 1);
    }

    private void moveTo(long revision) {
        next = revision;
        waitingSince = 0;
        attempts = 0;
        failure = "";
        reason = HoldReason.HOLD_REASON_UNSPECIFIED;
        isForced = false;
        asksAgain = false;
    }

    void onFailed(Throwable cause, Moment now) {
        var event = first();
        // By forcing a turn of a process, an operator accepts how the current release differs from the journal. A retry
        // may run a later release with other differences, so a turn is no longer forced after it has failed.
        if (event != null && ProcessEvents.beginsTurn(StoredCalls.eventIn(event))) isForced = false;
        events.clear();
        attempts++;
        if (Withheld.endsByItself(cause)) attempts = Math.min(attempts, WAITING_ATTEMPTS_MAX);
        waitingSince = 0;
        failure = Positions.failureOf(cause);
        reason = Withheld.reasonOf(cause);
        var pause =
                cause instanceof NextAttempt step ? step.pause() : RetryPolicy.pause(attempts, PAUSE_MIN, PAUSE_MAX);
        var isRetried = attempts < ATTEMPTS_MAX || cause instanceof NextAttempt || reason == HoldReason.LACKING_EVENTS;
        state = new Failed(isRetried && reason != HoldReason.UNSTORABLE_RESULT ? now.millis() + pause.toMillis() : 0);
    }
}
