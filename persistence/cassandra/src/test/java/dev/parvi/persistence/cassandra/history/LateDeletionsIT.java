package dev.parvi.persistence.cassandra.history;

import static dev.parvi.persistence.StoreClient.get;
import static org.assertj.core.api.Assertions.assertThat;

import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.cql.BatchStatement;
import com.datastax.oss.driver.api.core.cql.BoundStatement;
import dev.parvi.persistence.EventLog.Appended;
import dev.parvi.persistence.EventStore;
import dev.parvi.persistence.StoreClient;
import dev.parvi.persistence.cassandra.InterceptedSession;
import dev.parvi.persistence.cassandra.InterceptedStore;
import dev.parvi.persistence.cassandra.OneNode;
import dev.parvi.persistence.cassandra.connection.CassandraSettings;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.StreamSupport;
import org.junit.jupiter.api.Test;

/** Tests writes of another node after a deletion has read a partition and before it is applied. */
final class LateDeletionsIT {
    private static final Runnable NOTHING = () -> {};

    private final String url = OneNode.emptyUrl(getClass());
    private final AtomicReference<Runnable> meanwhile = new AtomicReference<>(NOTHING);

    /** A deletion of all events also deletes all keys of the partition. */
    @Test
    void the_key_of_a_concurrently_appended_event_is_kept() {
        try (var store = late();
                var other = OneNode.open(url)) {
            var rival = new StoreClient(other);
            rival.appendKeyed("a", 0, "k1", "k2");
            meanwhile.set(() -> rival.appendKeyed("a", 2, "k3"));
            get(store.deleteTo("a", 2));
            requireDone();
            assertThat(new StoreClient(store).records("a")).containsExactly("k3!");
            assertThat(new StoreClient(store).find("a", "k3")).containsExactly(3L);
        }
    }

    @Test
    void a_concurrent_deletion_of_more_events_is_not_undone() {
        try (var store = late();
                var other = OneNode.open(url)) {
            var rival = new StoreClient(other);
            rival.append("a", 0, "w", "1", "2", "3");
            meanwhile.set(() -> get(other.deleteTo("a", 2)));
            get(store.deleteTo("a", 1));
            requireDone();
            assertThat(new StoreClient(store).records("a")).containsExactly("3");
        }
    }

    /** The next partition copies the deletion mark when it is created. */
    @Test
    void a_partition_that_is_sealed_meanwhile_is_read_again() {
        try (var store = late("cassandra.bucket-events-max = 2");
                var other = OneNode.open(url, "cassandra.bucket-events-max = 2")) {
            var rival = new StoreClient(other);
            rival.append("a", 0, "w", "1", "2");
            meanwhile.set(() -> assertThat(rival.append("a", 2, "w", "3")).isEqualTo(new Appended(3)));
            get(store.deleteTo("a", 2));
            requireDone();
            assertThat(new StoreClient(store).records("a")).containsExactly("3");
        }
    }

    private void requireDone() {
        assertThat(meanwhile).as("no other write intervened").hasValue(NOTHING);
    }

    private EventStore late(String... changes) {
        var settings = CassandraSettings.from(OneNode.config(url, changes));
        return InterceptedStore.open(OneNode.settings(url), settings, this::session);
    }

    private CqlSession session(CqlSession real) {
        return InterceptedSession.sending(
                real,
                request -> request instanceof BatchStatement batch && isDeletion(batch)
                        ? CompletableFuture.runAsync(meanwhile.getAndSet(NOTHING))
                                .thenCompose(done -> real.executeAsync(batch))
                        : real.executeAsync(request));
    }

    private static boolean isDeletion(BatchStatement batch) {
        return StreamSupport.stream(batch.spliterator(), false)
                .anyMatch(statement -> statement instanceof BoundStatement bound
                        && bound.getPreparedStatement().getQuery().startsWith("DELETE"));
    }
}
