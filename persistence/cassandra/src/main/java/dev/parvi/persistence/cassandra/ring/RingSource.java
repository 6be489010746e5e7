package dev.parvi.persistence.cassandra.ring;

import com.datastax.oss.driver.api.core.metadata.Node;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;

/** What the servers say about their ring. The simulation replaces it. Times are milliseconds on the clocks of servers. */
public interface RingSource {
    /** A server that has not accepted clients this long after its start is down again. */
    Duration START_MAX = Duration.ofMinutes(5);

    /** Asks each server of this datacenter, and leaves out those that do not answer soon. */
    CompletableFuture<List<Identity>> identities();

    CompletableFuture<View> view(Node server);

    /** Returns the {@link #view} without the places of its layout, with less work. It can have servers that are long gone. */
    CompletableFuture<View> shortView(Node server);

    /** Returns a part of the {@link #shortView}, with still less work. */
    CompletableFuture<String> replication(Node server);

    /** Returns whether the server is known to have received data from other servers, as in a bootstrap. */
    CompletableFuture<Boolean> hasBootstrapped(Node server);

    /** Returns what is known of the repairs that began after this time. */
    CompletableFuture<TokenMap<Repaired>> repairsSince(long millis);

    /** @param createdMillis when the server first started with its present disk */
    record Identity(Node server, UUID hostId, long createdMillis) {}

    /**
     * The ring as one server sees it.
     *
     * @param alteredMillis no earlier than the last change of the replication
     * @param news for each server of this datacenter, the time since it was last seen to start or stop
     * @param stopped the servers whose news is known to be a stop
     */
    record View(Layout layout, long nowMillis, long alteredMillis, Map<UUID, Duration> news, Set<UUID> stopped) {}

    /** When the last repairs began that have covered a range in all tables: the last full one, and the last one of any kind. */
    record Repaired(long fullMillis, long anyMillis) {
        public static final Repaired NEVER = new Repaired(0, 0);
    }
}
