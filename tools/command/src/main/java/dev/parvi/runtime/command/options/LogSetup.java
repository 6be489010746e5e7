package dev.parvi.runtime.command.options;

import static java.util.Map.entry;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.IThrowableProxy;
import ch.qos.logback.classic.spi.StackTraceElementProxy;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.Appender;
import ch.qos.logback.core.ConsoleAppender;
import ch.qos.logback.core.Layout;
import ch.qos.logback.core.LayoutBase;
import ch.qos.logback.core.encoder.LayoutWrappingEncoder;
import dev.parvi.runtime.config.NodeSettings;
import dev.parvi.runtime.config.StartLog;
import dev.parvi.runtime.management.Json;
import dev.parvi.tasks.LogBacklog;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.bridge.SLF4JBridgeHandler;

/** Configures logging to standard output: Parvi and entities from INFO, libraries from WARN. */
public final class LogSetup {
    /** Loggers with a higher minimum level. */
    private static final Map<String, Level> QUIETER = Map.ofEntries(
            entry("org.apache.pekko", Level.WARN),
            entry("org.apache.kafka", Level.WARN),
            entry("com.datastax", Level.WARN),
            entry("io.netty", Level.WARN),
            entry("org.flywaydb", Level.WARN),
            entry("kamon", Level.WARN),
            // Connections to a node that has left the cluster fail. Parvi logs the cause.
            entry("org.apache.pekko.remote.artery", Level.ERROR),
            // A node that does not listen yet is asked again. If no cluster is found, Parvi logs that.
            entry("org.apache.pekko.management.cluster.bootstrap", Level.ERROR),
            entry("org.apache.pekko.stream.Materializer", Level.ERROR),
            // Parvi logs that a store is unavailable or has fewer servers than replicas.
            entry("com.datastax.oss.driver.internal.core.control", Level.ERROR),
            entry("com.datastax.oss.driver.internal.core.metadata.token", Level.ERROR));

    private LogSetup() {}

    /**
     * Configures the log of a node, for which no thread waits. Does nothing if the user has specified a logback file.
     *
     * @return must be called before the process ends. It writes the waiting lines, and returns false if the output is blocked
     */
    public static BooleanSupplier installForNode(NodeSettings settings) {
        var layout = layout(settings.log(), settings.name());
        var folder = settings.data().resolve("unwritten-audit");
        // System.out would hide a failed write.
        var log = new QueuedLog(layout, new FileOutputStream(FileDescriptor.out), folder);
        if (!install(layout, log)) return () -> true;
        LogBacklog.readFrom(log::backlog);
        try {
            log.addSaved();
        } catch (IOException failure) {
            LoggerFactory.getLogger(LogSetup.class).warn("The audit lines in {} cannot be read", folder, failure);
        }
        return log::flush;
    }

    private static void install(Layout<ILoggingEvent> layout) {
        var encoder = new LayoutWrappingEncoder<ILoggingEvent>();
        encoder.setCharset(StandardCharsets.UTF_8);
        encoder.setLayout(layout);
        encoder.start();
        var console = new ConsoleAppender<ILoggingEvent>();
        console.setEncoder(encoder);
        install(layout, console);
    }

    /** Returns false if the user's configuration stays. */
    private static boolean install(Layout<ILoggingEvent> layout, Appender<ILoggingEvent> output) {
        if (System.getProperty("logback.configurationFile") != null) return false;
        if (!(LoggerFactory.getILoggerFactory() instanceof LoggerContext context)) return false;
        // A reset is not thread-safe, and tests run several commands and nodes in one JVM.
        synchronized (context) {
            context.reset();
        }
        var needless = new NeedlessLines();
        needless.start();
        context.addTurboFilter(needless);
        var repeated = new RepeatedLines();
        repeated.setContext(context);
        repeated.start();
        context.addTurboFilter(repeated);

        layout.setContext(context);
        layout.start();
        output.setContext(context);
        output.start();

        var root = context.getLogger(Logger.ROOT_LOGGER_NAME);
        root.setLevel(Level.INFO);
        root.addAppender(output);
        QUIETER.forEach((logger, level) -> context.getLogger(logger).setLevel(level));
        // Entities and consumers of users may log with System.Logger.
        SLF4JBridgeHandler.removeHandlersForRootLogger();
        SLF4JBridgeHandler.install();
        return true;
    }

    /** Returns the lowest level that is shown for this logger. */
    public static Level levelOf(String logger) {
        return QUIETER.keySet().stream()
                .filter(prefix -> logger.equals(prefix) || logger.startsWith(prefix + '.'))
                .max(Comparator.comparingInt(String::length))
                .map(QUIETER::get)
                .orElse(Level.INFO);
    }

    /** Returns the layout for the log file of a node with this name. */
    public static Layout<ILoggingEvent> json(String node) {
        return new JsonLayout(node);
    }

    /**
     * Configures logging for {@code parvi dev}: Parvi shows only warnings, errors and slow starts, and exceptions have only the lines of the author's code.
     *
     * @param loader the name of the class loader of this code
     */
    public static void installForDevelopment(NodeSettings.LogStyle style, String node, String loader) {
        var layout = layout(style, node);
        install(layout instanceof HumanLayout ? new ShortTraceLayout(loader) : layout);
        if (!(LoggerFactory.getILoggerFactory() instanceof LoggerContext context)) return;
        context.getLogger("dev.parvi").setLevel(Level.WARN);
        context.getLogger(StartLog.class).setLevel(Level.INFO);
        // Warnings about delays are of no use with one node, which restarts frequently.
        context.getLogger("org.apache.pekko.cluster").setLevel(Level.ERROR);
    }

