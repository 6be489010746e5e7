package dev.parvi.persistence.pekko;

import static org.assertj.core.api.Assertions.assertThat;

import dev.parvi.core.memory.InMemoryStore;
import dev.parvi.entity.util.Futures;
import dev.parvi.persistence.StoreClient;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class PacedReplayTest {
    private static final String ENTITY = "account/a";

    private final InMemoryStore store = new InMemoryStore();
    private final List<Long> revisions = new ArrayList<>();

    @Test
    void a_replay_waits_for_a_reader_that_is_behind() {
        append(400, 100_000);
        var applied = new CompletableFuture<Void>();

        var replayed = replay(() -> applied).run(1, 400, Long.MAX_VALUE);
        assertThat(revisions).hasSize(42 + 41);
        assertThat(replayed).isNotDone();

        applied.complete(null);
        assertThat(replayed).isCompleted();
        assertThat(revisions).isEqualTo(range(1, 400));
    }

    @ParameterizedTest
    @CsvSource({
        "0, 1, 1000, 5000, 1, 1000",
        "0, 1, 128, 5000, 1, 128",
        "0, 7, 2000, 5000, 7, 1000",
        "0, 1, 1000, 129, 1, 129",
        "0, 1, 1000, 0, 1, 0",
        "300, 1, 1000, 200, 301, 500",
        "1000, 1, 1000, 5000, 1, 0"
    })
    void pages_have_the_events_of_one_read(long deleted, long from, long to, long max, long first, long last) {
        append(1_000, 10);
        store.deleteTo(ENTITY, deleted).join();

        assertThat(replay(Futures::done).run(from, to, max)).isCompleted();

        assertThat(revisions).isEqualTo(range(first, last));
    }

    private PacedReplay replay(Supplier<CompletableFuture<Void>> applied) {
        return new PacedReplay(store, ENTITY, event -> revisions.add(event.revision()), applied);
    }

    private void append(int events, int bytes) {
        var records = Collections.nCopies(events, "x".repeat(bytes)).toArray(String[]::new);
        new StoreClient(store).append(ENTITY, 0, "writer", records);
    }

    private static List<Long> range(long first, long last) {
        return LongStream.rangeClosed(first, last).boxed().toList();
    }
}
