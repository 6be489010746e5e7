package dev.parvi.persistence.cassandra.ring;

import com.datastax.oss.driver.api.core.metadata.Node;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/** What the servers say about their ring. The simulation replaces it. Times are milliseconds on the clocks of servers. */
public interface RingSource {
    /** Asks each server of this datacenter, and leaves out those that do not answer soon. */
    CompletableFuture<List<Identity>> identities(Predicate<UUID> isAsked);

    CompletableFuture<View> view(Node server);

    /** Returns a part of the {@link #view}, with less work. */
    CompletableFuture<String> replication(Node server);

    /** Returns whether the server is known to have received its data from other servers when it joined. */
    CompletableFuture<Boolean> hasBootstrapped(Node server);

    /** Returns whether full repairs that began after this time are known to cover the keyspace. */
    CompletableFuture<Boolean> isRepairedSince(long millis);

    /** @param createdMillis when the server first started with its present disk */
    record Identity(Node server, UUID hostId, long createdMillis) {}

    /**
     * The ring as one server sees it.
     *
     * @param alteredMillis no earlier than the last change of the replication
     * @param news for each server of this datacenter, the time since it was last seen to start or stop
     */
    record View(Topology topology, long nowMillis, long alteredMillis, Map<UUID, Duration> news) {}
}
