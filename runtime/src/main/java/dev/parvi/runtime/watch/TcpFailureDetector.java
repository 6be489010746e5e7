package dev.parvi.runtime.watch;

import dev.parvi.runtime.watch.Handshakes.Answer;
import dev.parvi.tasks.PeriodicTask;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.UniqueAddress;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Removes nodes whose ports show that they are lost, before the split-brain resolver's waiting time ends. Nodes whose machines still accept
 * connections are left to {@link DelayDetector}: they may be frozen, starved or collecting garbage, and recover.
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

    private final Cluster cluster;
    private final ActorSystem system;
    private final Handshakes handshakes;
    private final PortEvidence<UniqueAddress> evidence = new PortEvidence<>();
    private final DelayEvidence<Long> delays;
    private long lastCheckNanos = System.nanoTime();

    private TcpFailureDetector(ActorSystem system, Handshakes handshakes) {
        this.cluster = Cluster.get(system);
        this.system = system;
        this.handshakes = handshakes;
        this.delays = DelayDetector.start(system);
    }

    /**
     * Starts to observe the ports of the other members, and how fast these answer.
     *
     * @param fromHost the local address for connections, or an empty string
     */
    public static PeriodicTask start(ActorSystem system, String fromHost) {
        var from = fromHost.isEmpty() ? null : new InetSocketAddress(fromHost, 0);
        var detector = new TcpFailureDetector(system, new Handshakes(from, TIMEOUT));
        return PeriodicTask.every(INTERVAL, "tcp-failure-detector", detector::check);
    }

    private void check() throws IOException {
        var now = System.nanoTime();
        if (now - lastCheckNanos > INTERVAL.plus(TIMEOUT).multipliedBy(2).toNanos()) evidence.forget();
        lastCheckNanos = now;
        var watched = Departures.ring(cluster).stream().limit(WATCHED_MAX).toList();
        if (!watched.isEmpty()) evaluate(watched);
    }

    private void evaluate(List<Member> watched) throws IOException {
        var ports = new HashMap<UniqueAddress, InetSocketAddress>();
        var answers = new HashMap<UniqueAddress, Answer>();
        for (var member : watched) {
            var node = member.uniqueAddress();
            if (evidence.isDue(node, delays.lastAnswer(node.longUid()))) ports.put(node, port(member));
            else answers.put(node, Answer.ACCEPTED);
        }
        var answered = handshakes.with(ports.values());
        ports.forEach((node, port) -> answers.put(node, answered.getOrDefault(port, Answer.NONE)));
        var missed = new HashSet<UniqueAddress>();
        cluster.state().getUnreachable().forEach(member -> missed.add(member.uniqueAddress()));
        var gone = evidence.evaluate(
                answers, missed, Departures.candidates(cluster).size() + 1);
        watched.stream().filter(member -> gone.contains(member.uniqueAddress())).forEach(member -> {
            var why = answers.get(member.uniqueAddress()) == Answer.REFUSED
                    ? "its port refuses connections"
                    : "its machine does not respond";
            LOG.warn("Node {} is gone: {}; its entities move", member.address(), why);
            Departures.declare(member, system);
        });
    }

    private static InetSocketAddress port(Member member) {
        var address = member.address();
        return new InetSocketAddress(
                address.getHost().orElseThrow(), address.getPort().orElseThrow());
    }
}
