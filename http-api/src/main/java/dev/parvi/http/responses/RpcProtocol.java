package dev.parvi.http.responses;

import dev.parvi.http.exchange.BodyFormat;
import dev.parvi.http.exchange.ProblemKind;
import dev.parvi.http.exchange.Refusal;
import dev.parvi.http.exchange.RequestHead;
import dev.parvi.http.rpc.RpcEnvelopes;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.pekko.NotUsed;
import org.apache.pekko.http.javadsl.model.HttpEntities;
import org.apache.pekko.http.javadsl.model.MediaTypes;
import org.apache.pekko.http.scaladsl.model.AttributeKeys;
import org.apache.pekko.http.scaladsl.model.ContentType;
import org.apache.pekko.http.scaladsl.model.HttpEntity;
import org.apache.pekko.http.scaladsl.model.HttpHeader;
import org.apache.pekko.http.scaladsl.model.HttpRequest;
import org.apache.pekko.http.scaladsl.model.HttpResponse;
import org.apache.pekko.http.scaladsl.model.RequestEntity;
import org.apache.pekko.http.scaladsl.model.ResponseEntity;
import org.apache.pekko.http.scaladsl.model.StatusCode;
import org.apache.pekko.http.scaladsl.model.Trailer;
import org.apache.pekko.http.scaladsl.model.headers.RawHeader;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;
import scala.collection.immutable.Seq;
import scala.jdk.javaapi.CollectionConverters;

/**
 * Translates a call into the request of the HTTP API, and its response back.
 *
 * <p>Sources: the Connect protocol, version 1; gRPC over HTTP/2; gRPC-Web.
 *
 * @param type that of the responses
 */
public record RpcProtocol(Kind kind, BodyFormat format, ContentType type) {
    private static final Map<String, RpcProtocol> BY_MEDIA_TYPE = all();
    private static final RpcProtocol CONNECT_JSON =
            new RpcProtocol(Kind.CONNECT, BodyFormat.JSON, BodyFormat.JSON.contentType());
    private static final Pattern GRPC_TIMEOUT = Pattern.compile("(\\d{1,8})([HMSmun])");
    private static final Map<String, ChronoUnit> UNITS = Map.of(
            "H",
            ChronoUnit.HOURS,
            "M",
            ChronoUnit.MINUTES,
            "S",
            ChronoUnit.SECONDS,
            "m",
            ChronoUnit.MILLIS,
            "u",
            ChronoUnit.MICROS,
            "n",
            ChronoUnit.NANOS);

    /** HTTP/2 can hold back one stream while its connection is in use. */
    private static final Duration STREAM_REST_MAX = Duration.ofSeconds(75);

    public enum Kind {
        CONNECT("proto"),
        CONNECT_STREAM("connect"),
        GRPC("grpc"),
        WEB("grpc-web"),
        WEB_TEXT("grpc-web-text");

        private final String subtype;

        Kind(String subtype) {
            this.subtype = subtype;
        }
    }

    private static Map<String, RpcProtocol> all() {
        var all = new HashMap<String, RpcProtocol>();
        for (var kind : Kind.values())
            for (var suffix : kind == Kind.CONNECT ? List.of("") : List.of("", "+proto", "+json")) {
                var type = (ContentType) MediaTypes.customBinary("application", kind.subtype + suffix, false)
                        .toContentType();
                all.put(
                        "application/" + kind.subtype + suffix,
                        new RpcProtocol(kind, suffix.equals("+json") ? BodyFormat.JSON : BodyFormat.PROTOBUF, type));
            }
        return all;
    }

    /** Other media types are read as JSON, or refused, as on the other paths. */
    public static RpcProtocol of(HttpRequest request) {
        return BY_MEDIA_TYPE.getOrDefault(RequestHead.mediaType(request), CONNECT_JSON);
    }

    /** Returns the request with the headers of the HTTP API. A deadline beyond the limit is shortened. */
    public HttpRequest toHead(HttpRequest request, Duration timeoutMax) {
        var headers = new ArrayList<org.apache.pekko.http.javadsl.model.HttpHeader>();
        for (var header : request.getHeaders())
            switch (header.lowercaseName()) {
                case "accept" -> {}
                case "grpc-timeout", "connect-timeout-ms" ->
                    headers.add(timeout(header.lowercaseName(), header.value(), timeoutMax));
                case "if-match" ->
                    headers.add(
                            header.value().matches("\\d+")
                                    ? new RawHeader("If-Match", '"' + header.value() + '"')
                                    : header);
                default -> headers.add(header);
            }
        return (HttpRequest) request.withHeaders(headers);
    }

    private static RawHeader timeout(String name, String value, Duration max) {
        var parts = name.equals("grpc-timeout") ? GRPC_TIMEOUT.matcher(value) : null;
        if (parts == null ? !value.matches("\\d{1,10}") : !parts.matches())
            throw Refusal.ofField(ProblemKind.INVALID_HEADER, name, "is not a timeout of the protocol");
        var wanted = parts == null
                ? Duration.ofMillis(Long.parseLong(value))
                : Duration.of(Long.parseLong(parts.group(1)), Objects.requireNonNull(UNITS.get(parts.group(2))));
        return new RawHeader(
                "Request-Timeout",
                BigDecimal.valueOf(Math.max(1, Math.min(wanted.toMillis(), max.toMillis())), 3)
                        .toPlainString());
    }

