package dev.parvi.runtime.cluster;

import java.time.Duration;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.Address;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.discovery.ServiceDiscovery.ResolvedTarget;
import org.apache.pekko.management.cluster.bootstrap.JoinDecision;
import org.apache.pekko.management.cluster.bootstrap.JoinOtherSeedNodes;
import org.apache.pekko.management.cluster.bootstrap.JoinSelf$;
import org.apache.pekko.management.cluster.bootstrap.KeepProbing$;
import org.apache.pekko.management.cluster.bootstrap.SeedNodesInformation;
import org.apache.pekko.management.cluster.bootstrap.SeedNodesObservation;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import scala.Option;
import scala.collection.immutable.Set;
import scala.concurrent.Future;
import scala.jdk.javaapi.CollectionConverters;
import scala.jdk.javaapi.DurationConverters;
import scala.jdk.javaapi.FutureConverters;

/** Treats {@code pekko.cluster.seed-nodes} as contact points, so that {@link RosterDecider} decides for them too. */
final class SeedNodes {
    private static final Logger LOG = LoggerFactory.getLogger(SeedNodes.class);
    private static final Duration PAUSE = Duration.ofMillis(500);

    private final ActorSystem system;
    private final Cluster cluster;
    private final List<Address> seeds;
    private final RosterDecider decider;

    SeedNodes(ActorSystem system, List<Address> seeds) {
        this.system = system;
        this.cluster = Cluster.get(system);
        this.seeds = seeds;
        this.decider = new RosterDecider(system, this::selectFounder, 1);
    }

    /** Asks the seed nodes until this node joins or founds a cluster. */
    void search() {
        var answers = seeds.stream().map(this::ask).toList();
        var unused = CompletableFuture.allOf(answers.toArray(CompletableFuture<?>[]::new))
                .thenComposeAsync(
                        all -> FutureConverters.asJava(decide(
                                answers.stream().map(CompletableFuture::join).toList())),
                        system.dispatcher())
                .whenCompleteAsync(
                        (decision, failure) -> {
                            if (failure != null)
                                LOG.warn("The search for the cluster has failed, and is repeated", failure);
                            follow(failure == null ? decision : KeepProbing$.MODULE$);
                        },
                        system.dispatcher());
    }

    /** A seed node that does not answer counts as being in no cluster, as in Pekko. */
    private CompletableFuture<SeedNodesObservation> ask(Address seed) {
        var target = new ResolvedTarget(seed.getHost().orElse(""), seed.port(), Option.empty());
        return system.actorSelection(seed + "/user/" + MemberLog.NAME)
                .resolveOne(DurationConverters.toJava(cluster.settings().SeedNodeTimeout()))
                .handleAsync(
                        (actor, failure) -> new SeedNodesObservation(
                                now(), target, seed, setOf(failure == null ? List.of(seed) : List.of())),
                        system.dispatcher())
                .toCompletableFuture();
    }

    private Future<JoinDecision> decide(List<SeedNodesObservation> answers) {
        var targets = answers.stream().map(SeedNodesObservation::contactPoint).toList();
        return decider.decide(new SeedNodesInformation(now(), now(), setOf(targets), setOf(answers)));
    }

    /** The first seed node founds the cluster, unless half of them belong to the cluster of another store. */
    private Future<JoinDecision> selectFounder(SeedNodesInformation outside) {
        var mayFound = seeds.get(0).equals(cluster.selfAddress())
                && 2 * outside.getSeedNodesObservations().size() > seeds.size();
        return mayFound ? JoinSelf$.MODULE$.asCompletedFuture() : KeepProbing$.MODULE$.asCompletedFuture();
    }

    private void follow(JoinDecision decision) {
        if (decision instanceof JoinOtherSeedNodes living)
            cluster.joinSeedNodes(CollectionConverters.asJava(living.seedNodes()).stream()
                    .filter(node -> !node.equals(cluster.selfAddress()))
                    .toList());
        else if (decision.equals(JoinSelf$.MODULE$)) cluster.join(cluster.selfAddress());
        else system.scheduler().scheduleOnce(PAUSE, this::search, system.dispatcher());
    }

    private static LocalDateTime now() {
        return LocalDateTime.now(ZoneOffset.UTC);
    }

    private static <T> Set<T> setOf(List<T> elements) {
        return CollectionConverters.asScala(elements).toSet();
    }
}
