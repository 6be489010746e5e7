package dev.parvi.runtime.watch;

import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.MemberStatus;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Shows the members of the cluster to the {@link FailureDetector}, by their unique numbers, and removes the lost ones. */
final class Departures {
    private static final Collection<MemberStatus> LISTENING =
            List.of(MemberStatus.joining(), MemberStatus.weaklyUp(), MemberStatus.up(), MemberStatus.leaving());

    private static final Logger LOG = LoggerFactory.getLogger(FailureDetector.class);

    private final ActorSystem system;
    private final Cluster cluster;

    Departures(ActorSystem system) {
        this.system = system;
        this.cluster = Cluster.get(system);
    }

    boolean isSelfKnown() {
        return member(cluster.selfUniqueAddress().longUid()).isPresent();
    }

    Optional<Member> member(long node) {
        return members().filter(member -> numberOf(member) == node).findFirst();
    }

    FailureDetector.Peers<Long> peers() {
        var self = cluster.selfMember();
        var listening = members()
                .filter(member -> LISTENING.contains(member.status()))
                .sorted(Member.ordering())
                .toList();
        var behind = listening.stream().filter(other -> Member.ordering().compare(other, self) > 0);
        var before = listening.stream().filter(other -> Member.ordering().compare(other, self) < 0);
        return new FailureDetector.Peers<>(
                Stream.concat(behind, before).map(Departures::numberOf).toList(),
                cluster.state().getUnreachable().stream()
                        .map(Departures::numberOf)
                        .collect(Collectors.toSet()));
    }

    void declare(long node, FailureDetector.Loss loss) {
        member(node).ifPresent(member -> {
            LOG.warn("Node {} {}; its entities move", member.address(), describe(loss));
            cluster.down(member.address());
            PekkoShortcuts.markUnreachable(system, member);
        });
    }

    private static String describe(FailureDetector.Loss loss) {
        return switch (loss) {
            case UNLOCKED -> "is gone";
            case REFUSING -> "is gone: its port refuses connections";
            case SILENT -> "is gone: its machine does not respond";
            case LATE -> "is removed: it answers later than parvi.node.failure.acceptable-pause, or not at all";
        };
    }

    private Stream<Member> members() {
        return StreamSupport.stream(cluster.state().getMembers().spliterator(), false);
    }

    private static long numberOf(Member member) {
        return member.uniqueAddress().longUid();
    }
}
