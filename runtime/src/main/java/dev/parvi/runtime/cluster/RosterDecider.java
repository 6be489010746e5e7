package dev.parvi.runtime.cluster;

import dev.parvi.core.ownership.Roster;
import dev.parvi.protobuf.StoreMember;
import dev.parvi.runtime.config.NodeSetup;
import java.util.stream.Collectors;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.AddressFromURIString;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.management.cluster.bootstrap.ClusterBootstrapSettings;
import org.apache.pekko.management.cluster.bootstrap.JoinDecider;
import org.apache.pekko.management.cluster.bootstrap.JoinDecision;
import org.apache.pekko.management.cluster.bootstrap.JoinOtherSeedNodes;
import org.apache.pekko.management.cluster.bootstrap.JoinSelf$;
import org.apache.pekko.management.cluster.bootstrap.KeepProbing$;
import org.apache.pekko.management.cluster.bootstrap.LowestAddressJoinDecider;
import org.apache.pekko.management.cluster.bootstrap.SeedNodesInformation;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import scala.concurrent.Future;
import scala.concurrent.Future$;
import scala.jdk.javaapi.FutureConverters;

/**
 * Lets a node found a cluster only if the store has no living one. Contact points that do not answer prove nothing about that, so they only select
 * the node that tries.
 */
public final class RosterDecider implements JoinDecider {
    private static final Logger LOG = LoggerFactory.getLogger(RosterDecider.class);

    private final ActorSystem system;
    private final JoinDecider candidates;
    private final NodeSetup.Founder founder;

    /** Called by Pekko, by the name in the configuration. */
    RosterDecider(ActorSystem system, ClusterBootstrapSettings settings) {
        this.system = system;
        this.candidates = NodeSetup.settingsOf(system).formation().isLocal()
                ? new FounderDecider(system)
                : new LowestAddressJoinDecider(system, settings);
        this.founder = NodeSetup.of(system).founder();
    }

    @Override
    public Future<JoinDecision> decide(SeedNodesInformation info) {
        return candidates
                .decide(info)
                .flatMap(
                        decision -> decision.equals(JoinSelf$.MODULE$)
                                ? FutureConverters.asScala(founder.membership().found())
                                        .map(this::after, system.dispatcher())
                                : Future$.MODULE$.successful(decision),
                        system.dispatcher());
    }

    private JoinDecision after(Roster roster) {
        var self = Cluster.get(system).selfUniqueAddress().longUid();
        if (roster.has(self)) return JoinSelf$.MODULE$;
        if (roster.hasRemoved(self)) return KeepProbing$.MODULE$;
        var name = roster.list().getCluster();
        if (!name.equals(founder.cluster()) || roster.ids().isEmpty()) {
            LOG.warn(
                    "This node waits, because {} uses the store",
                    name.isEmpty() ? "an import" : "the cluster \"" + name + '"');
            return KeepProbing$.MODULE$;
        }
        var living = roster.list().getMembersList().stream()
                .map(StoreMember::getAddress)
                .map(AddressFromURIString::parse)
                .collect(Collectors.toSet());
        LOG.info("The store has a living cluster, which this node joins: {}", living);
        return new JoinOtherSeedNodes(living);
    }
}
