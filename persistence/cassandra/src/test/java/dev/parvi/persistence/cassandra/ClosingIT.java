package dev.parvi.persistence.cassandra;

import static org.assertj.core.api.Assertions.assertThat;

import dev.parvi.persistence.EventStore;
import dev.parvi.persistence.EventStore.Slices;
import java.time.Duration;
import java.util.concurrent.CompletionException;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests stores that are closed while they are in use. */
final class ClosingIT {
    private static final int TIMES = 5;
    private static final int READERS = 32;
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    @Test
    void every_request_is_answered_although_the_store_closes() throws InterruptedException {
        var url = OneNode.emptyUrl(ClosingIT.class);
        for (var time = 1; time <= TIMES; time++) {
            var store = OneNode.open(url);
            var readers =
                    Stream.generate(() -> new Reader(store)).limit(READERS).toList();
            readers.forEach(Thread::start);
            Thread.sleep(100);
            store.close();
            for (var reader : readers) reader.join(TIMEOUT.toMillis());
            assertThat(readers).as("time " + time).noneMatch(Thread::isAlive);
        }
    }

    /** Reads the feed until the store refuses it. */
    private static final class Reader extends Thread {
        private final EventStore store;

        Reader(EventStore store) {
            this.store = store;
            setDaemon(true);
        }

        @Override
        public void run() {
            try {
                while (true) store.feed(Slices.ALL, "", "", 10).join();
            } catch (CompletionException closed) {
                // Expected.
            }
        }
    }
}