    /** Configures logging for commands that print a result: only warnings and errors are shown. */
    public static void installForAnswers() {
        install(new HumanLayout());
        if (!(LoggerFactory.getILoggerFactory() instanceof LoggerContext context)) return;
        context.getLogger(Logger.ROOT_LOGGER_NAME).setLevel(Level.WARN);
        // Errors of the driver are part of the command's result.
        context.getLogger("com.datastax").setLevel(Level.ERROR);
    }

    /**
     * Returns whether standard output is a terminal. The launcher sets a system property; without it, the existence of a console decides.
     */
    public static boolean isTerminal() {
        return Boolean.parseBoolean(System.getProperty("parvi.terminal", Boolean.toString(System.console() != null)));
    }

    private static Layout<ILoggingEvent> layout(NodeSettings.LogStyle style, String node) {
        boolean isHumanReadable =
                style == NodeSettings.LogStyle.HUMAN || (style == NodeSettings.LogStyle.AUTO && isTerminal());
        return isHumanReadable ? new HumanLayout() : new JsonLayout(node);
    }

    /** Formats a human-readable line: time, level, logger and message. */
    static class HumanLayout extends LayoutBase<ILoggingEvent> {
        private static final DateTimeFormatter TIME =
                DateTimeFormatter.ofPattern("HH:mm:ss.SSS", Locale.ROOT).withZone(ZoneId.systemDefault());

        @Override
        public String doLayout(ILoggingEvent event) {
            var line = new StringBuilder()
                    .append(TIME.format(event.getInstant()))
                    .append("  ")
                    .append(padded(event.getLevel().toString(), 5))
                    .append("  ")
                    .append(padded(simpleName(event.getLoggerName()), 18))
                    .append("  ")
                    .append(event.getFormattedMessage())
                    .append('\n');
            var error = event.getThrowableProxy();
            if (error != null) line.append(trace(error));
            return line.toString();
        }

        String trace(IThrowableProxy error) {
            return ThrowableProxyUtil.asString(error);
        }

        private static String simpleName(String logger) {
            return logger.substring(logger.lastIndexOf('.') + 1);
        }

        private static String padded(String text, int width) {
            return text.length() >= width ? text : text + " ".repeat(width - text.length());
        }
    }

    /** Shortens the stack trace of an exception in code of one class loader to the cause and the lines of this code. */
    static final class ShortTraceLayout extends HumanLayout {
        private final String loader;

        ShortTraceLayout(String loader) {
            this.loader = loader;
        }

        @Override
        String trace(IThrowableProxy error) {
            var cause = error;
            while (cause.getCause() != null) cause = cause.getCause();
            var own = Arrays.stream(cause.getStackTraceElementProxyArray())
                    .map(StackTraceElementProxy::getStackTraceElement)
                    .filter(element -> loader.equals(element.getClassLoaderName()))
                    .map(element -> "    at " + element.getClassName() + '.' + element.getMethodName() + '('
                            + element.getFileName() + ':' + element.getLineNumber() + ")\n")
                    .collect(Collectors.joining());
            return own.isEmpty()
                    ? super.trace(error)
                    : "  " + cause.getClassName() + ": " + cause.getMessage() + '\n' + own;
        }
    }

    /** Formats a line as a JSON object. The list of keys is closed, so that a log store needs only one mapping. */
    static final class JsonLayout extends LayoutBase<ILoggingEvent> {
        /**
         * These keys describe the command that the line belongs to: its entity and revision, and the trace id if the request had a {@code
         * traceparent}. The others are those of the audit log.
         */
        private static final List<String> OF_CONTEXT =
                List.of("entity", "revision", "trace_id", "principal", "action", "outcome");

        /** All possible keys. {@code error} contains a stack trace. */
        static final List<String> KEYS = List.of(
                "time",
                "level",
                "node",
                "logger",
                "thread",
                "message",
                "entity",
                "revision",
                "trace_id",
                "principal",
                "action",
                "outcome",
                "error");

        private final String node;

        JsonLayout(String node) {
            this.node = node;
        }

        @Override
        public String doLayout(ILoggingEvent event) {
            return Json.object(json -> {
                        json.writeStringField("time", event.getInstant().toString());
                        json.writeStringField("level", event.getLevel().toString());
                        json.writeStringField("node", node);
                        json.writeStringField("logger", event.getLoggerName());
                        json.writeStringField("thread", event.getThreadName());
                        json.writeStringField("message", event.getFormattedMessage());
                        // The line may concern a different entity than the one that the thread works for.
                        var context = new HashMap<>(event.getMDCPropertyMap());
                        var pairs = event.getKeyValuePairs();
                        if (pairs != null) pairs.forEach(pair -> context.put(pair.key, String.valueOf(pair.value)));
                        for (var key : OF_CONTEXT)
                            if (context.get(key) != null) json.writeStringField(key, context.get(key));
                        var error = event.getThrowableProxy();
                        if (error != null) json.writeStringField("error", ThrowableProxyUtil.asString(error));
                    })
                    + "\n";
        }
    }
}
