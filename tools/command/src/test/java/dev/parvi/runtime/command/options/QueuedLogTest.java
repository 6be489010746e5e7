package dev.parvi.runtime.command.options;

import static dev.parvi.servers.TestLimits.WAIT_MAX;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.core.LayoutBase;
import dev.parvi.tasks.LogBacklog;
import java.io.ByteArrayOutputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@NullMarked
final class QueuedLogTest {
    @TempDir
    Path folder = Path.of("");

    private final LoggerContext context = new LoggerContext();
    private final Pipe pipe = new Pipe();
    private final List<QueuedLog> logs = new ArrayList<>();

    /** An output that blocks until it is read. */
    private static final class Pipe extends ByteArrayOutputStream {
        final CompletableFuture<Void> read = new CompletableFuture<>();
        final AtomicInteger writes = new AtomicInteger();

        @Override
        @SuppressWarnings("UnsynchronizedOverridesSynchronized")
        public void write(byte[] bytes, int from, int length) {
            read.join();
            writes.incrementAndGet();
            super.write(bytes, from, length);
        }

        List<String> lines() {
            return toString(StandardCharsets.UTF_8).lines().toList();
        }
    }

    @AfterEach
    void stop() {
        pipe.read.complete(null);
        logs.forEach(QueuedLog::stop);
    }

    @Test
    void a_blocked_output_drops_and_counts_lines_but_no_kept_one() {
        var log = start(pipe);
        for (var n = 0; n < 100; n++) log.doAppend(line("x".repeat(QueuedLog.BYTES_MAX / 10), false));
        for (var n = 0; n < LogBacklog.KEPT_MAX + 5_000; n++) log.doAppend(line("audit " + n, true));

        assertThat(log.backlog().dropped()).isEqualTo(90);
        assertThat(log.backlog().hasRoom()).isFalse();
        pipe.read.complete(null);
        await().atMost(WAIT_MAX).until(log::flush);
        assertThat(pipe.lines()).hasSize(10 + LogBacklog.KEPT_MAX + 5_000);
        assertThat(log.backlog().hasRoom()).isTrue();
    }

    @Test
    void a_kept_line_is_written_again_after_the_output_has_failed() {
        var isFull = new AtomicBoolean(true);
        var hasLastBytes = new AtomicBoolean(true);
        var log = start(new FilterOutputStream(pipe) {
            @Override
            public void write(byte[] bytes, int from, int length) throws IOException {
                if (isFull.get()) {
                    if (hasLastBytes.getAndSet(false)) out.write(bytes, from, 3);
                    throw new IOException("No space left on device");
                }
                out.write(bytes, from, length);
            }
        });
        pipe.read.complete(null);
        log.doAppend(line("other", false));
        log.doAppend(line("audit", true));
        await().atMost(WAIT_MAX).until(() -> log.backlog().dropped() == 1);

        isFull.set(false);
        await().atMost(WAIT_MAX).until(() -> log.backlog().kept() == 0);
        assertThat(pipe.lines()).containsExactly("oth", "audit");
    }

    @Test
    void the_next_process_writes_the_kept_lines_of_one_that_has_ended_with_a_blocked_output() throws IOException {
        var blocked = start(pipe);
        blocked.doAppend(line("other", false));
        blocked.doAppend(line("audit 1", true));
        blocked.doAppend(line("audit 2", true));
        assertThat(blocked.flush()).isFalse();

        var nextPipe = new Pipe();
        var next = start(nextPipe);
        next.addSaved();
        assertThat(next.backlog().hasRoom()).isFalse();
        nextPipe.read.complete(null);
        await().atMost(WAIT_MAX).until(next::flush);

        assertThat(nextPipe.lines()).containsExactly("audit 1", "audit 2");
        assertThat(nextPipe.writes).as("other output cannot split a line").hasValue(2);
        assertThat(folder).isEmptyDirectory();
    }

    private QueuedLog start(OutputStream output) {
        var layout = new LayoutBase<ILoggingEvent>() {
            @Override
            public String doLayout(ILoggingEvent event) {
                return event.getMessage() + "\n";
            }
        };
        var log = new QueuedLog(layout, output, folder);
        log.setContext(context);
        log.start();
        logs.add(log);
        return log;
    }

    private LoggingEvent line(String text, boolean isKept) {
        var event = new LoggingEvent("x", context.getLogger("test"), Level.INFO, text, null, null);
        if (isKept) event.addMarker(LogBacklog.KEPT);
        return event;
    }
}
