package dev.parvi.entity;

/**
 * A step has failed for good. {@link EventContext#once} throws it after the last attempt, and again at each later delivery of the event. A step
 * throws it to give up without further attempts.
 *
 * <p>Only the message is recorded. An attempt that has failed or was too slow may still have had its effect in the other system.
 */
public final class StepFailed extends RuntimeException {
    private final String key;
    private final boolean isRefused;

    public StepFailed(String reason) {
        this(reason, "", false);
    }

    /** Creates the failure that the function of a process gets. The code of a step gives only a reason. */
    public StepFailed(String reason, String key, boolean isRefused) {
        super(reason);
        this.key = key;
        this.isRefused = isRefused;
    }

    /** Returns the key that the step of a process has had. It is empty in a consumer, and if your own code has created this exception. */
    public String key() {
        return key;
    }

    /**
     * Returns whether the step of a process has thrown this exception itself, in its only attempt. Otherwise its effect may stand, and a function
     * that catches this exception passes it to {@code process.undo} or {@code process.keep}.
     */
    public boolean isRefused() {
        return isRefused;
    }

    /** Returns the reason that the step has given, or else its last exception as text. At most 500 characters are recorded. */
    @Override
    public String getMessage() {
        return String.valueOf(super.getMessage());
    }
}
