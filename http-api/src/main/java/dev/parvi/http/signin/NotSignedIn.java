package dev.parvi.http.signin;

/** A token that is not accepted. It has no stack trace, because it reports an error of the client, and not one of the server. */
public final class NotSignedIn extends RuntimeException {
    private final Reason reason;

    /**
     * @param message the details for operators. Clients must not get them, and they must not contain the token
     */
    NotSignedIn(Reason reason, String message) {
        super(message, null, false, false);
        this.reason = reason;
    }

    public Reason reason() {
        return reason;
    }

    /** What the client has to do. */
    public enum Reason {
        /** The token is not valid for this cluster. */
        INVALID("The token is not valid here."),
        /** The client needs a new token. */
        EXPIRED("The token has expired."),
        /** The node cannot verify the token now, because the identity provider does not answer. A retry can succeed. */
        UNVERIFIABLE("The token cannot be verified at the moment.");

        private final String message;

        Reason(String message) {
            this.message = message;
        }

        /** Returns a sentence for clients. */
        public String message() {
            return message;
        }
    }
}
