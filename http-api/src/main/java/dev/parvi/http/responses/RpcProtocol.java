package dev.parvi.http.responses;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.parvi.http.exchange.Allow;
import dev.parvi.http.exchange.BodyFormat;
import dev.parvi.http.exchange.HttpProblem;
import dev.parvi.http.exchange.HttpSettings;
import dev.parvi.http.exchange.ProblemKind;
import dev.parvi.http.exchange.Refusal;
import dev.parvi.http.exchange.RequestHead;
import dev.parvi.http.rpc.RpcEnvelopes;
import java.io.ByteArrayOutputStream;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.pekko.http.javadsl.model.HttpEntities;
import org.apache.pekko.http.javadsl.model.MediaTypes;
import org.apache.pekko.http.scaladsl.model.AttributeKeys;
import org.apache.pekko.http.scaladsl.model.ContentType;
import org.apache.pekko.http.scaladsl.model.HttpEntity;
import org.apache.pekko.http.scaladsl.model.HttpHeader;
import org.apache.pekko.http.scaladsl.model.HttpRequest;
import org.apache.pekko.http.scaladsl.model.HttpResponse;
import org.apache.pekko.http.scaladsl.model.ResponseEntity;
import org.apache.pekko.http.scaladsl.model.StatusCode;
import org.apache.pekko.http.scaladsl.model.Trailer;
import org.apache.pekko.http.scaladsl.model.headers.RawHeader;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;
import scala.collection.immutable.Seq;
import scala.jdk.javaapi.CollectionConverters;

/**
 * Reads the metadata and the message of a call, and writes its reply or problem.
 *
 * <p>Sources: the Connect protocol, version 1; gRPC over HTTP/2; gRPC-Web.
 *
 * @param type that of the responses
 */
