package dev.parvi.runtime.watch;

import static java.util.stream.Collectors.joining;
import static java.util.stream.Collectors.toSet;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.pekko.actor.AbstractActorWithTimers;
import org.apache.pekko.actor.ActorIdentity;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.Identify;
import org.apache.pekko.actor.Props;
import org.apache.pekko.actor.ReceiveTimeout;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.ClusterEvent.CurrentClusterState;
import org.apache.pekko.cluster.ClusterEvent.MemberRemoved;
import org.apache.pekko.cluster.ClusterEvent.MemberUp;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.MemberStatus;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Removes a node that is paused or much slower than the majority. The package description explains why heartbeats are not enough. */
final class DelayDetector extends AbstractActorWithTimers {
    private static final Logger LOG = LoggerFactory.getLogger(DelayDetector.class);

    /** Every node must confirm each change of a shard coordinator, with this actor. */
    private static final String REPLICATOR = "/system/sharding/replicator";

    private static final String RESOLVER = "/system/cluster/core/daemon/downingProvider";

    private static final String NAME = "parvi-delay-detector";
    private static final String TICK = "tick";

    private final Cluster cluster = Cluster.get(getContext().getSystem());
    private final DelayEvidence<Long> evidence;

    private DelayDetector(DelayEvidence<Long> evidence) {
        this.evidence = evidence;
    }

    /**
     * Starts the detector on the resolver's dispatcher, where requests cannot delay it. It stops with the actor system.
     *
     * @return the answers of the nodes, by their unique numbers
     */
    static DelayEvidence<Long> start(ActorSystem system) {
        var settings = FailureSettings.from(system.settings().config());
        var evidence = new DelayEvidence<Long>(settings.acceptablePause(), settings.stableAfter());
        var props = Props.create(DelayDetector.class, () -> new DelayDetector(evidence));
        system.actorOf(props.withDispatcher(Cluster.get(system).settings().UseDispatcher()), NAME);
        return evidence;
    }

    @Override
    public void preStart() {
        cluster.subscribe(getSelf(), MemberRemoved.class);
        getTimers().startTimerWithFixedDelay(TICK, TICK, DelayEvidence.ROUND);
    }

    @Override
    public Receive createReceive() {
        return receiveBuilder()
                .matchEquals(TICK, tick -> check())
                .match(String.class, this::onReport)
                .match(ActorIdentity.class, this::onAnswer)
                .match(MemberRemoved.class, this::onRemoved)
                .match(CurrentClusterState.class, initial -> {})
                .build();
    }

    private void check() {
        var now = System.nanoTime();
        var others = new LinkedHashMap<Long, Member>();
        Departures.ring(cluster)
                .forEach(member -> others.put(member.uniqueAddress().longUid(), member));
        var unreachable = cluster.state().getUnreachable().stream()
                .map(member -> member.uniqueAddress().longUid())
                .collect(toSet());
        var verdict = evidence.evaluate(others.keySet(), unreachable, now);
        if (!verdict.suspected().isEmpty()) delayResolver();
        var asked = evidence.toAsk(List.copyOf(others.keySet()), verdict, now);
        others.forEach((node, member) -> {
            if (verdict.lost().contains(node)) remove(member);
            else if (asked.contains(node)) send(member, REPLICATOR, new Identify(node + " " + now));
            if (verdict.isAlert() && !verdict.late().contains(node))
                send(member, "/user/" + NAME, report(verdict.late()));
        });
    }

    private void send(Member to, String path, Object message) {
        getContext().actorSelection(to.address() + path).tell(message, getSelf());
    }

    private void onAnswer(ActorIdentity answer) {
        var nodeAndTime = numbers(answer.correlationId().toString());
        evidence.onAnswer(nodeAndTime.get(0), nodeAndTime.get(1), System.nanoTime());
    }

    private String report(Set<Long> late) {
        return Stream.concat(Stream.of(cluster.selfUniqueAddress().longUid()), late.stream())
                .map(String::valueOf)
                .collect(joining(" "));
    }

    private void onReport(String report) {
        var nodes = numbers(report);
        evidence.onReport(nodes.get(0), Set.copyOf(nodes.subList(1, nodes.size())), System.nanoTime());
    }

    private static List<Long> numbers(String text) {
        return Stream.of(text.split(" ", -1)).map(Long::valueOf).toList();
    }

    private void remove(Member member) {
        LOG.warn(
                "Node {} is removed: it answers later than parvi.node.failure.acceptable-pause, or not at all; its entities move",
                member.address());
        Departures.declare(member, getContext().getSystem());
    }

    /** The resolver waits again after each {@code MemberUp}. Repeating this node's event changes nothing else. */
    private void delayResolver() {
        var self = cluster.selfMember();
        if (self.status().equals(MemberStatus.up()))
            getContext().actorSelection(RESOLVER).tell(new MemberUp(self), getSelf());
    }

    /** Each child of the replicator waits for the nodes to confirm one request. After a timeout, its coordinator asks the remaining nodes. */
    private void onRemoved(MemberRemoved event) {
        if (!event.previousStatus().equals(MemberStatus.exiting()))
            getContext().actorSelection(REPLICATOR + "/*").tell(ReceiveTimeout.getInstance(), getSelf());
    }
}
