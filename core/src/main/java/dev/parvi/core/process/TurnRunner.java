package dev.parvi.core.process;

import com.google.protobuf.Message;
import dev.parvi.core.delivery.Activity;
import dev.parvi.core.delivery.FanOut;
import dev.parvi.core.logs.Logs;
import dev.parvi.core.positions.Positions;
import dev.parvi.core.positions.Withheld;
import dev.parvi.entity.EntityCommand;
import dev.parvi.entity.Rejection;
import dev.parvi.entity.StepFailed;
import dev.parvi.entity.loading.ContextLoader;
import dev.parvi.entity.util.EntityName;
import dev.parvi.entity.util.Failures;
import dev.parvi.entity.util.MemoryErrors;
import dev.parvi.process.DurableProcess;
import dev.parvi.process.journal.Calls;
import dev.parvi.process.journal.EarlierUses;
import dev.parvi.process.journal.ProcessEngine;
import dev.parvi.process.journal.ProcessEvents;
import dev.parvi.process.journal.ProcessWaits;
import dev.parvi.protobuf.HoldReason;
import dev.parvi.protobuf.ProcessCall;
import dev.parvi.protobuf.ProcessEnded;
import dev.parvi.protobuf.ProcessFailure;
import dev.parvi.protobuf.ProcessFanOut;
import dev.parvi.protobuf.ProcessHold;
import dev.parvi.protobuf.ProcessInfo.Status;
import dev.parvi.protobuf.ProcessIntervention;
import dev.parvi.protobuf.ProcessRecord;
import dev.parvi.protobuf.ProcessState;
import dev.parvi.protobuf.ProcessWrite;
import dev.parvi.protobuf.threads.ThreadRole;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Runs the function of a process and then its compensations, until the process waits, ends or is held. */
public final class TurnRunner {
    private static final Rejection CANCELLED =
            Rejection.of(Rejection.Code.FAILED_PRECONDITION, "the process was cancelled");

    private final Start start;
    private final ProcessState state;
    private final TurnEffects effects;
    private final FunctionGuard guard;
    private final CallJournal journal;
    private final Scope scope;
    private final FunctionContext context;
    private final CompletableFuture<Void> done = new CompletableFuture<>();
    private final ProcessEnded.Builder end = ProcessEnded.newBuilder();

    /**
     * What a turn starts from.
     *
     * @param event the event that has begun the turn
     * @param state the state after it, or after a later record of the turn
     * @param isForced whether an operator has accepted that the code differs
     */
    public record Start(
            TurnHost host, DurableProcess<?, ?> process, Logs.Entry event, ProcessState state, boolean isForced) {
        String entity() {
            return event.log();
        }

        long millis() {
            return event.event().getTimeMillis();
        }

        boolean wasForced() {
            return isForced || state.getWasForced();
        }

        /** Returns whether an operator has forced or abandoned anything in this run. */
        boolean isOverridden() {
            return wasForced()
                    || state.getInterventionsList().stream()
                            .anyMatch(each -> each.getKind() == ProcessIntervention.Kind.ABANDONED);
        }

        /** Returns a command for the entity of the process. */
        EntityCommand own(String method, Message request) {
            return Calls.own(process.type(), EntityName.parse(entity()).id(), method, request);
        }
    }

    private interface Part {
        void run() throws Exception;
    }

    private TurnRunner(Start start, TurnEffects effects) {
        this.start = start;
        this.state = start.state();
        this.effects = effects;
        this.guard = new FunctionGuard(start.host());
        this.journal = new CallJournal(start, guard, effects);
        var keys = new ProcessKeys(start.entity(), state);
        this.scope = new Scope(start, guard, journal, effects, keys, new RunEffects(start, keys, guard, journal), done);
        this.context = new FunctionContext(scope);
    }

    /** Runs a turn on a thread of the host. Completes when it is stored or another runner has it. Fails if the process is held. */
    public static CompletableFuture<Void> run(Start start, Activity activity) {
        return run(start, activity, new JournalEffects(start, activity, false));
    }

    /**
     * Replays a process without effects, cancels its current wait, and runs each compensation up to its first effect. Fails with the exception that
     * would hold the process.
     */
    public static CompletableFuture<Void> rehearse(
            TurnHost host, DurableProcess<?, ?> process, Logs.Entry last, ProcessState state) {
        return rehearse(host, process, last, state, true);
    }

    /** Like {@link #rehearse}, but runs no compensation, and so no code that the process has not reached. */
    public static CompletableFuture<Void> replay(
            TurnHost host, DurableProcess<?, ?> process, Logs.Entry last, ProcessState state) {
        return rehearse(host, process, last, state, false);
    }

