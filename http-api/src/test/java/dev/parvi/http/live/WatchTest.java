package dev.parvi.http.live;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class WatchTest {
    private final Watch watch = new Watch(Supplier::get);
    private final List<CompletableFuture<String>> started = new ArrayList<>();

    private CompletableFuture<String> read(long after) {
        return watch.<String>read("key", after, () -> {
                    started.add(new CompletableFuture<>());
                    return started.get(started.size() - 1);
                })
                .thenApply(Watch.Read::value);
    }

    @Test
    void readers_share_a_read_unless_it_has_begun_before_a_change() {
        watch.hold("key");
        var early = List.of(read(0), read(0));
        watch.onChange();
        var late = Stream.generate(() -> read(0)).limit(500).toList();
        assertThat(started).hasSize(1);

        started.get(0).complete("old");
        started.get(1).complete("new");

        assertThat(started).hasSize(2);
        assertThat(early).allMatch(each -> each.join().equals("old"));
        assertThat(late).allMatch(each -> each.join().equals("new"));
    }

    @Test
    void a_new_reader_and_a_failure_get_a_new_read() {
        watch.hold("key");
        var failed = read(0);
        started.get(0).completeExceptionally(new IllegalStateException("down"));
        var again = read(0);
        started.get(1).complete("first");

        assertThat(failed).isCompletedExceptionally();
        assertThat(again).isCompletedWithValue("first");
        assertThat(read(watch.tick())).isNotDone();
    }

    @Test
    void a_read_without_readers_does_not_start() {
        watch.hold("key");
        var first = read(0);
        var second = read(watch.tick());
        watch.release("key");
        started.get(0).complete("first");

        assertThat(first).isDone();
        assertThat(second).isNotDone();
        assertThat(started).hasSize(1);
    }
}
