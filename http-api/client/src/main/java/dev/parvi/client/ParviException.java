package dev.parvi.client;

/**
 * A call or a stream failed. The subclass determines how to react: {@link RejectedException}, {@link NotServingException}, {@link
 * OutcomeUnknownException} or {@link StillWaitingException}. An exception of this class itself reports an invalid response.
 */
public class ParviException extends RuntimeException {
    private final Problem problem;
    private final String key;

    ParviException(String message, Problem problem, String key) {
        super(message);
        this.problem = problem;
        this.key = key;
    }

    /** Returns the last problem. */
    public Problem problem() {
        return problem;
    }

    /** Returns the idempotency key of the command, or an empty string for queries and streams. */
    public String key() {
        return key;
    }
}
