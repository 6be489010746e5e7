package dev.parvi.sharding;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.atomic.AtomicInteger;
import org.apache.pekko.actor.ActorRef;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
final class WatchersTest {
    @Test
    void the_caller_of_a_process_gets_only_its_end_and_a_stream_gets_the_next_event() {
        var watchers = new Watchers();
        var replies = new AtomicInteger();
        watchers.add(ActorRef.noSender(), new HeadWatch("wire", "w", 1, 9, true), 0);
        watchers.add(ActorRef.noSender(), new HeadWatch("wire", "w", 1, 9), 0);

        watchers.onStored(2, false, any -> replies.incrementAndGet());
        assertThat(replies).hasValue(1);

        watchers.onStored(3, true, any -> replies.incrementAndGet());
        assertThat(replies).hasValue(2);
    }
}
