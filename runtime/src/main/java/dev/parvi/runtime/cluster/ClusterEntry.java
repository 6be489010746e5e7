package dev.parvi.runtime.cluster;

import dev.parvi.core.membership.Quorums;
import dev.parvi.core.membership.StoreMembership;
import dev.parvi.entity.text.Passwords;
import dev.parvi.http.tls.TlsFolder;
import dev.parvi.persistence.EventStore;
import dev.parvi.persistence.pekko.EventStoreExtension;
import dev.parvi.runtime.config.ClusterSizeSettings;
import dev.parvi.runtime.config.JoinProgress;
import dev.parvi.runtime.config.NodeSettings;
import dev.parvi.runtime.config.NodeSetup;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.Address;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.http.javadsl.ConnectionContext;
import org.apache.pekko.http.javadsl.Http;
import org.apache.pekko.http.scaladsl.model.Uri;
import org.apache.pekko.management.cluster.bootstrap.ClusterBootstrap;

/** The steps by which a node enters its cluster, in the order of these methods. */
public final class ClusterEntry {
    private static final Duration TICK = Duration.ofMillis(StoreMembership.TICK_MILLIS);

    private final JoinProgress progress = new JoinProgress();
    private final ActorSystem system;
    private final NodeSettings settings;
    private final MemberDirectory directory;

    public ClusterEntry(ActorSystem system, NodeSettings settings, MemberDirectory directory) {
        this.system = system;
        this.settings = settings;
        this.directory = directory;
    }

    /** Starts the thread that maintains this node's place on the roster. It ends with the actor system. */
    public NodeMembership startMembership(EventStore store) {
        var name = StoreOwnership.name(settings, directory);
        var formation = settings.formation();
        var quorums = formation.isLocal()
                ? Quorums.ONE
                : Quorums.of(
                        formation.required(),
                        ClusterSizeSettings.from(system.settings().config()).nodes());
        var started = NodeMembership.start(system, store, name, quorums, directory.describe(settings.host()));
        system.registerOnTermination(started::close);
        var url = Passwords.location(EventStoreExtension.of(system).settings().store());
        var self = Cluster.get(system).selfAddress();
        var description = "this node (" + self + ", cluster \"" + name + "\", store " + url + ")";
        var check = new JoinCheck(system, settings, started, progress);
        NodeSetup.of(system)
                .onStoreOpened(
                        new NodeSetup.Founder(name, description, started.membership(), progress, check::attempt));
        return started;
    }

    /** Adds this node to the data folder, where other nodes of the machine find it. */
    public MemberDirectory.Membership register(String contactPoint) {
        var self = Cluster.get(system).selfMember().uniqueAddress();
        return directory.join(
                MemberDirectory.Member.here(contactPoint, self.address().toString(), self.longUid()));
    }

    /** Completes when the roster lists this node and, if it has founded the cluster, enough other nodes. */
    public CompletableFuture<Void> admitted(NodeMembership inStore) {
        var result = new CompletableFuture<Void>();
        var unused = inStore.admitted().thenRun(() -> awaitMembers(inStore.membership(), result));
        return result;
    }

    private void awaitMembers(StoreMembership membership, CompletableFuture<Void> result) {
        if (membership.roster().ids().size() >= progress.membersNeeded()) {
            progress.clearObstacle();
            result.complete(null);
        } else system.scheduler().scheduleOnce(TICK, () -> awaitMembers(membership, result), system.dispatcher());
    }

    /** Begins to search for the cluster, which the node then joins or founds. */
    public void join(String contactPoint, List<Address> seedNodes) {
        if (seedNodes.isEmpty()) bootstrap(contactPoint);
        else new SeedNodes(system, seedNodes).search();
    }

    private void bootstrap(String contactPoint) {
        settings.managementTls().folder().ifPresent(this::probeWith);
        var bootstrap = ClusterBootstrap.get(system);
        bootstrap.setSelfContactPoint(Uri.apply(settings.managementTls().scheme() + "://" + contactPoint));
        bootstrap.start();
    }

    /** Nodes find each other through their management ports, at addresses that need not be in their certificates. */
    private void probeWith(TlsFolder folder) {
        Http.get(system).setDefaultClientHttpsContext(ConnectionContext.httpsClient(folder::peerEngine));
    }
}
