package dev.parvi.runtime.watch;

import dev.parvi.runtime.watch.DelayEvidence.Starting;
import dev.parvi.runtime.watch.Handshakes.Answer;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Decides which nodes are lost, from file locks, ports and delays. It does no I/O: {@link FailureWatch} collects the evidence, and removes the
 * nodes. Times are in {@link System#nanoTime()}. Thread-safe.
 *
 * @param <N> the type that identifies a node
 */
final class FailureDetector<N> {
    /** Each connection costs the receiver a stream, so ports are tried only while a probe has had no answer for this time. */
    private static final long OVERDUE_NANOS = Duration.ofMillis(100).toNanos();

    /** The pause after a round in which all ports have accepted. */
    private static final long ACCEPTED_NANOS = Duration.ofMillis(400).toNanos();

    /** The same pause if a start explains all missing answers. A starting node takes connections slowly, and a full queue looks like a lost host. */
    private static final long STARTING_NANOS = Duration.ofSeconds(2).toNanos();

    /** A longer time between two rounds of handshakes means that this process was paused. */
    private static final long GAP_MAX_NANOS = Duration.ofMillis(1_400).toNanos();

    /** In a larger cluster, each node tries the ports of the next nodes in the ring, as with heartbeats. */
    private static final int PORTS_MAX = 9;

    private final DelayEvidence<N> delays;
    private final PortEvidence<N> ports = new PortEvidence<>();
    private final Map<N, Long> unansweredSince = new HashMap<>();
    private final Map<N, Loss> lost = new HashMap<>();
    private Set<N> excused = Set.of();
    private long portsTried;
    private boolean haveAllAccepted;

    /** The evidence that a node is lost. */
    enum Loss {
        UNLOCKED,
        REFUSING,
        SILENT,
        LATE
    }

    /**
     * @param others the nodes that should answer, in the order of a ring that begins after this node
     * @param unreachable the nodes whose heartbeats are missing
     */
    record Peers<N>(List<N> others, Set<N> unreachable) {
        private List<N> observed() {
            return others.subList(0, Math.min(others.size(), PORTS_MAX));
        }
    }

    /**
     * What to send in one round.
     *
     * @param probed the receivers of a probe
     * @param informed the receivers of a report of the late nodes
     */
    record Outgoing<N>(List<N> probed, List<N> informed, Set<N> late, boolean delaysResolver) {}

    FailureDetector(FailureSettings settings) {
        this.delays = new DelayEvidence<>(settings);
    }

    /** A released file lock proves that the process has ended, so it needs no majority. */
    synchronized void onUnlocked(N node) {
        lost.put(node, Loss.UNLOCKED);
    }

    synchronized void onAnswer(N node, long sent, long now) {
        unansweredSince.remove(node);
        delays.onAnswer(node, sent, now);
    }

    synchronized void onReport(N observer, Set<N> late, long now) {
        delays.onReport(observer, late, now);
    }

    /** Call it once in each {@link DelayEvidence#ROUND}. */
    synchronized Outgoing<N> advance(Peers<N> peers, Starting<N> starting, long now) {
        var verdict = delays.evaluate(Set.copyOf(peers.others), peers.unreachable, starting, now);
        excused = verdict.excused();
        verdict.lost().forEach(node -> lost.putIfAbsent(node, Loss.LATE));
        var probed = delays.toAsk(peers.others, verdict, now);
        unansweredSince.keySet().retainAll(probed);
        probed.forEach(node -> unansweredSince.putIfAbsent(node, now));
        var informed = peers.others.stream()
                .filter(node -> verdict.isAlert() && !verdict.late().contains(node))
                .toList();
        return new Outgoing<>(
                probed, informed, verdict.late(), !verdict.suspected().isEmpty());
    }

    /** Returns the nodes whose ports are tried now. These are more than the overdue nodes, because this node may be the isolated one. */
    synchronized List<N> portsToTry(Peers<N> peers, long now) {
        var overdue = unansweredSince.entrySet().stream()
                .filter(since -> now - since.getValue() > OVERDUE_NANOS)
                .map(Map.Entry::getKey)
                .toList();
        var pause = excused.containsAll(overdue) ? STARTING_NANOS : ACCEPTED_NANOS;
        if (overdue.isEmpty() || now - portsTried > GAP_MAX_NANOS) ports.forget();
        if (overdue.isEmpty() || haveAllAccepted && now - portsTried < pause) return List.of();
        portsTried = now;
        return peers.observed().stream()
                .filter(node -> ports.isDue(node, delays.lastAnswer(node)))
                .toList();
    }

    synchronized void onHandshakes(Peers<N> peers, Map<N, Answer> tried) {
        var answers = new HashMap<N, Answer>();
        peers.observed().forEach(node -> answers.put(node, tried.getOrDefault(node, Answer.ACCEPTED)));
        haveAllAccepted = answers.values().stream().allMatch(Answer.ACCEPTED::equals);
        for (var node : ports.evaluate(answers, peers.unreachable, peers.others.size() + 1))
            lost.putIfAbsent(node, answers.get(node) == Answer.REFUSED ? Loss.REFUSING : Loss.SILENT);
    }

    /** Returns the nodes that were found lost since the last call. */
    synchronized Map<N, Loss> takeLost() {
        var taken = Map.copyOf(lost);
        lost.clear();
        return taken;
    }
}
