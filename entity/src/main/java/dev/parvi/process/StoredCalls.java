package dev.parvi.process;

import com.google.protobuf.ByteString;
import com.google.protobuf.Value;
import dev.parvi.entity.ResultValues;
import dev.parvi.protobuf.ProcessCall;
import dev.parvi.protobuf.ProcessEvent;
import dev.parvi.protobuf.StepResult;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;

/** Reads what a process has stored about its steps and its callers, for the commands of operators. Not for applications. */
public final class StoredCalls {
    private static final Pattern NUMBERED = Pattern.compile("(?s)(.*) #(\\d{1,9})");

    private StoredCalls() {}

    static String stepName(String name, int number) {
        return number == 1 ? name : name + " #" + number;
    }

    static String stepKey(String process, String name, int number) {
        return process + "/" + number + "/" + name;
    }

    /** Returns the key that the code of the step with this stored name has got. */
    public static String keyOf(String process, String storedName) {
        var numbered = NUMBERED.matcher(storedName);
        return numbered.matches()
                ? stepKey(process, numbered.group(1), Integer.parseInt(numbered.group(2)))
                : stepKey(process, storedName, 1);
    }

    /** Returns the result of an attempt as the code has returned it, or none if a further attempt follows. */
    public static Optional<StepResult> resultOf(StepResult attempt) {
        if (!attempt.hasValue()) return Optional.empty();
        var call = (ProcessCall) Objects.requireNonNull(
                ResultValues.decode(Calls.parse(Value.getDefaultInstance(), attempt.getValue()), ProcessCall.class));
        if (call.hasValue())
            return Optional.of(attempt.toBuilder().setValue(call.getValue()).build());
        return call.getRejection().getCode().isEmpty()
                ? Optional.empty()
                : Optional.of(attempt.toBuilder()
                        .clearValue()
                        .setFailure(call.getRejection().getMessage())
                        .build());
    }

    /** Returns the request of {@code Run} or of a signal. It is empty for other events. */
    public static ByteString requestIn(ProcessEvent event) {
        if (event.hasStarted()) return event.getStarted().getRequest();
        return (event.hasSignalled() ? event.getSignalled() : event.getResumed()).getValue();
    }
}
