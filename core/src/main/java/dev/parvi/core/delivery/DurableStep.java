package dev.parvi.core.delivery;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Value;
import dev.parvi.core.outcomes.RetryPolicy;
import dev.parvi.core.positions.Withheld;
import dev.parvi.entity.Limit;
import dev.parvi.entity.MessageBytes;
import dev.parvi.entity.Retry;
import dev.parvi.entity.RetryAfter;
import dev.parvi.entity.StepFailed;
import dev.parvi.entity.loading.ContextLoader;
import dev.parvi.entity.results.ResultValues;
import dev.parvi.entity.util.Failures;
import dev.parvi.protobuf.StepResult;
import dev.parvi.protobuf.threads.ThreadRole;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One call of {@link dev.parvi.entity.EventContext#once}: turns the attempts of its code into results, and results into values. */
public final class DurableStep<T> {
    private static final int RESULT_BYTES_MAX = 256 << 10;

    /** A result that is a message is encoded in Base64, and in a process it is encoded twice. Each encoding grows it by 4/3, which gives 16/9. */
    private static final int STORED_BYTES_MAX = RESULT_BYTES_MAX / 9 * 16 + 1_024;

    private static final int REASON_LENGTH_MAX = 500;

    private static final ThreadLocal<@Nullable Running> RUNNING = new ThreadLocal<>();

    private final String name;
    private final String storedName;
    private final Class<T> type;
    private final @Nullable Retry retry;
    private final Callable<T> code;

    /** @param retry null if the step does not give up */
    DurableStep(String name, Class<T> type, @Nullable Retry retry, Callable<T> code) {
        ResultValues.requireSupported(type);
        if (retry != null && retry.timeout().compareTo(Retry.TIMEOUT_MAX) > 0)
            throw new IllegalArgumentException("timeout: must be at most " + Retry.TIMEOUT_MAX.toSeconds()
                    + " seconds in a consumer, not " + retry.timeout() + "; start a process for longer work");
        this.name = name;
        this.storedName = ScheduledCommands.stored("step", name);
        this.type = type;
        this.retry = retry;
        this.code = code;
    }

    /**
     * The end of one attempt.
     *
     * @param failure ends the delivery if another attempt must follow; otherwise null
     */
    public record Attempt(StepResult result, @Nullable Throwable failure) {
        /** Returns why the code has not returned a value, or null. */
        @Nullable
        Throwable cause() {
            if (failure instanceof NextAttempt) return failure.getCause();
            return result.hasFailure() ? new StepFailed(result.getFailure()) : failure;
        }
    }

    /** @param traceparent empty if the attempt has the trace context of the delivery */
    record Running(int attempt, String traceparent) {}

    /** Returns the attempt that this thread runs, or null. */
    static @Nullable Running running() {
        return RUNNING.get();
    }

    String name() {
        return name;
    }

    public String storedName() {
        return storedName;
    }

    Optional<Limit> limit() {
        return retry == null ? Optional.empty() : retry.limit();
    }

    Duration timeout() {
        return retry == null ? Retry.TIMEOUT_MAX : retry.timeout();
    }

    /**
     * Runs the code on this thread. An error, an interruption, a misuse of the context, {@link StepWaits} and a result that cannot be stored do not
     * count as an attempt. The method throws in these cases.
     */
    public Attempt run(int number) throws InterruptedException {
        return run(number, "");
    }

    Attempt run(int number, String traceparent) throws InterruptedException {
        T returned;
        RUNNING.set(new Running(number, traceparent));
        try (var ignored = ContextLoader.of(code.getClass());
                var marked = ThreadRole.OTHER.enter()) {
            returned = code.call();
        } catch (InterruptedException | Misuse notAnAttempt) {
            throw notAnAttempt;
        } catch (ResultValues.Unencodable unfit) {
            throw unstorable(unfit);
        } catch (Exception failure) {
            if (Failures.cause(failure) instanceof RetryAfter later)
                throw new StepWaits(limit().orElse(null), later.pause());
            return failed(number, failure);
        } finally {
            RUNNING.remove();
        }
        try {
            return new Attempt(stored(number, returned), null);
        } catch (RuntimeException unfit) {
            throw unstorable(unfit);
        }
    }

    private Withheld unstorable(RuntimeException unfit) {
        return Withheld.unstorable(toString(), Objects.toString(unfit.getMessage(), unfit.toString()));
    }

    private StepResult stored(int number, @Nullable T returned) {
        var value = ResultValues.encodeResult(returned);
        if (value.size() > STORED_BYTES_MAX)
            throw new IllegalArgumentException("its result has more than " + RESULT_BYTES_MAX + " bytes");
        var result = result(number).setValue(value).build();
        var fault = faultOf(result);
        if (!fault.isEmpty()) throw new IllegalArgumentException("its result cannot be read back: " + fault);
        return result;
    }

    Attempt timedOut(int number) {
        return failed(
                number, new TimeoutException("no result within " + timeout().toMillis() + " ms"));
    }

    private Attempt failed(int number, Exception failure) {
        var cause = Failures.cause(failure);
        if (cause instanceof StepFailed) return last(number, String.valueOf(cause.getMessage()));
        if (retry == null) return new Attempt(result(number).build(), failure);
        if (number >= retry.attempts()) return last(number, cause.toString());
        var pause = RetryPolicy.pause(number, retry.firstPause(), retry.longestPause());
        var limit = retry.attempts() == Integer.MAX_VALUE ? "" : " of " + retry.attempts();
        var sentence = "attempt " + number + limit + " of " + this + " has failed: " + cause;
        return new Attempt(result(number).build(), new NextAttempt(sentence, pause, failure));
    }

    /**
     * Returns the attempt with which the step gives up. Encoding in UTF-8 may change the reason, for example if the cut splits a surrogate pair. The
     * reason is therefore encoded at once, so that the first delivery gets the same text as later deliveries, which read it from the log.
     */
    private Attempt last(int number, String reason) {
        var start = reason.substring(0, Math.min(reason.length(), REASON_LENGTH_MAX));
        return new Attempt(
                result(number).setFailureBytes(ByteString.copyFromUtf8(start)).build(), null);
    }

    private StepResult.Builder result(int number) {
        return StepResult.newBuilder().setName(storedName).setAttempt(number);
    }

    /** Returns whether the step has ended with this result, and it fits the type that this release expects. */
    public boolean canRead(StepResult result) {
        return result.hasFailure() || result.hasValue() && faultOf(result).isEmpty();
    }

    /** Returns why a value does not fit the type, or an empty string. */
    String faultOf(StepResult result) {
        try {
            var unused = read(result);
            return "";
        } catch (IllegalArgumentException unfit) {
            return Objects.toString(unfit.getMessage());
        }
    }

    /** Reports a warning for each primitive component that the result's record class has, but the stored result lacks. */
    void advise(StepResult result, Consumer<String> onAdvice) {
        if (result.hasValue()) read(result, advice -> onAdvice.accept("the result of " + this + " " + advice));
    }

    /** Returns the value of the result, which is null only if the code of the step has returned null. Throws if the result is a failure. */
    T read(StepResult result) {
        return read(result, advice -> {});
    }

    @SuppressWarnings({"unchecked", "NullAway"})
    private T read(StepResult result, Consumer<String> onAdvice) {
        if (result.hasFailure()) throw new StepFailed(result.getFailure());
        try {
            return (T) ResultValues.decode(
                    MessageBytes.parse(Value.getDefaultInstance(), result.getValue()), type, onAdvice);
        } catch (InvalidProtocolBufferException damaged) {
            throw new IllegalArgumentException(damaged.getMessage(), damaged);
        }
    }

    @Override
    public String toString() {
        return "the step \"" + name + "\"";
    }

    /** The code of a step has used its context for something that a later delivery would not repeat. */
    static final class Misuse extends IllegalStateException {
        Misuse() {
            super(
                    "a step cannot send, schedule, await or run anything through its context; return a result, and do that afterwards");
        }
    }
}
