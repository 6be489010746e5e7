package dev.parvi.core.process;

import dev.parvi.core.limits.HangingSteps;
import dev.parvi.core.limits.LimitRules;
import dev.parvi.entity.Rejection;
import dev.parvi.entity.Retry;
import dev.parvi.entity.StepFailed;
import dev.parvi.process.ProcessContext;
import dev.parvi.process.StepOutcome;
import dev.parvi.process.StepSpec;
import dev.parvi.process.StepSpec.Parts;
import dev.parvi.process.journal.Calls;
import dev.parvi.process.journal.EarlierUses;
import dev.parvi.process.journal.ProcessEngine;
import dev.parvi.process.journal.Races;
import dev.parvi.process.journal.Tasks;
import dev.parvi.protobuf.ProcessAttempt;
import dev.parvi.protobuf.ProcessCall;
import dev.parvi.protobuf.ProcessRecord;
import dev.parvi.protobuf.ProcessReport;
import dev.parvi.protobuf.ProcessTask;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Runs the steps of a process. A step with a short timeout and without a limit runs within the turn. If it fails, the process waits until the next
 * attempt is due. Any other step becomes a <i>task</i>, which the worker runs outside of turns. So does a step whose attempt times out.
 *
 * <p>An attempt is counted only when it has ended. If it were counted at its start, a crash during the last attempt would make the step fail, even if
 * the other system has done the work.
 */
final class ProcessSteps {
    /** The start of the name of the step that undoes another one. */
    static final String UNDO = "undo ";

    private static final int NAME_LENGTH_MAX = 200;

    /** The time for storing the outcome of an attempt. */
    private static final Duration STORED_WITHIN = Duration.ofSeconds(5);

    private final TurnRunner.Scope scope;
    private final TurnHost host;
    private final FunctionGuard guard;
    private final CallJournal journal;
    private final TaskWaits waits;
    private final ProcessEngine engine;
    private final Map<List<Object>, Integer> counts = new HashMap<>();
    private final Set<String> keys = new HashSet<>();
    private final Map<RuntimeException, Begun<?>> failures = new IdentityHashMap<>(2);
    private boolean isUndoing;

    private record Outcome<T>(
            String key,
            String undoKey,
            boolean isUnknown,
            boolean isRefused,
            @Nullable T value) implements StepOutcome<T> {
        @Override
        public Optional<T> result() {
            return Optional.ofNullable(value);
        }
    }

    ProcessSteps(TurnRunner.Scope scope) {
        this.scope = scope;
        this.host = scope.start().host();
        this.guard = scope.guard();
        this.journal = scope.journal();
        this.waits = new TaskWaits(scope);
        this.engine = ProcessEngine.of(scope.start().state());
    }

    <T> T run(Parts<T> step) {
        return run(step, callOf(step));
    }

    private <T> T run(Parts<T> step, ProcessCall.Builder asked) {
        var begun = begin(step, asked, needsTask(step) || hangsTooOften(asked));
        waits.all(List.of(begun.place));
        var result = begun.result(false);
        scope.run().settle(begun.place);
        return result;
    }

    /**
     * Returns whether a new attempt of this step must wait, because too many attempts have timed out and still occupy their threads. The step then
     * becomes a task, because a task waits without a thread.
     */
    private boolean hangsTooOften(ProcessCall.Builder asked) {
        return engine.hasJournal()
                && HangingSteps.OF_PROCESS.isFull(
                        new HangingSteps.Step(scope.start().process().type().name(), asked.getName()));
    }

    void undo(RuntimeException failure) {
        var failed = stepOf(failure, "undo");
        if (failed.step.undo() == null)
            throw guard.misuse(Calls.describe(waits.callAt(failed.place))
                    + " has no undo for process.undo; pass one as its last argument");
        failed.undo();
    }

    void keep(StepFailed failure) {
        scope.run().settle(stepOf(failure, "keep").place);
    }

