package dev.parvi.http.responses;

import com.google.protobuf.Message;
import dev.parvi.entity.CommandOutcome;
import dev.parvi.entity.JsonCheck;
import dev.parvi.entity.NotServing;
import dev.parvi.entity.OutcomeUnknown;
import dev.parvi.entity.Rejection;
import dev.parvi.http.exchange.Allow;
import dev.parvi.http.exchange.BodyFormat;
import dev.parvi.http.exchange.HttpProblem;
import dev.parvi.http.exchange.ProblemKind;
import dev.parvi.http.json.Codecs;
import dev.parvi.http.json.JsonBytes;
import dev.parvi.http.json.MessageShape;
import dev.parvi.http.json.Text;
import dev.parvi.http.openapi.Page;
import dev.parvi.http.routes.MethodRoute;
import dev.parvi.http.routes.Target;
import dev.parvi.http.streams.EntityHistory.EntityHead;
import dev.parvi.http.streams.EntityHistory.Listed;
import dev.parvi.http.streams.EntityHistory.PastCommand;
import dev.parvi.protobuf.CacheControl;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Optional;
import java.util.stream.Collectors;
import org.apache.pekko.NotUsed;
import org.apache.pekko.http.javadsl.model.AttributeKey;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpCharsets;
import org.apache.pekko.http.javadsl.model.HttpEntities;
import org.apache.pekko.http.javadsl.model.MediaTypes;
import org.apache.pekko.http.scaladsl.model.ContentType;
import org.apache.pekko.http.scaladsl.model.HttpEntity;
import org.apache.pekko.http.scaladsl.model.HttpHeader;
import org.apache.pekko.http.scaladsl.model.HttpProtocol;
import org.apache.pekko.http.scaladsl.model.HttpResponse;
import org.apache.pekko.http.scaladsl.model.ResponseEntity;
import org.apache.pekko.http.scaladsl.model.StatusCode;
import org.apache.pekko.http.scaladsl.model.headers.RawHeader;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import scala.collection.immutable.$colon$colon;
import scala.collection.immutable.List;
import scala.collection.immutable.Nil$;

/** Builds responses. Parts that all responses share are created once. */
public final class Answers {
    /** The problem of a response, for protocols that have another form for it. */
    static final AttributeKey<HttpProblem> PROBLEM = AttributeKey.create("problem", HttpProblem.class);

    private static final Logger LOG = LoggerFactory.getLogger(Answers.class);
    private static final HttpProtocol PROTOCOL = HttpResponse.apply$default$4();
    private static final StatusCode OK = StatusCode.int2StatusCode(200);
    private static final StatusCode ACCEPTED = StatusCode.int2StatusCode(202);
    private static final StatusCode NO_CONTENT = StatusCode.int2StatusCode(204);
    private static final StatusCode FOUND = StatusCode.int2StatusCode(302);
    private static final StatusCode NOT_MODIFIED = StatusCode.int2StatusCode(304);
    private static final ContentType PROBLEM_JSON = (ContentType) MediaTypes.customWithFixedCharset(
                    "application", "problem+json", HttpCharsets.UTF_8, java.util.Map.of(), false)
            .toContentType();
    private static final HttpHeader REPLAYED = new RawHeader("Idempotency-Replayed", "true");
    private static final HttpHeader RETRY_AFTER = new RawHeader("Retry-After", "1");
    private static final HttpHeader CLOSE =
            (HttpHeader) org.apache.pekko.http.javadsl.model.headers.Connection.create("close");
    private static final HttpHeader NO_CACHE = new RawHeader("Cache-Control", CacheControl.OF_A_QUERY);
    private static final HttpHeader NO_STORE = new RawHeader("Cache-Control", CacheControl.OF_A_COMMAND);
    private static final HttpHeader VARY = new RawHeader("Vary", "Accept");
    private static final HttpHeader NO_BUFFER = new RawHeader("X-Accel-Buffering", "no");
    private static final org.apache.pekko.http.javadsl.model.ContentType EVENT_STREAM =
            MediaTypes.TEXT_EVENT_STREAM.toContentType();
    private static final ContentType TEXT = (ContentType) ContentTypes.TEXT_PLAIN_UTF8;
    /** Relative, because a proxy may serve the node below a path. */
    private static final HttpHeader TO_EXPLORER = new RawHeader("Location", "docs");

