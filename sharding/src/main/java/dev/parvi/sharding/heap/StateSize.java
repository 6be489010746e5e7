package dev.parvi.sharding.heap;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.WireFormat;
import java.io.IOException;
import java.io.UncheckedIOException;

/**
 * Estimates the memory of the state of one entity. That is between one and more than ten times its encoded size, so this class counts the objects in
 * the encoding. Reflection would make each map build a list of its entries. Not thread-safe.
 */
final class StateSize {
    private static final int MESSAGE_BYTES = 32;
    private static final int FIELD_BYTES = 6;
    private static final int TEXT_BYTES = 44;
    private static final int PACKED_FACTOR = 4;

    /** Shorter encodings are not worth counting. */
    private static final int COUNTED_FROM = 256;

    private int countedSize;
    private double factor = 8;

    /** Counts again only if the encoded size has changed by an eighth. */
    long of(Message state) {
        var size = state.getSerializedSize();
        if (size >= COUNTED_FROM && Math.abs(size - countedSize) > countedSize / 8) {
            countedSize = size;
            factor = (double) count(state) / size;
        }
        return (long) (size * factor);
    }

    private static long count(Message state) {
        try {
            return count(state.getDescriptorForType(), CodedInputStream.newInstance(state.toByteArray()));
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
    }

    private static long count(Descriptor type, CodedInputStream input) throws IOException {
        var bytes = MESSAGE_BYTES + (long) FIELD_BYTES * type.getFields().size();
        for (var tag = input.readTag(); tag != 0; tag = input.readTag()) {
            if (WireFormat.getTagWireType(tag) != WireFormat.WIRETYPE_LENGTH_DELIMITED) {
                input.skipField(tag);
                continue;
            }
            var field = type.findFieldByNumber(WireFormat.getTagFieldNumber(tag));
            var length = input.readRawVarint32();
            if (field != null && field.getType() == FieldDescriptor.Type.MESSAGE) {
                var outer = input.pushLimit(length);
                bytes += count(field.getMessageType(), input);
                input.popLimit(outer);
            } else {
                input.skipRawBytes(length);
                bytes += TEXT_BYTES + (long) length * (field != null && field.isPackable() ? PACKED_FACTOR : 1);
            }
        }
        return bytes;
    }
}
