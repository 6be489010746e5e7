package dev.parvi.core.delivery;

import org.jspecify.annotations.Nullable;

/** One attempt of a delivery, a step or a scheduled command, as it appears in traces and log lines. Thread-safe. */
public interface Activity {
    /** Returns an activity that records nothing, and passes a trace on. */
    static Activity within(String traceparent) {
        return () -> traceparent;
    }

    /** Returns the trace context for what the attempt sends, or an empty string. */
    String traceparent();

    /** Runs code of the attempt on this thread. */
    default void run(Runnable code) {
        code.run();
    }

    default Activity step(String name) {
        return within(traceparent());
    }

    /** @param failure null after a success */
    default void end(@Nullable Throwable failure) {}
}
