package dev.parvi.http.streams;

import static org.assertj.core.api.Assertions.assertThat;

import dev.parvi.http.admission.ReadQueue;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

final class StreamReadsTest {
    private final Queue<Runnable> tasks = new ArrayDeque<>();
    private final StreamReads reads = new StreamReads(new ReadQueue(tasks::add));

    @Test
    void a_closed_stream_neither_waits_for_its_turn_nor_reads() {
        var begun = new AtomicInteger();
        var page = reads.run(() -> CompletableFuture.completedFuture(begun.incrementAndGet()));
        var chunk = reads.cancelAtClose(page.thenApply(String::valueOf));

        reads.close();
        assertThat(chunk).isCancelled();

        tasks.remove().run();
        assertThat(page).isCompletedExceptionally();
        assertThat(begun).hasValue(0);
    }
}
