package dev.parvi.core.membership;

import dev.parvi.protobuf.DelayReport;
import dev.parvi.protobuf.Eviction.Cause;
import dev.parvi.protobuf.PeerReport;
import dev.parvi.protobuf.StoreMember;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Observes the links of this node to the others, and collects their reports. It removes no node and does no I/O. Thread-safe.
 *
 * <p>Arguments named {@code now} are milliseconds of a monotonic clock. Links are judged by the <i>running time</i> instead, which stands still while
 * this process is paused. A node that resumes after a pause therefore does not blame the others for the silence, and a node that lacks processor time
 * takes longer to blame them.
 */
public final class FailureDetector {
    /** The interval of probes and reports. */
    public static final long ROUND_MILLIS = 250;

    /**
     * How long a new member may be slow. It is still loading its classes, and would be just as slow after a restart, so an eviction would not help.
     */
    public static final long START_MILLIS = 30_000;

    private static final long RUNNING_MILLIS_MAX = 2 * ROUND_MILLIS;
    private static final long REPORT_MILLIS = 2_000;

    /**
     * While nothing is wrong, only this many nodes get a probe in every round. Each other node gets a probe once in {@link #ROUNDS_FOR_ALL} rounds.
     */
    private static final int NEIGHBOURS = 3;

    private static final int ROUNDS_FOR_ALL = 16;

    private final long self;
    private final FailureTimes settings;
    private final StoreLink store;
    private final OwnWork work;
    private final Allowance pauses;
    private final Starvation starvation = new Starvation();
    private final Set<Long> started = new HashSet<>();

    /** The other members by age, as a ring that begins after this node. Each node thus has different neighbours. */
    private Map<Long, Peer> peers = Map.of();

    private ClusterView cluster = ClusterView.NONE;
    private boolean areProcessorsShort;
    private long rounds;
    private long roundAt;
    private long runningAtRound;
    private long alertUntil;
    private long undecidedSince;

    /**
     * The cluster as Pekko sees it.
     *
     * @param members the nodes that should answer, including this one, oldest first
     * @param withoutHeartbeats the nodes whose heartbeats this one misses
     * @param hasUnreachable whether any node misses heartbeats
     */
    public record ClusterView(List<StoreMember> members, Set<Long> withoutHeartbeats, boolean hasUnreachable) {
        public static final ClusterView NONE = new ClusterView(List.of(), Set.of(), false);
    }

    /**
     * The nodes that get a probe and the {@link #report} in this round, and the time of sending, which their answers pass back to {@link #onAnswer}.
     */
    public record Probes(List<Long> receivers, long sent) {}

    /** The nodes whose ports must be tried now, and the current running time, which the caller passes back to {@link #onHandshakes}. */
    public record DuePorts(List<Long> nodes, long begun) {}

    /** Whether the work of this node must be compared with the work of the others. */
    public enum Comparison {
        /** This node has no peers, or is not a member. */
        IMPOSSIBLE,
        UNNEEDED,
        NEEDED
    }

    public FailureDetector(long self, FailureTimes settings, long now) {
        this.self = self;
        this.settings = settings;
        this.store = new StoreLink(settings);
        this.work = new OwnWork(settings, store);
        this.pauses = new Allowance(settings.tolerance());
        this.roundAt = now;
        this.alertUntil = now;
    }

    public synchronized void onStarted() {
        started.add(self);
    }

    public synchronized void onRemoved(long node) {
        started.remove(node);
    }

    public synchronized void onAnswer(long node, long sent, long now) {
        var peer = peers.get(node);
        if (peer != null) peer.link.onAnswer(sent, running(now));
    }

    public synchronized void onReport(DelayReport report, long now) {
        if (report.getHasStarted()) started.add(report.getObserver());
        var peer = peers.get(report.getObserver());
        if (peer == null) return;
        peer.report = report.getPeers().getLacksStore() ? asStuck(report) : report;
        peer.reportedAt = now;
        peer.link.onReport(running(now));
        if (!report.getIsCalm()) alertUntil = now + REPORT_MILLIS;
    }

    /** Marks a report as stuck. A node that cannot reach the store is stuck, but nodes of release 7 set only {@code lacks_store} in their reports. */
    private static DelayReport asStuck(DelayReport report) {
        return report.toBuilder()
                .setPeers(report.getPeers().toBuilder().setIsStuck(true))
                .build();
    }

    /** Returns the argument for {@link WorkCheck#advance}. */
    public synchronized Comparison comparison(long now) {
        if (peers.isEmpty() || !store.isAsked()) return Comparison.IMPOSSIBLE;
        return store.isPrompt() && stuckPeers(now).isEmpty() ? Comparison.UNNEEDED : Comparison.NEEDED;
    }

