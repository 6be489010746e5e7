package dev.parvi.runtime.cluster;

import dev.parvi.core.membership.FailureDetector;
import dev.parvi.protobuf.DelayProbe;
import dev.parvi.protobuf.DelayReport;
import dev.parvi.protobuf.Eviction;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.pekko.actor.AbstractActorWithTimers;
import org.apache.pekko.actor.ActorIdentity;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.Identify;
import org.apache.pekko.actor.Props;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.ClusterEvent.CurrentClusterState;
import org.apache.pekko.cluster.ClusterEvent.MemberExited;
import org.apache.pekko.cluster.ClusterEvent.MemberRemoved;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.MemberStatus;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Exchanges the probes and reports of the {@link FailureDetector}. A probe travels in an {@link Identify}, which each actor of each release answers. */
final class DelayProbes extends AbstractActorWithTimers {
    private static final Logger LOG = LoggerFactory.getLogger(FailureDetector.class);
    private static final String NAME = "parvi-delay-detector";

    private final ActorSystem system = getContext().getSystem();
    private final Cluster cluster = Cluster.get(system);
    private final Departures departures = new Departures(system);
    private final FailureDetector detector;
    private final NodeMembership inStore;
    private Set<Long> stuck = Set.of();

    enum Signal {
        ROUND,
        /** The others should not wait for the next round to learn what a port has shown. */
        REPORT
    }

    private record StillExiting(Member member) {}

    private DelayProbes(FailureDetector detector, NodeMembership inStore) {
        this.detector = detector;
        this.inStore = inStore;
    }

    /** Starts the actor on the resolver's dispatcher, where requests cannot delay it. It stops with the actor system. */
    static ActorRef start(ActorSystem system, FailureDetector detector, NodeMembership inStore) {
        var props = Props.create(DelayProbes.class, () -> new DelayProbes(detector, inStore));
        return system.actorOf(
                props.withDispatcher(Cluster.get(system).settings().UseDispatcher()), NAME);
    }

    @Override
    public void preStart() {
        cluster.subscribe(getSelf(), MemberExited.class, MemberRemoved.class);
        getTimers()
                .startTimerWithFixedDelay(Signal.ROUND, Signal.ROUND, Duration.ofMillis(FailureDetector.ROUND_MILLIS));
    }

    @Override
    public Receive createReceive() {
        return receiveBuilder()
                .matchEquals(Signal.ROUND, round -> advance())
                .matchEquals(Signal.REPORT, due -> inform(detector.peers()))
                .match(ActorIdentity.class, answer -> onAnswer(DelayProbe.parseFrom((byte[]) answer.correlationId())))
                .match(byte[].class, report -> detector.onReport(DelayReport.parseFrom(report), FailureWatch.now()))
                .match(MemberExited.class, event -> onExiting(event.member()))
                .match(StillExiting.class, due -> departures.removeIfUnreachable(due.member))
                .match(MemberRemoved.class, this::onRemoved)
                .match(CurrentClusterState.class, initial -> {})
                .build();
    }

    private void advance() {
        var now = FailureWatch.now();
        var work = inStore.work().advance(detector.comparison(now));
        var probes = detector.advance(departures.view(), inStore.membership().storeSilence(), work, now);
        logStuck(detector.stuckPeers(now));
        PekkoShortcuts.letResolverDecide(system, detector.letsResolverDecide(now));
        for (var member : departures.members(probes.receivers())) {
            var probe = DelayProbe.newBuilder()
                    .setNode(Departures.numberOf(member))
                    .setSent(probes.sent())
                    .build();
            send(member, PekkoShortcuts.REPLICATOR, new Identify(probe.toByteArray()));
        }
        inform(probes.receivers());
    }

    /** The line also shows whether the log of this node is blocked too. */
    private void logStuck(Map<Long, Eviction.Cause> obstacles) {
        if (obstacles.keySet().equals(stuck)) return;
        for (var member : departures.members(obstacles.keySet()))
            if (!stuck.contains(Departures.numberOf(member)))
                LOG.info(
                        "Node {} reports that its work does not complete: {}",
                        member.address(),
                        obstacles.get(Departures.numberOf(member)));
        stuck = obstacles.keySet();
    }

    private void onExiting(Member member) {
        var tolerance = Duration.ofMillis(
                FailureSettings.from(system.settings().config()).tolerance());
        getTimers().startTimerWithFixedDelay(member.uniqueAddress(), new StillExiting(member), tolerance);
    }

    private void inform(List<Long> nodes) {
        if (nodes.isEmpty()) return;
        var report = detector.report(FailureWatch.now()).toByteArray();
        for (var member : departures.members(nodes)) send(member, "/user/" + NAME, report);
    }

    private void send(Member to, String path, Object message) {
        getContext().actorSelection(to.address() + path).tell(message, getSelf());
    }

    private void onAnswer(DelayProbe probe) {
        detector.onAnswer(probe.getNode(), probe.getSent(), FailureWatch.now());
    }

    private void onRemoved(MemberRemoved event) {
        getTimers().cancel(event.member().uniqueAddress());
        detector.onRemoved(Departures.numberOf(event.member()));
        if (!event.previousStatus().equals(MemberStatus.exiting())) PekkoShortcuts.endWaitsOfCoordinators(system);
    }
}
