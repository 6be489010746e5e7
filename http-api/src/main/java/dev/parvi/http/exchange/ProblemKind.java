package dev.parvi.http.exchange;

import dev.parvi.entity.Rejection;
import dev.parvi.http.openapi.HttpContract;
import dev.parvi.http.openapi.HttpContract.Call;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** The kinds of problems, each with its HTTP status and whether the same request may be retried. The names are part of the public API. */
public enum ProblemKind {
    MALFORMED_REQUEST(400, "The request is not valid HTTP"),
    INVALID_PATH(400, "The path is invalid"),
    INVALID_ID(400, "The entity id is invalid"),
    INVALID_HEADER(400, "A header is invalid"),
    INVALID_PARAMETER(400, "A query parameter is invalid"),
    INVALID_BODY(400, "The body is invalid"),
    UNAUTHENTICATED(401, "A valid token is needed"),
    ORIGIN_NOT_ALLOWED(403, "The origin is not allowed"),
    UNKNOWN_PATH(404, "There is nothing at this path"),
    UNKNOWN_TYPE(404, "There is no such entity type"),
    UNKNOWN_METHOD(404, "The entity type has no such method"),
    UNKNOWN_KEY(404, "Nothing is stored with this key"),
    METHOD_NOT_ALLOWED(405, "The HTTP method is not allowed"),
    NOT_ACCEPTABLE(406, "The reply is not available in an accepted format"),
    BODY_TIMEOUT(408, "The body did not arrive in time", true),
    BODY_TOO_LARGE(413, "The body is too large"),
    URI_TOO_LONG(414, "The request target is too long"),
    UNSUPPORTED_MEDIA_TYPE(415, "The media type is not supported"),
    MISDIRECTED(421, "The request is for another service", true),
    HEADERS_TOO_LARGE(431, "The headers are too large"),

    INVALID_ARGUMENT(422, "The entity refused an argument"),
    OUT_OF_RANGE(422, "A value is out of range"),
    NOT_FOUND(404, "The resource does not exist"),
    ALREADY_EXISTS(409, "The resource already exists"),
    FAILED_PRECONDITION(409, "The entity's state does not allow it"),
    PERMISSION_DENIED(403, "Not permitted"),
    RESOURCE_EXHAUSTED(429, "A quota is exhausted"),
    REVISION_MISMATCH(412, "The entity is at another revision"),
    KEY_REUSED(422, "The idempotency key was used for another request"),
    UNIMPLEMENTED(501, "The entity's node does not know this method yet", true),
    ENTITY_FAILED(500, "The entity's code failed"),
    QUARANTINED(500, "The entity cannot be rebuilt from its events"),
    DELETED(410, "The entity was permanently deleted"),

    KEY_EXPIRED(422, "The idempotency key has expired"),
    EVENTS_REMOVED(410, "The events were removed"),
    INTERNAL(500, "Internal server error"),
    NOT_SERVING(503, "The entity is temporarily unavailable", true),
    OVERLOADED(503, "The node is overloaded", true),
    TOO_MANY_REQUESTS(429, "Too many requests", true),
    OUTCOME_UNKNOWN(504, "The outcome is unknown", true),

    /** Only gRPC and Connect show it as a problem, because they have no other form for this status. */
    STILL_RUNNING(202, "The process still runs", true);

    /** Problems that cannot occur for an existing method, because its service, path and HTTP method are correct. */
    private static final Set<ProblemKind> ROUTING_PROBLEMS =
            EnumSet.of(INVALID_PATH, UNKNOWN_PATH, UNKNOWN_TYPE, UNKNOWN_METHOD, METHOD_NOT_ALLOWED, MISDIRECTED);

    private static final Set<ProblemKind> POST_PROBLEMS = EnumSet.of(BODY_TIMEOUT, BODY_TOO_LARGE, ORIGIN_NOT_ALLOWED);

    /** Calls that read only the store, without an entity. */
    private static final Set<Call> LOOKUPS = EnumSet.of(Call.HISTORY, Call.OUTCOME);

