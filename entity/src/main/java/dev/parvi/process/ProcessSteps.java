package dev.parvi.process;

import com.google.protobuf.Value;
import dev.parvi.entity.Rejection;
import dev.parvi.entity.ResultValues;
import dev.parvi.entity.Retry;
import dev.parvi.entity.StepFailed;
import dev.parvi.entity.loading.ContextLoader;
import dev.parvi.entity.util.Failures;
import dev.parvi.protobuf.ProcessCall;
import java.time.Duration;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Runs the steps of a process. Each attempt is a step of its delivery, and the pause after it is a wait. So an outage of a provider holds no event, and
 * a process can be cancelled between two attempts.
 */
final class ProcessSteps {
    private static final int REASON_LENGTH_MAX = 500;

    /** The pauses and the time limit of a step without a policy. */
    private static final Retry USUAL = Retry.times(1);

    private static final ThreadLocal<@Nullable Boolean> IN_STEP = new ThreadLocal<>();

    private final String process;
    private final CurrentTurn turn;
    private final ProcessHost host;
    private final Map<String, Integer> counts = new HashMap<>();
    private final Map<StepFailed, String> thrown = new IdentityHashMap<>(2);

    ProcessSteps(String process, CurrentTurn turn, ProcessHost host) {
        this.process = process;
        this.turn = turn;
        this.host = host;
    }

    void requireOutside() {
        if (IN_STEP.get() != null)
            throw turn.fail(new IllegalStateException(
                    "a step cannot use its process, because a replay skips it; return a result instead"));
    }

    /** The reason of a failure is for the code and the log. It may say more than callers should see. */
    String describe(StepFailed failure) {
        return thrown.getOrDefault(failure, "a step") + " has failed";
    }

    /** @param retry null if the step does not give up */
    @SuppressWarnings({"unchecked", "NullAway"})
    <T> T run(String name, Class<T> type, @Nullable Retry retry, ProcessContext.Step<T> code) {
        int number = counts.merge(name, 1, Integer::sum);
        var asked = Calls.of(ProcessCall.Kind.STEP, StoredCalls.stepName(name, number));
        var call = turn.repeat(asked);
        if (call == null || CallJournal.isUnfinished(call) || host.isForced() && isUnreadable(call, type)) {
            turn.begin(asked, call != null);
            if (call != null) turn.dropLastRepeated();
            asked.setAttempts(call == null ? 1 : call.getAttempts() + 1);
            call = attempt(asked, StoredCalls.stepKey(process, name, number), type, retry, code);
        }
        if (call.hasRejection()) {
            var failure = new StepFailed(call.getRejection().getMessage());
            thrown.put(failure, Calls.describe(call));
            throw failure;
        }
        try {
            return (T) valueOf(call, type);
        } catch (IllegalArgumentException unfit) {
            throw turn.differ(
                    "it cannot read the result of " + Calls.describe(call) + ", because " + unfit.getMessage());
        }
    }

    private static @Nullable Object valueOf(ProcessCall call, Class<?> type) {
        return ResultValues.decode(Calls.parse(Value.getDefaultInstance(), call.getValue()), type);
    }

    private static boolean isUnreadable(ProcessCall call, Class<?> type) {
        try {
            if (call.hasValue()) valueOf(call, type);
            return false;
        } catch (IllegalArgumentException unfit) {
            return true;
        }
    }

    /** Returns the call with its outcome, or ends the turn until the next attempt. */
    private ProcessCall attempt(
            ProcessCall.Builder asked, String key, Class<?> type, @Nullable Retry retry, ProcessContext.Step<?> code) {
        var policy = retry == null ? USUAL : retry;
        var ended = turn.guarded(() -> {
            ResultValues.requireSupported(type);
            try {
                return host.once(
                        asked.getName(),
                        ProcessCall.class,
                        Retry.times(1).within(policy.timeout()),
                        () -> outcomeOf(code, key));
            } catch (StepFailed slow) {
                return failed(slow.getMessage(), false);
            }
        });
        turn.requireRunning();
        var isLast = retry != null && asked.getAttempts() >= retry.attempts()
                || !ended.getRejection().getCode().isEmpty();
        if (ended.hasRejection())
            host.onFailedAttempt(
                    "reports that attempt " + asked.getAttempts() + " of " + Calls.describe(asked.build()) + " of "
                            + process + " has failed: " + ended.getRejection().getMessage(),
                    isLast);
        if (ended.hasValue() || isLast) {
            var call = turn.add(asked.mergeFrom(ended));
            turn.endIfFull();
            return call;
        }
        throw turn.await(Calls.lasting(pause(asked.getAttempts(), policy)).setCall(turn.add(asked)));
    }

    private static Duration pause(int attempts, Retry policy) {
        var pause = policy.firstPause().multipliedBy(1L << Math.min(attempts - 1, 20));
        return pause.compareTo(policy.longestPause()) < 0 ? pause : policy.longestPause();
    }

    private static ProcessCall outcomeOf(ProcessContext.Step<?> code, String key) throws InterruptedException {
        Object returned;
        IN_STEP.set(true);
        try (var ignored = ContextLoader.of(code.getClass())) {
            returned = code.run(key);
        } catch (InterruptedException stopped) {
            throw stopped;
        } catch (Exception failure) {
            var cause = Failures.cause(failure);
            return cause instanceof StepFailed
                    ? failed(String.valueOf(cause.getMessage()), true)
                    : failed(cause.toString(), false);
        } finally {
            IN_STEP.remove();
        }
        return ProcessCall.newBuilder()
                .setValue(ResultValues.encodeResult(returned))
                .build();
    }

    /** Only a failure that allows no further attempt has a code. */
    private static ProcessCall failed(String reason, boolean isFinal) {
        var call = ProcessCall.newBuilder();
        call.getRejectionBuilder()
                .setCode(isFinal ? Rejection.Code.FAILED_PRECONDITION.name() : "")
                .setMessage(reason.substring(0, Math.min(reason.length(), REASON_LENGTH_MAX)));
        return call.build();
    }
}
