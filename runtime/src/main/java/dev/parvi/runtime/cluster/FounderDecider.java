package dev.parvi.runtime.cluster;

import dev.parvi.runtime.config.NodeSetup;
import dev.parvi.runtime.config.Ports;
import java.time.LocalDateTime;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.management.cluster.bootstrap.JoinDecider;
import org.apache.pekko.management.cluster.bootstrap.JoinDecision;
import org.apache.pekko.management.cluster.bootstrap.JoinSelf$;
import org.apache.pekko.management.cluster.bootstrap.KeepProbing$;
import org.apache.pekko.management.cluster.bootstrap.SeedNodesInformation;
import org.apache.pekko.management.cluster.bootstrap.SeedNodesObservation;
import scala.concurrent.Future;
import scala.concurrent.Future$;

/**
 * Decides which node founds the cluster of a data folder, so that there is never a second one.
 *
 * <p>A node founds a cluster only while it holds the founder's lock, which it keeps until it ends. In addition, every node that was running
 * when the lock was taken must have reported since then that it is in no cluster. No other node can found a cluster in the meantime. A
 * cluster that already exists has a running member, which was listed before it joined and reports the cluster. {@link RosterDecider} leaves
 * out such reports, so no cluster is founded beside that of another store either.
 *
 * <p>"Since then" is determined by counting responses, not by clocks: of two new responses from one node, the second was requested after
 * the lock was taken.
 */
final class FounderDecider implements JoinDecider {
    private static final int ANSWERS = 2;

    private final ActorSystem system;
    private final MemberDirectory directory;
    private final String self;
    private boolean mayFound;
    private Set<String> awaited = Set.of();
    private final Map<String, LocalDateTime> lastAnswer = new HashMap<>();
    private final Map<String, Integer> answers = new HashMap<>();

    FounderDecider(ActorSystem system) {
        this.system = system;
        this.directory = MemberDirectory.in(NodeSetup.settingsOf(system).data());
        this.self = Cluster.get(system).selfMember().address().toString();
    }

    @Override
    public Future<JoinDecision> decide(SeedNodesInformation info) {
        return Future$.MODULE$.successful(decision(info));
    }

    private JoinDecision decision(SeedNodesInformation info) {
        countAnswers(info);
        if (!mayFound) {
            var lock = directory.tryFound();
            if (lock.isEmpty()) return KeepProbing$.MODULE$;
            system.registerOnTermination(lock.get()::close);
            mayFound = true;
            startCounting();
        }
        if (awaited.stream().allMatch(other -> answers.getOrDefault(other, 0) >= ANSWERS)) return JoinSelf$.MODULE$;
        if (!others().containsAll(awaited)) startCounting();
        return KeepProbing$.MODULE$;
    }

    private void startCounting() {
        answers.clear();
        awaited = others();
    }

    private void countAnswers(SeedNodesInformation info) {
        for (var observation : info.getSeedNodesObservations()) {
            var other = contactPoint(observation);
            if (!observation.observedAt().equals(lastAnswer.put(other, observation.observedAt()))) {
                answers.merge(other, 1, Integer::sum);
            }
        }
    }

    private Set<String> others() {
        return directory.live().stream()
                .filter(member -> !member.address().equals(self))
                .map(MemberDirectory.Member::contactPoint)
                .collect(Collectors.toSet());
    }

    private static String contactPoint(SeedNodesObservation observation) {
        var target = observation.contactPoint();
        return Ports.hostAndPort(target.host(), (int) target.getPort().orElse(0));
    }
}
