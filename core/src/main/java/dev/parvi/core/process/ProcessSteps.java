package dev.parvi.core.process;

import com.google.protobuf.ByteString;
import com.google.protobuf.Value;
import dev.parvi.core.outcomes.RetryPolicy;
import dev.parvi.core.positions.Withheld;
import dev.parvi.entity.Rejection;
import dev.parvi.entity.ResultValues;
import dev.parvi.entity.Retry;
import dev.parvi.entity.StepFailed;
import dev.parvi.entity.loading.ContextLoader;
import dev.parvi.entity.util.Failures;
import dev.parvi.process.ProcessContext;
import dev.parvi.process.StepOutcome;
import dev.parvi.process.journal.Calls;
import dev.parvi.protobuf.ProcessAttempt;
import dev.parvi.protobuf.ProcessCall;
import dev.parvi.protobuf.ProcessRecord;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Runs the steps of a process. The pause after a failed attempt is a wait, so an outage of a provider takes no thread, and a process can be cancelled
 * between two attempts. An attempt counts when it has ended, or a crash could use up the last one although it has succeeded.
 */
final class ProcessSteps {
    private static final int NAME_LENGTH_MAX = 200;
    private static final int REASON_LENGTH_MAX = 500;

    /** A message is stored in Base64. */
    private static final int RESULT_BYTES_MAX = (256 << 10) / 3 * 4 + 4_096;

    /** The time for storing the outcome of an attempt. */
    private static final Duration STORED_WITHIN = Duration.ofSeconds(5);

    private final TurnRunner.Scope scope;
    private final TurnHost host;
    private final FunctionGuard guard;
    private final CallJournal journal;
    private final boolean isJournaled;
    private final Map<List<Object>, Integer> counts = new HashMap<>();
    private final Set<String> keys = new HashSet<>();

    /**
     * @param input its digest; empty if there is none
     * @param type {@code void.class} for a step without a result
     */
    record Request<T>(String name, ByteString input, Class<T> type, Retry retry, ProcessContext.Step<T> code) {}

    private record Outcome<T>(
            String key,
            String undoKey,
            boolean isUnknown,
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
        this.isJournaled = scope.start().state().getJournaled();
    }

    @SuppressWarnings("NullAway")
    static ProcessContext.Step<Void> withoutResult(ProcessContext.Action code) {
        return key -> {
            code.run(key);
            return null;
        };
    }

    <T> T run(Request<T> step, ProcessContext.@Nullable Undo<T> undo) {
        var asked = callOf(step);
        if (undo != null) journal.requireFunction();
        if (undo != null && isJournaled) asked.setCompensations(asked.getCompensations() + 1);
        var call = journal.repeat(asked);
        if (call == null) {
            if (step.type != void.class) guard.guarded(() -> supported(step.type));
            journal.begin(asked, false);
            // The key depends on events that may be erased before this one.
            if (scope.start().state().getRuns() > 0)
                asked.setStepKey(scope.keys().ofStep(asked.build()));
            call = journal.open(asked);
        } else if (Captures.differ(call.getCaptured(), asked.getCaptured()))
            throw guard.misuse(
                    Calls.describe(call)
                            + " uses other values in a replay, such as a new UUID or time; take them from process.random(), process.now() or a step");
        var place = call.getPlace();
        if (undo != null)
            journal.onFailure(() -> undo(step, journal.calls().all().get(place), undo));
        if (call.getCancelled()) throw journal.endPart();
        if (Calls.isOpen(call) || scope.start().isForced() && !isReadable(call, step.type)) call = attempt(call, step);
        if (!call.hasRejection()) return read(call, step.type);
        throw journal.blame(
                call.getRejects()
                        ? Calls.rejection(call.getRejection())
                        : new StepFailed(call.getRejection().getMessage()),
                List.of(call.getPlace()));
    }

    static <T> Class<T> supported(Class<T> type) {
        ResultValues.requireSupported(type);
        return type;
    }

