package dev.parvi.traces;

import org.jspecify.annotations.Nullable;
import org.slf4j.MDC;

/**
 * Adds the entity, revision and trace id of a command or an event to all log lines of the current thread, including those of the author's code. Closing
 * it restores the previous values.
 */
public final class LogContext implements AutoCloseable {
    public static final String ENTITY = "entity";
    public static final String REVISION = "revision";
    /** The name that OpenTelemetry uses, so that log stores find the lines of a trace. */
    public static final String TRACE = "trace_id";

    private final @Nullable String entityBefore = MDC.get(ENTITY);
    private final @Nullable String revisionBefore = MDC.get(REVISION);
    private final @Nullable String traceBefore = MDC.get(TRACE);

    private LogContext() {}

    /**
     * Sets the values for the current thread.
     *
     * @param revision the revision of the entity when the command is decided
     * @param traceparent the W3C traceparent, or empty
     */
    public static LogContext of(String entity, long revision, String traceparent) {
        var opened = ofTrace(traceparent);
        MDC.put(ENTITY, entity);
        MDC.put(REVISION, Long.toString(revision));
        return opened;
    }

    /** Sets only the trace id, for work that belongs to no entity. */
    static LogContext ofTrace(String traceparent) {
        var opened = new LogContext();
        var trace = Traceparent.traceId(traceparent);
        if (!trace.isEmpty()) MDC.put(TRACE, trace);
        return opened;
    }

    @Override
    public void close() {
        restore(ENTITY, entityBefore);
        restore(REVISION, revisionBefore);
        restore(TRACE, traceBefore);
    }

    private static void restore(String key, @Nullable String before) {
        if (before == null) MDC.remove(key);
        else MDC.put(key, before);
    }
}
