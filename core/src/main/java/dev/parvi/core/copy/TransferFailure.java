package dev.parvi.core.copy;

/** An export, an import or a check failed. The message is one sentence for the user. */
public class TransferFailure extends RuntimeException {
    public TransferFailure(String sentence) {
        super(sentence);
    }

    public TransferFailure(String sentence, Throwable cause) {
        super(sentence, cause);
    }

    /** Returns what happened and what to do, in one sentence. */
    public String sentence() {
        return String.valueOf(getMessage());
    }

    /** A file of a backup is missing or damaged. */
    public static final class Damage extends TransferFailure {
        public Damage(String sentence) {
            super(sentence);
        }
    }
}
