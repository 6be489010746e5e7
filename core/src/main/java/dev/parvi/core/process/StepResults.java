package dev.parvi.core.process;

import com.google.protobuf.ByteString;
import com.google.protobuf.Value;
import dev.parvi.core.positions.Withheld;
import dev.parvi.entity.results.ResultValues;
import dev.parvi.process.journal.Calls;
import dev.parvi.protobuf.ProcessCall;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Encodes and reads the results of steps and fan-outs. */
final class StepResults {
    /** A result may have 256 KiB. A protobuf message is stored in Base64, which makes it a third larger. */
    private static final int RESULT_BYTES_MAX = (256 << 10) / 3 * 4 + 4_096;

    private StepResults() {}

    static <T> Class<T> supported(Class<T> type) {
        ResultValues.requireSupported(type);
        return type;
    }

    /** Returns a stored result, or holds the process if it does not fit the type. */
    @SuppressWarnings({"unchecked", "NullAway"})
    static <T> T read(TurnRunner.Scope scope, ProcessCall call, ByteString value, Class<T> type) {
        try {
            return (T) decode(value, type, adviceOn(scope, call));
        } catch (IllegalArgumentException unfit) {
            throw scope.guard()
                    .differ("it cannot read the result of " + Calls.describe(call) + ", because " + unfit.getMessage());
        }
    }

    /**
     * In a rehearsal (a replay that only checks the code), decodes the result of a completed task, so that warnings about its type are reported. A
     * rehearsal ends at the current wait, and the function may join the task only after that wait. The result would then not be checked otherwise.
     */
    static void rehearse(TurnRunner.Scope scope, ProcessCall task, Class<?> type) {
        if (scope.effects().isRehearsal() && task.hasValue() && isReadable(task, type))
            decode(task.getValue(), type, adviceOn(scope, task));
    }

    private static Consumer<String> adviceOn(TurnRunner.Scope scope, ProcessCall call) {
        return advice ->
                scope.start().host().observer().onAdvice("the result of " + Calls.describe(call) + " " + advice);
    }

    private static @Nullable Object decode(ByteString value, Class<?> type, Consumer<String> onAdvice) {
        if (type == void.class || type == Void.class) return null;
        if (value.isEmpty()) throw new IllegalArgumentException("it has had no result");
        return ResultValues.decode(Calls.parse(Value.getDefaultInstance(), value), type, onAdvice);
    }

    static boolean isReadable(ProcessCall call, Class<?> type) {
        try {
            if (call.hasValue()) decode(call.getValue(), type, advice -> {});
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
            decode(value, type, advice -> {});
            return value;
        } catch (RuntimeException unfit) {
            throw Withheld.unstorable(Calls.describe(call), Objects.toString(unfit.getMessage(), unfit.toString()));
        }
    }
}
