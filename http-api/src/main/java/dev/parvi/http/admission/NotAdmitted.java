package dev.parvi.http.admission;

/** A request was refused before any of its work was done. Without a stack trace, because refusals can be frequent. */
public final class NotAdmitted extends RuntimeException {
    private final boolean isRate;
    private final int retryAfterSeconds;

    NotAdmitted(boolean isRate, String message, int retryAfterSeconds) {
        super(message, null, false, false);
        this.isRate = isRate;
        this.retryAfterSeconds = retryAfterSeconds;
    }

    /** Returns true if the client or the entity exceeds its rate, and false if the node is overloaded. */
    public boolean isRate() {
        return isRate;
    }

    /** Returns the delay after which the request may be repeated. */
    public int retryAfterSeconds() {
        return retryAfterSeconds;
    }
}
