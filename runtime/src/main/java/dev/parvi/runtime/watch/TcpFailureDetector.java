package dev.parvi.runtime.watch;

import dev.parvi.runtime.watch.Handshakes.Answer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.MemberStatus;
import org.apache.pekko.cluster.UniqueAddress;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Removes nodes whose ports show that they are lost, before the split-brain resolver's waiting time ends. Nodes whose machines still accept
 * connections are left to the resolver: they may be frozen, starved or collecting garbage, and recover.
 */
public final class TcpFailureDetector {
    private static final Logger LOG = LoggerFactory.getLogger(TcpFailureDetector.class);
    private static final Duration INTERVAL = Duration.ofMillis(400);
    private static final Duration TIMEOUT = Duration.ofMillis(300);

    /**
     * The maximum number of observed nodes. In a larger cluster, each node observes the next ones in the order of addresses, as with
     * heartbeats.
     */
    private static final int WATCHED_MAX = 9;

    private static final Collection<MemberStatus> LISTENING =
            List.of(MemberStatus.joining(), MemberStatus.weaklyUp(), MemberStatus.up(), MemberStatus.leaving());

    private final Cluster cluster;
    private final ActorSystem system;
    private final Handshakes handshakes;
    private final PortEvidence<UniqueAddress> evidence = new PortEvidence<>();
    private long lastCheckNanos = System.nanoTime();

    private TcpFailureDetector(ActorSystem system, Handshakes handshakes) {
        this.cluster = Cluster.get(system);
        this.system = system;
        this.handshakes = handshakes;
    }

    /**
     * Starts to observe the other members.
     *
     * @param fromHost the local address for connections, or an empty string
     */
    public static PeriodicTask start(ActorSystem system, String fromHost) {
        var from = fromHost.isEmpty() ? null : new InetSocketAddress(fromHost, 0);
        var detector = new TcpFailureDetector(system, new Handshakes(from, TIMEOUT));
        return PeriodicTask.every(INTERVAL, "parvi-tcp-failure-detector", detector::check, LOG);
    }

    private void check() throws IOException {
        var now = System.nanoTime();
        if (now - lastCheckNanos > INTERVAL.plus(TIMEOUT).multipliedBy(2).toNanos()) evidence.forget();
        lastCheckNanos = now;
        var watched = watched();
        if (!watched.isEmpty()) evaluate(watched);
    }

    private void evaluate(List<Member> watched) throws IOException {
        var ports = new HashMap<UniqueAddress, InetSocketAddress>();
        watched.forEach(member -> ports.put(member.uniqueAddress(), port(member)));
        var answered = handshakes.with(ports.values());
        var answers = new HashMap<UniqueAddress, Answer>();
        ports.forEach((node, port) -> answers.put(node, answered.getOrDefault(port, Answer.NONE)));
        var missed = new HashSet<UniqueAddress>();
        cluster.state().getUnreachable().forEach(member -> missed.add(member.uniqueAddress()));
        var gone = evidence.evaluate(answers, missed, others().size() + 1);
        watched.stream().filter(member -> gone.contains(member.uniqueAddress())).forEach(member -> {
            var why = answers.get(member.uniqueAddress()) == Answer.REFUSED
                    ? "its port refuses connections"
                    : "its machine does not respond";
            LOG.warn("Node {} is gone: {}; its entities move", member.address(), why);
            Departures.declare(member, system);
        });
    }

    /** Returns the next members after this node, wrapping around at the end. */
    private List<Member> watched() {
        var others = others();
        var self = cluster.selfMember();
        var behind = others.stream().filter(other -> Member.ordering().compare(other, self) > 0);
        var before = others.stream().filter(other -> Member.ordering().compare(other, self) < 0);
        return Stream.concat(behind, before).limit(WATCHED_MAX).toList();
    }

    private List<Member> others() {
        return StreamSupport.stream(cluster.state().getMembers().spliterator(), false)
                .filter(member -> LISTENING.contains(member.status()))
                .filter(member -> !member.uniqueAddress().equals(cluster.selfUniqueAddress()))
                .sorted(Member.ordering()::compare)
                .toList();
    }

    private static InetSocketAddress port(Member member) {
        var address = member.address();
        return new InetSocketAddress(
                address.getHost().orElseThrow(), address.getPort().orElseThrow());
    }
}
