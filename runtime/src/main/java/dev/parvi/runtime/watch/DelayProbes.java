package dev.parvi.runtime.watch;

import dev.parvi.protobuf.DelayProbe;
import dev.parvi.protobuf.DelayReport;
import dev.parvi.runtime.watch.DelayEvidence.Starting;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import org.apache.pekko.actor.AbstractActorWithTimers;
import org.apache.pekko.actor.ActorIdentity;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.Identify;
import org.apache.pekko.actor.Props;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.ClusterEvent.CurrentClusterState;
import org.apache.pekko.cluster.ClusterEvent.MemberRemoved;
import org.apache.pekko.cluster.ClusterEvent.MemberUp;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.MemberStatus;

/** Exchanges the probes and reports of the {@link FailureDetector}. A probe travels in an {@link Identify}, which each actor of each release answers. */
final class DelayProbes extends AbstractActorWithTimers {
    private static final String NAME = "parvi-delay-detector";

    private final ActorSystem system = getContext().getSystem();
    private final Cluster cluster = Cluster.get(system);
    private final Departures departures = new Departures(system);
    private final FailureDetector<Long> detector;
    private final Set<Long> startedNodes = new HashSet<>();
    private final DelayReport.Builder ownReport =
            DelayReport.newBuilder().setObserver(cluster.selfUniqueAddress().longUid());

    private enum Signal {
        UP,
        STARTED,
        ROUND
    }

    private DelayProbes(FailureDetector<Long> detector) {
        this.detector = detector;
    }

    /** Starts the actor on the resolver's dispatcher, where requests cannot delay it. It stops with the actor system. */
    static void start(ActorSystem system, FailureDetector<Long> detector, CompletionStage<Void> started) {
        var cluster = Cluster.get(system);
        var props = Props.create(DelayProbes.class, () -> new DelayProbes(detector));
        var actor = system.actorOf(props.withDispatcher(cluster.settings().UseDispatcher()), NAME);
        var unused = started.thenRunAsync(() -> actor.tell(Signal.STARTED, actor), Runnable::run);
    }

    @Override
    public void preStart() {
        var self = getSelf();
        cluster.subscribe(self, MemberUp.class, MemberRemoved.class);
        cluster.registerOnMemberUp(() -> self.tell(Signal.UP, self));
    }

    @Override
    public Receive createReceive() {
        return receiveBuilder()
                .matchEquals(
                        Signal.UP,
                        up -> getTimers().startTimerWithFixedDelay(Signal.ROUND, Signal.ROUND, DelayEvidence.ROUND))
                .matchEquals(Signal.STARTED, started -> onStarted())
                .matchEquals(Signal.ROUND, round -> advance())
                .match(ActorIdentity.class, answer -> onAnswer(DelayProbe.parseFrom((byte[]) answer.correlationId())))
                .match(byte[].class, report -> onReport(DelayReport.parseFrom(report)))
                .match(MemberUp.class, event -> announceStart(event.member()))
                .match(MemberRemoved.class, this::onRemoved)
                .match(CurrentClusterState.class, initial -> {})
                .build();
    }

    private void advance() {
        var now = System.nanoTime();
        var peers = departures.peers();
        var starting = peers.others().stream().filter(this::isStarting).collect(Collectors.toSet());
        var round = detector.advance(peers, new Starting<>(starting, !ownReport.getHasStarted()), now);
        if (round.delaysResolver()) PekkoShortcuts.delayResolver(system);
        detector.takeLost().forEach(departures::declare);
        for (var node : round.probed()) {
            var probe = DelayProbe.newBuilder().setNode(node).setSentNanos(now).build();
            departures
                    .member(node)
                    .ifPresent(member -> send(member, PekkoShortcuts.REPLICATOR, new Identify(probe.toByteArray())));
        }
        ownReport.clearLate().addAllLate(round.late());
        for (var node : round.informed()) departures.member(node).ifPresent(this::inform);
    }

    private boolean isStarting(long node) {
        return !startedNodes.contains(node);
    }

    private void onStarted() {
        ownReport.setHasStarted(true);
        cluster.state().getMembers().forEach(this::announceStart);
    }

    /** If the message is lost, the receiver waits longer for this node, until the next report or the end of the warm-up. */
    private void announceStart(Member to) {
        if (ownReport.getHasStarted() && !to.equals(cluster.selfMember())) inform(to);
    }

    private void inform(Member member) {
        send(member, "/user/" + NAME, ownReport.build().toByteArray());
    }

    private void send(Member to, String path, Object message) {
        getContext().actorSelection(to.address() + path).tell(message, getSelf());
    }

    private void onAnswer(DelayProbe probe) {
        detector.onAnswer(probe.getNode(), probe.getSentNanos(), System.nanoTime());
    }

    private void onReport(DelayReport report) {
        if (report.getHasStarted()) startedNodes.add(report.getObserver());
        detector.onReport(report.getObserver(), Set.copyOf(report.getLateList()), System.nanoTime());
    }

    private void onRemoved(MemberRemoved event) {
        startedNodes.remove(event.member().uniqueAddress().longUid());
        if (!event.previousStatus().equals(MemberStatus.exiting())) PekkoShortcuts.endWaitsOfCoordinators(system);
    }
}
