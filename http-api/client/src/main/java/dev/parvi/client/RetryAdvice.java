package dev.parvi.client;

/**
 * The meaning of a response for the next attempt, as in the table of {@code docs/http.md}. A response without a code is from a proxy, which
 * may have forwarded the request.
 */
enum RetryAdvice {
    COMPLETED,
    /** The process still runs, or the entity has not changed. */
    WAITING,
    /** Final. This attempt has stored nothing. */
    REFUSED,
    /** Final. This attempt may have stored something. */
    BROKEN,
    /** Retryable. This attempt has stored nothing. */
    AGAIN,
    /** Retryable. This attempt may have stored something. */
    AGAIN_UNKNOWN;

    private static final int ACCEPTED = 202;
    private static final int NOT_MODIFIED = 304;
    private static final int REQUEST_TIMEOUT = 408;
    private static final int TOO_MANY_REQUESTS = 429;
    private static final int BAD_GATEWAY = 502;
    private static final int UNAVAILABLE = 503;
    private static final int GATEWAY_TIMEOUT = 504;

    /**
     * @param mediaType the media type of a reply, or an empty string if it has no body. A response with another type is not from a node
     */
    static RetryAdvice of(AttemptResponse answer, String mediaType) {
        if (answer.status() == ACCEPTED && answer.isFromProcess()
                || answer.status() == NOT_MODIFIED && answer.hasRevision()) return WAITING;
        if (answer.isSuccess())
            return mediaType.isEmpty() || answer.isOutcome() || answer.is(mediaType) ? COMPLETED : BROKEN;
        var problem = answer.problem();
        return problem.code().isEmpty() ? ofProxy(answer.status()) : ofNode(problem, answer);
    }

    private static RetryAdvice ofNode(Problem problem, AttemptResponse answer) {
        if (problem.status() == GATEWAY_TIMEOUT) return AGAIN_UNKNOWN;
        if (problem.isRetryable()) return AGAIN;
        // A rate limit of a busy node specifies a delay; the quota of an entity does not.
        if (problem.status() == TOO_MANY_REQUESTS && !answer.retryAfter().isZero()) return AGAIN;
        return problem.code().equals("internal") ? BROKEN : REFUSED;
    }

    private static RetryAdvice ofProxy(int status) {
        return switch (status) {
            case TOO_MANY_REQUESTS -> AGAIN;
            case REQUEST_TIMEOUT, BAD_GATEWAY, UNAVAILABLE, GATEWAY_TIMEOUT -> AGAIN_UNKNOWN;
            default -> status >= 500 ? BROKEN : REFUSED;
        };
    }
}