public record RpcProtocol(Kind kind, BodyFormat format, ContentType type) {
    private static final Map<String, RpcProtocol> BY_MEDIA_TYPE = all();
    private static final RpcProtocol CONNECT_JSON =
            new RpcProtocol(Kind.CONNECT, BodyFormat.JSON, BodyFormat.JSON.contentType());
    private static final String CONTENT_TYPE = "Content-Type";
    private static final Pattern BASE64_PIECE = Pattern.compile("[^=]+=*");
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
        var mediaType = Allow.isRead(request)
                ? "application/" + parameter(request, "encoding")
                : RequestHead.mediaType(request);
        var protocol = BY_MEDIA_TYPE.getOrDefault(mediaType, CONNECT_JSON);
        return Allow.isRead(request) && protocol.kind != Kind.CONNECT ? CONNECT_JSON : protocol;
    }

    /** Returns a parameter of Connect's {@code GET} as it was sent, or an empty string. */
    private static String parameter(HttpRequest request, String name) {
        return Stream.of(RequestHead.queryOf(request).split("&", -1))
                .filter(each -> each.startsWith(name + "="))
                .map(each -> each.substring(name.length() + 1))
                .findFirst()
                .orElse("");
    }

    /** Reads the metadata of a call. A deadline beyond the limit is shortened. */
    public static RequestHead headOf(HttpRequest request, HttpSettings settings) {
        var max = settings.waiting().requestTimeoutMax();
        return RequestHead.ofCall(
                request, settings, deadlineOf(request).map(time -> time.compareTo(max) < 0 ? time : max));
    }

    /** Returns how long the caller waits, if it has a deadline. */
    public static Optional<Duration> deadlineOf(HttpRequest request) {
        return Stream.of("grpc-timeout", "connect-timeout-ms")
                .flatMap(name -> request.getHeader(name).stream().map(header -> timeout(name, header.value())))
                .findFirst();
    }

    private static Duration timeout(String name, String value) {
        var parts = name.equals("grpc-timeout") ? GRPC_TIMEOUT.matcher(value) : null;
        if (parts == null ? !value.matches("\\d{1,10}") : !parts.matches())
            throw Refusal.ofField(ProblemKind.INVALID_HEADER, name, "is not a timeout of the protocol");
        var wanted = parts == null
                ? Duration.ofMillis(Long.parseLong(value))
                : Duration.of(Long.parseLong(parts.group(1)), Objects.requireNonNull(UNITS.get(parts.group(2))));
        return wanted.toMillis() < 1 ? Duration.ofMillis(1) : wanted;
    }

    /** Completes with the one message of a request, without framing and compression. */
    public CompletableFuture<byte[]> message(
            HttpRequest request, Duration timeout, BodyReader bodies, PendingAnswer answer) {
        if (Allow.isRead(request)) return CompletableFuture.completedFuture(inQuery(request, bodies, answer));
        if (kind == Kind.CONNECT)
            return bodies.read(request, timeout, answer).thenApply(body -> {
                if (equals(CONNECT_JSON) && BodyFormat.ofRequest(RequestHead.mediaType(request), body) != format)
                    throw unknownCodec();
                return body;
            });
        return bodies.readFramed(request, timeout, answer)
                .thenApply(body -> inEnvelope(request, ByteString.fromArrayUnsafe(body), bodies, answer));
    }

    private static Refusal unknownCodec() {
        return Refusal.ofField(
                ProblemKind.UNSUPPORTED_MEDIA_TYPE,
                CONTENT_TYPE,
                "Connect needs application/json or application/proto");
    }

    private static byte[] inQuery(HttpRequest request, BodyReader bodies, PendingAnswer answer) {
        Allow.requireNoBody(request);
        if (!Set.of("json", "proto").contains(parameter(request, "encoding"))) throw unknownCodec();
        var isGzip = RequestHead.isGzip("compression", parameter(request, "compression"));
        try {
            // This character set keeps each byte as it is.
            var sent =
                    URLDecoder.decode(parameter(request, "message"), ISO_8859_1).getBytes(ISO_8859_1);
            var isBase64 = parameter(request, "base64").equals("1");
            return bodies.message(isBase64 ? Base64.getUrlDecoder().decode(sent) : sent, isGzip, answer);
        } catch (IllegalArgumentException malformed) {
            throw Refusal.ofField(
                    ProblemKind.INVALID_PARAMETER, "message", "is not encoded as the other parameters say");
        }
    }

    /** Returns the message of an envelope of this request. */
    public byte[] inEnvelope(HttpRequest request, ByteString sent, BodyReader bodies, PendingAnswer answer) {
        var header = kind == Kind.CONNECT_STREAM ? "connect-content-encoding" : "grpc-encoding";
        try {
            var envelope = kind == Kind.WEB_TEXT ? decoded(sent) : sent;
            var isCompressed = RpcEnvelopes.isCompressed(envelope);
            if (isCompressed && !RequestHead.isGzip(header, RequestHead.joined(request, header)))
                throw Refusal.ofField(ProblemKind.INVALID_HEADER, header, "is needed for a compressed message");
            return bodies.message(RpcEnvelopes.unwrap(envelope).toArrayUnsafe(), isCompressed, answer);
        } catch (IllegalArgumentException malformed) {
            throw Refusal.of(ProblemKind.INVALID_BODY, String.valueOf(malformed.getMessage()));
        }
    }

    /** A client may encode the pieces of a body one by one, each with its padding. */
    private static ByteString decoded(ByteString text) {
        var bytes = new ByteArrayOutputStream();
        for (var piece = BASE64_PIECE.matcher(text.utf8String()); piece.find(); )
            bytes.writeBytes(Base64.getDecoder().decode(piece.group()));
        return ByteString.fromArrayUnsafe(bytes.toByteArray());
    }

    /** Translates a problem, or a response with one message. Leaves the result of {@link #streamed} as it is. */
    HttpResponse translate(HttpResponse response) {
        var problem = response.getAttribute(Answers.PROBLEM).orElse(null);
        var head = withRevision(response).withStatus(StatusCode.int2StatusCode(200));
        if (problem != null) return failed(head, problem);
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

    private HttpResponse failed(HttpResponse response, HttpProblem problem) {
        var status = RpcStatus.of(problem);
        var isUnsupported = problem.kind() == ProblemKind.UNSUPPORTED_MEDIA_TYPE;
        var isUnknownCodec = isUnsupported
                && problem.faults().stream().anyMatch(fault -> fault.field().equals(CONTENT_TYPE));
        var head = isUnsupported ? Answers.with(response, new RawHeader("grpc-accept-encoding", "gzip")) : response;
        if (kind == Kind.CONNECT)
            return CONNECT_JSON
                    .with(head, ByteString.fromArrayUnsafe(status.toJson()))
                    .withStatus(StatusCode.int2StatusCode(isUnknownCodec ? 415 : status.toHttpStatus()));
        if (kind != Kind.GRPC) return with(head, encoded(end(status)));
        // Clients apply their retry policies only if the status is in the first headers.
        var whole = with(head, ByteString.emptyByteString());
        for (var trailer : status.toTrailers()) whole = Answers.with(whole, trailer);
        return whole;
    }

    /** @param status is called after the last message */
    public HttpResponse streamed(Source<ByteString, ?> messages, Supplier<RpcStatus> status) {
        var head = Answers.stream(Source.empty());
        var envelopes = messages.map(message -> encoded(RpcEnvelopes.wrap(RpcEnvelopes.MESSAGE, message)));
        if (kind != Kind.GRPC)
            return head.withEntity((ResponseEntity) HttpEntities.createChunked(
                    type, envelopes.concatLazy(Source.lazySingle(() -> encoded(end(status.get()))))));
        var chunks = envelopes
                .backpressureTimeout(STREAM_REST_MAX)
                .<HttpEntity.ChunkStreamPart>map(bytes -> new HttpEntity.Chunk(bytes, ""))
                .concatLazy(Source.lazySingle(
                        () -> new HttpEntity.LastChunk("", toScala(status.get().toTrailers()))));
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
