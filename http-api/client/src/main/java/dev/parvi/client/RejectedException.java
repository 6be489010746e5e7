package dev.parvi.client;

/**
 * The entity rejected the request, or the node refused it as invalid or not allowed, and nothing was stored. {@link #problem} has the reason.
 * The same request would get the same answer again.
 */
public final class RejectedException extends ParviException {
    RejectedException(String message, Problem problem, String key) {
        super(message, problem, key);
    }
}