    private ProcessCall.Builder callOf(Request<?> step) {
        if (step.name.length() > NAME_LENGTH_MAX && step.input.isEmpty() || step.name.length() > 2 * NAME_LENGTH_MAX)
            throw guard.misuse(
                    "the name of a step is longer than " + NAME_LENGTH_MAX + " characters; pass the data as its input");
        var countsApart = journal.part() > 0 && !scope.keys().name().isEmpty();
        int number = counts.merge(List.of(step.name, step.input, countsApart), 1, Integer::sum);
        if (number == 2 && step.input.isEmpty())
            host.observer()
                    .onAdvice("the step \"" + step.name
                            + "\" repeats without an input, so a replay in another order would confuse its passes; write process.step(\""
                            + step.name + "\", input, ...)");
        var call = journal.call(ProcessCall.Kind.STEP, number == 1 ? step.name : step.name + " #" + number)
                .setDigest(step.input);
        if (call.getName().contains(" #") && !keys.add(countsApart + ProcessKeys.hex(step.input) + call.getName()))
            throw guard.misuse(
                    "the process has " + Calls.describe(call.build()) + " twice; pass the number as its input");
        return host.isStrict() && isJournaled ? call.setCaptured(Captures.plainValuesOf(step.code)) : call;
    }

    /** The input of an undo is the key of its step, so its own key does not depend on how far the function has got. */
    private <T> void undo(Request<T> step, ProcessCall done, ProcessContext.Undo<T> undo) {
        var key = scope.keys().ofStep(done);
        var result = done.hasValue() ? read(done, step.type) : null;
        var retry = Retry.forever()
                .within(
                        step.retry.timeout().compareTo(Retry.forever().timeout()) > 0
                                ? step.retry.timeout()
                                : Retry.forever().timeout());
        run(
                new Request<>(
                        "undo " + step.name,
                        ResultValues.digestOf(key),
                        void.class,
                        retry,
                        withoutResult(own -> undo.run(new Outcome<>(key, own, !done.hasValue(), result)))),
                null);
    }

    private <T> T read(ProcessCall call, Class<T> type) {
        return read(guard, call, call.getValue(), type);
    }

    /** Returns a stored result, or holds the process if it does not fit the type. */
    @SuppressWarnings({"unchecked", "NullAway"})
    static <T> T read(FunctionGuard guard, ProcessCall call, ByteString value, Class<T> type) {
        try {
            return (T) decode(value, type);
        } catch (IllegalArgumentException unfit) {
            throw guard.differ(
                    "it cannot read the result of " + Calls.describe(call) + ", because " + unfit.getMessage());
        }
    }

    private static @Nullable Object decode(ByteString value, Class<?> type) {
        if (type == void.class || type == Void.class) return null;
        if (value.isEmpty()) throw new IllegalArgumentException("it has had no result");
        return ResultValues.decode(Calls.parse(Value.getDefaultInstance(), value), type);
    }

    private static boolean isReadable(ProcessCall call, Class<?> type) {
        try {
            if (call.hasValue()) decode(call.getValue(), type);
            return true;
        } catch (IllegalArgumentException unfit) {
            return false;
        }
    }

    /** Throws {@link Withheld} unless the result can be stored and read back. */
    static ByteString encode(ProcessCall call, @Nullable Object result, Class<?> type) {
        try {
            var value = ResultValues.encodeResult(result);
            if (value.size() > RESULT_BYTES_MAX)
                throw new IllegalArgumentException(
                        "its result has more than 256 KiB; return only what later calls need");
            decode(value, type);
            return value;
        } catch (RuntimeException unfit) {
            throw Withheld.unstorable(Calls.describe(call), Objects.toString(unfit.getMessage(), unfit.toString()));
        }
    }