    void keepIfOfStep(Rejection rejection) {
        var failed = failures.get(rejection);
        if (failed != null) scope.run().settle(failed.place);
    }

    private Begun<?> stepOf(RuntimeException failure, String method) {
        var failed = failures.get(failure);
        if (failed != null) return failed;
        throw guard.misuse("process." + method + " needs the exception that a step of this process has thrown");
    }

    <T> StartedTasks.Work<T> start(Parts<T> step) {
        return begin(step, callOf(step), true);
    }

    /** Repeats or adds the call of a step, and makes an attempt unless the step is a task. On return, the step has an outcome or a task. */
    private <T> Begun<T> begin(Parts<T> step, ProcessCall.Builder asked, boolean asTask) {
        var undo = step.undo();
        if (undo != null) journal.requireFunction();
        if (undo != null && engine.hasJournal()) Compensations.countUndo(asked);
        var call = journal.repeat(asked);
        var isRepeated = call != null && engine.hasJournal();
        if (call == null) call = add(step, asked, asTask);

        var begun = new Begun<>(step, call.getPlace());
        // If an undo does not complete, the original step is reported as unsettled. So the undo itself counts as
        // settled.
        if (isUndoing) scope.run().settle(begun.place);
        if (undo != null) scope.run().undoOnFailure(begun::undo);
        if (Captures.differ(call.getCaptured(), asked.getCaptured()))
            throw guard.misuse(
                    Calls.describe(call)
                            + " uses other values in a replay, such as a new UUID or time; take them from process.secret, process.random(), process.now() or a step");
        var runsAgain =
                scope.start().isForced() && !Tasks.isPendingStep(call) && !StepResults.isReadable(call, step.type());
        if (call.hasTask()) onTask(runsAgain ? journal.update(Calls.reopened(call)) : call, step);
        else if (call.getCancelled()) throw journal.endPart();
        else if (Calls.isOpen(call) || runsAgain) {
            if (!journal.mayResume() || journal.isCancelled() && call.getAttempts() > 0 && Calls.isOpen(call))
                throw journal.endPart();
            // The wait for a task is recorded at the end of the journal, but a replay expects that wait directly after
            // the step. So an open step can become a task only if no other call is recorded after it.
            if (asTask && call.getPlace() == journal.calls().all().size() - 1)
                journal.close(Calls.reopened(call).clearOptional().setTask(taskOf(step, true)));
            else attempt(Calls.reopened(call).setRepeated(isRepeated).build(), step);
        }
        return begun;
    }

    private ProcessCall add(Parts<?> step, ProcessCall.Builder asked, boolean asTask) {
        if (step.type() != void.class) guard.guarded(() -> StepResults.supported(step.type()));
        journal.begin(asked);
        requireDistinct(step, asked);
        // After continueWith, the key of a step depends on earlier runs. The events of those runs may be erased, and
        // the key could then not be derived again. So the call stores its key.
        if (scope.start().state().getRuns() > 0) asked.setStepKey(scope.keys().ofStep(asked.build()));
        return asTask ? journal.add(asked.setTask(taskOf(step, false))) : journal.open(asked);
    }

    private void requireDistinct(Parts<?> step, ProcessCall.Builder asked) {
        var state = scope.start().state();
        var first = asked.clone().setName(step.name()).build();
        var repeats = !asked.getName().equals(step.name()) || EarlierUses.of(state, first) > 0;
        if (repeats && Races.forbidRepetition(state, journal.calls().all(), first))
            throw guard.misuse("the step \"" + step.name() + "\" repeats "
                    + (step.input().isEmpty() ? "without an input" : "with the same input")
                    + " after waits for signals or tasks. A restore could change their order, and swap the keys of the passes;"
                    + " give each its own input, such as the number of the invoice, or let this pass run with --force");
    }

