package dev.parvi.http.server;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.function.Function;
import org.apache.pekko.util.ByteString;

/** Finds the frames in one direction of an HTTP/2 connection (RFC 9113, section 4.1). Not thread-safe. */
final class Http2Frames {
    private static final int HEAD_BYTES = 9;

    private final int lengthMax;
    private final Function<Frame, ByteString> onFrame;
    private ByteString rest = ByteString.emptyByteString();
    private int skippedBytes;

    record Frame(int type, int flags, int stream, ByteString payload) {
        static final int DATA = 0;
        static final int HEADERS = 1;
        static final int RESET = 3;
        static final int SETTINGS = 4;
        static final int CONTINUATION = 9;

        private static final int END_STREAM = 1;
        private static final int END_HEADERS = 4;
        private static final int PADDED = 8;
        private static final int PRIORITY = 0x20;
        private static final int PRIORITY_BYTES = 5;
        private static final int SETTING_BYTES = 6;
        private static final int MAX_FRAME_SIZE = 5;

        boolean endsStream() {
            return type == RESET || (type == DATA || type == HEADERS) && (flags & END_STREAM) != 0;
        }

        boolean endsHeaders() {
            return (flags & END_HEADERS) != 0;
        }

        /** Returns the settings with this as the longest frame, if they name one. */
        ByteString withFrameSize(int bytes) {
            var settings = ByteBuffer.wrap(payload.toArray());
            for (var at = 0; at + SETTING_BYTES <= payload.length(); at += SETTING_BYTES)
                if (settings.getShort(at) == MAX_FRAME_SIZE) settings.putInt(at + Short.BYTES, bytes);
            return ByteString.fromArrayUnsafe(settings.array());
        }

        /** Returns the part of a block of headers. */
        ByteString fragment() {
            if (type == CONTINUATION) return payload;
            var unpadded = (flags & PADDED) == 0 || payload.isEmpty()
                    ? payload
                    : payload.drop(1).dropRight(payload.head() & 0xFF);
            return (flags & PRIORITY) == 0 ? unpadded : unpadded.drop(PRIORITY_BYTES);
        }
    }

    /** A client has exceeded a limit. Its connection is closed. */
    static final class Excess extends RuntimeException {
        private static final long serialVersionUID = 1;

        Excess(String what) {
            super(what, null, false, false);
        }
    }

    /** @param onFrame returns the payload, which it may change within its length */
    Http2Frames(int prefaceBytes, int lengthMax, Function<Frame, ByteString> onFrame) {
        this.skippedBytes = prefaceBytes;
        this.lengthMax = lengthMax;
        this.onFrame = onFrame;
    }

    /** Returns the preface and the frames that are complete now. */
    ByteString add(ByteString bytes) {
        var complete = bytes.take(skippedBytes);
        rest = rest.concat(bytes.drop(skippedBytes));
        skippedBytes = Math.max(0, skippedBytes - bytes.length());
        while (rest.length() >= HEAD_BYTES) {
            var head = rest.take(HEAD_BYTES).asByteBuffer();
            var first = head.getInt();
            var length = first >>> Byte.SIZE;
            if (length > lengthMax) throw new Excess("a frame is too long");
            if (rest.length() < HEAD_BYTES + length) break;
            var payload = onFrame.apply(new Frame(
                    first & 0xFF,
                    head.get() & 0xFF,
                    head.getInt() & Integer.MAX_VALUE,
                    rest.slice(HEAD_BYTES, HEAD_BYTES + length)));
            complete = complete.concat(rest.take(HEAD_BYTES)).concat(payload);
            rest = rest.drop(HEAD_BYTES + length);
        }
        rest = rest.compact();
        return complete;
    }

    /** Returns the number of fields in a block of headers, without decoding them (RFC 7541, section 6). */
    static int fieldsIn(ByteString block) {
        var bytes = block.asByteBuffer();
        var fields = 0;
        try {
            for (; bytes.hasRemaining(); fields++) {
                var first = bytes.get() & 0xFF;
                var isLiteral = first < 0x20 || first >= 0x40 && first < 0x80;
                var index =
                        integer(first, first >= 0x80 ? 0x7F : first >= 0x40 ? 0x3F : isLiteral ? 0x0F : 0x1F, bytes);
                if (isLiteral && index == 0) skipText(bytes);
                if (isLiteral) skipText(bytes);
            }
        } catch (BufferUnderflowException | IllegalArgumentException incomplete) {
            throw new Excess("a block of headers is malformed");
        }
        return fields;
    }

    private static void skipText(ByteBuffer bytes) {
        var length = integer(bytes.get(), 0x7F, bytes);
        bytes.position(bytes.position() + length);
    }

    private static int integer(int first, int mask, ByteBuffer bytes) {
        var value = first & mask;
        if (value < mask) return value;
        for (var shift = 0; shift < 28; shift += 7) {
            var next = bytes.get();
            value += (next & 0x7F) << shift;
            if (next >= 0) return value;
        }
        throw new IllegalArgumentException("too large");
    }
}
