package dev.parvi.runtime.consumers;

import dev.parvi.core.limits.Limits;
import dev.parvi.core.limits.LimitsHost;
import dev.parvi.metrics.LimitMetrics;
import dev.parvi.protobuf.LimitMessage;
import dev.parvi.sharding.allocation.Seniority;
import dev.parvi.tasks.Daemons;
import dev.parvi.tasks.PeriodicTask;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.StreamSupport;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.Address;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.Member;

/** Connects the limits of this node to its cluster, its clocks and its metrics. It outlives the workers, because a node that stops may still coordinate. */
public final class NodeLimits implements LimitsHost, AutoCloseable {
    private static final Duration UNUSED_AFTER = Duration.ofMinutes(5);

    private final Cluster cluster;
    private final ScheduledThreadPoolExecutor alarms = new ScheduledThreadPoolExecutor(
            1, Daemons.named("parvi-process-alarms"), new ThreadPoolExecutor.DiscardPolicy());
    private final Limits limits;
    private final Inbox<LimitMessage> inbox;
    private final PeriodicTask checking;
    private volatile Map<Long, Address> addresses = Map.of();

    public NodeLimits(ActorSystem system, LimitSettings settings) {
        alarms.setRemoveOnCancelPolicy(true);
        this.cluster = Cluster.get(system);
        this.limits = new Limits(this, settings.rules());
        this.inbox = new Inbox<>(system, "parvi-limits", LimitMessage.parser(), limits::receive);
        this.checking = PeriodicTask.every(Limits.CHECKED_EVERY, "limits", this::check);
        cluster.registerOnMemberUp(() -> {
            after(Duration.ZERO, this::check);
            after(
                    UNUSED_AFTER,
                    () -> limits.warningsOfUnused(settings.rules().keySet()).forEach(DeliveryLines.LOG::warn));
        });
    }

    public Limits limits() {
        return limits;
    }

    private synchronized void check() {
        var serving = Seniority.order(cluster)
                .map(member -> member.uniqueAddress().longUid())
                .toList();
        addresses = StreamSupport.stream(cluster.state().getMembers().spliterator(), false)
                .collect(Collectors.toMap(member -> member.uniqueAddress().longUid(), Member::address));
        limits.onMembers(serving, addresses.keySet());
        for (var limit : limits.view().getLimitsList()) {
            var metrics = new LimitMetrics(limit.getName());
            if (serving.indexOf(nodeId()) != 0) metrics.hide();
            else
                metrics.show(
                        limit.getWaiting(),
                        limit.getRunning(),
                        Duration.ofMillis(limit.getOldestWaitMillis()),
                        limit.getPaused() || limit.getRule().getPaused());
        }
    }

    @Override
    public long nodeId() {
        return cluster.selfUniqueAddress().longUid();
    }

    @Override
    public long millis() {
        return NodeHost.now().millis();
    }

    @Override
    public long uptime() {
        return NodeHost.now().uptime();
    }

    @Override
    public Runnable after(Duration pause, Runnable task) {
        var due = alarms.schedule(
                () -> {
                    try {
                        task.run();
                    } catch (RuntimeException | Error failure) {
                        DeliveryLines.LOG.error("A task of processes or limits has failed", failure);
                    }
                },
                pause.toMillis(),
                TimeUnit.MILLISECONDS);
        return () -> due.cancel(false);
    }

    @Override
    public void send(long node, LimitMessage message) {
        var address = addresses.get(node);
        if (address != null) inbox.send(address, message);
    }

    @Override
    public void close() {
        checking.close();
        alarms.shutdownNow();
        limits.view().getLimitsList().forEach(limit -> new LimitMetrics(limit.getName()).hide());
    }
}
