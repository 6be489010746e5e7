package dev.parvi.runtime.command.options;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AsyncAppenderBase;
import ch.qos.logback.core.Layout;
import ch.qos.logback.core.UnsynchronizedAppenderBase;
import dev.parvi.tasks.LogBacklog;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * Writes the log on a thread of its own, so that no other thread waits if the output blocks. Lines are formatted before they are queued, so that the
 * queue holds no objects of the caller and its size is known.
 *
 * <p>Lines with the marker {@link LogBacklog#KEPT} are never dropped. If the process ends before they are written, they are saved in a folder, and
 * the next process writes them.
 */
final class QueuedLog extends UnsynchronizedAppenderBase<ILoggingEvent> {
    /** For the lines that may be dropped. */
    static final int BYTES_MAX = 4 << 20;

    private static final int LINE_OVERHEAD_BYTES = 256;
    /** Enough for those lines, for the kept ones, and for one of each request that has begun. */
    private static final int PLACES = 1 << 16;

    private static final Duration FLUSH_MAX = Duration.ofSeconds(3);
    private static final Duration FLUSH_CHECKED_EVERY = Duration.ofMillis(5);
    private static final Duration RETRY_PAUSE = Duration.ofMillis(500);
    private static final byte[] LINE_END = {'\n'};
    private static final String SAVED = ".log";

    private final Layout<ILoggingEvent> layout;
    private final OutputStream output;
    private final Path folder;
    private final AsyncAppenderBase<Line> queue = new AsyncAppenderBase<>();
    /** The kept lines that are neither written nor saved. */
    private final Set<Line> unsaved = new LinkedHashSet<>();

    private final AtomicInteger waiting = new AtomicInteger();
    private final AtomicInteger kept = new AtomicInteger();
    private final AtomicLong droppableBytes = new AtomicLong();
    private final AtomicLong dropped = new AtomicLong();
    private volatile long movedNanos;

    /** One line, or all lines of a saved file. */
    private static final class Line {
        final byte[] text;
        final int kept;
        final @Nullable Path file;

        Line(byte[] text, int kept, @Nullable Path file) {
            this.text = text;
            this.kept = kept;
            this.file = file;
        }

        long droppableBytes() {
            return kept > 0 ? 0 : text.length + LINE_OVERHEAD_BYTES;
        }
    }

    QueuedLog(Layout<ILoggingEvent> layout, OutputStream output, Path folder) {
        this.layout = layout;
        this.output = output;
        this.folder = folder;
    }

    @Override
    public void start() {
        var writer = new LineWriter();
        writer.setContext(getContext());
        writer.start();
        queue.setContext(getContext());
        queue.setName("parvi-log");
        queue.setQueueSize(PLACES);
        queue.setDiscardingThreshold(0);
        queue.addAppender(writer);
        queue.start();
        super.start();
    }

    @Override
    public void stop() {
        super.stop();
        queue.stop();
    }

    @Override
    protected void append(ILoggingEvent event) {
        var isKept = event.getMarkerList() != null && event.getMarkerList().contains(LogBacklog.KEPT);
        if (!isKept && droppableBytes.get() >= BYTES_MAX) {
            dropped.incrementAndGet();
            return;
        }
        var line = new Line(layout.doLayout(event).getBytes(StandardCharsets.UTF_8), isKept ? 1 : 0, null);
        if (isKept)
            synchronized (unsaved) {
                unsaved.add(line);
            }
        add(line);
    }

    private void add(Line line) {
        if (waiting.get() == 0) movedNanos = System.nanoTime();
        waiting.incrementAndGet();
        kept.addAndGet(line.kept);
        droppableBytes.addAndGet(line.droppableBytes());
        queue.doAppend(line);
    }

    LogBacklog backlog() {
        var stalled = waiting.get() == 0 ? 0 : Math.max(0, System.nanoTime() - movedNanos);
        return new LogBacklog(kept.get(), dropped.get(), Duration.ofNanos(stalled));
    }

    /**
     * Queues what earlier processes have saved. Each file takes all the room, so that a node whose log is still blocked neither joins nor saves
     * further files.
     */
    void addSaved() throws IOException {
        if (!Files.isDirectory(folder)) return;
        try (var files = Files.newDirectoryStream(folder, "*" + SAVED)) {
            for (var file : files) add(new Line(Files.readAllBytes(file), LogBacklog.KEPT_MAX, file));
        }
    }

    /** Waits briefly until all lines are written, and returns whether they are. Otherwise saves the kept ones. */
    synchronized boolean flush() {
        var end = System.nanoTime() + FLUSH_MAX.toNanos();
        while (waiting.get() > 0 && System.nanoTime() - end < 0) LockSupport.parkNanos(FLUSH_CHECKED_EVERY.toNanos());
        if (waiting.get() == 0) return true;
        try {
            save();
        } catch (IOException failure) {
            addError("the audit lines cannot be saved in " + folder, failure);
        }
        return false;
    }

    private void save() throws IOException {
        synchronized (unsaved) {
            if (unsaved.isEmpty()) return;
            var partial =
                    Files.createDirectories(folder).resolve(UUID.randomUUID().toString());
            try (var file = Files.newOutputStream(partial)) {
                for (var line : unsaved) file.write(line.text);
            }
            Files.move(partial, Path.of(partial + SAVED), StandardCopyOption.ATOMIC_MOVE);
            unsaved.clear();
        }
    }

    /** Runs on the thread of the queue. */
    private final class LineWriter extends UnsynchronizedAppenderBase<Line> {
        private long reportedDrops;
        private boolean mayBeInLine;

        @Override
        protected void append(Line line) {
            var isWritten = tryWrite(line);
            while (!isWritten && line.kept > 0) {
                if (!queue.isStarted()) return;
                LockSupport.parkNanos(RETRY_PAUSE.toNanos());
                isWritten = tryWrite(line);
            }
            if (isWritten) movedNanos = System.nanoTime();
            else dropped.incrementAndGet();
            if (line.kept > 0) forget(line);
            kept.addAndGet(-line.kept);
            var isHalfEmpty = droppableBytes.addAndGet(-line.droppableBytes()) < BYTES_MAX / 2;
            if (isWritten && isHalfEmpty) reportDrops();
            waiting.decrementAndGet();
        }

        /** Fails if the reader has ended, or the disk is full. A part of the line may be written then. */
        private boolean tryWrite(Line line) {
            try {
                if (mayBeInLine) output.write(LINE_END);
                mayBeInLine = true;
                if (line.file == null) output.write(line.text);
                else writeEachLine(line.text);
                mayBeInLine = false;
                return true;
            } catch (IOException failure) {
                return false;
            }
        }

        /** A pipe keeps only short writes together, and standard error may use the same pipe. */
        private void writeEachLine(byte[] text) throws IOException {
            for (int from = 0, to = 1; to <= text.length; to++)
                if (text[to - 1] == '\n' || to == text.length) {
                    output.write(text, from, to - from);
                    from = to;
                }
        }

        private void forget(Line line) {
            synchronized (unsaved) {
                unsaved.remove(line);
            }
            try {
                if (line.file != null) Files.deleteIfExists(line.file);
            } catch (IOException failure) {
                addError("the next start writes " + line.file + " again", failure);
            }
        }

        private void reportDrops() {
            var count = dropped.get() - reportedDrops;
            reportedDrops += count;
            if (count > 0)
                LoggerFactory.getLogger(QueuedLog.class)
                        .warn("{} lines of the log were dropped, because the output has blocked or failed", count);
        }
    }
}
