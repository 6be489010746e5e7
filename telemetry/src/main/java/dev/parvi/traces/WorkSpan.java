package dev.parvi.traces;

import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.api.trace.StatusCode;
import org.jspecify.annotations.Nullable;

/** The span and the log context of one attempt of background work: a delivery, a step, a scheduled command or a record. Thread-safe. */
public final class WorkSpan {
    private final Span span;
    private final String traceparent;
    private final String entity;
    private final long revision;

    private WorkSpan(Span span, String traceparent, String entity, long revision) {
        this.span = span;
        this.traceparent = traceparent;
        this.entity = entity;
        this.revision = revision;
    }

    /**
     * Starts a span for work that follows from an event.
     *
     * @param traceparent that of the event, or empty
     */
    public static WorkSpan ofEvent(String name, String entity, long revision, String traceparent) {
        var begun = begin(name, SpanKind.CONSUMER, entity, revision, traceparent);
        begun.span.setAttribute(EntitySpans.ENTITY, entity).setAttribute(EntitySpans.REVISION, revision);
        return begun;
    }

    /**
     * Starts a span for a record of Kafka, with the names of OpenTelemetry's conventions for messaging.
     *
     * @param traceparent the header of the record, which may be invalid
     */
    public static WorkSpan ofRecord(String topic, int partition, long offset, String traceparent) {
        var begun = begin("process " + topic, SpanKind.CONSUMER, "", 0, Traceparent.valid(traceparent));
        begun.span
                .setAttribute("messaging.system", "kafka")
                .setAttribute("messaging.destination.name", topic)
                .setAttribute("messaging.destination.partition.id", Integer.toString(partition))
                .setAttribute("messaging.kafka.offset", offset);
        return begun;
    }

    private static WorkSpan begin(String name, SpanKind kind, String entity, long revision, String parent) {
        var tracer = Traces.tracer();
        if (tracer == null) return new WorkSpan(Span.getInvalid(), parent, entity, revision);
        var span = tracer.spanBuilder(name)
                .setParent(Traceparent.toContext(parent))
                .setSpanKind(kind)
                .startSpan();
        return new WorkSpan(span, Traceparent.of(span), entity, revision);
    }

    /** Starts a span for a part of this work. */
    public WorkSpan part(String name) {
        return begin(name, SpanKind.INTERNAL, entity, revision, traceparent);
    }

    /** Returns the context for what this work sends, or an empty string. */
    public String traceparent() {
        return traceparent;
    }

    /** Runs code on this thread, with the entity, the revision and the trace id in its log lines. */
    public void run(Runnable code) {
        try (var ignored =
                entity.isEmpty() ? LogContext.ofTrace(traceparent) : LogContext.of(entity, revision, traceparent)) {
            code.run();
        }
    }

    /** @param failure null after a success. Only its class is exported, because a message may contain private data */
    public void end(@Nullable Throwable failure) {
        if (failure != null)
            span.setAttribute("error.type", failure.getClass().getName()).setStatus(StatusCode.ERROR);
        span.end();
    }
}
