package dev.parvi.kafka;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import dev.parvi.http.ExternalMessages.Format;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * The header that the serializers of a schema registry put before a value: a zero, the id of the schema in four bytes, and for protobuf the
 * position of the message in its file. Neither JSON nor protobuf can begin with a zero.
 *
 * <p>Source: the wire format of Confluent's Schema Registry.
 */
final class RegistryHeader {
    private static final int BYTES = 5;

    private RegistryHeader() {}

    static boolean isIn(byte[] value) {
        return value.length >= BYTES && value[0] == 0;
    }

    /** Returns what follows the header. Throws an {@link IllegalArgumentException} if the header is incomplete, or names another message. */
    static byte[] skip(byte[] value, Format format, Descriptor request) {
        var rest = CodedInputStream.newInstance(value, BYTES, value.length - BYTES);
        try {
            // The position is a list with its length. An empty one stands for the first message.
            var indexes = format == Format.PROTOBUF ? rest.readSInt32() : 0;
            if (indexes < 0) throw new IllegalArgumentException("the position of the message is invalid");
            var position = new ArrayList<Integer>();
            for (var n = 0; n < indexes; n++) position.add(rest.readSInt32());
            requireNoOther(position, request);
        } catch (IOException cut) {
            throw new IllegalArgumentException("the position of the message is incomplete", cut);
        }
        return Arrays.copyOfRange(value, BYTES + rest.getTotalBytesRead(), value.length);
    }

    /** The registered schema may be another file than the request's, so the first position, and one that this file lacks, prove nothing. */
    private static void requireNoOther(List<Integer> position, Descriptor request) {
        if (position.equals(List.of(0))) return;
        var named = request;
        var messages = request.getFile().getMessageTypes();
        for (var index : position) {
            if (index < 0 || index >= messages.size()) return;
            named = messages.get(index);
            messages = named.getNestedTypes();
        }
        if (!named.equals(request))
            throw new IllegalArgumentException("the position " + position + " names " + named.getFullName() + " in "
                    + request.getFile().getName() + ", not " + request.getFullName());
    }
}
