package dev.parvi.runtime.cluster;

import dev.parvi.core.membership.FailureDetector;
import dev.parvi.core.membership.FailureDetector.ClusterView;
import dev.parvi.core.membership.Observations;
import dev.parvi.core.membership.PortAnswer;
import dev.parvi.core.membership.Probation;
import dev.parvi.core.membership.Roster;
import dev.parvi.core.membership.WorkCheck;
import dev.parvi.testkit.simulation.loop.EventLoop;
import java.util.HashMap;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;

/** Connects the real {@link FailureDetector} and {@link Probation} of a simulated process with its links, as {@link FailureWatch} and {@link JoinCheck} do. */
final class WatchModel {
    private final NodeProcess self;
    private final SickCluster cluster;
    private final EventLoop loop;
    private final FailureDetector detector;
    private final WorkCheck work;
    private boolean isConnecting;

    WatchModel(NodeProcess self, SickCluster cluster) {
        this.self = self;
        this.cluster = cluster;
        this.loop = cluster.loop;
        this.detector = new FailureDetector(self.id, cluster.settings, loop.now());
        this.work = new WorkCheck(new WorkModel(self, cluster.store), self.logs(), self.id);
        self.every(FailureDetector.ROUND_MILLIS, this::advance);
        self.every(FailureWatch.INTERVAL.toMillis(), this::checkPorts);
    }

    Observations observations() {
        return detector.observations(loop.now());
    }

    void onStarted() {
        detector.onStarted();
    }

    private void advance() {
        var checked = work.advance(detector.comparison(loop.now()));
        var probes = detector.advance(surroundings(), self.membership.storeSilence(), checked, loop.now());
        self.gossip.resolverDecides = detector.letsResolverDecide(loop.now());
        for (var node : probes.receivers()) {
            var other = cluster.process(node);
            self.send(other, () -> other.send(self, () -> detector.onAnswer(node, probes.sent(), loop.now())));
        }
        inform(probes.receivers());
    }

    private ClusterView surroundings() {
        var listening = self.gossip.listening();
        if (!listening.contains(self)) return ClusterView.NONE;
        return new ClusterView(
                listening.stream().map(process -> process.member).toList(),
                self.gossip.withoutHeartbeats(),
                self.gossip.hasUnreachable());
    }

    private void inform(List<Long> nodes) {
        if (nodes.isEmpty()) return;
        var report = detector.report(loop.now());
        for (var node : nodes) {
            var other = cluster.process(node);
            self.send(other, () -> other.watch.detector.onReport(report, loop.now()));
        }
    }

    private void checkPorts() {
        if (isConnecting) return;
        var due = detector.portsToTry(loop.now());
        if (due.nodes().isEmpty()) return;
        var timeout = FailureWatch.HANDSHAKE_MAX.toMillis();
        var answers = new HashMap<Long, PortAnswer>();
        due.nodes().forEach(node -> answers.put(node, handshake(node, timeout)));
        isConnecting = true;
        self.after(answers.containsValue(PortAnswer.NONE) ? timeout : 1, () -> {
            isConnecting = false;
            detector.onHandshakes(answers, due.begun(), loop.now());
            if (answers.containsValue(PortAnswer.REFUSED)) inform(detector.peers());
        });
    }

    private PortAnswer handshake(long node, long timeout) {
        return self.machine.to(cluster.process(node).machine).handshake(timeout);
    }

    /** Passes on whether this process may join. */
    void checkJoin(Consumer<Boolean> then) {
        var probation = new Probation(cluster.settings, NodeProcess.GIVE_UP_MILLIS, loop.now());
        checkMembers(probation, loop.now(), then);
    }

    private void checkMembers(Probation probation, long begun, Consumer<Boolean> then) {
        if (!self.machine.hasStore) {
            then.accept(false);
            return;
        }
        var roster = cluster.store.roster();
        var millis = probation.millisFor(roster, loop.millis());
        checkWork(
                millis > 0,
                canWork -> askAll(roster, hasAnswers -> {
                    var timeout = JoinCheck.HANDSHAKE_MAX.toMillis();
                    var hasReachedAll = canWork
                            && hasAnswers
                            && (millis == 0
                                    || roster.ids().stream()
                                            .allMatch(node -> handshake(node, timeout) == PortAnswer.ACCEPTED));
                    probation.onChecked(hasReachedAll, loop.now());
                    if (hasReachedAll && probation.hasLasted(millis)) then.accept(true);
                    else if (!hasReachedAll && loop.now() - begun > JoinCheck.ATTEMPT_MILLIS) then.accept(false);
                    else self.after(FailureDetector.ROUND_MILLIS, () -> checkMembers(probation, begun, then));
                }));
    }

    private void checkWork(boolean isNeeded, Consumer<Boolean> then) {
        var result = isNeeded ? work.run() : CompletableFuture.completedFuture(null);
        self.after(cluster.settings.storePause(), () -> result.completeExceptionally(new TimeoutException()));
        var unused = result.whenComplete((done, failure) -> self.after(0, () -> then.accept(failure == null)));
    }

    private void askAll(Roster roster, Consumer<Boolean> then) {
        var missing = new int[] {roster.ids().size()};
        for (var node : roster.ids()) {
            var other = cluster.process(node).machine.process;
            if (other == null) continue;
            self.send(
                    other,
                    () -> other.send(self, () -> {
                        if (--missing[0] == 0) then.accept(true);
                    }));
        }
        self.after(cluster.settings.storePause(), () -> {
            if (missing[0] <= 0) return;
            missing[0] = -1;
            then.accept(false);
        });
    }
}
