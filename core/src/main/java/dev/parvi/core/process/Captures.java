package dev.parvi.core.process;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.google.protobuf.StringValue;
import dev.parvi.entity.EntityClient;
import dev.parvi.entity.OutcomeRecords;
import dev.parvi.process.DurableProcess;
import dev.parvi.process.ProcessContext;
import dev.parvi.process.StepSpec;
import java.lang.reflect.Array;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Looks at the variables that a lambda has captured, to detect two mistakes: a step that gets other values in a replay, and a visit of a fan-out that
 * changes a variable although a replay skips the visit. Fields that reflection cannot access are ignored.
 */
final class Captures {
    private static final int DIGEST_BYTES = 8;
    private static final int DEPTH_MAX = 3;
    private static final int ELEMENTS_MAX = 1_000;

    private Captures() {}

    /**
     * Returns a digest of the lambda's class, followed by a digest of its immutable values. The class name of a lambda differs between JVMs, so only
     * digests from the same JVM can be compared.
     */
    static ByteString plainValuesOf(Object code) {
        var own = fieldsOf(code);
        // Parvi wraps the code of a step without a result in a lambda of its own, so look at the wrapped code.
        if (own.size() == 1 && own.get(0) instanceof ProcessContext.Action action && isOurs(code))
            return plainValuesOf(action);
        if (!code.getClass().isSynthetic() || isOurs(code)) return ByteString.EMPTY;
        return digest(code.getClass().getName())
                .concat(digest(own.stream()
                        .map(value -> plain(value, DEPTH_MAX))
                        .toList()
                        .toString()));
    }

    private static boolean isOurs(Object code) {
        return code.getClass().getNestHost() == StepSpec.class
                || code.getClass().getNestHost() == ProcessSteps.class;
    }

    /** Returns whether two results of {@link #plainValuesOf} are from the same lambda, but with different values. */
    static boolean differ(ByteString recorded, ByteString now) {
        return !recorded.isEmpty() && now.startsWith(recorded.substring(0, DIGEST_BYTES)) && !now.equals(recorded);
    }

    private static String plain(Object value, int depth) {
        if (value instanceof Message message) return ProcessKeys.hex(OutcomeRecords.digest(message));
        if (value instanceof Record && depth > 0)
            return fieldsOf(value).stream()
                    .map(each -> plain(each, depth - 1))
                    .toList()
                    .toString();
        var isPlain = value instanceof Enum
                || value instanceof Comparable
                        && value.getClass()
                                .getName()
                                .matches(
                                        "java\\.(lang\\.(?!StringBu)\\w+|math\\.\\w+|time\\.\\w+|util\\.UUID|net\\.URI)");
        return isPlain ? value.toString() : "";
    }

    /** Returns a digest of the counters, collections and holders that the lambda can change, except the fields of its process. */
    static ByteString contentsOf(Object code) {
        return digest(Long.toString(contents(code, DEPTH_MAX)));
    }

    /**
     * Returns a hash of the mutable contents of a value. The hash is a sum, so the order of a set does not matter. A captured variable that is
     * immutable or empty counts as 0, so a release can add such a variable without changing the hash.
     */
    private static long contents(@Nullable Object value, int depth) {
        if (value == null
                || value instanceof DurableProcess
                || value instanceof EntityClient
                || value instanceof Random) return 0;
        var plain = value instanceof Record ? "" : plain(value, 0);
        if (!plain.isEmpty()) return depth == DEPTH_MAX - 1 ? 0 : plain.hashCode();
        if (value instanceof Number || value instanceof CharSequence || value instanceof AtomicBoolean)
            return value.toString().hashCode();
        // The visits of a fan-out may reuse one builder for their requests, which is harmless. So only the sizes of its
        // repeated fields count.
        if (value instanceof Message.Builder builder)
            return builder.getAllFields().values().stream()
                    .mapToLong(field -> field instanceof List<?> list ? list.size() : 0)
                    .sum();
        if (depth == 0) return 0;
        try {
            var elements = elementsOf(value);
            var parts = elements == null ? fieldsOf(value) : elements;
            return (elements == null ? 0 : parts.size())
                    + parts.stream()
                            .limit(ELEMENTS_MAX)
                            .mapToLong(each -> contents(each, depth - 1))
                            .sum();
        } catch (RuntimeException changedByAnotherThread) {
            return 0;
        }
    }

    private static @Nullable Collection<?> elementsOf(Object value) {
        if (value instanceof Collection<?> collection) return collection;
        if (value instanceof Map<?, ?> map) return map.values();
        if (value instanceof AtomicReference<?> holder)
            return Stream.ofNullable(holder.get()).toList();
        return value.getClass().isArray()
                ? IntStream.range(0, Math.min(Array.getLength(value), ELEMENTS_MAX))
                        .mapToObj(n -> Array.get(value, n))
                        .toList()
                : null;
    }

    private static List<Object> fieldsOf(Object holder) {
        var values = new ArrayList<>();
        for (var field : holder.getClass().getDeclaredFields())
            try {
                var value =
                        !Modifier.isStatic(field.getModifiers()) && field.trySetAccessible() ? field.get(holder) : null;
                if (value != null) values.add(value);
            } catch (IllegalAccessException impossible) {
                throw new IllegalStateException("the field was made accessible", impossible);
            }
        return values;
    }

    private static ByteString digest(String text) {
        return OutcomeRecords.digest(StringValue.of(text)).substring(0, DIGEST_BYTES);
    }
}
