package dev.parvi.runtime.conditions;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

final class SharedRunTest {
    @Test
    void callers_during_a_run_share_the_next_one_even_if_that_run_fails() {
        var runs = new AtomicInteger();
        var begun = new CompletableFuture<Void>();
        var released = new CompletableFuture<Void>();
        var shared = new SharedRun(() -> {
            if (runs.incrementAndGet() > 1) return;
            begun.complete(null);
            released.join();
            throw new IllegalStateException("the store is away");
        });
        var first = shared.next();
        begun.join();

        var later = CompletableFuture.allOf(shared.next(), shared.next(), shared.next());
        released.complete(null);

        later.join();
        assertThat(first.handle((_, failure) -> failure).join()).hasRootCauseMessage("the store is away");
        assertThat(runs).hasValue(2);
    }
}