    private void onTask(ProcessCall call, Parts<?> step) {
        StepResults.rehearse(scope, call, step.type());
        if (!Tasks.isPendingStep(call)) return;
        if (call.getOptional()) journal.update(call.toBuilder().clearOptional());
        guard.guarded(() -> {
            if (host.process(scope.start().process().type().name()).isPresent())
                step.retry().limit().ifPresent(limit -> host.limits().define(limit, host.observer()::onAdvice));
            scope.effects().onTask(call.getPlace(), () -> new StepCode(scope, call, step));
            return call;
        });
    }

    private final class Begun<T> implements StartedTasks.Work<T> {
        private final Parts<T> step;
        private final int place;

        private boolean isUndone;

        Begun(Parts<T> step, int place) {
            this.step = step;
            this.place = place;
        }

        @Override
        public int place() {
            return place;
        }

        @Override
        public T result(boolean mayBeCancelled) {
            var call = waits.closed(place);
            var state = scope.start().state();
            if (isUndone) throw failure(call, "the step was cancelled and undone");
            if (call.hasValue()) return read(call, step.type());
            if (call.hasRejection())
                throw journal.blame(
                        call.getRejects()
                                ? thrown(Calls.rejection(call.getRejection()))
                                : failure(call, call.getRejection().getMessage()),
                        List.of(place));
            if (mayBeCancelled) throw failure(call, "the step was cancelled");
            throw state.getCancelRequested() || call.getCompensates()
                    ? journal.endPart()
                    : guard.differ("it needs the result of " + Calls.describe(call) + ", which it has cancelled");
        }

        private RuntimeException failure(ProcessCall call, String reason) {
            return thrown(new StepFailed(reason, scope.keys().ofStep(call), RunEffects.isRefused(call)));
        }

        private RuntimeException thrown(RuntimeException failure) {
            failures.put(failure, this);
            return failure;
        }

        @Override
        public void undo() {
            var done = waits.callAt(place);
            var code = step.undo();
            if (code == null || isUndone || !RunEffects.hasBegun(done)) return;
            isUndone = scope.run().undo(place, () -> {
                runUndo(step, done, code);
                return true;
            });
        }

        @Override
        public boolean mayStand() {
            return !isUndone && RunEffects.mayHaveEffect(waits.callAt(place));
        }
    }

    private ProcessCall.Builder callOf(Parts<?> step) {
        if (step.name().length() > NAME_LENGTH_MAX && step.input().isEmpty()
                || step.name().length() > 2 * NAME_LENGTH_MAX)
            throw guard.misuse(
                    "the name of a step is longer than " + NAME_LENGTH_MAX + " characters; pass the data as its input");
        var countsApart = journal.isCompensating() && !scope.keys().areEarlier();
        int number = counts.merge(List.of(step.name(), step.input(), countsApart), 1, Integer::sum);
        if (number == 2 && step.input().isEmpty())
            host.observer()
                    .onAdvice("the step \"" + step.name()
                            + "\" repeats without an input, so a replay in another order would confuse its passes; write process.step(\""
                            + step.name() + "\", input, ...)");
        var call = journal.call(ProcessCall.Kind.STEP, number == 1 ? step.name() : step.name() + " #" + number)
                .setDigest(step.input());
        call.setUndoes(call.getUndoesChild());
        if (call.getName().contains(" #") && !keys.add(countsApart + ProcessKeys.hex(step.input()) + call.getName()))
            throw guard.misuse(
                    "the process has " + Calls.describe(call.build()) + " twice; pass the number as its input");
        return host.isStrict() && engine.hasJournal() ? call.setCaptured(Captures.plainValuesOf(step.code())) : call;
    }

