package dev.parvi.runtime.watch;

import dev.parvi.protobuf.DelayProbe;
import dev.parvi.protobuf.DelayReport;
import dev.parvi.sharding.ListedMembers;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.pekko.actor.AbstractActorWithTimers;
import org.apache.pekko.actor.ActorIdentity;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.Identify;
import org.apache.pekko.actor.Props;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.ClusterEvent.CurrentClusterState;
import org.apache.pekko.cluster.ClusterEvent.MemberRemoved;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.MemberStatus;

/** Exchanges the probes and reports of the {@link FailureDetector}. A probe travels in an {@link Identify}, which each actor of each release answers. */
final class DelayProbes extends AbstractActorWithTimers {
    private static final String NAME = "parvi-delay-detector";

    private final ActorSystem system = getContext().getSystem();
    private final Cluster cluster = Cluster.get(system);
    private final Departures departures = new Departures(system);
    private final FailureDetector<Long> detector;

    private enum Signal {
        UP,
        ROUND
    }

    private DelayProbes(FailureDetector<Long> detector) {
        this.detector = detector;
    }

    /** Starts the actor on the resolver's dispatcher, where requests cannot delay it. It stops with the actor system. */
    static void start(ActorSystem system, FailureDetector<Long> detector) {
        var cluster = Cluster.get(system);
        var props = Props.create(DelayProbes.class, () -> new DelayProbes(detector));
        system.actorOf(props.withDispatcher(cluster.settings().UseDispatcher()), NAME);
    }

    @Override
    public void preStart() {
        var self = getSelf();
        cluster.subscribe(self, MemberRemoved.class);
        cluster.registerOnMemberUp(() -> self.tell(Signal.UP, self));
    }

    @Override
    public Receive createReceive() {
        return receiveBuilder()
                .matchEquals(
                        Signal.UP,
                        up -> getTimers().startTimerWithFixedDelay(Signal.ROUND, Signal.ROUND, DelayEvidence.ROUND))
                .matchEquals(Signal.ROUND, round -> advance())
                .match(ActorIdentity.class, answer -> onAnswer(DelayProbe.parseFrom((byte[]) answer.correlationId())))
                .match(byte[].class, report -> onReport(DelayReport.parseFrom(report)))
                .match(String.class, report -> onReport(fromEarlierRelease(report)))
                .match(MemberRemoved.class, this::onRemoved)
                .match(CurrentClusterState.class, initial -> {})
                .build();
    }

    private void advance() {
        var now = System.nanoTime();
        var round = detector.advance(departures.peers(), now);
        if (round.delaysResolver()) PekkoShortcuts.delayResolver(system);
        detector.takeLost().forEach(departures::declare);
        for (var node : round.probed()) {
            var probe = DelayProbe.newBuilder().setNode(node).setSentNanos(now).build();
            departures
                    .member(node)
                    .ifPresent(member -> send(member, PekkoShortcuts.REPLICATOR, new Identify(probe.toByteArray())));
        }
        var report = DelayReport.newBuilder()
                .setObserver(cluster.selfUniqueAddress().longUid())
                .addAllLate(round.late())
                .build();
        for (var node : round.informed()) departures.member(node).ifPresent(member -> inform(member, report));
    }

    private void inform(Member member, DelayReport report) {
        send(
                member,
                "/user/" + NAME,
                member.hasRole(ListedMembers.RELEASE_ROLE) ? report.toByteArray() : forEarlierRelease(report));
    }

    private void send(Member to, String path, Object message) {
        getContext().actorSelection(to.address() + path).tell(message, getSelf());
    }

    private void onAnswer(DelayProbe probe) {
        detector.onAnswer(probe.getNode(), probe.getSentNanos(), System.nanoTime());
    }

    private void onReport(DelayReport report) {
        detector.onReport(report.getObserver(), Set.copyOf(report.getLateList()), System.nanoTime());
    }

    private void onRemoved(MemberRemoved event) {
        if (!event.previousStatus().equals(MemberStatus.exiting())) PekkoShortcuts.endWaitsOfCoordinators(system);
    }

    private static String forEarlierRelease(DelayReport report) {
        return report.getObserver()
                + report.getLateList().stream().map(node -> " " + node).collect(Collectors.joining());
    }

    private static DelayReport fromEarlierRelease(String text) {
        var nodes = Stream.of(text.split(" ", -1)).map(Long::valueOf).toList();
        return DelayReport.newBuilder()
                .setObserver(nodes.get(0))
                .addAllLate(nodes.subList(1, nodes.size()))
                .build();
    }
}