    private static final byte[] START =
            "docs: the API explorer for the entities of this node\nopenapi.json: the OpenAPI document\n"
                    .getBytes(StandardCharsets.UTF_8);
    private static final String UNKNOWN_KEY =
            "no events are stored with this key. Rejected commands and those without events are not shown here."
                    + " If an attempt may still be in progress, send it again with the same key";
    private static final int UNREADABLE_MAX = 20;
    private static final List<HttpHeader> NO_HEADERS = noHeaders();

    private final Codecs codecs;

    public Answers(Codecs codecs) {
        this.codecs = codecs;
    }

    /**
     * Returns the response to a GET, with caching headers. A reply that can change without an event would stay in caches for ever if they
     * compared its ETag. Caches must therefore not store it; if its author allows that, it has no ETag.
     */
    public HttpResponse queried(CommandOutcome.Completed outcome, Target target, BodyFormat format) {
        var caching = target.route().caching();
        if (outcome.dependsOnContext()) {
            if (!caching.value().equals(CacheControl.OF_A_QUERY)
                    && !caching.value().equals(NO_STORE.value()))
                return reply(outcome, target, format, with(caching, with(VARY, NO_HEADERS)));
            caching = NO_STORE;
        }
        return reply(outcome, target, format, with(etag(outcome.revision()), with(caching, with(VARY, NO_HEADERS))));
    }

    /** Returns the response to a POST, with the idempotency key if it is a command. */
    public HttpResponse completed(CommandOutcome.Completed outcome, Target target, BodyFormat format, String key) {
        var headers = with(etag(outcome.revision()), keyed(with(NO_STORE, NO_HEADERS), key));
        return reply(outcome, target, format, outcome.replayed() ? with(REPLAYED, headers) : headers);
    }

    private HttpResponse reply(
            CommandOutcome.Completed outcome, Target target, BodyFormat format, List<HttpHeader> headers) {
        var unreadable = new ArrayList<JsonCheck.Fault>(0);
        var body = bytes(outcome.reply(), target, format == BodyFormat.JSON, unreadable);
        if (!unreadable.isEmpty()) headers = with(unreadable(unreadable), headers);
        return response(OK, headers, format.contentType(), body);
    }

    private byte[] bytes(Message reply, Target target, boolean isJson, ArrayList<JsonCheck.Fault> unreadable) {
        var shape = target.route().reply();
        var field = target.chosen() == null ? null : target.chosen().binding().responseField();
        if (field == null) return isJson ? codecs.toJson(reply, shape, unreadable) : reply.toByteArray();
        return isJson
                ? codecs.fieldToJson(reply, field.getName(), shape, unreadable)
                : ((Message) reply.getField(field)).toByteArray();
    }

    /**
     * Returns the header that lists the unreadable fields. Replaces special characters, because the keys of a {@code Struct} are part of
     * the names and may contain any character.
     */
    private static HttpHeader unreadable(ArrayList<JsonCheck.Fault> unreadable) {
        var fields = unreadable.stream()
                .limit(UNREADABLE_MAX)
                .map(fault -> Text.shortened(fault.field()).replaceAll("[^!-+\\--~]", "?"))
                .collect(Collectors.joining(", "));
        return new RawHeader("Unreadable-Fields", fields);
    }

    /** Returns the response to a deletion. Only the tombstone of the entity is left, and the ETag is its revision. */
    public static HttpResponse deleted(CommandOutcome.Completed outcome, String key) {
        var headers = keyed(with(NO_STORE, NO_HEADERS), key);
        if (outcome.replayed()) headers = with(REPLAYED, headers);
        return empty(NO_CONTENT, with(etag(outcome.revision()), headers));
    }

