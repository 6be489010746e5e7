package dev.parvi.persistence.cassandra.history;

import dev.parvi.entity.NotServing;
import dev.parvi.entity.OutcomeUnknown;
import dev.parvi.entity.util.Failures;
import dev.parvi.persistence.EventLog.Append;
import dev.parvi.persistence.EventLog.AppendLimits;
import dev.parvi.persistence.EventLog.AppendResult;
import dev.parvi.persistence.EventLog.Appended;
import dev.parvi.persistence.EventStore.Record;
import dev.parvi.persistence.PersistenceSettings;
import dev.parvi.persistence.StoreCounters;
import dev.parvi.persistence.cassandra.connection.CassandraSettings;
import dev.parvi.persistence.cassandra.connection.Requests.RequestFailure;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** A bounded queue of writes. It combines waiting appends of one entity, and completes each caller's future with its own result. */
public final class AppendQueue {
    private static final long CHANGE_BYTES = 256;
    /** An append is one batch, which can contain 65,535 statements. Each record needs one statement, or two if it has a key. */
    private static final int RECORDS_MAX = 30_000;

    private final Appends appends;
    private final PersistenceSettings common;
    private final StoreCounters counters;
    private final AppendLimits limits;
    private final PerEntityQueue<Write<?>> lanes;
    private final CompletableFuture<Void> drained = new CompletableFuture<>();
    private int unanswered;
    private long unansweredBytes;
    private boolean closed;

    public AppendQueue(
            Appends appends, PersistenceSettings common, CassandraSettings settings, StoreCounters counters) {
        this.appends = appends;
        this.common = common;
        this.counters = counters;
        this.limits = new AppendLimits(settings.appendBytesMax(), RECORDS_MAX);
        this.lanes =
                new PerEntityQueue<>(settings.inFlightMax(), (group, next) -> next.joins(group), AppendQueue::start);
    }

    public AppendLimits limits() {
        return limits;
    }

    public CompletableFuture<AppendResult> append(Append append) {
        if (append.sizeBytes() > limits.bytesMax())
            return refused("events of " + append.sizeBytes() + " bytes exceed the size limit of one append,"
                    + " parvi.persistence.cassandra.append-bytes-max");
        if (append.records().size() > limits.recordsMax())
            return refused(append.records().size() + " events are more than the " + RECORDS_MAX + " of one append");
        return accept(append.entity(), append.sizeBytes(), new AppendWrite(append));
    }

    /** Runs another operation that must not run concurrently with an append of the entity. */
    public <T> CompletableFuture<T> change(String entity, Supplier<CompletableFuture<T>> change) {
        return accept(entity, CHANGE_BYTES, new Change<>(change));
    }

    public synchronized int unanswered() {
        return unanswered;
    }

    /** Refuses new writes. Completes when the accepted ones have ended. */
    public synchronized CompletableFuture<Void> close() {
        closed = true;
        if (unanswered == 0) drained.complete(null);
        return drained;
    }

    /** Starts a group of writes. A thrown exception would block the entity's queue permanently, so it is passed to the waiting callers instead. */
    private static CompletableFuture<?> start(List<Write<?>> group, Runnable slot) {
        try {
            return group.get(0).run(group, slot);
        } catch (RuntimeException | Error unexpected) {
            for (var each : group)
                if (!each.answer.isDone())
                    each.fail(new OutcomeUnknown("the write failed inside this node", unexpected));
            return CompletableFuture.completedFuture(null);
        }
    }

    private <T> CompletableFuture<T> accept(String entity, long bytes, Write<T> write) {
        var refusal = enter(bytes);
        if (!refusal.isEmpty()) return refused(refusal);
        lanes.add(entity, write);
        return write.answer;
    }

    private <T> CompletableFuture<T> refused(String why) {
        counters.onFailed(1);
        return CompletableFuture.failedFuture(new NotServing(why));
    }

    /** Reserves room for a write. Returns an empty string, or the reason why there is no room. */
    private synchronized String enter(long bytes) {
        if (closed) return "the store is closed";
        if (unanswered >= common.queueMax()) return "the store's queue is full: " + unanswered + " writes wait";
        if (unansweredBytes + bytes > common.queueBytesMax())
            return "the store's queue is full: " + unansweredBytes + " bytes wait, " + bytes + " more arrived";
        unanswered++;
        unansweredBytes += bytes;
        return "";
    }

    private synchronized void leave(long bytes) {
        unansweredBytes -= bytes;
        if (--unanswered == 0 && closed) drained.complete(null);
    }

