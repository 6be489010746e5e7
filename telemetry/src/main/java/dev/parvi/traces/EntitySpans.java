package dev.parvi.traces;

import io.opentelemetry.api.common.AttributeKey;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanBuilder;
import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.api.trace.Tracer;
import io.opentelemetry.context.Context;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Creates the spans of a command after it has ended: one for the entity, with a child for each stage. */
public final class EntitySpans {
    static final AttributeKey<String> ENTITY = AttributeKey.stringKey("parvi.entity");
    static final AttributeKey<String> METHOD = AttributeKey.stringKey("parvi.method");
    static final AttributeKey<String> OUTCOME = AttributeKey.stringKey("parvi.outcome");
    static final AttributeKey<Long> REVISION = AttributeKey.longKey("parvi.revision");

    private static final Logger LOG = LoggerFactory.getLogger(EntitySpans.class);

    private EntitySpans() {}

    /** Returns whether spans are exported for a command with this context. */
    public static boolean areWanted(String traceparent) {
        return Traces.tracer() != null && Traceparent.isSampled(traceparent);
    }

    /**
     * Exports the spans of a command that was just answered.
     *
     * @param traceparent the context of the request's span
     * @param entity the entity's name in the store
     * @param stages the stages in order; those without a duration are left out
     */
    public static void export(
            String traceparent, String entity, String method, String outcome, long revision, List<Stage> stages) {
        var tracer = Traces.tracer();
        if (tracer == null || stages.isEmpty()) return;
        try {
            export(tracer, traceparent, entity, method, outcome, revision, stages);
        } catch (RuntimeException failure) {
            // A failed export must not affect the command.
            LOG.warn("cannot export the spans of a command of {}: {}", entity, failure.toString());
        }
    }

    private static void export(
            Tracer tracer,
            String traceparent,
            String entity,
            String method,
            String outcome,
            long revision,
            List<Stage> stages) {
        var clock = new Clock(System.nanoTime(), System.currentTimeMillis());
        var last = stages.get(stages.size() - 1);
        var whole = tracer.spanBuilder("entity")
                .setParent(Traceparent.toContext(traceparent))
                .setSpanKind(SpanKind.INTERNAL)
                .setStartTimestamp(clock.epoch(stages.get(0).fromNanos()), TimeUnit.NANOSECONDS)
                .setAttribute(ENTITY, entity)
                .setAttribute(METHOD, method)
                .setAttribute(OUTCOME, outcome)
                .setAttribute(REVISION, revision)
                .startSpan();
        var under = Context.root().with(whole);
        for (var stage : stages)
            if (stage.toNanos() > stage.fromNanos()) export(tracer.spanBuilder(stage.name()), under, stage, clock);
        whole.end(clock.epoch(last.toNanos()), TimeUnit.NANOSECONDS);
    }

    private static void export(SpanBuilder begun, Context under, Stage stage, Clock clock) {
        Span span = begun.setParent(under)
                .setStartTimestamp(clock.epoch(stage.fromNanos()), TimeUnit.NANOSECONDS)
                .startSpan();
        span.end(clock.epoch(stage.toNanos()), TimeUnit.NANOSECONDS);
    }

    /**
     * A stage of the command, in values of {@link System#nanoTime()}.
     *
     * @param name such as {@code append}
     */
    public record Stage(String name, long fromNanos, long toNanos) {}

    /** The same moment by both clocks. */
    private record Clock(long nanos, long millis) {
        long epoch(long earlierNanos) {
            return TimeUnit.MILLISECONDS.toNanos(millis) - (nanos - earlierNanos);
        }
    }
}