    /**
     * Returns a 304. It always varies by Accept-Encoding, because it is not known here whether the full response was long enough to be
     * compressed.
     */
    public static HttpResponse notModified(long revision, MethodRoute route) {
        return empty(
                NOT_MODIFIED, with(etag(revision), with(route.caching(), with(VARY, with(Gzip.VARY, NO_HEADERS)))));
    }

    /** Returns the response to the start of a process that has not ended. */
    public static HttpResponse stillRunning(CommandOutcome.Completed started, String key, String path) {
        var problem = HttpProblem.of(
                ProblemKind.STILL_RUNNING,
                "the process has started and still runs; send Run again to wait for its result");
        var headers = with(
                new RawHeader("Location", path),
                with(etag(started.revision()), keyed(with(NO_STORE, NO_HEADERS), key)));
        if (started.replayed()) headers = with(REPLAYED, headers);
        return (HttpResponse) empty(ACCEPTED, headers).addAttribute(PROBLEM, problem.withKey(key));
    }

    public static HttpResponse ofEndedProcess(HttpResponse rejection) {
        return with(rejection, new RawHeader("Process-Ended", "true"));
    }

    public static HttpResponse rejected(Rejection rejection, String key) {
        return problem(HttpProblem.of(rejection), key);
    }

    public static HttpResponse notServing(NotServing outcome, String key) {
        return problem(HttpProblem.of(ProblemKind.NOT_SERVING, outcome.reason()).withKey(key), key);
    }

    public static HttpResponse unknown(OutcomeUnknown outcome, String key, String path) {
        return problem(
                HttpProblem.of(ProblemKind.OUTCOME_UNKNOWN, outcome.reason())
                        .withKey(key)
                        .withOutcome(path),
                key);
    }

    /** Returns the outcome of an earlier command. Omits its reply if this release cannot read it. */
    public HttpResponse outcome(PastCommand command, Optional<MessageShape> shape) {
        var bytes = JsonBytes.object(body -> {
            body.writeStringField("outcome", "completed");
            body.writeStringField("revision", Long.toString(command.revision()));
            body.writeStringField("method", command.method());
            body.writeStringField("time", command.time().toString());
            var reply = command.reply();
            if (reply != null && shape.isPresent()) {
                body.writeFieldName("reply");
                JsonBytes.writeRaw(body, codecs.toMember(reply, shape.get()));
            }
        });
        var headers = with(etag(command.revision()), with(NO_CACHE, NO_HEADERS));
        return response(OK, headers, BodyFormat.JSON.contentType(), bytes);
    }

    public static HttpResponse message(BodyFormat format, ByteString bytes) {
        return response(OK, with(NO_STORE, NO_HEADERS), format.contentType(), bytes.toArray());
    }

    public static HttpResponse unknownKey(String key) {
        return problem(HttpProblem.of(ProblemKind.UNKNOWN_KEY, UNKNOWN_KEY).withKey(key));
    }

    /** Returns a page of the entities of a type, with the cursor of the next page. */
    public static HttpResponse list(Listed page) {
        return list(
                page.entities().stream()
                        .map(entity -> listed(entity.id(), entity.revision(), body -> {}))
                        .toList(),
                page.next());
    }

    /**
     * Returns a page of entities.
     *
     * @param entities what {@code listed} returns for each entity
     * @param next the cursor of the next page, or empty
     */
    public static HttpResponse list(java.util.List<byte[]> entities, String next) {
        var bytes = JsonBytes.object(body -> {
            body.writeArrayFieldStart("entities");
            for (var entity : entities) JsonBytes.writeRaw(body, entity);
            body.writeEndArray();
            if (!next.isEmpty()) {
                body.writeStringField("next", next);
            }
        });
        return response(OK, with(NO_CACHE, NO_HEADERS), BodyFormat.JSON.contentType(), bytes);
    }

