package dev.parvi.persistence.cassandra.simulation;

import com.datastax.oss.driver.api.core.metadata.Node;
import dev.parvi.core.ownership.MembershipHost.View;
import dev.parvi.persistence.cassandra.ring.RingSource;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/** The system tables as one process reads them. All servers learn of a change at the same moment. */
record SimulatedSource(RingServers servers, RingSession session) implements RingSource {
    @Override
    public CompletableFuture<List<Identity>> identities(Predicate<UUID> isAsked) {
        return session.ask(() -> servers.identities().stream()
                        .filter(server -> isAsked.test(server.hostId()))
                        .toList())
                .exceptionally(lost -> List.of());
    }

    @Override
    public CompletableFuture<View> view(Node server) {
        return session.ask(servers::view);
    }

    @Override
    public CompletableFuture<String> replication(Node server) {
        return view(server).thenApply(view -> view.topology().replication());
    }

    @Override
    public CompletableFuture<Boolean> hasBootstrapped(Node server) {
        return session.ask(servers::hasBootstrapped);
    }

    @Override
    public CompletableFuture<Boolean> isRepairedSince(long millis) {
        return session.ask(() -> servers.isRepairedSince(millis));
    }
}
