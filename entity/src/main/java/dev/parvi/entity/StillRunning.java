package dev.parvi.entity;

import java.util.concurrent.TimeoutException;

/**
 * A process has started, and has not ended within the timeout of the call. The same call waits for it again.
 *
 * <p>The method {@code run} of a generated client fails with this exception. Over HTTP, {@code Run} answers 202 instead, with the path of {@code Get}
 * in the header {@code Location}. Over gRPC and Connect, it answers {@code DEADLINE_EXCEEDED} with the reason {@code STILL_RUNNING}, also if the
 * header {@code Prefer: respond-async} has asked only for the start.
 */
public final class StillRunning extends TimeoutException {
    private static final long serialVersionUID = 1;

    public StillRunning(String process) {
        super(process + " still runs; send Run again to wait for its result");
    }
}
