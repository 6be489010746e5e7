package dev.parvi.http.exchange;

import dev.parvi.entity.EntityCommand;
import dev.parvi.http.json.Text;
import dev.parvi.traces.Traceparent;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import org.apache.pekko.http.scaladsl.model.HttpHeader;
import org.apache.pekko.http.scaladsl.model.HttpRequest;
import scala.collection.immutable.Seq;

/**
 * The parsed headers of one request.
 *
 * @param key the idempotency key, or empty
 * @param expectedRevision the revision in If-Match, or {@link EntityCommand#ANY_REVISION}
 * @param minRevision the revision in Min-Revision, or {@link #CURRENT}
 * @param ifNoneMatch the header as sent, or empty
 * @param timeout how long the client waits
 * @param trace a valid traceparent, or empty
 * @param accept the header as sent, or empty
 * @param lastEventId the last event that the client received from an interrupted stream, or empty
 * @param prefer the header as sent, or empty
 */
public record RequestHead(
        String key,
        long expectedRevision,
        long minRevision,
        String ifNoneMatch,
        Duration timeout,
        String trace,
        String accept,
        String lastEventId,
        String prefer) {
    /** The client accepts no outdated reply. */
    public static final long CURRENT = -1;

    private static final long NANOS = 1_000_000_000L;
    private static final int REVISION_DIGITS_MAX = 18;
    private static final Pattern MIN_REVISION = Pattern.compile("(?:W/(?=\"))?(\"?)(\\d{1,18})\\1");

    /** What Apache, Caddy and Jetty add to the tag of a response that they compress. */
    private static final Pattern COMPRESSED_TAG = Pattern.compile("(?:--?(?:gzip|br|zstd|deflate)|;gzip){1,2}(?=\")");

    private static final Pattern ASYNC = Pattern.compile("(?i)(^|,)\\s*respond-async\\s*($|[,;])");
    private static final Pattern WAIT = Pattern.compile("(?i)(?:^|,)\\s*wait\\s*=\\s*\"?(\\d{1,9})");
    public static final int PRINCIPAL_LENGTH_MAX = 256;

    /** Parses the headers. Throws a {@link Refusal} that names the header if one is invalid. */
    public static RequestHead of(HttpRequest request, HttpSettings settings) {
        return new Reader(settings, request).toHead(Optional.empty());
    }

    /** Parses the metadata of gRPC or Connect, where a revision needs no quotes. */
    public static RequestHead ofCall(HttpRequest request, HttpSettings settings, Optional<Duration> deadline) {
        var reader = new Reader(settings, request);
        if (reader.ifMatch.matches("\\d+")) reader.ifMatch = '"' + reader.ifMatch + '"';
        return reader.toHead(deadline);
    }

    /** Returns the request target as it was sent. Pekko resolves dot segments in the parsed path. */
    public static String rawTarget(HttpRequest request) {
        var headers = headers(request).iterator();
        while (headers.hasNext()) {
            var header = headers.next();
            if (header.lowercaseName().equals("raw-request-uri")) return header.value();
        }
        return "";
    }

    /** Returns the query string as it was sent, or empty if there is none. */
    public static String queryOf(HttpRequest request) {
        var query = request.uri().rawQueryString();
        return query.isEmpty() ? "" : query.get();
    }

    /** Returns the value of a header, by its name in lower case. Returns empty if the header is missing or present more than once. */
    public static String single(HttpRequest request, String name) {
        var headers = headers(request).iterator();
        var value = "";
        while (headers.hasNext()) {
            var header = headers.next();
            if (!header.lowercaseName().equals(name)) continue;
            if (!value.isEmpty()) return "";
            value = header.value();
        }
        return value;
    }

    /**
     * Returns the media type of the body in lower case, without parameters: none of them changes how JSON or protobuf is parsed. Pekko
     * removes a valid header from the list, but leaves one that it cannot parse, such as {@code application/json;}.
     */
    public static String mediaType(HttpRequest request) {
        var unparsed = single(request, "content-type");
        if (!unparsed.isEmpty() && unparsed.charAt(0) != ';')
            return unparsed.split(";", 2)[0].strip().toLowerCase(Locale.ROOT);
        if (!unparsed.isEmpty()) return unparsed;
        var parsed = request.entity().contentType().mediaType();
        return parsed.mainType() + "/" + parsed.subType().toLowerCase(Locale.ROOT);
    }

    /** Returns the value of a header, by its name in lower case, or empty if it is missing. Joins the values of several headers. */
    public static String joined(HttpRequest request, String name) {
        var headers = headers(request).iterator();
        var value = "";
        while (headers.hasNext()) {
            var header = headers.next();
            if (header.lowercaseName().equals(name))
                value = value.isEmpty() ? header.value() : value + "," + header.value();
        }
        return value;
    }

    /** Returns whether the value of a header or parameter names gzip. Throws a {@link Refusal} if it names another compression. */
    public static boolean isGzip(String name, String encoding) {
        if (encoding.isEmpty() || encoding.equalsIgnoreCase("identity")) return false;
        if (encoding.equalsIgnoreCase("gzip") || encoding.equalsIgnoreCase("x-gzip")) return true;
        throw Refusal.ofField(ProblemKind.UNSUPPORTED_MEDIA_TYPE, name, "send the body with gzip, or uncompressed");
    }

    /** Returns whether the client waits for a 100 (Continue) response before it sends the body. */
    public static boolean expectsContinue(HttpRequest request) {
        var headers = headers(request).iterator();
        while (headers.hasNext()) if (headers.next().lowercaseName().equals("expect")) return true;
        return false;
    }

    private static Seq<HttpHeader> headers(HttpRequest request) {
        return request.headers();
    }

    /**
     * Parses an entity tag such as {@code "12"}; {@code *} means any revision. Weak tags, into which compressing proxies convert strong
     * ones, are accepted: a tag identifies the revision of the entity, and not the bytes of a response.
     */
    static long revision(String sent) {
        if (sent.equals("*")) return EntityCommand.ANY_REVISION;
        var tag = sent.startsWith("W/") ? sent.substring(2) : sent;
        var digits = tag.length() - 2;
        if (digits < 1 || digits > REVISION_DIGITS_MAX || tag.charAt(0) != '"' || tag.charAt(digits + 1) != '"')
            throw badRevision();
        var revision = 0L;
        for (var i = 1; i <= digits; i++) {
            if (!Text.isDigit(tag.charAt(i))) throw badRevision();
            revision = revision * 10 + (tag.charAt(i) - '0');
        }
        return revision;
    }

    /** Parses a number, or an entity tag as it was received. */
    private static long minRevision(String sent) {
        var tag = MIN_REVISION.matcher(sent);
        if (!tag.matches()) throw invalid("Min-Revision", "expected a revision, such as 12, or 0 for any");
        return Long.parseLong(tag.group(2));
    }

    private static Refusal badRevision() {
        return invalid("If-Match", "expected one revision in quotes, such as \"12\", or *");
    }

    /** Parses seconds such as {@code 2} or {@code 0.25}. */
    static Duration timeout(String seconds, Duration max) {
        var nanos = 0L;
        var unit = 0L;
        for (var i = 0; i < seconds.length(); i++) {
            var c = seconds.charAt(i);
            if (c == '.' && unit == 0 && i > 0 && i + 1 < seconds.length()) {
                unit = NANOS;
                continue;
            }
            if (!Text.isDigit(c) || i >= REVISION_DIGITS_MAX) throw badTimeout(max);
            if (unit == 0) nanos = Math.min(nanos * 10 + (c - '0') * NANOS, Long.MAX_VALUE / 20);
            else nanos += (c - '0') * (unit /= 10);
        }
        var timeout = Duration.ofNanos(nanos);
        if (nanos == 0 || timeout.compareTo(max) > 0) throw badTimeout(max);
        return timeout;
    }

    private static Refusal badTimeout(Duration max) {
        return invalid(
                "Request-Timeout", "expected seconds above 0 and up to " + max.toSeconds() + ", such as 2 or 0.5");
    }

    /** Returns the fault of an idempotency key or a principal, or empty if it is valid. */
    public static String faultOf(String key, int lengthMax) {
        if (key.equals("\"\"")) return "is empty";
        if (key.length() > lengthMax) return "longer than " + lengthMax + " characters";
        for (var i = 0; i < key.length(); i++)
            if (key.charAt(i) < ' ' || key.charAt(i) > '~') return "may only contain printable ASCII characters";
        return "";
    }

    /**
     * Returns whether the client prefers a stream to a page. A client that accepts both equally, such as a generated client, gets a page,
     * because a page ends.
     */
    public boolean wantsEventStream() {
        return QualityValue.named(accept, "text/event-stream") > QualityValue.named(accept, "application/json");
    }

    /** Returns how long the client prefers to wait, as RFC 7240 defines it, but no longer than its timeout. Empty if it has no preference. */
    public Optional<Duration> preferredWait() {
        if (prefer.isEmpty()) return Optional.empty();
        var wait = WAIT.matcher(prefer);
        if (!wait.find()) return ASYNC.matcher(prefer).find() ? Optional.of(Duration.ZERO) : Optional.empty();
        var time = Duration.ofSeconds(Long.parseLong(wait.group(1)));
        return Optional.of(time.compareTo(timeout) < 0 ? time : timeout);
    }

    /** Returns whether If-None-Match contains this revision. */
    public boolean isAtRevision(long revision) {
        return !ifNoneMatch.isEmpty() && matches(ifNoneMatch, "\"" + revision + '"');
    }

    /**
     * Returns whether a list of entity tags contains the wanted one. Uses the weak comparison, as RFC 9110 requires for If-None-Match. An
     * invalid tag matches nothing.
     */
    public static boolean matches(String tags, String wanted) {
        for (var tag : tags.split(",", -1)) {
            var strong = tag.strip();
            if (strong.equals("*") || strong.equals(wanted) || strong.equals("W/" + wanted)) return true;
        }
        return false;
    }

    private static Refusal invalid(String header, String message) {
        return Refusal.ofField(ProblemKind.INVALID_HEADER, header, message);
    }

    /** Collects the headers of one request. */
    private static final class Reader {
        private final HttpSettings settings;
        private String key = "";
        private String otherKey = "";
        private String ifMatch = "";
        private String minRevision = "";
        private String ifNoneMatch = "";
        private String requestTimeout = "";
        private String principal = "";
        private String trace = "";
        private String accept = "";
        private String lastEventId = "";
        private String prefer = "";

        Reader(HttpSettings settings, HttpRequest request) {
            this.settings = settings;
            var headers = headers(request).iterator();
            while (headers.hasNext()) read(headers.next());
        }

        void read(HttpHeader header) {
            if (header.lowercaseName().equals(settings.principalHeader())) principal = single(header, principal);
            switch (header.lowercaseName()) {
                case "idempotency-key" -> key = single(header, key);
                case "x-idempotency-key" -> otherKey = joined(otherKey, header.value());
                case "if-match" -> ifMatch = originalTags(single(header, ifMatch));
                case "min-revision" -> minRevision = originalTags(single(header, minRevision));
                case "if-none-match" -> ifNoneMatch = joined(ifNoneMatch, originalTags(header.value()));
                case "request-timeout" -> requestTimeout = single(header, requestTimeout);
                case "traceparent" -> trace = Traceparent.valid(header.value());
                case "last-event-id" -> lastEventId = single(header, lastEventId);
                case "prefer" -> prefer = joined(prefer, header.value());
                case "accept" -> accept = joined(accept, header.value());

                default -> {}
            }
        }

        private static String single(HttpHeader header, String before) {
            if (!before.isEmpty()) throw invalid(header.name(), "sent more than once");
            if (header.value().isEmpty()) throw invalid(header.name(), "is empty");
            return header.value();
        }

        private static String originalTags(String tags) {
            return COMPRESSED_TAG.matcher(tags).replaceAll("");
        }

        private static String joined(String before, String value) {
            return before.isEmpty() ? value : before + "," + value;
        }

        RequestHead toHead(Optional<Duration> deadline) {
            if (key.isEmpty()) key = otherKey;
            requireValid("Idempotency-Key", key, settings.limits().keyLengthMax());
            requireValid(settings.principalHeader(), principal, PRINCIPAL_LENGTH_MAX);
            return new RequestHead(
                    key,
                    ifMatch.isEmpty() ? EntityCommand.ANY_REVISION : revision(ifMatch),
                    minRevision.isEmpty() ? CURRENT : minRevision(minRevision),
                    ifNoneMatch,
                    requestTimeout.isEmpty() || deadline.isPresent()
                            ? deadline.orElse(settings.waiting().requestTimeout())
                            : timeout(requestTimeout, settings.waiting().requestTimeoutMax()),
                    trace,
                    accept,
                    lastEventId,
                    prefer);
        }

        private static void requireValid(String header, String value, int lengthMax) {
            var fault = faultOf(value, lengthMax);
            if (!fault.isEmpty()) throw invalid(header, fault);
        }
    }
}