    /** Executes appends. The queue passes on at most one append of each entity at a time. */
    @FunctionalInterface
    public interface Appends {
        /** @see CassandraAppends#execute */
        CompletableFuture<AppendResult> execute(Append append, Runnable onDoubt);
    }

    /** An accepted write and the future of its caller. */
    private abstract class Write<T> {
        final CompletableFuture<T> answer = new CompletableFuture<>();
        private final long sizeBytes;

        Write(long sizeBytes) {
            this.sizeBytes = sizeBytes;
        }

        /** Returns whether this write may run together with the group of writes before it. */
        abstract boolean joins(List<Write<?>> group);

        /** Runs the group that starts with this write. Completes when all its writes have a result. */
        abstract CompletableFuture<?> run(List<Write<?>> group, Runnable slot);

        void succeed(T result) {
            leave(sizeBytes);
            answer.complete(result);
        }

        void fail(Throwable failure) {
            leave(sizeBytes);
            counters.onFailed(1);
            answer.completeExceptionally(Failures.cause(failure));
        }
    }

    private final class Change<T> extends Write<T> {
        private final Supplier<CompletableFuture<T>> change;

        Change(Supplier<CompletableFuture<T>> change) {
            super(CHANGE_BYTES);
            this.change = change;
        }

        @Override
        boolean joins(List<Write<?>> group) {
            return false;
        }

        @Override
        CompletableFuture<?> run(List<Write<?>> group, Runnable slot) {
            return change.get().whenComplete((done, failure) -> {
                if (failure == null) succeed(done);
                else fail(RequestFailure.toContract(failure));
            });
        }
    }

    private final class AppendWrite extends Write<AppendResult> {
        private final Append append;

        AppendWrite(Append append) {
            super(append.sizeBytes());
            this.append = append;
        }

        /**
         * Returns whether this append continues the group's last append, has the same writer, and keeps the group within the limits of one append.
         */
        @Override
        boolean joins(List<Write<?>> group) {
            if (!(group.get(group.size() - 1) instanceof AppendWrite before)) return false;
            var sum = append.sizeBytes();
            var records = append.records().size();
            for (var each : group) {
                sum += each.sizeBytes;
                if (each instanceof AppendWrite earlier)
                    records += earlier.append.records().size();
            }
            return before.append.lastRevision() == append.expectedRevision()
                    && before.append.writer().equals(append.writer())
                    && sum <= limits.bytesMax()
                    && records <= limits.recordsMax();
        }

        @Override
        CompletableFuture<?> run(List<Write<?>> group, Runnable slot) {
            var all = new ArrayList<AppendWrite>(group.size());
            for (var each : group) all.add((AppendWrite) each);
            if (all.size() == 1) return runAlone(slot);
            return appends.execute(together(all), slot)
                    .handle((result, failure) -> {
                        if (failure == null && result instanceof Appended) return stored(all);
                        if (failure == null) return oneByOne(all, slot);
                        for (var each : all) each.fail(failure);
                        return CompletableFuture.completedFuture(null);
                    })
                    .thenCompose(answered -> answered);
        }

        private CompletableFuture<?> runAlone(Runnable slot) {
            return appends.execute(append, slot).whenComplete((result, failure) -> {
                if (failure != null) fail(failure);
                else complete(result, result instanceof Appended);
            });
        }

        private CompletableFuture<?> stored(List<AppendWrite> group) {
            var first = true;
            for (var each : group) {
                each.complete(new Appended(each.append.lastRevision()), first);
                first = false;
            }
            return CompletableFuture.completedFuture(null);
        }

        /**
         * Runs the appends of a group separately, after the combined append has found an unexpected head. Some of them may be retries of appends that
         * are already stored, and each such retry must succeed.
         */
        private CompletableFuture<?> oneByOne(List<AppendWrite> group, Runnable slot) {
            var all = CompletableFuture.<Object>completedFuture(null);
            for (var each : group)
                all = all.thenCompose(done -> each.runAlone(slot).handle((result, failure) -> null));
            return all;
        }

        private void complete(AppendResult result, boolean wrote) {
            counters.onAnswered(append, result);
            if (wrote) counters.onCommitted();
            succeed(result);
        }

        private Append together(List<AppendWrite> group) {
            var first = group.get(0).append;
            var records = new ArrayList<Record>();
            for (var each : group) records.addAll(each.append.records());
            return new Append(first.entity(), first.expectedRevision(), first.writer(), records);
        }
    }
}
