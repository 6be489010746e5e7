package dev.parvi.http.rpc;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.javadsl.Flow;
import org.apache.pekko.stream.javadsl.Framing;
import org.apache.pekko.util.ByteString;

/** The five bytes before each message of a call: flags and length. */
public final class RpcEnvelopes {
    public static final int MESSAGE = 0;
    public static final int CONNECT_END = 2;
    public static final int WEB_TRAILERS = 0x80;

    private static final int HEAD_BYTES = 5;

    private RpcEnvelopes() {}

    public static ByteString wrap(int flags, ByteString content) {
        return ByteString.fromArrayUnsafe(ByteBuffer.allocate(HEAD_BYTES)
                        .put((byte) flags)
                        .putInt(content.length())
                        .array())
                .concat(content);
    }

    public static boolean isCompressed(ByteString envelope) {
        return envelope.nonEmpty() && (envelope.head() & 1) != 0;
    }

    /** Throws an {@link IllegalArgumentException} unless the bytes are exactly one message, which may be compressed. */
    public static ByteString unwrap(ByteString envelope) {
        if (envelope.length() < HEAD_BYTES
                || (envelope.head() & ~1) != MESSAGE
                || envelope.asByteBuffer().getInt(1) != envelope.length() - HEAD_BYTES)
            throw new IllegalArgumentException("the body must be exactly one message, after a zero and its length");
        return envelope.drop(HEAD_BYTES);
    }

    /** Divides a stream into its envelopes, and fails at a longer one. */
    public static Flow<ByteString, ByteString, NotUsed> split(int bytesMax) {
        return Framing.lengthField(Integer.BYTES, 1, bytesMax, ByteOrder.BIG_ENDIAN);
    }
}