    /** Returns an entity of a list with its reply to a query. */
    public byte[] listed(String id, CommandOutcome.Completed outcome, MethodRoute route) {
        return listed(id, outcome.revision(), body -> {
            body.writeFieldName("reply");
            JsonBytes.writeRaw(body, json(outcome, route));
        });
    }

    /** Returns an entity of a list whose query failed. */
    public static byte[] listed(EntityHead entity, HttpProblem problem) {
        return listed(entity.id(), entity.revision(), body -> {
            body.writeFieldName("problem");
            JsonBytes.writeRaw(body, problem.toJson());
        });
    }

    private static byte[] listed(String id, long revision, JsonBytes.Content more) {
        return JsonBytes.object(body -> {
            body.writeStringField("id", id);
            body.writeStringField("revision", Long.toString(revision));
            more.writeTo(body);
        });
    }

    public static HttpResponse page(Page page) {
        var type = (ContentType) ContentTypes.parse(page.mediaType());
        return response(OK, headers(page), type, page.bytes());
    }

    public static HttpResponse notModified(Page page) {
        return empty(NOT_MODIFIED, with(Gzip.VARY, headers(page)));
    }

    private static List<HttpHeader> headers(Page page) {
        var headers = with(new RawHeader("ETag", page.etag()), NO_HEADERS);
        for (var header : page.headers().entrySet())
            headers = with(new RawHeader(header.getKey(), header.getValue()), headers);
        return headers;
    }

    /** Returns a page of events that is already encoded. The response varies by Accept, because the same path can return a stream. */
    public static HttpResponse events(byte[] page) {
        return response(OK, with(NO_CACHE, with(VARY, NO_HEADERS)), BodyFormat.JSON.contentType(), page);
    }

    /** Encodes the reply to a query on one line, as {@link Codecs#toMember} does. */
    public byte[] json(CommandOutcome.Completed outcome, MethodRoute route) {
        return codecs.toMember(outcome.reply(), route.reply());
    }

    /** Like {@link #json(CommandOutcome.Completed, MethodRoute)}, but only the part of the reply that the path shows. */
    public byte[] json(CommandOutcome.Completed outcome, Target target) {
        var unreadable = new ArrayList<JsonCheck.Fault>(0);
        return Codecs.withUnreadable(bytes(outcome.reply(), target, true, unreadable), unreadable);
    }

    /**
     * Returns an open stream, which proxies must not cache or buffer. The connection closes at the end of the stream. Otherwise a browser
     * would reconnect on the same connection, to a node that may be leaving.
     */
    public static HttpResponse stream(Source<ByteString, NotUsed> events) {
        return stream((ResponseEntity) HttpEntities.createCloseDelimited(EVENT_STREAM, events));
    }

    /**
     * Returns a problem as a stream that ends at once and sets the time of the next attempt. An {@code EventSource} never reconnects after
     * a status other than 200. The problem itself is in a comment of the stream.
     */
    static HttpResponse streamLater(HttpResponse problem, long retryMillis) {
        var reason = ((HttpEntity.Strict) problem.entity()).data().utf8String();
        var frame = ": " + reason + "\nretry: " + retryMillis + "\n\n";
        return stream(new HttpEntity.Strict((ContentType) EVENT_STREAM, ByteString.fromString(frame)));
    }

    private static HttpResponse stream(ResponseEntity entity) {
        return new HttpResponse(OK, with(NO_CACHE, with(VARY, with(NO_BUFFER, NO_HEADERS))), entity, PROTOCOL);
    }

    /** Returns the outcomes of a batch, which proxies must not buffer. */
    public static HttpResponse outcomes(BodyFormat format, Source<ByteString, NotUsed> chunks) {
        return new HttpResponse(
                OK,
                with(NO_STORE, with(NO_BUFFER, NO_HEADERS)),
                (ResponseEntity) HttpEntities.createChunked(format.contentType(), chunks),
                PROTOCOL);
    }

    public static Optional<HttpProblem> problemIn(HttpResponse response) {
        return response.getAttribute(PROBLEM);
    }

