package dev.parvi.core.membership;

import dev.parvi.core.logs.DataKind;
import dev.parvi.core.logs.Logs;
import dev.parvi.entity.util.Futures;
import dev.parvi.protobuf.Eviction.Cause;
import dev.parvi.protobuf.StoreMember;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Measures how long a node takes for a piece of work that is the same on all nodes. The work needs what a command needs: a thread, room in the audit
 * log, and reads and writes of the store. It runs no code of users and waits for no entity, so a hot or failing entity cannot get its node evicted.
 *
 * <p>The check uses the store only while this node's appends and loads fail or hang, or some node is slow or stuck. A healthy cluster therefore
 * writes nothing for it. Time is counted in rounds, so a pause of the process does not count. Not thread-safe, except for {@link #run}.
 */
public final class WorkCheck {
    private static final int ROUNDS_BETWEEN = 4;
    /**
     * The number of event logs that the check writes to. All nodes share these logs, because a log for each node would remain in the store after its
     * node is lost. Each write goes to the next log, so that the result does not depend on one range of a Cassandra ring.
     */
    private static final int LOGS = 64;

    private static final int ERASED_EVERY = 16;
    private static final int FAILURE_ROUNDS = 20;

    private final Worksite node;
    private final Logs logs;
    private final StoreMember self;
    private final AtomicLong writes = new AtomicLong();
    private @Nullable Trial trial;
    private Totals totals = new Totals(0, 0, 0, 0);
    private volatile long rounds;
    /** The round in which the latest trial began. If trials keep failing, the round in which the first failed trial began. */
    private long unprovenSince;

    private long lastRounds;
    private Cause lastObstacle = Cause.SLOW_STORE;
    private boolean hasFailed;
    private boolean hasWritten;
    private boolean isInDoubt;
    private long perSecond;
    private long failedUntil;

    /** What the work of a node needs besides the store. Thread-safe. */
    public interface Worksite {
        /** Returns the threads that serve requests and route commands. */
        Executor threads();

        /** Returns false while requests are refused because the audit log is full. */
        boolean hasRoomInLog();

        boolean isLogStalled();

        Totals totals();
    }

    /**
     * Counts the appends and loads of a node: how many have completed or failed since the node started, and how many are pending.
     *
     * @param queries the answered queries. They keep a node busy, but do not show that the store works
     */
    public record Totals(long completed, long failed, long pending, long queries) {}

    public WorkCheck(Worksite node, Logs logs, long self) {
        this.node = node;
        this.logs = logs;
        this.self = StoreMember.newBuilder().setId(self).build();
    }

    /** Does the whole work once, for a node that wants to join. */
    public CompletableFuture<Void> run() {
        return new Trial(true).result;
    }

    /** Call it once in each round of the {@link FailureDetector}. */
    public WorkState advance(FailureDetector.Comparison comparison) {
        rounds = rounds + 1;
        if (trial != null && trial.result.isDone()) end(trial);
        if (rounds % ROUNDS_BETWEEN == 0) {
            count();
            if (trial == null) begin(comparison);
        }
        var waited = trial != null || hasFailed ? rounds - unprovenSince : 0;
        var isCurrent = trial != null && rounds - trial.begunAt > (hasFailed ? ROUNDS_BETWEEN : lastRounds);
        return new WorkState(
                Math.max(waited, lastRounds) * FailureDetector.ROUND_MILLIS,
                trial != null && isCurrent ? trial.obstacle : lastObstacle,
                hasWritten,
                rounds < failedUntil,
                node.isLogStalled(),
                perSecond);
    }

    /**
     * Compares the totals with the previous count. If an append or load has failed or seems to hang, the next trial uses the store. Requests seem to
     * hang if fewer have completed between the two counts than were pending at each count.
     */
    private void count() {
        var before = totals;
        totals = node.totals();
        var completed = totals.completed - before.completed;
        perSecond = completed + totals.queries - before.queries;
        if (totals.failed > before.failed) failedUntil = rounds + FAILURE_ROUNDS;
        isInDoubt |= totals.failed > before.failed || Math.min(before.pending, totals.pending) > completed;
    }

    private void begin(FailureDetector.Comparison comparison) {
        var isProven = !hasFailed && lastRounds <= ROUNDS_BETWEEN;
        if (!hasFailed) unprovenSince = rounds;
        trial = new Trial(
                switch (comparison) {
                    case IMPOSSIBLE -> false;
                    case UNNEEDED -> isInDoubt || !isProven;
                    case NEEDED -> true;
                });
        isInDoubt = false;
    }

    private void end(Trial ended) {
        trial = null;
        hasFailed = ended.result.isCompletedExceptionally();
        hasWritten = !hasFailed && ended.usesStore;
        lastRounds = hasFailed ? 0 : rounds - ended.begunAt;
        lastObstacle = hasFailed && ended.obstacle == Cause.SLOW_STORE ? Cause.FAILING_STORE : ended.longest();
    }

    /** One run of the work. */
    private final class Trial {
        private final boolean usesStore;
        private final long begunAt = rounds;
        private final CompletableFuture<Void> result;
        private volatile Cause obstacle = Cause.BLOCKED_THREADS;
        private volatile long threadAt;

        Trial(boolean usesStore) {
            this.usesStore = usesStore;
            this.result = CompletableFuture.runAsync(this::requireRoomInLog, node.threads())
                    .thenCompose(hasRoom -> usesStore ? write() : Futures.done());
        }

        private void requireRoomInLog() {
            threadAt = rounds;
            obstacle = Cause.BLOCKED_LOG;
            // If the audit log is full but is still being written out, requests are only slowed down. So the check
            // fails only if the output is stalled too.
            if (!node.hasRoomInLog() && node.isLogStalled())
                throw new IllegalStateException("the audit log has no room");
            obstacle = Cause.SLOW_STORE;
        }

        /** An append that loses against another node's append counts as a success, because the store has answered it. */
        private CompletableFuture<Void> write() {
            var log = DataKind.WORK_CHECKS.logOf(
                    Integer.toString(Math.floorMod(self.getId() + writes.getAndIncrement(), LOGS)));
            return logs.head(log)
                    .thenCompose(head -> logs.append(
                                    log, head, List.of(Logs.event(self).build()))
                            .thenCompose(isStored ->
                                    head % ERASED_EVERY == ERASED_EVERY - 1 ? logs.erase(log, head) : Futures.done()));
        }

        Cause longest() {
            return !hasFailed && threadAt - begunAt > rounds - threadAt ? Cause.BLOCKED_THREADS : obstacle;
        }
    }
}
