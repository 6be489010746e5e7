package dev.parvi.runtime.watch;

import dev.parvi.runtime.watch.Handshakes.Answer;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Determines lost nodes from several consecutive handshakes. If a port refuses connections, the process has ended. If the failure detector
 * reports a node and its machine does not accept connections either, the node is lost or isolated. A node is reported only if the remaining
 * nodes are a majority, because otherwise this node may be the isolated one.
 *
 * @param <N> the type that identifies a node
 */
final class PortEvidence<N> {
    static final int REFUSALS = 2;
    static final int SILENCES = 3;

    /** Half of the accept queue of a cluster port. All observers of a node share it, and there are as many as nodes that each observes. */
    private static final int CONNECTIONS = 50;

    private final Map<N, Integer> refusals = new HashMap<>();
    private final Map<N, Integer> silences = new HashMap<>();
    private final Map<N, Quiet> quiet = new HashMap<>();

    /** The number of rounds since a node gave this answer. */
    private record Quiet(long lastAnswer, int rounds) {}

    /**
     * Returns whether the port of a node is tried in this round; otherwise it counts as accepting. A paused process leaves each connection in the
     * accept queue of its port, and a full queue looks like a lost host. Once it is half full, the pauses between handshakes therefore double.
     *
     * @param lastAnswer changes whenever the process answers
     */
    boolean isDue(N node, long lastAnswer) {
        var before = quiet.get(node);
        var rounds = before == null || before.lastAnswer != lastAnswer ? 0 : before.rounds + 1;
        quiet.put(node, new Quiet(lastAnswer, rounds));
        var hasAccepted = !refusals.containsKey(node) && !silences.containsKey(node);
        return !hasAccepted || rounds < CONNECTIONS / quiet.size() || Integer.bitCount(rounds) == 1;
    }

    /** Discards all observations after a pause of this process, because they are not reliable. */
    void forget() {
        refusals.clear();
        silences.clear();
    }

    /**
     * Adds a round of handshakes and returns the lost nodes.
     *
     * @param answers the answers of the observed nodes
     * @param missed the nodes that the failure detector reports as unreachable
     * @param all the number of nodes
     */
    Set<N> evaluate(Map<N, Answer> answers, Set<N> missed, int all) {
        quiet.keySet().retainAll(answers.keySet());
        count(refusals, answers, Answer.REFUSED);
        count(silences, answers, Answer.NONE);
        var gone = new HashSet<N>();
        refusals.forEach((node, times) -> {
            if (times >= REFUSALS) gone.add(node);
        });
        silences.forEach((node, times) -> {
            if (times >= SILENCES && missed.contains(node)) gone.add(node);
        });
        var absent = new HashSet<>(missed);
        answers.forEach((node, answer) -> {
            if (answer != Answer.ACCEPTED) absent.add(node);
        });
        return (all - absent.size()) * 2 > all ? gone : Set.of();
    }

    private static <N> void count(Map<N, Integer> times, Map<N, Answer> answers, Answer counted) {
        times.keySet().retainAll(answers.keySet());
        answers.forEach((node, answer) -> {
            if (answer == counted) times.merge(node, 1, Integer::sum);
            else times.remove(node);
        });
    }
}