    /** Returns the other nodes that report that they are stuck, each with the reported cause. */
    public synchronized Map<Long, Cause> stuckPeers(long now) {
        var stuck = new HashMap<Long, Cause>();
        for (var peer : peers.values())
            if (peer.isStuck(now)) stuck.put(peer.id, Judgement.obstacleIn(peer.report.getPeers()));
        return stuck;
    }

    /**
     * Call it once in each round.
     *
     * @param storeSilence see {@link dev.parvi.core.membership.StoreMembership#storeSilence}
     */
    public synchronized Probes advance(ClusterView current, OptionalLong storeSilence, WorkState checked, long now) {
        var running = running(now);
        var millis = running - runningAtRound;
        if (now - roundAt > settings.acceptablePause()) pauses.onFailing(now - roundAt);
        else pauses.onWorking(millis);
        starvation.onRound(now - roundAt);
        roundAt = now;
        runningAtRound = running;
        adopt(current, running);
        store.onSilence(storeSilence, running);
        work.onChecked(checked, running);
        // A removed node restarts, and a start takes much processor time. If processor time is already short, a removal
        // therefore makes things worse. So delays are excused while this node or most nodes lack processor time.
        areProcessorsShort = starvation.isStarved()
                || 2 * nodesWith(peer -> peer.report.getIsStarved()).size() > peers.size() + 1;
        // If all peers are slow, the whole cluster is overloaded, and an eviction would only add to the load. So a slow
        // peer is blamed only if another peer answers in time, or if it is the only peer.
        var blamesSlow = peers.size() == 1
                || !nodesWith(peer -> !peer.link.isLate(running)).isEmpty();
        for (var peer : peers.values()) {
            judgeLink(peer, blamesSlow, millis, running);
            judgeWork(peer, millis, now);
        }
        if (!current.hasUnreachable() || !isInAgreedMajority(now)) undecidedSince = running;
        return probe(running, now);
    }

    private void adopt(ClusterView current, long running) {
        cluster = current;
        var ring = new ArrayList<>(
                current.members().stream().map(StoreMember::getId).toList());
        Collections.rotate(ring, -ring.indexOf(self));
        var adopted = new LinkedHashMap<Long, Peer>();
        for (var node : ring)
            if (node != self) adopted.put(node, peers.containsKey(node) ? peers.get(node) : new Peer(node, running));
        peers = adopted;
    }

    /**
     * Counts this round as failing or working for the link to one peer. If the store does not answer either, the whole network may be down, and no
     * eviction could be stored anyway. The round then does not count. If the store has been silent for long, the earlier failures of the link are
     * forgotten too.
     */
    private void judgeLink(Peer peer, boolean blamesSlow, long millis, long running) {
        var link = peer.link;
        var isTooSlow = link.isLate(running) && blamesSlow && link.age(running) >= START_MILLIS;
        var fails = link.isSilent(running)
                || isTooSlow
                || cluster.withoutHeartbeats().contains(peer.id);
        if (store.isLacking()) link.suspend(running);
        else if (fails) link.onFailing(millis, running);
        else link.onWorking(millis, running);
        if (store.isAway() || isExcused(peer, running)) link.excuse(running);
    }

    private boolean isExcused(Peer peer, long running) {
        var isStarting =
                peer.link.age(running) < START_MILLIS && !(started.contains(peer.id) && started.contains(self));
        // A lack of processor time must not excuse a frozen peer, because that peer may be the reason why the others
        // are busy. A peer that only lacks processor time still answers now and then, and a frozen peer does not. So
        // only a silence shorter than the tolerance is excused.
        var mayBeStarved = areProcessorsShort && peer.link.silence(running) < settings.tolerance();
        return (isStarting || mayBeStarved) && !peer.link.hasPortFailed();
    }

    private void judgeWork(Peer peer, long millis, long now) {
        var running = running(now);
        if (work.isRecovering(running) || areProcessorsShort) peer.stuck.restore();
        else if (!peer.isStuck(now)) peer.stuck.onWorking(millis);
        else if (work.outdoes(peer.report, peer.link.age(running) < START_MILLIS)) peer.stuck.onFailing(millis);
    }

    private Probes probe(long running, long now) {
        var probesAll = isAlert(now);
        var receivers = new ArrayList<Long>();
        var place = 0;
        for (var peer : peers.values()) {
            var hasTurn = place < NEIGHBOURS || (place + rounds) % ROUNDS_FOR_ALL == 0;
            place++;
            if (!probesAll && !hasTurn && !peer.link.isWaiting()) continue;
            peer.link.onProbed(running);
            receivers.add(peer.id);
        }
        rounds++;
        return new Probes(receivers, running);
    }

    public synchronized DuePorts portsToTry(long now) {
        var running = running(now);
        return new DuePorts(nodesWith(peer -> peer.link.isPortDue(running)), running);
    }

