package dev.parvi.runtime.cluster;

import dev.parvi.runtime.config.JoinProgress;
import dev.parvi.runtime.config.NodeSetup;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.Address;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.discovery.ServiceDiscovery.ResolvedTarget;
import org.apache.pekko.management.cluster.bootstrap.ClusterBootstrapSettings;
import org.apache.pekko.management.cluster.bootstrap.JoinDecider;
import org.apache.pekko.management.cluster.bootstrap.JoinDecision;
import org.apache.pekko.management.cluster.bootstrap.JoinSelf$;
import org.apache.pekko.management.cluster.bootstrap.LowestAddressJoinDecider;
import org.apache.pekko.management.cluster.bootstrap.SeedNodesInformation;
import org.apache.pekko.management.cluster.bootstrap.SeedNodesObservation;
import scala.concurrent.Future;

/**
 * Selects the node at the lowest contact point to found a cluster, and says why none is founded. Pekko compares that contact point with the node's
 * own as text. The node's answer there also identifies it behind a name or a forwarded port.
 */
final class ContactPointDecider implements JoinDecider {
    private final ActorSystem system;
    private final LowestAddressJoinDecider byText;
    private final int required;
    private final ClusterBootstrapSettings settings;
    private final JoinProgress progress;

    ContactPointDecider(ActorSystem system, ClusterBootstrapSettings settings) {
        this.system = system;
        this.settings = settings;
        this.byText = new LowestAddressJoinDecider(system, settings);
        this.required = NodeSetup.settingsOf(system).formation().required();
        this.progress = NodeSetup.of(system).founder().progress();
    }

    @Override
    public Future<JoinDecision> decide(SeedNodesInformation info) {
        var answers = info.getSeedNodesObservations();
        var nodes = answers.stream().map(SeedNodesObservation::sourceAddress).collect(Collectors.toSet());
        var self = Cluster.get(system).selfAddress();
        if (nodes.size() < required) progress.onSearch(tooFew(info, nodes));
        else {
            var lowest = byText.lowestAddressContactPoint(info).get();
            progress.onSearch("the node at " + text(lowest) + " should found it");
            if (mayFound(info)
                    && answers.stream()
                            .anyMatch(each -> each.contactPoint().equals(lowest)
                                    && each.sourceAddress().equals(self))) return JoinSelf$.MODULE$.asCompletedFuture();
        }
        return byText.decide(info);
    }

    private boolean mayFound(SeedNodesInformation info) {
        var hasAll = info.seedNodesObservations().size() >= info.contactPoints().size();
        return settings.newClusterEnabled()
                && byText.isPastStableMargin(info)
                && (hasAll || !byText.isConfirmedCommunicationWithAllContactPointsRequired(info));
    }

    private String tooFew(SeedNodesInformation info, Set<Address> nodes) {
        var answered = info.getSeedNodesObservations().stream()
                .map(SeedNodesObservation::contactPoint)
                .toList();
        var silent = info.getContactPoints().stream()
                .filter(each -> !answered.contains(each))
                .map(ContactPointDecider::text)
                .sorted()
                .toList();
        var count = "a new one needs " + required + " nodes, and " + nodes.size() + " answered. ";
        if (answered.size() > nodes.size())
            return count + "Several contact points have the same parvi.node.host and parvi.node.port: " + nodes;
        return count
                + (silent.isEmpty()
                        ? "parvi.node.formation lists no others"
                        : "There is no answer from " + silent
                                + ": check that they run, their parvi.node.management.host and port, and TLS");
    }

    private static String text(ResolvedTarget target) {
        return target.host() + target.getPort().map(port -> ":" + port).orElse("");
    }
}
