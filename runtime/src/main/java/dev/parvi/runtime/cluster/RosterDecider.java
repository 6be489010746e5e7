package dev.parvi.runtime.cluster;

import dev.parvi.core.membership.Roster;
import dev.parvi.runtime.config.NodeSetup;
import java.util.Collections;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.management.cluster.bootstrap.ClusterBootstrapSettings;
import org.apache.pekko.management.cluster.bootstrap.JoinDecider;
import org.apache.pekko.management.cluster.bootstrap.JoinDecision;
import org.apache.pekko.management.cluster.bootstrap.JoinOtherSeedNodes;
import org.apache.pekko.management.cluster.bootstrap.JoinSelf$;
import org.apache.pekko.management.cluster.bootstrap.KeepProbing$;
import org.apache.pekko.management.cluster.bootstrap.SeedNodesInformation;
import org.apache.pekko.management.cluster.bootstrap.SeedNodesObservation;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import scala.concurrent.Future;
import scala.jdk.javaapi.CollectionConverters;
import scala.jdk.javaapi.FutureConverters;

/**
 * Lets a node join only the living cluster of its store, and found one only if the store has none. Contact points prove nothing about either, so they
 * only say when to ask the store, and select the node that tries to found.
 */
public final class RosterDecider implements JoinDecider {
    static final String REMEDY = "Compare parvi.persistence and parvi.node.formation on both sides";

    private static final Logger LOG = LoggerFactory.getLogger(RosterDecider.class);

    private final ActorSystem system;
    private final JoinDecider candidates;
    private final int required;
    private final NodeSetup.Founder founder;
    private final Set<Address> reported = ConcurrentHashMap.newKeySet();

    /** Called by Pekko, by the name in the configuration. */
    RosterDecider(ActorSystem system, ClusterBootstrapSettings settings) {
        this(
                system,
                NodeSetup.settingsOf(system).formation().isLocal()
                        ? new FounderDecider(system)
                        : new ContactPointDecider(system, settings),
                NodeSetup.settingsOf(system).formation().required());
    }

    /**
     * @param candidates decides whether this node tries to found. It gets only the answers of nodes that are in no cluster
     * @param required the number of such nodes that a new cluster needs
     */
    RosterDecider(ActorSystem system, JoinDecider candidates, int required) {
        this.system = system;
        this.candidates = candidates;
        this.required = required;
        this.founder = NodeSetup.of(system).founder();
    }

    @Override
    public Future<JoinDecision> decide(SeedNodesInformation info) {
        if (!info.hasSeedNodes()) return tryToFound(info);
        founder.progress().onContact();
        return FutureConverters.asScala(founder.membership().findLiving())
                .flatMap(living -> afterSearch(info, living), system.dispatcher());
    }

    private Future<JoinDecision> afterSearch(SeedNodesInformation info, Roster living) {
        if (isStopping()) return KeepProbing$.MODULE$.asCompletedFuture();
        var own = addressesIn(living);
        var foreign = info.getSeedNodesObservations().stream()
                .map(SeedNodesObservation::getSeedNodes)
                .filter(members -> Collections.disjoint(members, own))
                .flatMap(Set::stream)
                .collect(Collectors.toSet());
        if (!foreign.isEmpty()) refuse(foreign);
        return living.ids().isEmpty() ? tryToFound(withoutMembers(info)) : after(living);
    }

    private void refuse(Set<Address> foreign) {
        var reason = founder.description() + " does not join the cluster of " + names(foreign)
                + ", which does not answer through this store. That cluster uses another store or a copy, cannot reach its store,"
                + " or is older than release " + OldReleases.OLDEST_ACCEPTED + ". " + REMEDY;
        founder.progress().onObstacle(reason);
        if (reported.addAll(foreign)) LOG.warn("Another cluster was found: {}", reason);
    }

    private static SeedNodesInformation withoutMembers(SeedNodesInformation info) {
        var outside = info.getSeedNodesObservations().stream()
                .filter(answer -> answer.getSeedNodes().isEmpty())
                .toList();
        return new SeedNodesInformation(
                info.currentTime(),
                info.contactPointsChangedAt(),
                info.contactPoints(),
                CollectionConverters.asScala(outside).toSet());
    }

    private Future<JoinDecision> tryToFound(SeedNodesInformation info) {
        return candidates
                .decide(info)
                .flatMap(
                        decision -> decision.equals(JoinSelf$.MODULE$)
                                ? found(info)
                                : KeepProbing$.MODULE$.asCompletedFuture(),
                        system.dispatcher());
    }

    /** The nodes that have answered may use other stores, so they count only when they have joined. */
    private Future<JoinDecision> found(SeedNodesInformation info) {
        var answered = info.getSeedNodesObservations().stream()
                .map(SeedNodesObservation::sourceAddress)
                .collect(Collectors.toSet());
        var needed = Math.min(required, answered.size());
        founder.progress().needMembers(needed);
        if (needed > 1)
            founder.progress()
                    .onObstacle(founder.description() + " needs " + needed + " of the nodes " + names(answered)
                            + " for a new cluster, but its store lists fewer. " + REMEDY);
        return FutureConverters.asScala(founder.membership().found()).flatMap(this::after, system.dispatcher());
    }

    private Future<JoinDecision> after(Roster roster) {
        if (isStopping()) return KeepProbing$.MODULE$.asCompletedFuture();
        var self = Cluster.get(system).selfUniqueAddress().longUid();
        if (roster.has(self)) return JoinSelf$.MODULE$.asCompletedFuture();
        founder.progress().needMembers(0);
        founder.progress().clearObstacle();
        if (roster.hasRemoved(self)) return KeepProbing$.MODULE$.asCompletedFuture();
        var name = roster.list().getCluster();
        if (!name.equals(founder.cluster()) || roster.ids().isEmpty()) {
            LOG.warn(
                    "This node waits, because {} uses the store",
                    name.isEmpty() ? "an import" : "the cluster \"" + name + '"');
            return KeepProbing$.MODULE$.asCompletedFuture();
        }
        return FutureConverters.asScala(founder.joinCheck().apply(roster))
                .map(reached -> reached.map(this::join).orElse(KeepProbing$.MODULE$), system.dispatcher());
    }

    private JoinDecision join(Roster roster) {
        var living = addressesIn(roster);
        LOG.info("The store has a living cluster, which this node joins: {}", living);
        founder.progress().onSearch("it has asked " + names(living) + " to let it join");
        return new JoinOtherSeedNodes(living);
    }

    /** A stop ends the challenge without an answer, so its result proves nothing. */
    private boolean isStopping() {
        return CoordinatedShutdown.get(system).getShutdownReason().isPresent();
    }

    private static Set<Address> addressesIn(Roster roster) {
        return Set.copyOf(JoinCheck.addressesIn(roster));
    }

    private static String names(Set<Address> nodes) {
        return nodes.stream().map(Address::toString).sorted().collect(Collectors.joining(", "));
    }
}