    private static CompletableFuture<Void> rehearse(
            TurnHost host, DurableProcess<?, ?> process, Logs.Entry last, ProcessState state, boolean compensates) {
        var waits = new ProcessWaits(state, Instant.ofEpochMilli(host.tick().millis()));
        var cancelled = state.hasWait()
                ? ProcessEvents.apply(state, waits.cancelled(state.getWait().getCall()))
                : state;
        var start = new Start(host, process, last, cancelled, false);
        var untraced = Activity.within("");
        return run(start, untraced, new JournalEffects(start, untraced, true) {
            @Override
            public boolean endsWithPart() {
                return !compensates;
            }
        });
    }

    static CompletableFuture<Void> run(Start start, Activity activity, TurnEffects effects) {
        var turn = new TurnRunner(start, effects);
        start.host().run(() -> activity.run(() -> turn.runFrom(turn::function)));
        return turn.done;
    }

    static CompletableFuture<Void> runHere(Start start, TurnEffects effects) {
        var turn = new TurnRunner(start, effects);
        turn.runFrom(turn::function);
        return turn.done;
    }

    private void runFrom(@Nullable Part first) {
        try (var ignored = ContextLoader.of(start.process().getClass());
                var marked = ThreadRole.PROCESS.enter()) {
            for (var part = first; part != null; ) {
                guard.begin(endless -> runFrom(after(endless)));
                var thrown = failureOf(part);
                if (!guard.end()) return;
                part = after(thrown);
            }
        }
    }

    private static @Nullable Throwable failureOf(Part part) {
        try {
            part.run();
            return null;
        } catch (Throwable thrown) {
            MemoryErrors.note(thrown);
            return Failures.cause(thrown);
        }
    }

    private void function() throws Exception {
        var stored = ProcessCall.newBuilder()
                .setName("Run")
                .setValue(state.getRequest())
                .setShape(EarlierUses.requestShape(state));
        var request = journal.read(Calls.run(start.process().type()).request(), stored.build());
        var result = DurableProcess.runFunction(start.process(), request, context);
        guard.requireRunning();
        guard.enter();
        Objects.requireNonNull(result, "the function of the process has returned null");
        context.finishTasks();
        if (journal.mustNotComplete()) throw journal.endPart();
        journal.requireMet("");
        if (result.getSerializedSize() > CallJournal.VALUE_BYTES_MAX)
            throw guard.hold(
                    new Withheld(
                            HoldReason.LIMIT_REACHED,
                            "the result of the process has more than 448 KiB; store the data in entities, and return their ids"));
        end.setStatus(Status.COMPLETED).setResult(Calls.answered(ProcessCall.newBuilder(), result));
    }

    /** What the calls of one turn share. */
    record Scope(
            Start start,
            FunctionGuard guard,
            CallJournal journal,
            TurnEffects effects,
            ProcessKeys keys,
            RunEffects run,
            CompletableFuture<Void> done) {}

    /** Handles the end of the function or of a compensation. Returns the compensation that runs next, or null if the turn is over. */
    private @Nullable Part after(@Nullable Throwable thrown) {
        try {
            var next = nextOrHold(thrown);
            if (next == null) done.complete(null);
            return next;
        } catch (RuntimeException | Error failure) {
            var cause = failure instanceof Stop ? failure.getCause() : failure;
            if (cause == null) done.complete(null);
            else done.completeExceptionally(cause);
            return null;
        }
    }

    private @Nullable Part nextOrHold(@Nullable Throwable thrown) {
        var stop = guard.takeStop();
        try {
            if (stop != null && stop.kind == Stop.Kind.LOST) throw stop;
            if (stop == null || stop.kind != Stop.Kind.TURN)
                return next(stop == null ? thrown : stop.getCause(), stop == null);
            if (journal.endsRun()) scope.run().markUnsettled();
            journal.writePause();
            return null;
        } catch (Stop stopped) {
            var cause = stopped.getCause();
            if (stopped.kind != Stop.Kind.HELD || cause == null) throw stopped;
            hold(cause);
            return null;
        }
    }

