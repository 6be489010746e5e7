package dev.parvi.http.exchange;

import dev.parvi.http.json.Text;
import java.util.Locale;
import org.apache.pekko.http.javadsl.model.MediaTypes;
import org.apache.pekko.http.scaladsl.model.ContentType;

/** The encodings of messages, selected by the headers Content-Type and Accept. */
public enum BodyFormat {
    JSON("application/json"),
    PROTOBUF("application/protobuf"),
    X_PROTOBUF("application/x-protobuf");

    static final String ACCEPTED =
            "application/json, application/protobuf, application/x-protobuf; JSON is also read without a content type";

    private static final int EXACT = 2;
    private static final int SAME_GROUP = 1;
    private static final int ANYTHING = 0;
    private static final int NO_MATCH = -1;

    private final String mediaType;
    private final ContentType contentType;

    BodyFormat(String mediaType) {
        this.mediaType = mediaType;
        var subtype = mediaType.substring(mediaType.indexOf('/') + 1);
        this.contentType = (ContentType)
                (subtype.equals("json")
                        ? MediaTypes.APPLICATION_JSON.toContentType()
                        : MediaTypes.customBinary("application", subtype, false).toContentType());
    }

    public String mediaType() {
        return mediaType;
    }

    public ContentType contentType() {
        return contentType;
    }

    /**
     * Returns the format of a request body. A body without a content type is JSON. So is a form whose body starts with a brace, because
     * {@code curl -d '{…}'} sends this.
     *
     * @param mediaType the media type in lower case, without parameters
     */
    public static BodyFormat ofRequest(String mediaType, byte[] body) {
        return switch (mediaType) {
            // Pekko reports octet-stream if the header is missing.
            case "application/json", "text/json", "application/octet-stream", "none/none" -> JSON;
            case "application/protobuf" -> PROTOBUF;
            case "application/x-protobuf" -> X_PROTOBUF;
            case "application/x-www-form-urlencoded" -> {
                if (!startsWithBrace(body)) throw unsupported("a form is only read if it contains JSON");
                yield JSON;
            }
            default -> {
                if (!mediaType.endsWith("+json")) throw unsupported(Text.shortened(mediaType) + " is not supported");
                yield JSON;
            }
        };
    }

    private static boolean startsWithBrace(byte[] body) {
        for (var b : body) if (b != ' ' && b != '\t' && b != '\r' && b != '\n') return b == '{';
        return true;
    }

    private static Refusal unsupported(String why) {
        return Refusal.ofField(ProblemKind.UNSUPPORTED_MEDIA_TYPE, "Content-Type", why + "; send one of " + ACCEPTED);
    }

    /** Returns the format of the reply that the client prefers. If several are equal, the format of the request takes precedence. */
    public static BodyFormat ofReply(String accept, BodyFormat request) {
        if (accept.isEmpty() || accept.equals("*/*") || accept.equals(request.mediaType)) return request;
        var best = request;
        var bestQuality = quality(accept, request);
        for (var format : values()) {
            var quality = quality(accept, format);
            if (quality > bestQuality) {
                best = format;
                bestQuality = quality;
            }
        }
        if (bestQuality > 0) return best;
        throw notAcceptable("application/json, application/protobuf or application/x-protobuf");
    }

    /** Returns JSON, for replies that have no binary form. Throws a {@link Refusal} if the client does not accept it. */
    public static BodyFormat ofJsonReply(String accept) {
        if (accept.isEmpty() || quality(accept, JSON) > 0) return JSON;
        throw notAcceptable("application/json here: this response has no binary form");
    }

    private static Refusal notAcceptable(String known) {
        return Refusal.ofField(ProblemKind.NOT_ACCEPTABLE, "Accept", "replies are written as " + known);
    }

    /**
     * Returns the quality value, in thousandths, that the most specific range of {@code accept} gives to a format. Returns 0 if no range
     * matches.
     */
    private static int quality(String accept, BodyFormat format) {
        var specific = NO_MATCH;
        var quality = 0;
        for (var range : accept.split(",", -1)) {
            var semicolon = range.indexOf(';');
            var type = (semicolon < 0 ? range : range.substring(0, semicolon))
                    .strip()
                    .toLowerCase(Locale.ROOT);
            var match = match(type, format);
            if (match <= specific) continue;
            specific = match;
            quality = semicolon < 0 ? 1000 : QualityValue.of(range.substring(semicolon + 1));
        }
        return quality;
    }

    private static int match(String range, BodyFormat format) {
        if (range.equals(format.mediaType)) return EXACT;
        if (range.equals("application/*")) return SAME_GROUP;
        return range.equals("*/*") ? ANYTHING : NO_MATCH;
    }
}
