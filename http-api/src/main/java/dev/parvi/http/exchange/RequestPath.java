package dev.parvi.http.exchange;

import dev.parvi.core.delivery.EntityIds;
import dev.parvi.entity.EntityType;
import dev.parvi.protobuf.ReservedPaths;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.apache.pekko.http.scaladsl.model.HttpRequest;
import org.apache.pekko.http.scaladsl.model.Uri;

/** Parses the path of a request. Refuses paths that a proxy, a log or a store could interpret differently. */
public final class RequestPath {
    private static final int SEGMENTS_MAX = 4;

    private RequestPath() {}

    /** Returns the path as it was sent. */
    public static String raw(HttpRequest request) {
        var target = RequestHead.rawTarget(request);
        var query = target.indexOf('?');
        var path = query < 0 ? target : target.substring(0, query);
        if (path.startsWith("/")) return path;
        // The absolute form, which clients send to proxies: http://host/path.
        var slash = path.indexOf('/', path.indexOf("://") + 3);
        return slash < 0 ? "" : path.substring(slash);
    }

    /** Returns the segments, each decoded exactly once. */
    public static List<String> segments(HttpRequest request) {
        var path = request.uri().path();
        if (!path.startsWithSlash()) throw Refusal.of(ProblemKind.INVALID_PATH, "a path starts with a slash");
        var segments = new ArrayList<String>(SEGMENTS_MAX);
        var rest = path.tail();
        while (true) {
            if (!rest.startsWithSegment())
                throw Refusal.of(
                        ProblemKind.INVALID_PATH, "the path has an empty segment: the form is /{type}/{id}/{method}");
            if (segments.size() == SEGMENTS_MAX) throw tooDeep();
            segments.add(rest.head().toString());
            rest = rest.tail();
            if (rest.isEmpty()) return segments;
            rest = rest.tail();
        }
    }

    public static Refusal tooDeep() {
        return Refusal.of(ProblemKind.UNKNOWN_PATH, "the path is too deep: the form is /{type}/{id}/{method}");
    }

    /** Returns the first segment, decoded, or empty if there is none. */
    public static String firstSegment(Uri.Path path) {
        var rest = path.startsWithSlash() ? path.tail() : path;
        return rest.startsWithSegment() ? rest.head().toString() : "";
    }

    /** Refuses dot segments, and characters that a URL must escape. Proxies that remove a prefix pass brackets and bars on decoded. */
    public static void requirePlain(String rawTarget) {
        for (var i = 0; i < rawTarget.length(); i++)
            if ("\"<>\\^`{}".indexOf(rawTarget.charAt(i)) >= 0)
                throw Refusal.of(
                        ProblemKind.MALFORMED_REQUEST,
                        "Illegal request-target: the character " + rawTarget.charAt(i) + " must be escaped");
        requireNoDotSegments(rawTarget);
    }

    /** Refuses the segments {@code .} and {@code ..}, escaped or not, because clients that send them expect them to be resolved. */
    public static void requireNoDotSegments(String rawTarget) {
        var end = rawTarget.indexOf('?');
        if (end < 0) end = rawTarget.length();
        for (var slash = rawTarget.indexOf('/'); slash >= 0 && slash < end; slash = rawTarget.indexOf('/', slash + 1)) {
            var behind = behindDot(rawTarget, behindDot(rawTarget, slash + 1));
            if (behind > slash + 1 && (behind >= end || rawTarget.charAt(behind) == '/'))
                throw Refusal.of(
                        ProblemKind.INVALID_PATH, "the path has a dot segment: the form is /{type}/{id}/{method}");
        }
    }

    /** Returns the index after a dot at {@code at}, or {@code at} if there is no dot. */
    private static int behindDot(String target, int at) {
        if (at < target.length() && target.charAt(at) == '.') return at + 1;
        return target.regionMatches(true, at, "%2e", 0, 3) ? at + 3 : at;
    }

    /** Returns the id if it is valid. */
    public static String requireId(String id, HttpSettings.Limits limits) {
        var fault = EntityIds.faultOf(id);
        if (!fault.isEmpty()) throw badId(fault);
        if (EntityIds.bytesOf(id) > limits.idBytesMax())
            throw Refusal.ofField(ProblemKind.URI_TOO_LONG, "id", "is longer than " + limits.idBytesMax() + " bytes");
        return id;
    }

    public static Refusal badId(String message) {
        return Refusal.ofField(ProblemKind.INVALID_ID, "id", message);
    }

    /** Returns the idempotency key if it is valid. */
    public static String requireKey(String key, HttpSettings.Limits limits) {
        var fault = RequestHead.faultOf(key, limits.keyLengthMax());
        if (!fault.isEmpty()) throw Refusal.ofField(ProblemKind.INVALID_PATH, "key", fault);
        return key;
    }

    public static String ofEntity(EntityType<?, ?> type, String id) {
        return "/" + type.name() + "/" + encoded(id);
    }

    /** Returns the path of a command's outcome, or empty if a path cannot contain the key. */
    public static String ofOutcome(String prefix, EntityType<?, ?> type, String id, String key) {
        if (key.equals(".") || key.equals("..")) return "";
        return prefix + ofEntity(type, id) + "/" + ReservedPaths.COMMANDS + "/" + encoded(key);
    }

    private static String encoded(String segment) {
        return URLEncoder.encode(segment, StandardCharsets.UTF_8).replace("+", "%20");
    }
}
