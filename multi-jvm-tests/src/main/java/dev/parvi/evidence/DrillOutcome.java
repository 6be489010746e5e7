package dev.parvi.evidence;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Struct;
import com.google.protobuf.Value;
import com.google.protobuf.util.JsonFormat;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * The result that a drill reports.
 *
 * @param hasViolations whether a checker has failed the drill, and not only a node that crashed or did not start
 * @param broken the total duration of failures
 * @param others the number of violations that have no field of their own
 * @param longestWait the longest time that a command took, including retries
 * @param sentences descriptions of the first violations
 */
record DrillOutcome(
        boolean passed,
        boolean hasViolations,
        Duration broken,
        long faults,
        long acknowledged,
        long lost,
        long twice,
        long order,
        long wrongEntity,
        long others,
        Duration longestWait,
        List<String> sentences) {
    /** @param json the output of {@code parvi drill --json} */
    static DrillOutcome of(String json) {
        var result = parsed(json);
        var violations = result.getFieldsOrThrow("violations").getStructValue();
        var all = violations.getFieldsMap().values().stream()
                .mapToLong(count -> (long) count.getNumberValue())
                .sum();
        var lost = number(violations, "lost");
        var twice = number(violations, "twice");
        var order = number(violations, "order");
        var wrongEntity = number(violations, "wrong entity");
        var passed = result.getFieldsOrThrow("passed").getBoolValue();
        return new DrillOutcome(
                passed,
                !passed && all > number(violations, "repair"),
                seconds(result, "faultSeconds"),
                number(result, "faults"),
                number(result, "acknowledged"),
                lost,
                twice,
                order,
                wrongEntity,
                all - lost - twice - order - wrongEntity,
                seconds(result, "longestWaitSeconds"),
                result.getFieldsOrThrow("sentences").getListValue().getValuesList().stream()
                        .map(Value::getStringValue)
                        .toList());
    }

    /** Returns the sum of both results. */
    DrillOutcome plus(DrillOutcome other) {
        var all = new ArrayList<>(sentences);
        all.addAll(other.sentences);
        return new DrillOutcome(
                passed && other.passed,
                hasViolations || other.hasViolations,
                broken.plus(other.broken),
                faults + other.faults,
                acknowledged + other.acknowledged,
                lost + other.lost,
                twice + other.twice,
                order + other.order,
                wrongEntity + other.wrongEntity,
                others + other.others,
                longestWait.compareTo(other.longestWait) > 0 ? longestWait : other.longestWait,
                all);
    }

    /** Parses the JSON output of a Parvi command. */
    static Struct parsed(String json) {
        try {
            var struct = Struct.newBuilder();
            JsonFormat.parser().merge(json, struct);
            return struct.build();
        } catch (InvalidProtocolBufferException unreadable) {
            throw new IllegalStateException("the output of a drill is not JSON: " + json, unreadable);
        }
    }

    private static long number(Struct struct, String name) {
        return (long) struct.getFieldsOrThrow(name).getNumberValue();
    }

    private static Duration seconds(Struct struct, String name) {
        return Duration.ofMillis(Math.round(1000 * struct.getFieldsOrThrow(name).getNumberValue()));
    }
}
