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
final class Turn {
    /** The function has these limits, and its compensations have them again. */
    private static final int CALLS_MAX = 10_000;

    private static final int BYTES_MAX = 1 << 20;

    /** A turn ends after this much, because its calls are the request of one command. */
    private static final int ADDED_BYTES_USUAL = 64 << 10;

    private static final int ADDED_BYTES_MAX = 512 << 10;

    private final ProcessHost host;
    private final Journal journal;
    private final boolean isCancelled;

    /** Whether the process still waits, so that the turn only shows whether the code arrives there. */
    private final boolean onlyReplays;

    private boolean compensates;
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

    Turn(ProcessState state, ProcessHost host) {
        this.host = host;
        this.journal = new Journal(state);
        this.isCancelled = state.getCancelRequested();
        this.onlyReplays = state.hasWait();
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

    Instant now() {
        return now;
    }

    /** Returns the outcome from an earlier turn, or null. */
    @Nullable
    ProcessCall repeat(ProcessCall.Builder asked) {
        requireRunning();
        var call = journal.repeat(asked.setCompensates(compensates).build());
        if (call != null && !Journal.isUnfinished(call)) pass(call);
        if (onlyReplays && !isReplaying()) throw end();
        return call;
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

    /** Throws unless a call that no earlier turn has made may take effect. Nothing interrupts the wait for a process that was started. */
    void begin(ProcessCall.Builder call) {
        if (call.getKind() != ProcessCall.Kind.PROCESS) {
            if (isCancelled && !compensates) throw stop(true, null);
            if (calls >= CALLS_MAX || bytes >= BYTES_MAX)
                throw Rejection.of(
                        Rejection.Code.RESOURCE_EXHAUSTED,
                        "a process may have 10,000 calls with 1 MiB of replies; use forEach, or start further processes");
        }
        requireRepeated(Calls.describe(call.build()), false);
        host.onProgress();
    }

    /** @param isEndOfFunction whether the calls of compensations may still follow */
    private void requireRepeated(String what, boolean isEndOfFunction) {
        var missing = journal.firstUnrepeated();
        if (missing == null || host.isForced() || isEndOfFunction && missing.getCompensates()) return;
        var detail = Calls.describe(missing).equals(what)
                ? " with another request"
                : " instead of " + Calls.describe(missing);
        throw fail(host.differs("the process has " + what + detail));
    }

    /** Records a call that has taken effect. */
    ProcessCall add(ProcessCall.Builder ended) {
        var call = ended.setTimeMillis(host.time().toEpochMilli()).build();
        journal.add(call);
        if (!Journal.isUnfinished(call)) pass(call);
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
        begin(call);
        throw await(wait.setCall(call));
    }

    /** Ends the turn until the wait is over. */
    Stop await(ProcessWait.Builder wait) {
        journal.turn().setWait(wait);
        return end();
    }

    /** Lets the compensations make their calls, after the function has ended in this way. */
    void beginCompensations(String end) {
        stop = null;
        requireRepeated(end, true);
        compensates = true;
        calls = 0;
        bytes = 0;
    }

    /** Returns the request that stores a turn which was stopped. */
    ProcessTurn toPause() {
        if (journal.addedBytes() > ADDED_BYTES_MAX)
            throw new IllegalStateException(
                    "a call of the process, or a group of all(...), has more than 448 KiB of replies");
        journal.dropUnrepeated();
        return journal.turn().build();
    }

    /** Returns the request that stores the last turn. */
    ProcessTurn toEnd(ProcessEnded.Builder end) {
        requireRepeated("its end", false);
        var turn = journal.turn();
        turn.getCallsList().forEach(call -> end.addCalls(Journal.withoutData(call)));
        return turn.clearCalls().setEnd(end).build();
    }
}