    public synchronized void onHandshakes(Map<Long, PortAnswer> answers, long begun, long now) {
        answers.forEach((node, answer) -> {
            var peer = peers.get(node);
            if (peer != null) peer.link.onHandshake(answer, begun, running(now));
        });
    }

    public synchronized List<Long> peers() {
        return List.copyOf(peers.keySet());
    }

    public synchronized DelayReport report(long now) {
        var running = running(now);
        var observed = PeerReport.newBuilder()
                .setObserver(self)
                .setIsStuck(work.isStuck())
                .setLacksStore(store.isLacking());
        if (work.isStuck()) observed.setObstacle(work.obstacle());
        var own = Math.max(pauses.usedPercent(), store.trouble(running));
        if (own > 0) observed.putTrouble(self, own);
        for (var peer : peers.values()) {
            var trouble = peer.link.trouble(running);
            if (trouble > 0) observed.putTrouble(peer.id, trouble);
            if (peer.link.isRefusing(running)) observed.addRefusing(peer.id);
            if (peer.link.isUnreachable(running)) observed.addUnreachable(peer.id);
            if (peer.stuck.isUsedUp()) observed.addStuck(peer.id);
        }
        return DelayReport.newBuilder()
                .setObserver(self)
                .setHasStarted(started.contains(self))
                .addAllLate(nodesWith(peer -> peer.link.isLate(running)))
                .setIsCalm(isCalm(running))
                .setIsStarved(starvation.isStarved())
                .setLagMillis(work.isStuck() ? work.lagMillis() : 0)
                .setWorkPerSecond(work.isStuck() ? work.perSecond() : 0)
                .setPeers(observed)
                .build();
    }

    public synchronized Observations observations(long now) {
        var reports = new HashMap<Long, PeerReport>();
        reports.put(self, report(now).getPeers());
        for (var peer : peers.values())
            if (peer.isWitness(now) && peer.report.hasPeers()) reports.put(peer.id, peer.report.getPeers());
        return new Observations(cluster.members(), reports);
    }

    /**
     * Returns the nodes that have not answered for {@link FailureTimes#tolerance}, and that all reporting peers miss too. The result is empty unless
     * this node and the reporting peers are at least half of the members. Unlike an eviction, this finding does not need the store.
     */
    public synchronized List<Long> frozen(long now) {
        var witnesses = witnesses(now);
        if (2 * (witnesses.size() + 1) < cluster.members().size()) return List.of();
        return nodesWith(peer -> peer.link.silence(running(now)) > settings.tolerance()
                && !isExcused(peer, running(now))
                && witnesses.stream().allMatch(witness -> witness.getLateList().contains(peer.id)));
    }

    /**
     * Returns whether Pekko's split-brain resolver may act. It may if a node has been unreachable for {@code unstable-after} without an eviction, and
     * this node belongs to a majority whose nodes all miss the same peers. In any other case, the resolver would remove this node, or both ends of a
     * link.
     */
    public synchronized boolean letsResolverDecide(long now) {
        return running(now) - undecidedSince > settings.unstableAfter();
    }

    private boolean isInAgreedMajority(long now) {
        var late = Set.copyOf(nodesWith(peer -> peer.link.isLate(running(now))));
        var witnesses = witnesses(now);
        return 2 * (witnesses.size() + 1) > cluster.members().size()
                && witnesses.stream()
                        .allMatch(witness -> Set.copyOf(witness.getLateList()).equals(late));
    }

    private List<DelayReport> witnesses(long now) {
        return peers.values().stream()
                .filter(peer -> peer.isWitness(now))
                .map(peer -> peer.report)
                .toList();
    }

    private boolean isAlert(long now) {
        return now < alertUntil || !isCalm(running(now));
    }

    private boolean isCalm(long running) {
        return !work.isStuck()
                && !cluster.hasUnreachable()
                && peers.values().stream().noneMatch(peer -> peer.link.isSuspect(running));
    }

    private List<Long> nodesWith(Predicate<Peer> condition) {
        return peers.values().stream().filter(condition).map(peer -> peer.id).toList();
    }

    private long running(long now) {
        return runningAtRound + Math.min(Math.max(0, now - roundAt), RUNNING_MILLIS_MAX);
    }

    private final class Peer {
        private final long id;
        private final PeerLink link;
        private final Allowance stuck = new Allowance(settings.stuckTolerance());
        private DelayReport report = DelayReport.getDefaultInstance();
        private long reportedAt = Long.MIN_VALUE / 2;

        Peer(long id, long running) {
            this.id = id;
            this.link = new PeerLink(settings, running);
        }

        boolean isStuck(long now) {
            return isWitness(now) && report.getPeers().getIsStuck();
        }

        /** Returns whether the peer's last report counts. It must be recent, and the peer's port must not show that the process has ended since. */
        boolean isWitness(long now) {
            return now - reportedAt <= REPORT_MILLIS && !link.isRefusing(running(now));
        }
    }
}
