package dev.parvi.runtime.cluster;

import org.apache.pekko.actor.AbstractActor;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.Props;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.ClusterEvent.CurrentClusterState;
import org.apache.pekko.cluster.ClusterEvent.MemberRemoved;
import org.apache.pekko.cluster.ClusterEvent.MemberUp;
import org.apache.pekko.cluster.ClusterEvent.ReachableMember;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.MemberStatus;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs each change of the other members in one line. */
public final class MemberLog extends AbstractActor {
    /** The actor exists only on members, which {@link SeedNodes} relies on. */
    static final String NAME = "parvi-member-log";

    private static final Logger LOG = LoggerFactory.getLogger(MemberLog.class);

    private final Cluster cluster = Cluster.get(getContext().getSystem());

    private MemberLog() {}

    /** Call it when the node is a member. */
    public static void start(ActorSystem system) {
        system.actorOf(Props.create(MemberLog.class, MemberLog::new), NAME);
    }

    @Override
    public void preStart() {
        cluster.subscribe(getSelf(), MemberUp.class, MemberRemoved.class, ReachableMember.class);
    }

    @Override
    public Receive createReceive() {
        return receiveBuilder()
                .match(MemberUp.class, event -> log(event.member(), "has joined"))
                .match(ReachableMember.class, event -> log(event.member(), "answers again"))
                .match(
                        MemberRemoved.class,
                        event -> log(
                                event.member(),
                                event.previousStatus().equals(MemberStatus.down()) ? "was removed" : "has left"))
                .match(CurrentClusterState.class, initial -> {})
                .build();
    }

    /** A node that ends sees all others as removed. */
    private void log(Member member, String change) {
        if (cluster.selfMember().status().equals(MemberStatus.up())
                && !member.uniqueAddress().equals(cluster.selfUniqueAddress()))
            LOG.info("Node {} {}", member.address(), change);
    }
}