    /** @param isOwn whether the code has returned or thrown by itself, and was not stopped by Parvi */
    private @Nullable Part next(@Nullable Throwable failure, boolean isOwn) {
        journal.endUnordered();
        if (effects.endsWithPart()) {
            if (failure != null) throw guard.hold(failure);
            return null;
        }
        if (journal.isAbandoned()) journal.excusePart();
        if (journal.part() > 0) {
            if (failure != null && !journal.isAbandoned()) throw guard.hold(isOwn ? ofCompensation(failure) : failure);
        } else if (failure != null || !isOwn) endFunction(failure, isOwn);
        if (end.getStatus() != Status.COMPLETED) {
            // A compensation must not run while the task that it takes back is still running. So the tasks that the
            // function and the compensations so far have started are stopped first. After an operator's intervention,
            // the journal may also have tasks of a compensation that the code lacks. So after the last compensation,
            // all tasks are stopped.
            var isLast = !journal.compensations().hasNext()
                    && (start.isForced() || journal.calls().firstUnmet() == null);
            var stop = new TaskWaits(scope).stopping(call -> isLast || call.getPart() <= journal.part());
            if (stop.isPresent() && !effects.isRehearsal()) {
                journal.write(ProcessWrite.newBuilder().setWait(stop.get()));
                return null;
            }
            var compensation = journal.nextPart();
            if (compensation != null)
                return () -> {
                    compensation.run();
                    guard.requireRunning();
                    context.finishTasks();
                    scope.run().settlePart();
                };
            if (!journal.isAbandoned()) journal.requireMet("");
        }
        scope.run().markUnsettled();
        journal.write(
                ProcessWrite.newBuilder().setEnd(end.addAllDiscarded(scope.run().discarded())));
        return null;
    }

    private void endFunction(@Nullable Throwable failure, boolean isOwn) {
        var rejection = isOwn ? rejectionOf(failure) : null;
        var isBug = failure != null && rejection == null;
        if (failure != null && isBug && !journal.isAbandoned() && !isCancelledAt(failure)) throw guard.hold(failure);
        if (guard.hasLateCall() && !state.hasFailure())
            start.host()
                    .observer()
                    .onAdvice(
                            "a call that follows a cancellation is not made, even in a finally block; register it with onFailure");
        // A cancelled child ends with a rejection, which the function may have rethrown. The status of the cancelled
        // parent is then still CANCELLED.
        var recorded = journal.fail(ProcessFailure.newBuilder()
                .setStatus(rejection == null || journal.isCancelled() ? Status.CANCELLED : Status.REJECTED)
                .setRejection(Calls.rejected(ProcessCall.newBuilder(), rejection == null ? CANCELLED : rejection)
                        .getRejection())
                .setTimeMillis(
                        isBug || journal.isAbandoned() || mayBeCancelledWithinTurn()
                                ? start.host().tick().millis()
                                : start.millis()));
        if (failure != null) journal.compensations().onStop(isBug && recorded.getStatus() == Status.CANCELLED);
        scope.run().recordStop();
        end.setStatus(recorded.getStatus()).setResult(ProcessCall.newBuilder().setRejection(recorded.getRejection()));
    }

    /**
     * Returns whether the cancellation may have come after the start of the turn. The failure then gets the current time, because the compensations
     * must not see a time from before their cancellation.
     */
    private boolean mayBeCancelledWithinTurn() {
        return journal.isCancelled()
                && !StoredCalls.eventIn(start.event()).getContinued().getCall().getCancelled();
    }

    /**
     * Returns the rejection that callers get for a failure, or null for a bug. The reason of a failed step may be private, so it is left out.
     *
     * <p>The function may rethrow a rejection with a code that only Parvi uses, such as {@code DELETED}. That code describes the entity that the
     * function has called, but callers would think that it describes the process. So it becomes {@code FAILED_PRECONDITION}.
     */
    private @Nullable Rejection rejectionOf(@Nullable Throwable failure) {
        if (failure instanceof StepFailed)
            return Rejection.of(
                    Rejection.Code.FAILED_PRECONDITION, describe(failedCalls(failure), "a step") + " has failed");
        if (!(failure instanceof Rejection rejection)) return null;
        return rejection.code().isForAuthors()
                ? rejection
                : Rejection.of(Rejection.Code.FAILED_PRECONDITION, rejection.message());
    }

    /**
     * Returns whether a cancellation ends the function at a failure that would otherwise hold it. Returns false if ending the function there could
     * leave an effect without its compensation.
     */
    private boolean isCancelledAt(Throwable failure) {
        var missing = journal.calls().firstUnmet();
        if (Withheld.reasonOf(failure) == HoldReason.CODE_DIFFERS
                || scope.run().failedUndo().isPresent()
                || !journal.openEffects().isEmpty()
                || missing != null && !missing.getCompensates() && !start.isForced()) return false;
        return state.hasFailure() || state.getCancelRequested() || effects.isCancelRequested();
    }

