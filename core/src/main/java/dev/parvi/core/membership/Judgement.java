package dev.parvi.core.membership;

import dev.parvi.protobuf.Eviction;
import dev.parvi.protobuf.Eviction.Cause;
import dev.parvi.protobuf.PeerReport;
import dev.parvi.protobuf.StoreMember;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The members that must be evicted according to a set of reports. At least one member always remains.
 *
 * @param isFinal whether the result holds even without the missing reports. If not, a {@link RollCall} must first ask for these reports
 */
record Judgement(List<Eviction> evictions, boolean isFinal) {
    static final Judgement NONE = new Judgement(List.of(), true);

    /**
     * Tries three rules in order: nodes that are gone, nodes that are stuck, and broken links. Only the first rule that evicts a node applies. A
     * later rule can apply in a later call, when that node is no longer a member.
     *
     * @param members oldest first
     * @param reports by observer; reports of nodes that are not members are ignored
     */
    static Judgement of(List<StoreMember> members, Map<Long, PeerReport> reports) {
        var witnesses = members.stream()
                .map(StoreMember::getId)
                .filter(reports::containsKey)
                .map(reports::get)
                .toList();
        var hasMajority = 2 * witnesses.size() > members.size();

        var gone = 2 * witnesses.size() < members.size() ? List.<Eviction>of() : gone(members, witnesses);
        if (!gone.isEmpty()) return new Judgement(gone, hasMajority);

        var stuck = stuck(members, witnesses);
        if (!stuck.isEmpty()) return new Judgement(stuck, true);

        if (witnesses.stream().noneMatch(report -> report.getTroubleMap().containsValue(Observations.BROKEN)))
            return NONE;
        var links = new BrokenLinks(members, reports);
        var evictions = links.evictions(true);
        return new Judgement(evictions, hasMajority && idsOf(evictions).equals(idsOf(links.evictions(false))));
    }

    Set<Long> ids() {
        return idsOf(evictions);
    }

    /**
     * Returns whether a majority has found that the evicted processes or machines are gone. Such an eviction takes effect before the store has
     * recorded it.
     */
    boolean isProven() {
        return isFinal
                && evictions.stream()
                        .allMatch(each -> each.getCause() == Cause.REFUSING || each.getCause() == Cause.UNREACHABLE);
    }

    /**
     * Evicts the nodes whose ports have failed according to all reports. A node never reports its own port as failed, so a node that has sent a
     * report never counts as gone.
     */
    private static List<Eviction> gone(List<StoreMember> members, List<PeerReport> witnesses) {
        return members.stream()
                .filter(node -> witnesses.stream()
                        .allMatch(report -> report.getRefusingList().contains(node.getId())
                                || report.getUnreachableList().contains(node.getId())))
                .map(node -> {
                    var refuses = witnesses.stream()
                            .anyMatch(report -> report.getRefusingList().contains(node.getId()));
                    return eviction(node, refuses ? Cause.REFUSING : Cause.UNREACHABLE)
                            .build();
                })
                .toList();
    }

    /** Evicts a node if it still reports that it is stuck, and a working node reports that it has been stuck for too long. */
    private static List<Eviction> stuck(List<StoreMember> members, List<PeerReport> witnesses) {
        var overdue = witnesses.stream()
                .filter(report -> !report.getIsStuck())
                .flatMap(report -> report.getStuckList().stream())
                .collect(Collectors.toSet());
        return members.stream()
                .filter(node -> overdue.contains(node.getId()))
                .flatMap(node -> witnesses.stream()
                        .filter(report -> report.getObserver() == node.getId() && report.getIsStuck())
                        .map(report -> eviction(node, obstacleIn(report)).build()))
                .toList();
    }

    static Cause obstacleIn(PeerReport report) {
        var isNamed = report.getObstacle() != Cause.CAUSE_UNSPECIFIED && report.getObstacle() != Cause.UNRECOGNIZED;
        return isNamed ? report.getObstacle() : Cause.WITHOUT_STORE;
    }

    static Eviction.Builder eviction(StoreMember node, Cause cause) {
        return Eviction.newBuilder()
                .setId(node.getId())
                .setAddress(node.getAddress())
                .setCause(cause);
    }

    private static Set<Long> idsOf(List<Eviction> evictions) {
        return evictions.stream().map(Eviction::getId).collect(Collectors.toSet());
    }
}