    /** Returns the request with its one message as the body. */
    public HttpRequest withMessage(HttpRequest head, byte[] body) {
        var sent = equals(CONNECT_JSON) ? BodyFormat.ofRequest(RequestHead.mediaType(head), body) : format;
        if (sent != format)
            throw Refusal.ofField(
                    ProblemKind.UNSUPPORTED_MEDIA_TYPE,
                    "Content-Type",
                    "Connect needs application/json or application/proto");
        return head.withEntity((RequestEntity)
                new HttpEntity.Strict(format.contentType(), messageIn(ByteString.fromArrayUnsafe(body))));
    }

    ByteString messageIn(ByteString body) {
        if (kind == Kind.CONNECT) return body;
        try {
            var envelope = kind == Kind.WEB_TEXT ? body.decodeBase64() : body;
            if (RpcEnvelopes.isCompressed(envelope))
                throw Refusal.of(ProblemKind.UNSUPPORTED_MEDIA_TYPE, "send the message uncompressed");
            return RpcEnvelopes.unwrap(envelope);
        } catch (IllegalArgumentException malformed) {
            throw Refusal.of(ProblemKind.INVALID_BODY, String.valueOf(malformed.getMessage()));
        }
    }

    /** Translates a problem, or a response with one message. Leaves the result of {@link #streamed} as it is. */
    HttpResponse translate(HttpResponse response) {
        var problem = response.getAttribute(Answers.PROBLEM).orElse(null);
        var head = withRevision(response).withStatus(StatusCode.int2StatusCode(200));
        if (problem != null) return failed(head, RpcStatus.of(problem));
        if (!(response.entity() instanceof HttpEntity.Strict body)) return response;
        if (kind == Kind.CONNECT) return with(head, body.data());
        var message = RpcEnvelopes.wrap(RpcEnvelopes.MESSAGE, body.data());
        if (kind != Kind.GRPC) return with(head, encoded(message.concat(end(RpcStatus.OK))));
        return (HttpResponse) with(head, message)
                .addAttribute(AttributeKeys.trailer(), Trailer.apply(toScala(RpcStatus.OK.toTrailers())));
    }

    private static HttpResponse withRevision(HttpResponse response) {
        var headers = new ArrayList<org.apache.pekko.http.javadsl.model.HttpHeader>();
        for (var header : response.getHeaders())
            headers.add(
                    header.lowercaseName().equals("etag")
                            ? new RawHeader("Parvi-Revision", header.value().replace("\"", ""))
                            : header);
        return (HttpResponse) response.withHeaders(headers);
    }

    private HttpResponse failed(HttpResponse head, RpcStatus status) {
        if (kind == Kind.CONNECT)
            return CONNECT_JSON
                    .with(head, ByteString.fromArrayUnsafe(status.toJson()))
                    .withStatus(StatusCode.int2StatusCode(status.toHttpStatus()));
        if (kind != Kind.GRPC) return with(head, encoded(end(status)));
        // Clients apply their retry policies only if the status is in the first headers.
        var whole = with(head, ByteString.emptyByteString());
        for (var trailer : status.toTrailers()) whole = Answers.with(whole, trailer);
        return whole;
    }

    public HttpResponse streamed(HttpResponse head, Source<ByteString, NotUsed> messages, RpcStatus status) {
        var envelopes = messages.map(message -> encoded(RpcEnvelopes.wrap(RpcEnvelopes.MESSAGE, message)));
        if (kind != Kind.GRPC)
            return head.withEntity((ResponseEntity)
                    HttpEntities.createChunked(type, envelopes.concat(Source.single(encoded(end(status))))));
        var chunks = envelopes
                .backpressureTimeout(STREAM_REST_MAX)
                .<HttpEntity.ChunkStreamPart>map(bytes -> new HttpEntity.Chunk(bytes, ""))
                .concat(Source.single(new HttpEntity.LastChunk("", toScala(status.toTrailers()))));
        return head.withEntity((ResponseEntity) new HttpEntity.Chunked(
                type, chunks.mapMaterializedValue(Object.class::cast).asScala()));
    }

    /** Returns the last envelope of a protocol without trailers. */
    private ByteString end(RpcStatus status) {
        if (kind == Kind.CONNECT_STREAM)
            return RpcEnvelopes.wrap(
                    RpcEnvelopes.CONNECT_END,
                    ByteString.fromString(
                            status.equals(RpcStatus.OK)
                                    ? "{}"
                                    : "{\"error\":" + new String(status.toJson(), StandardCharsets.UTF_8) + "}"));
        var lines = status.toTrailers().stream().map(each -> each.name() + ": " + each.value() + "\r\n");
        return RpcEnvelopes.wrap(RpcEnvelopes.WEB_TRAILERS, ByteString.fromString(lines.collect(Collectors.joining())));
    }

    private ByteString encoded(ByteString bytes) {
        return kind == Kind.WEB_TEXT ? bytes.encodeBase64() : bytes;
    }

    private HttpResponse with(HttpResponse head, ByteString body) {
        return head.withEntity((ResponseEntity) new HttpEntity.Strict(type, body));
    }

    private static Seq<HttpHeader> toScala(List<RawHeader> headers) {
        return CollectionConverters.asScala(List.<HttpHeader>copyOf(headers)).toList();
    }
}
