package dev.parvi.core.lists;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.Message;
import dev.parvi.process.journal.Calls;
import dev.parvi.protobuf.schema.ListIndex;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Encodes values of fields so that unsigned bytes compare like the values, one after the other.
 *
 * <p>A missing value is one zero. Others start with a one. Numbers follow with a fixed length. Texts follow as UTF-8 with a zero at the end;
 * a zero inside becomes {@code 00 FF}. Of a text longer than {@value #TEXT_BYTES_MAX} bytes, {@code 00 FE} and a hash replace the rest:
 * some stores limit the length of a key.
 */
final class KeyBytes {
    /** The length up to which texts are in the right order, and up to which a prefix can be found. */
    static final int TEXT_BYTES_MAX = 400;

    static final int MISSING = 0;
    private static final int PRESENT = 1;
    private static final int END = 0;
    static final int ESCAPED_ZERO = 0xFF;
    static final int HASH = 0xFE;
    static final int HASH_BYTES = 16;

    private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();

    /** Returns the keys of a state in an index: one, or one for each element of the repeated field. */
    static Set<ByteString> of(ListIndex index, Message state) {
        List<ByteString> keys = List.of(ByteString.EMPTY);
        for (var field : index.fields()) {
            var longer = new ArrayList<ByteString>();
            for (var value : values(field, state)) for (var key : keys) longer.add(key.concat(value));
            keys = longer;
        }
        return new LinkedHashSet<>(keys);
    }

    private static List<ByteString> values(ListIndex.Field field, Message state) {
        var message = state;
        var last = field.last();
        for (var outer : field.path()) {
            if (outer == last) break;
            if (outer.isRepeated())
                return ((List<?>) message.getField(outer))
                        .stream()
                                .map(element -> of(last, ((Message) element).getField(last)))
                                .distinct()
                                .toList();
            if (!message.hasField(outer)) return List.of(of(last, null));
            message = message.getField(outer) instanceof ByteString status
                    ? Calls.parse(
                            DynamicMessage.getDefaultInstance(
                                    field.path().get(1).getContainingType()),
                            status)
                    : (Message) message.getField(outer);
        }
        if (!last.isRepeated())
            return List.of(of(last, last.hasPresence() && !message.hasField(last) ? null : message.getField(last)));
        return ((List<?>) message.getField(last))
                .stream().map(value -> of(last, value)).distinct().toList();
    }

    /** Encodes a value of a field as {@link Message#getField} returns it, or null. */
    static ByteString of(FieldDescriptor field, @Nullable Object value) {
        var key = new KeyBytes();
        if (value == null) key.bytes.write(MISSING);
        else key.add(field, value);
        return key.toBytes();
    }

    /** Returns the key prefix of all texts that start with this one. */
    static ByteString startOf(String prefix) {
        var key = new KeyBytes();
        key.bytes.write(PRESENT);
        key.escape(prefix.getBytes(StandardCharsets.UTF_8));
        return key.toBytes();
    }

    /** Returns whether the order of a text is exact. */
    static boolean isExact(String text) {
        return escapedLength(text.getBytes(StandardCharsets.UTF_8)) <= TEXT_BYTES_MAX;
    }

    private ByteString toBytes() {
        return ByteString.copyFrom(bytes.toByteArray());
    }

    private void add(FieldDescriptor field, Object value) {
        bytes.write(PRESENT);
        if (value instanceof String text) addText(text.getBytes(StandardCharsets.UTF_8));
        else if (value instanceof Boolean truth) bytes.write(truth ? 1 : 0);
        else if (value instanceof EnumValueDescriptor constant) addSigned(constant.getNumber());
        else if (value instanceof Double number) addFloating(number);
        else if (value instanceof Float number) addFloating(number);
        else if (value instanceof Message time) addTime(time);
        else addInteger(field, ((Number) value).longValue());
    }

    private void addInteger(FieldDescriptor field, long value) {
        var type = field.getType();
        if (hasNoSign(field)) addLong(value);
        else
            addSigned(
                    type == FieldDescriptor.Type.UINT32 || type == FieldDescriptor.Type.FIXED32
                            ? value & 0xFFFF_FFFFL
                            : value);
    }

    /** Returns whether the highest of the 64 bits is not a sign. */
    static boolean hasNoSign(FieldDescriptor field) {
        return field.getType() == FieldDescriptor.Type.UINT64 || field.getType() == FieldDescriptor.Type.FIXED64;
    }

    private void addSigned(long value) {
        addLong(value ^ Long.MIN_VALUE);
    }

    private void addLong(long value) {
        bytes.writeBytes(ByteBuffer.allocate(Long.BYTES).putLong(value).array());
    }

    /** Negative numbers have the reverse order of their bits. */
    private void addFloating(double value) {
        // Minus zero equals zero.
        var bits = Double.doubleToLongBits(value == 0 ? 0 : value);
        addLong(bits < 0 ? ~bits : bits ^ Long.MIN_VALUE);
    }

    /** Adds a timestamp or a duration: seconds and nanoseconds, both signed. */
    private void addTime(Message time) {
        for (var part : time.getDescriptorForType().getFields()) addSigned(((Number) time.getField(part)).longValue());
    }

    private void addText(byte[] text) {
        if (escapedLength(text) <= TEXT_BYTES_MAX) {
            escape(text);
        } else {
            var kept = 0;
            for (var length = 0; length + escapedLength(text[kept]) <= TEXT_BYTES_MAX; kept++)
                length += escapedLength(text[kept]);
            escape(Arrays.copyOf(text, kept));
            bytes.write(0);
            bytes.write(HASH);
            bytes.write(hash(text), 0, HASH_BYTES);
        }
        bytes.write(END);
    }

    private void escape(byte[] text) {
        for (var each : text) {
            bytes.write(each);
            if (each == 0) bytes.write(ESCAPED_ZERO);
        }
    }

    private static int escapedLength(byte[] text) {
        var length = 0;
        for (var each : text) length += escapedLength(each);
        return length;
    }

    private static int escapedLength(byte each) {
        return each == 0 ? 2 : 1;
    }

    private static byte[] hash(byte[] text) {
        try {
            return MessageDigest.getInstance("SHA-256").digest(text);
        } catch (NoSuchAlgorithmException impossible) {
            throw new IllegalStateException(impossible);
        }
    }
}
