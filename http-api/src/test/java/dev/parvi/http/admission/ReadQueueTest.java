package dev.parvi.http.admission;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class ReadQueueTest {
    private final ReadQueue queue = new ReadQueue(Runnable::run);
    private final List<CompletableFuture<String>> begun = new ArrayList<>();

    @Test
    void a_read_waits_until_an_earlier_one_has_succeeded_or_failed() {
        var results = Stream.generate(() -> queue.run(this::begin)).limit(20).toList();
        assertThat(begun).hasSize(8);

        begun.get(0).complete("page");
        begun.get(1).completeExceptionally(new IllegalStateException());

        assertThat(begun).hasSize(10);
        assertThat(results.get(0)).isCompletedWithValue("page");
        assertThat(results.get(1)).isCompletedExceptionally();
    }

    private CompletableFuture<String> begin() {
        begun.add(new CompletableFuture<>());
        return begun.getLast();
    }
}