    /** Returns the call with its outcome, or ends the turn until the next attempt. */
    private ProcessCall attempt(ProcessCall open, Request<?> step) {
        if (!journal.mayResume() || journal.isCancelled() && open.getAttempts() > 0 && Calls.isOpen(open))
            throw journal.endPart();
        var timeout = step.retry.timeout();
        journal.store(ProcessRecord.newBuilder()
                .setAttempt(ProcessAttempt.newBuilder()
                        .setNode(host.nodeId())
                        .setUntilMillis(host.tick().millis()
                                + timeout.plus(STORED_WITHIN).toMillis())));
        var key = scope.keys().ofStep(open);
        var thrown = new AtomicReference<Throwable>();
        var ended = guard.guarded(
                        () -> scope.effects().attempt(open, timeout, () -> outcomeOf(open, step, key, thrown)))
                .orElseGet(() -> failed(
                        "java.util.concurrent.TimeoutException: no result within " + timeout.toMillis() + " ms",
                        false));
        guard.requireRunning();
        var call = open.toBuilder().clearOutcome().clearOptional().setAttempts(open.getAttempts() + 1);
        // Later calls may have used the time of a step that an operator lets run again.
        if (open.getPlace() == journal.calls().all().size() - 1)
            call.setTimeMillis(scope.start().millis());
        var isLast = call.getAttempts() >= step.retry.attempts()
                || !ended.getRejection().getCode().isEmpty();
        if (ended.hasRejection() && !ended.getRejects())
            host.observer()
                    .onAttemptFailed(
                            "attempt " + call.getAttempts() + " of " + Calls.describe(open) + " of "
                                    + scope.start().entity() + " with the key " + key + " has failed, and "
                                    + (isLast ? "was the last" : "another follows") + ": "
                                    + ended.getRejection().getMessage(),
                            call.getAttempts() == 1 || isLast ? thrown.get() : null,
                            isLast);
        if (ended.hasRejection() && !isLast)
            throw journal.await(
                    Calls.lasting(pause(call.getAttempts(), step.retry, key)).setCall(journal.update(call)));
        var closed = journal.close(call.mergeFrom(ended));
        journal.endIfFull();
        journal.store(ProcessRecord.newBuilder());
        return closed;
    }

    /** A pause is up to a quarter shorter, so that the processes which one outage has hit do not return together. */
    private Duration pause(int attempts, Retry retry, String key) {
        var pause = RetryPolicy.pause(attempts, retry.firstPause(), retry.longestPause());
        return host.isStrict() || !isJournaled
                ? pause
                : pause.minus(
                        pause.multipliedBy(scope.keys().random(key + attempts).getAsInt() & 0xff)
                                .dividedBy(1_024));
    }

    private ProcessCall outcomeOf(ProcessCall call, Request<?> step, String key, AtomicReference<Throwable> thrown)
            throws InterruptedException {
        Object returned;
        try (var ignored = ContextLoader.of(scope.start().process().getClass())) {
            returned = guard.inStep(() -> step.code.run(key));
        } catch (InterruptedException stopped) {
            throw stopped;
        } catch (Exception failure) {
            var cause = Failures.cause(failure);
            thrown.set(cause);
            if (isJournaled
                    && cause instanceof Rejection rejection
                    && rejection.code().isForAuthors())
                return Calls.rejected(ProcessCall.newBuilder(), rejection)
                        .setRejects(true)
                        .build();
            return cause instanceof StepFailed
                    ? failed(String.valueOf(cause.getMessage()), true)
                    : failed(cause.toString(), false);
        }
        var outcome = ProcessCall.newBuilder();
        if (!isJournaled)
            return outcome.setValue(ResultValues.encodeResult(step.type == void.class ? true : returned))
                    .build();
        return outcome.setValue(
                        step.type == void.class || step.type == Void.class
                                ? ByteString.EMPTY
                                : encode(call, returned, step.type))
                .build();
    }

    /** Only a failure that allows no further attempt has a code. The reason is encoded at once, so that a replay gets the same text. */
    private static ProcessCall failed(String reason, boolean isFinal) {
        var call = ProcessCall.newBuilder();
        call.getRejectionBuilder()
                .setCode(isFinal ? Rejection.Code.FAILED_PRECONDITION.name() : "")
                .setMessageBytes(
                        ByteString.copyFromUtf8(reason.substring(0, Math.min(reason.length(), REASON_LENGTH_MAX))));
        return call.build();
    }
}
