package dev.parvi.runtime.watch;

import dev.parvi.runtime.watch.Handshakes.Answer;
import dev.parvi.tasks.PeriodicTask;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.cluster.Member;

/** Runs the {@link FailureDetector} of a node. Checks of file locks and ports can block, so they have a thread; {@link DelayProbes} sends the messages. */
public final class FailureWatch {
    static final Duration INTERVAL = Duration.ofMillis(200);
    private static final Duration HANDSHAKE_MAX = Duration.ofMillis(300);

    private final FailureDetector<Long> detector;
    private final Departures departures;
    private final Handshakes handshakes;
    private final Supplier<List<LocalNode>> crashes;

    private FailureWatch(ActorSystem system, String fromHost, Supplier<List<LocalNode>> crashes) {
        this.detector =
                new FailureDetector<>(FailureSettings.from(system.settings().config()));
        this.departures = new Departures(system);
        this.handshakes = new Handshakes(fromHost.isEmpty() ? null : new InetSocketAddress(fromHost, 0), HANDSHAKE_MAX);
        this.crashes = crashes;
    }

    /**
     * Starts to observe the other nodes. File locks count while this node is still joining, because the node that would accept it may have crashed.
     *
     * @param fromHost the local address for connections, or an empty string
     * @param started completes when this node has finished its start
     * @param crashes returns each node of this machine whose process has ended, once and to a single caller
     */
    public static PeriodicTask start(
            ActorSystem system, String fromHost, CompletionStage<Void> started, Supplier<List<LocalNode>> crashes) {
        var watch = new FailureWatch(system, fromHost, crashes);
        DelayProbes.start(system, watch.detector, started);
        return PeriodicTask.every(INTERVAL, "failure-detector", watch::check);
    }

    private void check() throws IOException {
        if (!departures.isSelfKnown()) return;
        try {
            crashes.get().forEach(crashed -> detector.onUnlocked(crashed.uid()));
            detector.takeLost().forEach(departures::declare);
        } finally {
            // A data folder that cannot be read must not hide the loss of other machines.
            checkPorts();
        }
    }

    private void checkPorts() throws IOException {
        var ports = new HashMap<Long, InetSocketAddress>();
        for (var node : detector.portsToTry(departures.peers(), System.nanoTime()))
            departures.member(node).ifPresent(member -> ports.put(node, port(member)));
        if (ports.isEmpty()) return;
        var byPort = handshakes.with(ports.values());
        var answers = new HashMap<Long, Answer>();
        ports.forEach((node, port) -> answers.put(node, byPort.getOrDefault(port, Answer.NONE)));
        detector.onHandshakes(departures.peers(), answers);
        detector.takeLost().forEach(departures::declare);
    }

    private static InetSocketAddress port(Member member) {
        var address = member.address();
        return new InetSocketAddress(
                address.getHost().orElseThrow(), address.getPort().orElseThrow());
    }
}
