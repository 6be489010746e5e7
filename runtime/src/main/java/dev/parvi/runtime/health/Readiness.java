package dev.parvi.runtime.health;

import dev.parvi.entity.CommandOutcome;
import dev.parvi.entity.EntityCommand;
import dev.parvi.node.v1.LookRequest;
import dev.parvi.runtime.config.NodeSettings;
import dev.parvi.sharding.ShardedEntities;
import dev.parvi.tasks.Daemons;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;

/**
 * Determines whether this node should receive requests: it is a member, its consumers have positions, it is warm, it is not draining, and the shard coordinators and an entity respond. A node that was ready
 * tolerates a failover of other nodes: it remains ready until entities have not responded for the duration of the tolerance.
 */
public final class Readiness {
    /** Lets the requests reach their own time limits, which give the better reasons. */
    private static final Duration GRACE = Duration.ofMillis(200);

    public static final Verdict DRAINING = Verdict.notReady("the node is draining");

    public static final Verdict WARMING_UP = Verdict.notReady("the node is warming up");

    public static final Verdict NO_MEMBER = Verdict.notReady("the node is not yet a member of the cluster");

    private final BooleanSupplier isMember;
    private final WarmUp work;
    private volatile boolean isWarm;
    private final ShardedEntities entities;
    private final String probeId;
    private final Duration timeout;
    private final Duration tolerance;
    private final CompletableFuture<Void> firstAnswer = new CompletableFuture<>();
    private volatile Verdict last = Verdict.notReady("the node is starting");
    private volatile boolean isPositioned;
    private volatile boolean isDraining;
    private volatile long answeredNanos;

    public Readiness(
            BooleanSupplier isMember, ShardedEntities entities, String probeId, NodeSettings settings, WarmUp work) {
        this.work = work;
        this.isWarm = work.limit().isZero();
        this.isMember = isMember;
        this.entities = entities;
        this.probeId = probeId;
        this.timeout = settings.readinessTimeout();
        this.tolerance = settings.readinessTolerance();
    }

    /** Runs the warm-up, before whose end the node is not ready. */
    public void warmUp() {
        if (!isWarm)
            Daemons.of("parvi-warm-up", () -> {
                        try {
                            work.run(() ->
                                    isDraining || work.system().whenTerminated().isCompleted());
                        } finally {
                            isWarm = true;
                        }
                    })
                    .start();
    }

    /** Reports that all consumers will get the events that are acknowledged from now on. */
    public void onPositioned() {
        isPositioned = true;
    }

    /** Completes when a check first gets its answers, even if the warm-up has not ended. */
    public CompletionStage<Void> started() {
        return firstAnswer;
    }

    /** Marks the node as not ready from now on. */
    public void drain() {
        isDraining = true;
    }

    /** Returns the result of the latest check, without waiting. The metrics cause a check every few seconds. */
    public Verdict latest() {
        return isDraining ? DRAINING : last;
    }

    /** Checks whether the node is ready. Blocks for about the timeout of one request. */
    public Verdict check() {
        var verdict = checkNow();
        // A slow check from the start must not overwrite a later one that has succeeded.
        synchronized (this) {
            if (verdict.isReady() || !isTolerable() || !isWarm) last = verdict;
        }
        return verdict;
    }

    private Verdict checkNow() {
        if (isDraining) return DRAINING;
        if (!isMember.getAsBoolean()) return NO_MEMBER;
        if (!isPositioned) return Verdict.notReady("the first positions of new consumers are not stored yet");
        var verdict = roundTrip();
        if (verdict.isReady()) {
            answeredNanos = System.nanoTime();
            firstAnswer.complete(null);
        }
        return !verdict.isReady() && !isTolerable() ? verdict : isWarm ? Verdict.READY : WARMING_UP;
    }

    private boolean isTolerable() {
        return firstAnswer.isDone() && System.nanoTime() - answeredNanos < tolerance.toNanos();
    }

    private Verdict roundTrip() {
        var type = Probe.TYPE;
        var method = Objects.requireNonNull(type.method("Look"));
        var command = new EntityCommand(
                type,
                probeId,
                method,
                LookRequest.getDefaultInstance(),
                "",
                false,
                EntityCommand.ANY_REVISION,
                Instant.now().plus(timeout),
                "",
                "");
        try {
            var verdict = entities.askThroughShard(command)
                    .thenCombineAsync(entities.unroutedTypes(timeout), Readiness::verdict, Runnable::run);
            return verdict.get(timeout.plus(GRACE).toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException e) {
            return Verdict.notReady(
                    "an entity or a shard coordinator did not answer within " + timeout.toMillis() + " ms");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Verdict.notReady("the check was interrupted");
        } catch (ExecutionException e) {
            return Verdict.notReady("the probe failed: " + e.getCause());
        }
    }

    private static Verdict verdict(CommandOutcome probe, List<String> unrouted) {
        if (!unrouted.isEmpty())
            return Verdict.notReady("no shard coordinator answers this node for " + String.join(", ", unrouted));
        return probe.fold(
                completed -> Verdict.READY,
                rejection -> Verdict.notReady("the probe was rejected: " + rejection.message()),
                notServing -> Verdict.notReady("entities do not answer: " + notServing.reason()),
                unknown -> Verdict.notReady("entities do not answer: " + unknown.reason()));
    }

    /** The result of a check, with the reason if the node is not ready. */
    public record Verdict(boolean isReady, String reason) {
        static final Verdict READY = new Verdict(true, "");

        static Verdict notReady(String reason) {
            return new Verdict(false, reason);
        }
    }
}
