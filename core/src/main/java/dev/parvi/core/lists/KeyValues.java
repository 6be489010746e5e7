package dev.parvi.core.lists;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import dev.parvi.entity.Rejection;
import dev.parvi.protobuf.schema.ListIndex;
import java.io.ByteArrayOutputStream;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/** Reads the values in a key, which {@link KeyBytes} has written. */
final class KeyValues {
    private static final long SIGN = Long.MIN_VALUE;

    private final ListIndex index;
    private final ByteString key;

    KeyValues(ListIndex index, ByteString key) {
        this.index = index;
        this.key = key;
    }

    private static int endOf(FieldDescriptor field, ByteString key, int start) {
        return switch (field.getJavaType()) {
            case BOOLEAN -> start + 1;
            case MESSAGE -> start + 2 * Long.BYTES;
            case STRING -> endOfText(key, start);
            default -> start + Long.BYTES;
        };
    }

    /** The first byte of the next value is never one of those that follow a zero within a text. */
    private static int endOfText(ByteString key, int start) {
        for (var at = start; ; at++) {
            if (key.byteAt(at) != 0) continue;
            var next = at + 1 < key.size() ? key.byteAt(at + 1) & 0xFF : 0;
            if (next == KeyBytes.HASH) return at + 2 + KeyBytes.HASH_BYTES + 1;
            if (next != KeyBytes.ESCAPED_ZERO) return at + 1;
        }
    }

    ByteString bytesOf(ListIndex.Field field) {
        var start = startOf(field);
        return key.substring(start, endOf(field, start));
    }

    /** Returns the key up to the end of this field. */
    ByteString upTo(ListIndex.Field field) {
        return key.substring(0, endOf(field, startOf(field)));
    }

    int startOf(ListIndex.Field field) {
        var start = 0;
        for (var each : index.fields()) {
            if (each.equals(field)) return start;
            start = endOf(each, start);
        }
        throw new IllegalArgumentException(field.name() + " is not in the index");
    }

    private int endOf(ListIndex.Field field, int start) {
        return key.byteAt(start) == KeyBytes.MISSING ? start + 1 : endOf(field.last(), key, start + 1);
    }

    /** Adds floating-point numbers by their shortest decimal form, so that the sum does not depend on the order. */
    BigDecimal numberOf(ListIndex.Field field) {
        var text = textOf(field);
        try {
            return text == null ? BigDecimal.ZERO : new BigDecimal(text);
        } catch (NumberFormatException infinite) {
            throw Rejection.ofField(
                    Rejection.Code.OUT_OF_RANGE, "sum", "an entity has " + text + " in " + field.jsonName());
        }
    }

    /** Returns null for a missing value. */
    @Nullable
    String textOf(ListIndex.Field field) {
        var bytes = bytesOf(field).asReadOnlyByteBuffer();
        if (bytes.get() == KeyBytes.MISSING) return null;
        var last = field.last();
        return switch (last.getJavaType()) {
            case BOOLEAN -> Boolean.toString(bytes.get() != 0);
            case FLOAT -> Float.toString((float) floating(bytes.getLong()));
            case DOUBLE -> Double.toString(floating(bytes.getLong()));
            case ENUM -> nameOf(last, (int) (bytes.getLong() ^ SIGN));
            case MESSAGE -> timeOf(last, bytes.getLong() ^ SIGN, bytes.getLong() ^ SIGN);
            case STRING, BYTE_STRING -> text(field, bytes);
            case INT, LONG ->
                KeyBytes.hasNoSign(last)
                        ? Long.toUnsignedString(bytes.getLong())
                        : Long.toString(bytes.getLong() ^ SIGN);
        };
    }

    private static double floating(long bits) {
        return Double.longBitsToDouble(bits < 0 ? bits ^ SIGN : ~bits);
    }

    private static String nameOf(FieldDescriptor field, int number) {
        var constant = field.getEnumType().findValueByNumber(number);
        return constant == null ? Integer.toString(number) : constant.getName();
    }

    private static String timeOf(FieldDescriptor field, long seconds, long nanos) {
        return field.getMessageType().getName().equals("Timestamp")
                ? Instant.ofEpochSecond(seconds, nanos).toString()
                : BigDecimal.valueOf(seconds)
                                .add(BigDecimal.valueOf(nanos, 9))
                                .stripTrailingZeros()
                                .toPlainString() + "s";
    }

    private static String text(ListIndex.Field field, ByteBuffer bytes) {
        var text = new ByteArrayOutputStream();
        while (bytes.remaining() > 1) {
            var next = bytes.get();
            text.write(next);
            if (next == 0 && (bytes.get() & 0xFF) == KeyBytes.HASH)
                throw Rejection.ofField(
                        Rejection.Code.OUT_OF_RANGE,
                        "groupBy",
                        "an entity has more than " + KeyBytes.TEXT_BYTES_MAX + " bytes in " + field.jsonName()
                                + ", which is the limit for a group");
        }
        return text.toString(StandardCharsets.UTF_8);
    }
}
