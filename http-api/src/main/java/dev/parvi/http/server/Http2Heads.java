package dev.parvi.http.server;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.apache.pekko.http.impl.engine.http2.FrameEvent;
import org.apache.pekko.http.impl.engine.http2.Http2$;
import org.apache.pekko.http.impl.engine.http2.Http2Compliance.Http2ProtocolException;
import org.apache.pekko.http.impl.engine.http2.Http2Protocol$ErrorCode$COMPRESSION_ERROR$;
import org.apache.pekko.http.impl.engine.http2.Http2SubStream;
import org.apache.pekko.http.impl.engine.http2.RequestParsing$;
import org.apache.pekko.http.impl.engine.http2.hpack.Http2HeaderParsing;
import org.apache.pekko.http.impl.engine.parsing.HttpHeaderParser;
import org.apache.pekko.http.scaladsl.model.ContentType;
import org.apache.pekko.http.scaladsl.model.HttpProtocols;
import org.apache.pekko.http.scaladsl.model.HttpRequest;
import org.apache.pekko.http.scaladsl.settings.ParserSettings;
import org.apache.pekko.http.scaladsl.settings.ServerSettings;
import org.apache.pekko.http.shaded.com.twitter.hpack.Decoder;
import org.apache.pekko.http.shaded.com.twitter.hpack.HeaderListener;
import org.apache.pekko.stream.Attributes;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;
import scala.Function1;
import scala.Tuple2;
import scala.jdk.javaapi.CollectionConverters;

/**
 * Turns the header blocks of one HTTP/2 connection into requests, in place of Pekko's stages, which end the connection for one bad header. A bad
 * head becomes a request with a {@link BadHead}. Its block is still decoded to the end, because later requests refer to its fields (RFC 9113,
 * section 4.3). Not thread-safe.
 */
final class Http2Heads {
    private static final int PSEUDO_HEADERS = 4;
    private static final int TABLE_BYTES = 4_096;

    /** A field of HPACK's static table, {@code :method: GET}. */
    private static final byte[] KNOWN_FIELD = {(byte) 0x82};

    private final Decoder decoder = new Decoder(Integer.MAX_VALUE, TABLE_BYTES);
    private final ParserSettings settings;
    private final int headersMax;
    private final HttpHeaderParser parser;
    private final Function1<Http2SubStream, HttpRequest> requests;
    private FrameEvent.@Nullable HeadersFrame first;
    private ByteString block = ByteString.emptyByteString();
    private int lastStream;

    Http2Heads(ServerSettings server, HttpHeaderParser parser) {
        this.settings = server.parserSettings();
        // The setting is the number from which HTTP/1.1 refuses.
        this.headersMax = settings.maxHeaderCount() - 1;
        this.parser = parser;
        // Pekko counts the pseudo-headers too.
        var withPseudoHeaders = (ParserSettings) settings.withMaxHeaderCount(headersMax + PSEUDO_HEADERS);
        this.requests = RequestParsing$.MODULE$.parseRequest(
                parser, (ServerSettings) server.withParserSettings(withPseudoHeaders), Attributes.none());
    }

    /** Returns nothing for a part of a block, the decoded block for its last part, and other frames as they are. */
    List<FrameEvent> decode(FrameEvent frame) {
        var begun = first;
        if (begun == null && frame instanceof FrameEvent.HeadersFrame head)
            return add(head, head.headerBlockFragment(), head.endHeaders());
        if (begun != null && frame instanceof FrameEvent.ContinuationFrame rest && rest.streamId() == begun.streamId())
            return add(begun, rest.payload(), rest.endHeaders());
        if (begun != null || frame instanceof FrameEvent.ContinuationFrame)
            throw new Http2ProtocolException("the frames of a block of headers must follow each other");
        return List.of(frame);
    }

    private List<FrameEvent> add(FrameEvent.HeadersFrame head, ByteString part, boolean isLast) {
        block = block.concat(part);
        first = isLast ? null : head;
        if (!isLast) return List.of();
        var fields = fieldsOf(block);
        block = ByteString.emptyByteString();

        // No call uses the trailers of its request, and Pekko would miss the end of the stream in them.
        if (head.streamId() <= lastStream && head.endStream())
            return List.of(new FrameEvent.DataFrame(head.streamId(), true, ByteString.emptyByteString()));
        lastStream = Math.max(lastStream, head.streamId());
        return List.of(new FrameEvent.ParsedHeadersFrame(
                head.streamId(),
                head.endStream(),
                CollectionConverters.asScala(fields).toList(),
                head.priorityInfo()));
    }