    private static final Map<Rejection.Code, ProblemKind> BY_REJECTION = new EnumMap<>(Rejection.Code.class);

    static {
        for (var code : Rejection.Code.values()) BY_REJECTION.put(code, valueOf(code.name()));
    }

    private final int status;
    private final String title;
    private final boolean retryable;
    private final String code;

    ProblemKind(int status, String title) {
        this(status, title, false);
    }

    ProblemKind(int status, String title, boolean retryable) {
        this.status = status;
        this.title = title;
        this.retryable = retryable;
        this.code = name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** Returns the kind with the same name as the rejection code. Every code has one. */
    public static ProblemKind of(Rejection.Code code) {
        return BY_REJECTION.getOrDefault(code, INTERNAL);
    }

    /**
     * Returns all kinds for the API documentation, with the calls that can cause them.
     *
     * @param isClosed whether requests need a principal
     */
    static List<HttpContract.Problem> toContract(boolean isClosed) {
        return Stream.of(values())
                .filter(kind -> kind != STILL_RUNNING && (isClosed || kind != UNAUTHENTICATED))
                .map(kind -> kind.toProblem(isClosed))
                .toList();
    }

    private HttpContract.Problem toProblem(boolean isClosed) {
        var isOutcome = BY_REJECTION.containsValue(this) || this == NOT_SERVING || this == OUTCOME_UNKNOWN;
        return new HttpContract.Problem(status, code, uri(), title, retryable, isOutcome, sentBy(isClosed));
    }

    private Set<Call> sentBy(boolean isClosed) {
        var calls = EnumSet.noneOf(Call.class);
        calls.addAll(sentAloneBy(isClosed));
        if (BY_REJECTION.containsValue(this)) calls.remove(Call.BATCH);
        if (POST_PROBLEMS.contains(this) || this == UNKNOWN_PATH) calls.add(Call.BATCH);
        return calls;
    }

    private Set<Call> sentAloneBy(boolean isClosed) {
        if (isClosed && this == PERMISSION_DENIED) return EnumSet.allOf(Call.class);
        if (ROUTING_PROBLEMS.contains(this)) return Set.of();
        if (this == OUTCOME_UNKNOWN) return Set.of(Call.COMMAND, Call.DELETION);
        if (this == UNKNOWN_KEY) return Set.of(Call.OUTCOME);
        if (this == KEY_EXPIRED || this == KEY_REUSED) return Set.of(Call.COMMAND, Call.DELETION, Call.OUTCOME);
        if (this == EVENTS_REMOVED) return Set.of(Call.HISTORY, Call.FOLLOWING);
        if (BY_REJECTION.containsValue(this) || this == NOT_ACCEPTABLE) {
            var calls = EnumSet.complementOf(EnumSet.copyOf(LOOKUPS));
            if (isForAuthors() && this != NOT_FOUND || this == NOT_ACCEPTABLE) calls.remove(Call.DELETION);
            // A stream has only one format.
            if (this == NOT_ACCEPTABLE) calls.remove(Call.FOLLOWING);
            return calls;
        }
        return POST_PROBLEMS.contains(this) ? Set.of(Call.COMMAND, Call.POSTED_QUERY) : EnumSet.allOf(Call.class);
    }

    /** Returns whether the code of authors can cause this problem. Deletions do not run such code. */
    private boolean isForAuthors() {
        return BY_REJECTION.entrySet().stream()
                .anyMatch(each -> each.getValue() == this && each.getKey().isForAuthors());
    }

    public int status() {
        return status;
    }

    public String title() {
        return title;
    }

    public boolean isRetryable() {
        return retryable;
    }

    /** Returns the value of {@code code}, which is also the end of {@code type}. */
    public String code() {
        return code;
    }

    /**
     * Returns the problem type as a URN. Unlike a URL, it stays the same if the documentation moves, and does not refer clients to a server
     * that their operator does not own.
     */
    String uri() {
        return "urn:parvi:problem:" + code;
    }
}
