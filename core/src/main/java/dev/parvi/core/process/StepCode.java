package dev.parvi.core.process;

import com.google.protobuf.ByteString;
import dev.parvi.core.delivery.Activity;
import dev.parvi.core.delivery.WorkerHost.AttemptEnd;
import dev.parvi.core.limits.HangingSteps;
import dev.parvi.core.outcomes.RetryPolicy;
import dev.parvi.entity.Rejection;
import dev.parvi.entity.RetryAfter;
import dev.parvi.entity.StepFailed;
import dev.parvi.entity.loading.ContextLoader;
import dev.parvi.entity.results.ResultValues;
import dev.parvi.entity.util.Failures;
import dev.parvi.entity.util.MemoryErrors;
import dev.parvi.process.StepSpec;
import dev.parvi.process.journal.Calls;
import dev.parvi.process.journal.ProcessEngine;
import dev.parvi.protobuf.ProcessCall;
import dev.parvi.protobuf.ProcessReport;
import dev.parvi.protobuf.threads.ThreadRole;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** One attempt of the code of a step, in a turn or as a task. Turns what the code does into a report. Thread-safe. */
final class StepCode {
    private static final int REASON_LENGTH_MAX = 500;

    /**
     * {@link StepThread} cannot see every reaction to an interrupt: the code may only read the flag, or the interrupt may close its channel. If code
     * returns within this time after its interrupt, it has probably stopped early, so its return value does not count as a result.
     */
    private static final Duration REACTS_WITHIN = Duration.ofMillis(250);

    private final TurnRunner.Scope scope;
    private final TurnHost host;
    private final ProcessCall call;
    private final StepSpec.Parts<?> step;
    private final StepProgress progress;
    private final ProcessEngine engine;
    private final HangingSteps.Attempt attempt;
    private volatile @Nullable Throwable thrown;
    private volatile long reactsUntil = Long.MIN_VALUE;

    StepCode(TurnRunner.Scope scope, ProcessCall call, StepSpec.Parts<?> step) {
        this.scope = scope;
        this.host = scope.start().host();
        this.call = call;
        this.step = step;
        this.progress = new StepProgress(scope.start(), call);
        this.engine = ProcessEngine.of(scope.start().state());
        this.attempt = HangingSteps.OF_PROCESS.attemptOf(
                new HangingSteps.Step(scope.start().process().type().name(), call.getName()));
    }

    StepSpec.Parts<?> step() {
        return step;
    }

    StepProgress progress() {
        return progress;
    }

    /**
     * Runs the code on this thread, and returns its outcome. Throws for an error, an interruption, or a result that cannot be stored, because these
     * do not count as an attempt.
     */
    ProcessCall run() throws InterruptedException {
        attempt.onBegun();
        try {
            return outcome();
        } finally {
            attempt.onReturned();
        }
    }

    private ProcessCall outcome() throws InterruptedException {
        Object returned;
        try (var ignored = ContextLoader.of(scope.start().process().getClass());
                var marked = ThreadRole.OTHER.enter()) {
            returned = scope.guard()
                    .inStep(progress, () -> step.code().run(scope.keys().ofStep(call)));
        } catch (InterruptedException stopped) {
            throw stopped;
        } catch (Exception failure) {
            MemoryErrors.note(failure);
            var cause = Failures.cause(failure);
            thrown = cause;
            // A rejection normally means that the other system has refused the step, which then had no effect. But this
            // rejection may come from a query that the step has sent, so the step may have had an effect. Nothing
            // suggests that another attempt would succeed, so the failure is final.
            if (cause instanceof Rejection ofQuery && progress.hasRejectedQuery())
                return failed("a query was rejected with " + ofQuery.code(), true).toBuilder()
                        .setRepeated(true)
                        .build();
            if (engine.hasJournal()
                    && cause instanceof Rejection rejection
                    && rejection.code().isForAuthors())
                return Calls.rejected(ProcessCall.newBuilder(), rejection)
                        .setRejects(true)
                        .build();
            // The step has read data that can be erased, and the other system may quote that data in its error. The
            // journal would keep the text even after the data is erased, so the text is not stored.
            if (progress.hasReadErasable())
                return failed(
                        cause.getClass().getName()
                                + ", whose text is only in the log, because the step has read erasable data",
                        cause instanceof StepFailed);
            return cause instanceof StepFailed
                    ? failed(String.valueOf(cause.getMessage()), true)
                    : failed(cause.toString(), false);
        }
        if (StepThread.hasCaughtInterrupt() || host.tick().uptime() < reactsUntil) throw new InterruptedException();
        var outcome = ProcessCall.newBuilder();
        if (engine.isEarlier())
            return outcome.setValue(ResultValues.encodeResult(step.type() == void.class ? true : returned))
                    .build();
        return outcome.setValue(
                        step.type() == void.class || step.type() == Void.class
                                ? ByteString.EMPTY
                                : StepResults.encode(call, returned, step.type()))
                .build();
    }