    private Throwable ofCompensation(Throwable failure) {
        var rejection = rejectionOf(failure);
        if (rejection == null) return failure;
        var what = failure instanceof StepFailed
                ? rejection.message() + ": " + failure.getMessage()
                : describe(failedCalls(failure), "it") + " was rejected: " + rejection.message();
        if (failedCalls(failure).isEmpty())
            what += "; a retry repeats no child and no visit of forEach, whose rejections are in the log";
        return journal.blame(
                new Withheld(HoldReason.COMPENSATION_FAILED, "a compensation has failed, because " + what),
                journal.sourcesOf(failure));
    }

    /**
     * Holds the process: stores the outcomes so far together with the reason for the hold, and throws. A turn without a journal cannot store a
     * hold, so it either only throws or ends normally.
     */
    private void hold(Throwable cause) {
        if (effects.handsOver(cause)) {
            journal.write(ProcessWrite.newBuilder().setNextTurn(true));
            return;
        }
        if (effects.beginAbandonment(cause)) {
            var write = ProcessWrite.newBuilder().setNextTurn(true);
            write.getRecordBuilder()
                    .getInterventionBuilder()
                    .setKind(ProcessIntervention.Kind.ABANDONED)
                    .setPart(journal.part())
                    .setSubject(subjectOf(cause))
                    .setPlace(journal.calls().all().size())
                    .setTimeMillis(start.host().tick().millis());
            journal.write(write);
            return;
        }
        var reason = Withheld.reasonOf(cause);
        var hold = ProcessHold.newBuilder()
                .setReason(reason)
                .setPart(journal.part())
                .setSubject(subjectOf(cause))
                .setLacksCalls(journal.lacksCalls());
        Withheld.fullMailboxOf(cause).ifPresent(hold::setFullMailbox);
        if (ProcessEngine.of(state).hasJournal()) {
            journal.calls().dropUnstored(journal.part());
            journal.visits().dropUnstored(journal.part());
            scope.run()
                    .failedUndo()
                    .ifPresent(place ->
                            hold.setUndoOf(place).setSubject(scope.run().describeUndo(place)));
            if (journal.part() > 0 || hold.hasUndoOf())
                hold.addAllFailed(
                        failedCalls(cause).stream().map(ProcessCall::getPlace).toList());
            // Each retry would repeat the effect whose result cannot be stored, or lose another thread to the endless
            // function. So only an operator or a cancellation starts the next attempt.
            if (reason == HoldReason.UNSTORABLE_RESULT || reason == HoldReason.ENDLESS_FUNCTION)
                hold.setFinalMessage(Positions.failureOf(cause));
            journal.write(ProcessWrite.newBuilder()
                    .setRecord(ProcessRecord.newBuilder().setHold(hold)));
        }
        throw new Stop(Stop.Kind.HELD, cause);
    }

    /** Describes what an operator would leave out by abandoning the held part. */
    private String subjectOf(Throwable cause) {
        var open = journal.openEffects();
        var call = describe(open.isEmpty() ? failedCalls(cause) : open, "");
        var missing = journal.missingCompensations();
        var unmet = journal.lacksCalls() ? journal.calls().firstUnmet() : null;
        var fanOut = open.isEmpty()
                ? ProcessFanOut.getDefaultInstance()
                : open.get(0).getFanOut();
        return (journal.part() == 0 ? "the function" : "compensation " + journal.part())
                + (call.isEmpty() ? "" : " at " + call)
                + (open.isEmpty() ? "" : ", whose outcome is unknown")
                + (fanOut.getTotal() == 0
                        ? ""
                        : " for up to " + FanOut.GROUP + " entities after the first " + fanOut.getVisited())
                + (missing > 0 ? ", and " + missing + " of its compensations, which the code has not registered" : "")
                + (unmet == null
                        ? ""
                        : "; the calls from " + Calls.describe(unmet) + " on are undone only if a line below says so");
    }

    private List<ProcessCall> failedCalls(Throwable failure) {
        var all = journal.calls().all();
        return journal.sourcesOf(failure).stream()
                .filter(place -> place < all.size())
                .map(all::get)
                .filter(call -> call.getCompensates() == (journal.part() > 0))
                .toList();
    }

    private static String describe(List<ProcessCall> calls, String none) {
        return calls.isEmpty()
                ? none
                : Calls.describe(calls.get(0)) + (calls.size() > 1 ? " and " + (calls.size() - 1) + " more" : "");
    }
}