    /** Returns a redirect from the root path of a node to the API explorer, with a list of the available pages. */
    public static HttpResponse start() {
        return response(FOUND, with(TO_EXPLORER, with(NO_CACHE, NO_HEADERS)), TEXT, START);
    }

    /** Returns the response to an OPTIONS request, with the allowed methods. */
    public static HttpResponse allowed(Allow allow) {
        return empty(NO_CONTENT, with(new RawHeader("Allow", allow.methods()), NO_HEADERS));
    }

    /** Adds a header that closes the connection after this response. */
    static HttpResponse closing(HttpResponse response) {
        return with(response, CLOSE);
    }

    /** Returns a copy with one more header. */
    static HttpResponse with(HttpResponse response, HttpHeader header) {
        return response.withHeaders(with(header, response.headers().toList()));
    }

    public static HttpResponse problem(HttpProblem problem) {
        return problem(problem, "");
    }

    /** Returns an internal error, and logs its cause. */
    public static HttpResponse internal(Throwable failure) {
        return problem(internalProblem(failure));
    }

    public static HttpProblem internalProblem(Throwable failure) {
        LOG.error("a request failed inside the HTTP server", failure);
        return HttpProblem.of(ProblemKind.INTERNAL, "the cause is in the log of this node");
    }

    /** Returns the problem for a response that is too long. The effects of the request remain. */
    static HttpResponse tooLong(int bytes, long bytesMax) {
        var reason = "the response has " + bytes + " bytes, and parvi.http.answers-bytes-max allows " + bytesMax;
        LOG.warn("a response was not sent: {}", reason);
        return problem(HttpProblem.of(ProblemKind.INTERNAL, reason + "; if the request was a command, it took effect"));
    }

    private static HttpResponse problem(HttpProblem problem, String key) {
        var headers = keyed(with(NO_STORE, NO_HEADERS), key);
        if (problem.kind() == ProblemKind.NOT_SERVING) headers = with(RETRY_AFTER, headers);
        if (problem.retryAfterSeconds() > 0) headers = with(retryAfter(problem.retryAfterSeconds()), headers);
        if (problem.kind() == ProblemKind.MALFORMED_REQUEST) headers = with(CLOSE, headers);
        if (!problem.challenge().isEmpty())
            headers = with(new RawHeader("WWW-Authenticate", problem.challenge()), headers);
        if (!problem.allow().isEmpty()) headers = with(new RawHeader("Allow", problem.allow()), headers);
        var status = StatusCode.int2StatusCode(problem.kind().status());
        return (HttpResponse)
                response(status, headers, PROBLEM_JSON, problem.toJson()).addAttribute(PROBLEM, problem);
    }

    private static HttpResponse empty(StatusCode status, List<HttpHeader> headers) {
        return new HttpResponse(status, headers, (ResponseEntity) HttpEntity.Empty(), PROTOCOL);
    }

    private static HttpResponse response(StatusCode status, List<HttpHeader> headers, ContentType type, byte[] bytes) {
        return new HttpResponse(
                status, headers, new HttpEntity.Strict(type, ByteString.fromArrayUnsafe(bytes)), PROTOCOL);
    }

    private static List<HttpHeader> keyed(List<HttpHeader> headers, String key) {
        return key.isEmpty() ? headers : with(new RawHeader("Idempotency-Key", key), headers);
    }

    private static List<HttpHeader> with(HttpHeader header, List<HttpHeader> headers) {
        return new $colon$colon<>(header, headers);
    }

    private static HttpHeader retryAfter(int seconds) {
        return new RawHeader("Retry-After", Integer.toString(seconds));
    }

    private static HttpHeader etag(long revision) {
        return new RawHeader("ETag", "\"" + revision + '"');
    }

    @SuppressWarnings("unchecked")
    private static List<HttpHeader> noHeaders() {
        return (List<HttpHeader>) (List<?>) Nil$.MODULE$;
    }
}
