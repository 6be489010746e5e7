package dev.parvi.process;

import dev.parvi.entity.Rejection;
import dev.parvi.protobuf.ProcessCall;
import dev.parvi.protobuf.ProcessEnded;
import dev.parvi.protobuf.ProcessState;
import dev.parvi.protobuf.ProcessTurn;
import dev.parvi.protobuf.ProcessWait;
import java.time.Instant;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Decides for each call of a turn whether it is replayed, takes effect, or stops the function. A stop is an {@link Error}, and is thrown again at each
 * later call, so code that catches it can do nothing. Only {@link #fail} and {@link #requireRunning} are thread-safe.
 */
final class CurrentTurn {

    private static final int CALLS_MAX = 10_000;

    private static final int BYTES_MAX = 1 << 20;

    /** Compensations have larger limits, because they must be able to undo all that the function has done. */
    private static final int FOR_COMPENSATIONS = 3;

    /** A turn ends after this much, because its calls are the request of one command. */
    private static final int ADDED_BYTES_USUAL = 64 << 10;

    private static final int ADDED_BYTES_MAX = 512 << 10;

    private final ProcessHost host;
    private final CallJournal journal;
    private final boolean isCancelled;

    /** Whether the process still waits, so that the turn only shows whether the code arrives there. */
    private final boolean onlyReplays;

    private final boolean wasForced;
    private boolean compensates;
    private boolean isDifferent;
    private int calls;
    private int bytes;
    private Instant now;
    private volatile @Nullable Stop stop;

    /** Unwinds the function. It has a cause if the delivery must fail. */
    static final class Stop extends Error {
        final boolean isCancellation;

        private Stop(boolean isCancellation, @Nullable Throwable cause) {
            super("Parvi stops the function of a process with this error; do not catch it", cause, false, false);
            this.isCancellation = isCancellation;
        }
    }

    CurrentTurn(ProcessState state, ProcessHost host) {
        this.host = host;
        this.journal = new CallJournal(state);
        this.isCancelled = state.getCancelRequested();
        this.onlyReplays = state.hasWait();
        this.wasForced = state.getWasForced() || host.isForced();
        this.now = Calls.instant(state.getStartedAt());
    }

    @Nullable
    Stop stopped() {
        return stop;
    }

    void requireRunning() {
        var stopped = stop;
        if (stopped != null) throw stopped;
    }

    private synchronized Stop stop(boolean isCancellation, @Nullable Throwable cause) {
        var first = stop;
        if (first == null) first = new Stop(isCancellation, cause);
        stop = first;
        return first;
    }

    /** Fails the delivery, whatever the function catches. */
    Stop fail(Throwable cause) {
        return stop(false, cause);
    }

    /** Does something through the delivery. Its failure must not reach the function, which would take another path than in the next one. */
    <T> T guarded(Supplier<T> work) {
        try {
            return work.get();
        } catch (RuntimeException failure) {
            throw fail(failure);
        }
    }

    boolean wasForced() {
        return wasForced;
    }

    Instant now() {
        return now;
    }

    /** Returns the outcome from an earlier turn, or null. */
    @Nullable
    ProcessCall repeat(ProcessCall.Builder asked) {
        requireRunning();
        var call = journal.repeat(own(asked).build());
        if (call != null && !CallJournal.isUnfinished(call)) pass(call);
        if (onlyReplays && !isReplaying()) throw end();
        return call;
    }

    /** Marks a call of a compensation, so that a replay does not take it for one of the function. */
    ProcessCall.Builder own(ProcessCall.Builder call) {
        return call.setCompensates(compensates);
    }

    private void pass(ProcessCall call) {
        if (call.getKind() == ProcessCall.Kind.MARKER) return;
        var time = Instant.ofEpochMilli(call.getTimeMillis());
        if (time.isAfter(now)) now = time;
        calls++;
        bytes += call.getSerializedSize();
    }

    boolean isReplaying() {
        return journal.firstUnrepeated() != null;
    }

    /**
     * Throws unless a call that no earlier turn has made may take effect. Nothing interrupts the wait for a process that was started. Changed code
     * first gets to the calls that earlier code has made, unless it would have to wait for that, so that it registers their compensations.
     */
    void begin(ProcessCall.Builder call, boolean followsWait) {
        if (call.getKind() != ProcessCall.Kind.PROCESS) {
            if (isCancelled && !compensates && (followsWait || !journal.hasOutstanding())) throw stop(true, null);
            var factor = compensates ? FOR_COMPENSATIONS : 1;
            if (calls >= factor * CALLS_MAX || bytes >= factor * BYTES_MAX)
                throw Rejection.of(
                        Rejection.Code.RESOURCE_EXHAUSTED,
                        "a process may have 10,000 calls, and 1 MiB with their replies; use forEach, or start further processes");
        }
        requireRepeated(followsWait ? "" : Calls.describe(call.build()), false);
        host.onProgress();
    }

    /**
     * @param what the call that the function makes; empty at a wait and at the end
     * @param isEndOfFunction whether the calls of compensations may still follow
     */
    private void requireRepeated(String what, boolean isEndOfFunction) {
        var missing = journal.firstUnrepeated();
        if (missing == null || host.isForced() || isEndOfFunction && missing.getCompensates()) return;
        throw differ(
                Calls.describe(missing).equals(what)
                        ? "the process has " + what + " with another request"
                        : !what.isEmpty()
                                ? "the process has " + what + " instead of " + Calls.describe(missing)
                                : "the process leaves out " + Calls.describe(missing));
    }

    Stop differ(String how) {
        isDifferent = true;
        return fail(host.differs(how));
    }

    /** Returns whether the function has stopped because of a bug, which a cancellation ends. */
    boolean hasFailed(Stop stopped) {
        return stopped.getCause() != null && !isDifferent;
    }

    void dropLastRepeated() {
        journal.dropLastRepeated();
    }

    /** Records a call that has taken effect. */
    ProcessCall add(ProcessCall.Builder ended) {
        var call = ended.setTimeMillis(host.time().toEpochMilli()).build();
        journal.add(call);
        if (!CallJournal.isUnfinished(call)) pass(call);
        return call;
    }

    /** Ends a long turn. A repeated delivery ends at the same call. */
    void endIfFull() {
        if (journal.turn().getCallsCount() >= host.callsPerTurn() || journal.addedBytes() >= ADDED_BYTES_USUAL)
            throw end();
    }

    /** Ends the turn. The next one follows at once. */
    Stop end() {
        return stop(false, null);
    }

    /** Returns the outcome of a wait that is over. Otherwise it ends the turn, and the entity records the call when it resumes the process. */
    ProcessCall repeatOrAwait(ProcessCall.Builder call, ProcessWait.Builder wait) {
        var over = repeat(call);
        if (over != null) return over;
        begin(call, true);
        throw await(wait.setCall(call));
    }

    /** Ends the turn until the wait is over. */
    Stop await(ProcessWait.Builder wait) {
        journal.turn().setWait(wait);
        return end();
    }

    /** Lets the compensations make their calls, after the function has ended. */
    void beginCompensations() {
        stop = null;
        requireRepeated("", true);
        compensates = true;
        calls = 0;
        bytes = 0;
    }

    /** Returns the request that stores a turn which was stopped. */
    ProcessTurn toPause() {
        if (journal.addedBytes() > ADDED_BYTES_MAX)
            throw new IllegalStateException(
                    "a call of the process, or a group of all(...), has more than 448 KiB of replies");
        journal.excuseUnrepeated();
        return journal.turn().setForced(host.isForced()).build();
    }

    /** Returns the request that stores the last turn. */
    ProcessTurn toEnd(ProcessEnded.Builder end) {
        requireRepeated("", false);
        if (end.getResult().getSerializedSize() > ADDED_BYTES_MAX - ADDED_BYTES_USUAL)
            throw new IllegalStateException("the result of the process has more than 448 KiB");
        var turn = journal.turn();
        turn.getCallsList().forEach(call -> end.addCalls(CallJournal.withoutData(call)));
        return turn.clearCalls().setEnd(end).build();
    }
}