    /**
     * Runs the undo of a step as a step of its own. Its input is the key of the undone step, so the key of the undo does not depend on how far the
     * function has got.
     */
    private <T> void runUndo(Parts<T> step, ProcessCall done, ProcessContext.Undo<T> undo) {
        var key = scope.keys().ofStep(done);
        var result = done.hasValue() ? read(done, step.type()) : null;
        var retry = Retry.forever()
                .within(
                        step.retry().timeout().compareTo(Retry.forever().timeout()) > 0
                                ? step.retry().timeout()
                                : Retry.forever().timeout());
        var request = StepSpec.of(
                        UNDO + step.name(),
                        own -> undo.run(new Outcome<>(key, own, !done.hasValue(), RunEffects.isRefused(done), result)))
                .input(key)
                .retry(step.retry()
                        .limit()
                        .map(limit -> done.hasValue() ? limit : limit.urgent())
                        .map(retry::limitedBy)
                        .orElse(retry))
                .parts();
        isUndoing = true;
        try {
            run(request, callOf(request).setUndoes(journal.part() == 0));
        } finally {
            isUndoing = false;
        }
    }

    private <T> T read(ProcessCall call, Class<T> type) {
        return StepResults.read(scope, call, call.getValue(), type);
    }

    /**
     * Makes one attempt within the turn, and records the outcome. If the attempt times out, it may still run, and the step becomes a task. If it
     * fails and another attempt follows, the turn ends with a wait for that attempt.
     */
    private void attempt(ProcessCall open, Parts<?> step) {
        var timeout = Collections.min(List.of(step.retry().timeout(), Retry.TIMEOUT_MAX));
        journal.store(ProcessRecord.newBuilder()
                .setAttempt(ProcessAttempt.newBuilder()
                        .setNode(host.nodeId())
                        .setUntilMillis(host.tick().millis()
                                + timeout.plus(STORED_WITHIN).toMillis())));
        var code = new StepCode(scope, open, step);
        var returned = guard.guarded(() -> scope.effects().attempt(open, timeout, code, scope.done()));
        guard.requireRunning();
        var report = code.end(returned.orElseGet(() -> StepCode.timedOut(timeout)));
        var call = open.toBuilder().clearOutcome().clearOptional();
        if (engine.hasJournal()) call.setProgress(report.getProgress()).setFailure(report.getFailure());
        if (report.getKind() == ProcessReport.Kind.ENDED) call.setAttempts(open.getAttempts() + 1);
        // An operator can let a step run again although later calls are recorded. Those calls may have used the step's
        // time through process.now(), and must get the same time in a replay. So only the last call gets a new time.
        var isLast = open.getPlace() == journal.calls().all().size() - 1;
        if (isLast) call.setTimeMillis(scope.start().millis());
        if (report.hasOutcome()) {
            journal.close(call.mergeFrom(report.getOutcome()));
            journal.endIfFull();
            journal.store(ProcessRecord.newBuilder());
        } else if (returned.isEmpty() && engine.hasJournal() && isLast)
            journal.close(
                    call.setTask(taskOf(step, true).setDueMillis(host.tick().millis() + report.getPauseMillis())));
        else
            throw journal.await(Calls.lasting(code.retryAfter().orElseGet(code::pause))
                    .setCall(journal.update(call).toBuilder().clearFailure()));
    }

    /** Returns whether a step must run as a task, because it could keep its turn waiting for a limit or for a long attempt. */
    private boolean needsTask(Parts<?> step) {
        var needs = step.retry().limit().isPresent()
                || step.retry().timeout().compareTo(Retry.TIMEOUT_MAX) > 0
                || !host.lengthOf(step.name()).isZero();
        if (needs && engine.isEarlier())
            host.observer()
                    .onAdvice("the step \"" + step.name()
                            + "\" has no limit and at most 50 s in a turn that has begun without a journal");
        return needs && engine.hasJournal();
    }

    private ProcessTask.Builder taskOf(Parts<?> step, boolean mayHaveBegun) {
        return policyOf(step.retry())
                .setSinceMillis(host.tick().millis())
                .setBegun(mayHaveBegun ? 1 : 0)
                .setTrace(scope.start().event().event().getTrace());
    }

    static ProcessTask.Builder policyOf(Retry retry) {
        var task = ProcessTask.newBuilder().setTimeoutMillis(retry.timeout().toMillis());
        retry.limit().map(LimitRules::useOf).ifPresent(task::setLimit);
        return task;
    }
}
