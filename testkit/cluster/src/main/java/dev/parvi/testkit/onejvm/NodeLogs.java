package dev.parvi.testkit.onejvm;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.LoggerContextListener;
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
        // SLF4J holds this lock while it starts, and gives other threads a substitute for logback meanwhile.
        synchronized (LoggerFactory.class) {
            if (LoggerFactory.getILoggerFactory() instanceof LoggerContext context) logs.addTo(context);
        }
        return logs;
    }

    private void addTo(LoggerContext context) {
        setContext(context);
        start();
        synchronized (context) {
            // This filter comes first, because a filter of the test could otherwise drop the lines of nodes.
            context.getTurboFilterList().add(0, this);
        }
    }

    /**
     * Called when logback is reset, as by Spring Boot or a command of Parvi, just before it removes all filters. The listener is added only
     * now, because Spring Boot first stops logback, which removes all listeners.
     */
    @Override
    public void stop() {
        if (getContext() instanceof LoggerContext context) context.addListener(new AddAgain());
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
        if (!(getContext() instanceof LoggerContext context)) return;
        synchronized (context) {
            context.getTurboFilterList().remove(this);
        }
    }

    /** Adds the filter again at the end of one reset. */
    private final class AddAgain implements LoggerContextListener {
        @Override
        public void onReset(LoggerContext context) {
            addTo(context);
        }

        @Override
        public boolean isResetResistant() {
            return false;
        }

        @Override
        public void onStart(LoggerContext context) {}

        @Override
        public void onStop(LoggerContext context) {}

        @Override
        public void onLevelChange(Logger logger, Level level) {}
    }
}
