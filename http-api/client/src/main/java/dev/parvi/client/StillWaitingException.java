package dev.parvi.client;

/** The time is over, and the process still runs, or no reply has met the condition. Send the same call again to wait longer. */
public final class StillWaitingException extends ParviException {
    StillWaitingException(String message, Problem problem, String key) {
        super(message, problem, key);
    }
}
