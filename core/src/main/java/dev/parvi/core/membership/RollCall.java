package dev.parvi.core.membership;

import dev.parvi.core.time.Moment;
import dev.parvi.protobuf.Eviction;
import dev.parvi.protobuf.PeerReport;
import dev.parvi.protobuf.StoreMember;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Decides what this node appends to the roster in order to evict other nodes. If missing reports could change which nodes are evicted, the node first
 * opens a <i>roll call</i>: it writes its reports into the roster, and other nodes can answer by adding theirs. The package description explains the
 * protocol.
 */
final class RollCall {
    /** How long a roll call stays open after its last answer. */
    private static final long ANSWER_MILLIS = 3_000;

    /**
     * If the reports in a roll call accuse a node, another node normally appends the eviction, which closes the roll call. If that has not happened
     * after this time, any node closes the roll call without an eviction.
     */
    private static final long ABANDONED_MILLIS = 3 * ANSWER_MILLIS;

    /**
     * Each read of the roster adds the time since the previous read to the age of an open roll call, but at most this much. If the store is slow, the
     * roll call thus ages more slowly, and the other nodes get more time to answer.
     */
    private static final long READ_MILLIS_MAX = 500;

    private final long self;
    private final Precedence precedence = new Precedence();

    /** The evictions of nodes that are proven to be gone. They take effect at once, and are kept here until the roster has recorded them. */
    private final Map<Long, Eviction> unrecorded = new LinkedHashMap<>();

    private final Set<Long> announced = new HashSet<>();

    private Observations observed = Observations.NONE;
    private List<StoreMember> members = List.of();
    private Judgement own = Judgement.NONE;
    private Map<Long, PeerReport> open = Map.of();
    private long openMillis;

    RollCall(long self) {
        this.self = self;
    }

    void observe(Observations current, Roster roster) {
        observed = current;
        members = current.members().stream()
                .filter(node -> roster.evictionOf(node.getId()).isEmpty() && !unrecorded.containsKey(node.getId()))
                .toList();
        own = Judgement.of(members, current.reports());
        if (own.isProven()) own.evictions().forEach(this::onProven);
    }

    void onProven(Eviction eviction) {
        unrecorded.putIfAbsent(eviction.getId(), eviction);
    }

    /** @param pauseMillis the time since the previous read that has succeeded */
    void onRead(Roster roster, long pauseMillis) {
        var stored = roster.rollCall();
        // No node can answer while the store is unavailable, so the time begins again after a long gap between reads.
        var continues = stored.equals(open) && pauseMillis < ANSWER_MILLIS;
        openMillis = continues ? openMillis + Math.min(pauseMillis, READ_MILLIS_MAX) : 0;
        open = stored;
    }

    /**
     * Keeps {@link #takeNews} from returning the evictions from before this node's admission. An evicted node that is still in the view of the
     * cluster has yet to be removed, so its eviction is still returned.
     */
    void onAdmitted(Roster roster, Set<Long> inView) {
        roster.list().getEvictionsList().stream()
                .map(Eviction::getId)
                .filter(node -> !inView.contains(node))
                .forEach(announced::add);
    }

    /** Returns the evictions that no earlier call has returned. */
    List<Eviction> takeNews(Roster roster) {
        var known = new ArrayList<>(roster.list().getEvictionsList());
        known.addAll(unrecorded.values());
        unrecorded.keySet().removeIf(node -> roster.evictionOf(node).isPresent());
        announced.removeIf(node -> known.stream().noneMatch(eviction -> eviction.getId() == node));
        return known.stream()
                .filter(eviction -> announced.add(eviction.getId()))
                .toList();
    }

    /** Returns the roster that this node should append now. Call it right after {@link #observe}, with the same roster. */
    Optional<Roster> next(Roster roster, Moment now) {
        var wanted = wanted(roster, now);
        if (wanted.isEmpty()) precedence.reset();
        // Nodes with a low rank try first. The rank is usually the number of older nodes that report that they can
        // work. Isolated nodes receive no reports, so all of them would have rank 0 and open a roll call at once. For
        // opening a roll call, the rank is therefore the number of all older nodes.
        return wanted.filter(next -> precedence.isTurnOf(
                rank(roster.rollCall().isEmpty() && !next.rollCall().isEmpty() ? node -> true : this::canAppend),
                now.uptime()));
    }

    /**
     * Returns the roster that this node wants to append. The other nodes may have ended since they sent their reports, so this node may be the last
     * living node. It therefore never evicts itself.
     */
    private Optional<Roster> wanted(Roster roster, Moment now) {
        var proven = unrecorded.values().stream()
                .filter(eviction -> roster.evictionOf(eviction.getId()).isEmpty())
                .toList();
        if (!proven.isEmpty()) return Optional.of(roster.evicting(proven, now.millis()));
        var accuses = !own.evictions().isEmpty() && !own.ids().contains(self);
        if (accuses && own.isFinal()) return Optional.of(roster.evicting(own.evictions(), now.millis()));
        if (!roster.rollCall().isEmpty()) return answerOrClose(roster, now);
        return accuses ? Optional.of(roster.calling(observed.reports())) : Optional.empty();
    }

    private Optional<Roster> answerOrClose(Roster roster, Moment now) {
        var stored = roster.rollCall();
        var threatened = Judgement.of(members, stored).ids();
        var answered = merge(stored, observed.reports());
        if (!Judgement.of(members, answered).ids().equals(threatened)) return Optional.of(roster.calling(answered));
        if (!stored.equals(open) || openMillis < ANSWER_MILLIS) return Optional.empty();

        // A node is evicted only on two conditions. The stored reports must accuse it, which gave it the chance to
        // answer. And the current reports must still show the fault.
        var confirmed = Judgement.of(members, merge(observed.reports(), stored)).evictions().stream()
                .filter(eviction -> threatened.contains(eviction.getId()))
                .toList();
        var evicts = !confirmed.isEmpty() && !own.evictions().isEmpty() && !threatened.contains(self);
        if (evicts) return Optional.of(roster.evicting(confirmed, now.millis()));
        return threatened.isEmpty() || openMillis >= ABANDONED_MILLIS
                ? Optional.of(roster.evicting(List.of(), now.millis()))
                : Optional.empty();
    }

    private boolean canAppend(StoreMember node) {
        var report = observed.reports().get(node.getId());
        return report != null && !report.getIsStuck();
    }

    private long rank(Predicate<StoreMember> competes) {
        return members.stream()
                .takeWhile(node -> node.getId() != self)
                .filter(competes)
                .count();
    }

    private static Map<Long, PeerReport> merge(Map<Long, PeerReport> preferred, Map<Long, PeerReport> others) {
        var merged = new HashMap<>(others);
        merged.putAll(preferred);
        return merged;
    }
}
