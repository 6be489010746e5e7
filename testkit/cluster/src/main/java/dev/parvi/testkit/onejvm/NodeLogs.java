package dev.parvi.testkit.onejvm;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.classic.turbo.TurboFilter;
import ch.qos.logback.core.spi.FilterReply;
import dev.parvi.runtime.command.options.LogSetup;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import org.slf4j.Marker;

/**
 * Writes the log lines of each node to its own file, at the levels of {@code parvi run} and independent of the test's logging
 * configuration. Lines of the test itself are not changed.
 */
final class NodeLogs extends TurboFilter implements AutoCloseable {
    private static final String HERE = NodeLogs.class.getName();

    private NodeLogs() {}

    /** Starts the filter. If the test does not log with logback, nodes log to the test's destination. */
    static NodeLogs open() {
        var logs = new NodeLogs();
        if (LoggerFactory.getILoggerFactory() instanceof LoggerContext context) {
            logs.setContext(context);
            logs.start();
            // The first filter that denies a line decides, and those of the test must not see the lines of nodes.
            context.getTurboFilterList().add(0, logs);
        }
        return logs;
    }

    /** Called before each line, and without a text by {@code isEnabled} checks. */
    @Override
    public FilterReply decide(
            @Nullable Marker marker,
            Logger logger,
            Level level,
            @Nullable String text,
            Object @Nullable [] values,
            @Nullable Throwable error) {
        var node = NodeThreadGroup.ofCurrent();
        if (node == null) return FilterReply.NEUTRAL;
        if (!level.isGreaterOrEqual(LogSetup.levelOf(logger.getName()))) return FilterReply.DENY;
        if (text == null) return FilterReply.ACCEPT;
        node.log().append(new LoggingEvent(HERE, logger, level, text, error, values));
        return FilterReply.DENY;
    }

    @Override
    public void close() {
        if (LoggerFactory.getILoggerFactory() instanceof LoggerContext context)
            context.getTurboFilterList().remove(this);
    }
}