    private List<Tuple2<String, Object>> fieldsOf(ByteString whole) {
        var fields = new Fields();
        var bytesMax = 4 * settings.maxHeaderValueLength();
        if (whole.length() > bytesMax) fields.refuse(new BadHead(true, "the headers exceed " + bytesMax + " bytes"));
        try {
            var bytes = new ByteArrayInputStream(whole.toArrayUnsafe());
            decoder.decode(bytes, fields);
            if (bytes.available() > 0 || !isBetweenFields()) throw new IOException("the last field is incomplete");
            decoder.endHeaderBlock();
            return fields.pairs;
        } catch (IOException failure) {
            // The table of the decoder may now differ from that of the client, so no later block can be read.
            throw new Http2ProtocolException(
                    Http2Protocol$ErrorCode$COMPRESSION_ERROR$.MODULE$, "a block of headers is not valid HPACK");
        }
    }

    /** The decoder would drop an incomplete field without notice. */
    private boolean isBetweenFields() throws IOException {
        var values = new ArrayList<String>();
        decoder.decode(new ByteArrayInputStream(KNOWN_FIELD), (name, value, parsed, isSensitive) -> {
            values.add(value);
            return parsed;
        });
        return values.equals(List.of("GET"));
    }

    HttpRequest toRequest(Http2SubStream stream) {
        var bad = find(stream, BadHead.class);
        try {
            if (bad == null) return requests.apply(stream);
        } catch (RuntimeException failure) {
            bad = BadHead.of(failure);
        }
        return (HttpRequest) org.apache.pekko.http.javadsl.model.HttpRequest.POST("/")
                .withProtocol(HttpProtocols.HTTP$div2$u002E0())
                .withEntity(stream.createEntity(-1, find(stream, ContentType.class)))
                .addAttribute(Http2$.MODULE$.streamId(), stream.streamId())
                .addAttribute(BadHead.ATTRIBUTE, bad);
    }

    private static <T> @Nullable T find(Http2SubStream stream, Class<T> type) {
        for (var pair : CollectionConverters.asJava(stream.initialHeaders().keyValuePairs()))
            if (type.isInstance(pair._2())) return type.cast(pair._2());
        return null;
    }

    /** Collects the parsed fields of one block. After a fault, it keeps only the content type, which selects the form of the status. */
    private final class Fields implements HeaderListener {
        private final List<Tuple2<String, Object>> pairs = new ArrayList<>();
        private int headers;
        private boolean isBad;
        private boolean hasType;

        /** The decoder keeps the result with the field, and passes it as {@code known} when a later block refers to that field. */
        @Override
        public @Nullable Object addHeader(String name, String value, @Nullable Object known, boolean isSensitive) {
            if (!name.startsWith(":")) headers++;
            if (!isBad && (headers > headersMax || pairs.size() - headers > PSEUDO_HEADERS))
                refuse(new BadHead(true, "a request may have " + headersMax + " headers"));
            var isFirstType = !hasType && name.equals("content-type");
            hasType |= isFirstType;
            if (isBad && !isFirstType) return known;
            try {
                var parsed = known != null ? known : parse(name, value);
                pairs.add(new Tuple2<>(name, parsed));
                return parsed;
            } catch (RuntimeException failure) {
                refuse(BadHead.of(failure));
                return known;
            }
        }

        void refuse(BadHead reason) {
            if (!isBad) pairs.add(new Tuple2<>("", reason));
            isBad = true;
        }

        private Object parse(String name, String value) {
            // Pekko parses a field as a line of HTTP/1.1, and would cut it short.
            if (name.indexOf(':', 1) >= 0 || value.indexOf('\n') >= 0 || value.indexOf('\r') >= 0)
                throw new IllegalArgumentException("a name has a colon, or a value has a line break");
            // For a target with several addresses, gRPC's C core sends all of them.
            var text = name.equals(":authority") ? value.split(",", 2)[0] : value;
            var special = Http2HeaderParsing.Parsers().get(name);
            if (special.isDefined()) return special.get().parse(name, text, settings);
            if (name.startsWith(":")) throw new IllegalArgumentException("there is no pseudo-header " + name);
            var header = RequestParsing$.MODULE$.parseHeaderPair(parser, name, text);
            RequestParsing$.MODULE$.validateHeader(header);
            return header;
        }
    }
}
