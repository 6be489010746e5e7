package dev.parvi.testkit.onejvm;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.Layout;
import dev.parvi.runtime.command.options.LogSetup;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/** The log file of one node. */
final class NodeLog implements AutoCloseable {
    private final Writer file;
    private final Layout<ILoggingEvent> layout;
    private boolean isClosed;

    private NodeLog(Writer file, Layout<ILoggingEvent> layout) {
        this.file = file;
        this.layout = layout;
    }

    static NodeLog appendTo(Path file, String node) throws IOException {
        Files.createDirectories(file.toAbsolutePath().getParent());
        var writer = Files.newBufferedWriter(file, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        return new NodeLog(writer, LogSetup.json(node));
    }

    /** Writes and flushes the line, because tests read the last lines of the file. Drops lines that arrive after the node's end. */
    synchronized void append(ILoggingEvent event) {
        if (isClosed) return;
        try {
            file.write(layout.doLayout(event));
            file.flush();
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        try {
            file.close();
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }
}
