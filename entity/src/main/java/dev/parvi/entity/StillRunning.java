package dev.parvi.entity;

import java.util.concurrent.TimeoutException;

/** A process has started, and has not ended within the timeout of the call. The same call waits for it again. */
public final class StillRunning extends TimeoutException {
    private static final long serialVersionUID = 1;

    public StillRunning(String process) {
        super(process + " still runs; send Run again to wait for its result");
    }
}