    void interrupt(Runnable ofThread) {
        attempt.onGivenUp();
        reactsUntil = host.tick().after(REACTS_WITHIN);
        ofThread.run();
    }

    static ProcessCall timedOut(Duration timeout) {
        return failed("java.util.concurrent.TimeoutException: no result within " + timeout.toMillis() + " ms", false);
    }

    /**
     * Returns the outcome of a failed attempt. Its rejection has a code only if {@code isFinal}, which forbids further attempts. Encoding in UTF-8
     * can change the reason, for example if the cut splits a surrogate pair. The reason is therefore encoded at once, so that this turn gets the same
     * text as a replay.
     */
    private static ProcessCall failed(String reason, boolean isFinal) {
        var call = ProcessCall.newBuilder();
        call.getRejectionBuilder()
                .setCode(isFinal ? Rejection.Code.FAILED_PRECONDITION.name() : "")
                .setMessageBytes(
                        ByteString.copyFromUtf8(reason.substring(0, Math.min(reason.length(), REASON_LENGTH_MAX))));
        return call.build();
    }

    /**
     * Returns the pause that the code has asked for with {@link RetryAfter}. A turn without a journal does not record that pause, so a repetition of
     * the turn would differ. Such a turn therefore ignores it.
     */
    Optional<Duration> retryAfter() {
        return engine.hasJournal() && thrown instanceof RetryAfter later
                ? Optional.of(host.withJitter(later.pause()))
                : Optional.empty();
    }

    /** Decides whether another attempt follows, and when. Logs a failure. */
    ProcessReport.Builder end(ProcessCall outcome) {
        var report = TaskCommands.reportOn(scope.start().state(), call)
                .setKind(ProcessReport.Kind.ENDED)
                .setProgress(progress.end());
        if (!outcome.hasRejection() || outcome.getRejects()) {
            observe(AttemptEnd.ANSWERED);
            return report.setOutcome(outcome);
        }
        var asked = retryAfter();
        if (asked.isPresent()) {
            observe(AttemptEnd.POSTPONED);
            return report.setKind(ProcessReport.Kind.INTERRUPTED)
                    .setPauseMillis(asked.get().toMillis());
        }
        var number = call.getAttempts() + 1;
        var isLast = number >= step.retry().attempts()
                || !outcome.getRejection().getCode().isEmpty();
        host.observer()
                .onAttemptFailed(
                        this + " has failed, and " + (isLast ? "was the last" : "another follows") + ": "
                                + outcome.getRejection().getMessage(),
                        number == 1 || isLast ? thrown : null,
                        isLast);
        observe(isLast ? AttemptEnd.GIVEN_UP : AttemptEnd.FAILED);
        report.setFailure(withRootCause(outcome.getRejection().getMessage()));
        return isLast ? report.setOutcome(outcome) : report.setPauseMillis(pause().toMillis());
    }

    private void observe(AttemptEnd end) {
        host.observer().onAttemptEnded(scope.start().entity(), call.getPlace(), Calls.describe(call), end);
    }

    /** Appends the root cause to the reason, because the outer exception often names only the call that has failed. */
    private String withRootCause(String reason) {
        var causes = Stream.iterate(thrown, Objects::nonNull, Throwable::getCause)
                .skip(1)
                .limit(20)
                .toList();
        if (causes.isEmpty() || progress.hasReadErasable()) return reason;
        var root = failed(causes.get(causes.size() - 1).toString(), false)
                .getRejection()
                .getMessage();
        return reason.contains(root) ? reason : reason + ", caused by " + root;
    }

    /**
     * Returns the pause before the next attempt. Jitter shortens it by up to a quarter, so that the processes which one outage has hit do not all
     * retry together.
     */
    Duration pause() {
        var number = call.getAttempts() + 1;
        var pause = RetryPolicy.pause(
                number, step.retry().firstPause(), step.retry().longestPause());
        return host.isStrict() || engine.isEarlier()
                ? pause
                : pause.minus(pause.multipliedBy(scope.keys()
                                        .random(scope.keys().ofStep(call) + number)
                                        .getAsInt()
                                & 0xff)
                        .dividedBy(1_024));
    }

    /** Reports a result that has come after the end of its attempt. Completes with the revision of the process, or with 0 if it was too late. */
    CompletableFuture<Long> reportLate(ProcessCall result, Activity activity) {
        var report = TaskCommands.reportOn(scope.start().state(), call)
                .setKind(ProcessReport.Kind.ENDED)
                .setOutcome(result);
        return TaskCommands.send(
                        host, scope.start().own(".Attempt", report.build()).withTrace(activity.traceparent()))
                .thenApply(revision -> {
                    if (revision == 0)
                        host.observer()
                                .onAttemptFailed(
                                        this
                                                + " has succeeded, but only after the process had gone on without its result",
                                        null,
                                        true);
                    return revision;
                });
    }

    @Override
    public String toString() {
        return "attempt " + (call.getAttempts() + 1) + " of " + Calls.describe(call) + " of "
                + scope.start().entity() + " with the key " + scope.keys().ofStep(call);
    }
}
