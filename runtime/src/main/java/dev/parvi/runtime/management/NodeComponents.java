package dev.parvi.runtime.management;

import dev.parvi.core.limits.Limits;
import dev.parvi.entity.text.Passwords;
import dev.parvi.metrics.MetricsPage;
import dev.parvi.persistence.EventStore;
import dev.parvi.persistence.pekko.EventStoreExtension;
import dev.parvi.runtime.backup.NodeBackup;
import dev.parvi.runtime.cluster.NodeMembership;
import dev.parvi.runtime.config.Hosting;
import dev.parvi.runtime.config.NodeSettings;
import dev.parvi.runtime.config.Ports;
import dev.parvi.runtime.consumers.RecentFailures;
import dev.parvi.runtime.restore.RestoreWatch;
import dev.parvi.sharding.ShardedEntities;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.jspecify.annotations.Nullable;

/**
 * The running components of a node, and their addresses.
 *
 * @param backup null if none is set
 * @param shownTypes the entity types that clients can use, in alphabetical order
 * @param unservedTypes the entity types that were in the store at the start but are not served, each with the most similar name of one that
 *     is
 */
public record NodeComponents(
        NodeSettings settings,
        Hosting hosting,
        ActorSystem system,
        ManagementServer management,
        MetricsPage metrics,
        EventStore store,
        NodeMembership inStore,
        ShardedEntities entities,
        RestoreWatch restores,
        Limits limits,
        ClientAccess clients,
        @Nullable NodeBackup backup,
        RecentFailures failures,
        List<String> shownTypes,
        Map<String, String> unservedTypes) {
    /** Starts the coordinated shutdown. Repeated calls have no effect. */
    public void drain() {
        CoordinatedShutdown.get(system).run(CoordinatedShutdown.jvmExitReason());
    }

    /** Returns why the shutdown has begun, if it has. */
    public Optional<CoordinatedShutdown.Reason> shutdownReason() {
        return CoordinatedShutdown.get(system).getShutdownReason();
    }

    /** Returns the URL of the store without a user, a password or parameters. */
    String storeUrl() {
        return Passwords.location(EventStoreExtension.of(system).settings().store());
    }

    /** Returns the management address that other nodes find in settings, a folder or DNS. */
    public String contactPoint() {
        var address = management.address();
        var isEverywhere = address.getAddress().isAnyLocalAddress();
        return Ports.hostAndPort(isEverywhere ? settings.host() : settings.managementHost(), address.getPort());
    }

    /** Returns the management URL for other nodes and for the operators of the cluster. */
    public String managementUrlForNodes() {
        return Ports.url(settings.managementTls().scheme(), management.address(), settings.host());
    }

    public String managementUrl() {
        return Ports.url(settings.managementTls().scheme(), management.address());
    }

    /** Returns an empty string if the client port is not open. */
    public String clientUrl() {
        return clients.httpServer()
                .map(server -> Ports.url(server.tls().scheme(), server.address()))
                .orElse("");
    }
}
