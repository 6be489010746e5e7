package dev.parvi.runtime.cluster;

import dev.parvi.core.membership.FailureDetector;
import dev.parvi.core.membership.PortAnswer;
import dev.parvi.core.membership.StoreMembership;
import dev.parvi.protobuf.Eviction;
import dev.parvi.runtime.cluster.DelayProbes.Signal;
import dev.parvi.tasks.PeriodicTask;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.function.Supplier;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSystem;

/** Runs the {@link FailureDetector} of a node. Checks of file locks and ports can block, so they have a thread; {@link DelayProbes} sends the messages. */
public final class FailureWatch {
    static final Duration INTERVAL = Duration.ofMillis(200);
    static final Duration HANDSHAKE_MAX = Duration.ofMillis(300);

    private final FailureDetector detector;
    private final Departures departures;
    private final Handshakes handshakes;
    private final StoreMembership membership;
    private final ActorRef probes;

    /** @param fromHost the local address for connections, or an empty string */
    public FailureWatch(ActorSystem system, NodeMembership inStore, String fromHost) {
        var settings = FailureSettings.from(system.settings().config());
        this.detector = new FailureDetector(inStore.id(), settings, now());
        this.departures = new Departures(system);
        this.handshakes = Handshakes.from(fromHost, HANDSHAKE_MAX);
        this.membership = inStore.membership();
        // Nothing waits for it, because each round of the probes corrects the resolver.
        var unused = PekkoShortcuts.takeOverResolver(system);
        this.probes = DelayProbes.start(system, detector, inStore);
        inStore.watchWith(() -> detector.observations(now()), departures::remove);
    }

    /** Call it when this node has finished its start. */
    public void onStarted() {
        detector.onStarted();
    }

    /** Returns the ids of the nodes that have been silent for too long, even if the store cannot record that. */
    public List<Long> frozen() {
        return detector.frozen(now());
    }

    /**
     * Starts to check ports and file locks. File locks count while this node is still joining, because the node that would accept it may have crashed.
     *
     * @param crashes returns each node of this machine whose process has ended, once and to a single caller
     */
    public PeriodicTask start(Supplier<List<LocalNode>> crashes) {
        return PeriodicTask.every(INTERVAL, "failure-detector", () -> check(crashes));
    }

    private void check(Supplier<List<LocalNode>> crashes) throws IOException {
        if (!departures.isSelfKnown()) return;
        try {
            for (var crashed : departures.members(
                    crashes.get().stream().map(LocalNode::uid).toList()))
                membership.evict(Eviction.newBuilder()
                        .setId(Departures.numberOf(crashed))
                        .setAddress(crashed.address().toString())
                        .setCause(Eviction.Cause.UNLOCKED)
                        .build());
        } finally {
            // A data folder that cannot be read must not hide the loss of other machines.
            checkPorts();
        }
    }

    private void checkPorts() throws IOException {
        var due = detector.portsToTry(now());
        if (due.nodes().isEmpty()) return;
        var ports = new HashMap<Long, InetSocketAddress>();
        for (var member : departures.members(due.nodes()))
            ports.put(Departures.numberOf(member), Handshakes.portOf(member.address()));
        var byPort = handshakes.with(ports.values());
        var answers = new HashMap<Long, PortAnswer>();
        ports.forEach((node, port) -> answers.put(node, byPort.getOrDefault(port, PortAnswer.NONE)));
        detector.onHandshakes(answers, due.begun(), now());
        if (answers.containsValue(PortAnswer.REFUSED)) probes.tell(Signal.REPORT, ActorRef.noSender());
    }

    /** Returns the milliseconds of a monotonic clock. */
    static long now() {
        return System.nanoTime() / 1_000_000;
    }
}
