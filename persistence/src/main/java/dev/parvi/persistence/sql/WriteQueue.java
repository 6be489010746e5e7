package dev.parvi.persistence.sql;

import dev.parvi.persistence.PersistenceSettings;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * The bounded queue in front of the writers, with one lane for each. Many threads add tasks; a writer takes groups of them from its lane
 * and reports when they are done. All writes of an entity use the same lane, which preserves their order. The limits apply to all lanes
 * together.
 */
public final class WriteQueue {
    /** Gathering ends if no task arrives during this fraction of the maximum wait. */
    private static final int STALLS_A_WAIT = 6;

    /** Waiting saves one sync at best, and the disk is idle meanwhile. So gathering lasts at most this fraction of a transaction. */
    private static final int WAITS_A_TRANSACTION = 4;

    /** The timers of the operating system are too coarse for shorter waits. */
    private static final long WAIT_MIN_NANOS = 200_000;

    private final PersistenceSettings settings;
    private final long groupBytesMax;
    private final ReentrantLock lock = new ReentrantLock();
    private final List<Lane> lanes = new ArrayList<>();
    private int unanswered;
    private long unansweredBytes;
    private boolean closed;

    private WriteQueue(PersistenceSettings settings, int count, long groupBytesMax, boolean isPaced) {
        this.settings = settings;
        this.groupBytesMax = groupBytesMax;
        for (var n = 0; n < count; n++) lanes.add(new Lane(isPaced ? new GroupPacing(settings.groupMax()) : null));
    }

    /** Returns a queue with one lane, whose writer waits briefly for more tasks so that they share a sync. */
    public static WriteQueue paced(PersistenceSettings settings) {
        return new WriteQueue(settings, 1, Long.MAX_VALUE, true);
    }

    /** Returns a queue whose writers take the waiting tasks at once. Only a group of one task can exceed {@code groupBytesMax}. */
    public static WriteQueue withLanes(PersistenceSettings settings, int count, long groupBytesMax) {
        return new WriteQueue(settings, count, groupBytesMax, false);
    }

    public Lane lane(int number) {
        return lanes.get(number);
    }

    /** Returns an empty string if the task was accepted, and otherwise the reason. */
    String offer(WriteTask<?> task) {
        var hash = task.entity().hashCode() * 0x9E3779B9;
        var lane = lanes.get(Math.floorMod(hash ^ (hash >>> 16), lanes.size()));
        lock.lock();
        try {
            if (closed) return "the store is closed";
            if (unanswered >= settings.queueMax()) return "the store's queue is full: " + unanswered + " writes wait";
            if (unansweredBytes + task.sizeBytes > settings.queueBytesMax())
                return "the store's queue is full: " + unansweredBytes + " bytes wait, " + task.sizeBytes
                        + " more arrived";
            unanswered++;
            unansweredBytes += task.sizeBytes;
            lane.waiting.addLast(task);
            if (lane.waiting.size() >= lane.wakeAt) lane.enoughWaiting.signal();
            return "";
        } finally {
            lock.unlock();
        }
    }

    public int unanswered() {
        lock.lock();
        try {
            return unanswered;
        } finally {
            lock.unlock();
        }
    }

    /** Refuses new tasks. Accepted ones can still be taken. */
    public void close() {
        lock.lock();
        try {
            closed = true;
            for (var lane : lanes) lane.enoughWaiting.signal();
        } finally {
            lock.unlock();
        }
    }

    /** The tasks of one writer. */
    public final class Lane {
        private final ArrayDeque<WriteTask<?>> waiting = new ArrayDeque<>();
        private final Condition enoughWaiting = lock.newCondition();
        private final @Nullable GroupPacing pacing;
        private int wakeAt = 1;
        private boolean arrivalsStopped;
        private long takenNanos;
        private long transactionNanos;

        private Lane(@Nullable GroupPacing pacing) {
            this.pacing = pacing;
        }

        /** Returns the next group in the order of arrival, or an empty list if the queue is closed and this lane is empty. */
        public List<WriteTask<?>> take() {
            lock.lock();
            try {
                wakeAt = 1;
                while (waiting.isEmpty() && !closed) enoughWaiting.awaitUninterruptibly();
                if (pacing != null) gather(pacing.target());
                wakeAt = Integer.MAX_VALUE;
                var group = new ArrayList<WriteTask<?>>(Math.min(waiting.size(), settings.groupMax()));
                var bytes = 0L;
                while (!waiting.isEmpty() && group.size() < settings.groupMax()) {
                    bytes += waiting.getFirst().sizeBytes;
                    if (bytes > groupBytesMax && !group.isEmpty()) break;
                    group.add(waiting.removeFirst());
                }
                takenNanos = System.nanoTime();
                return group;
            } finally {
                lock.unlock();
            }
        }

        /** Frees the capacity that these tasks used. */
        public void done(List<WriteTask<?>> group) {
            lock.lock();
            try {
                transactionNanos = System.nanoTime() - takenNanos;
                unanswered -= group.size();
                for (var task : group) unansweredBytes -= task.sizeBytes;
                if (pacing != null) pacing.committed(group.size(), arrivalsStopped, waiting.size());
            } finally {
                lock.unlock();
            }
        }

        private void gather(int target) {
            wakeAt = target;
            var longest = settings.groupWaitMax().toNanos();
            var worthwhile = transactionNanos / WAITS_A_TRANSACTION;
            arrivalsStopped = worthwhile < WAIT_MIN_NANOS;
            var end = System.nanoTime() + Math.min(longest, worthwhile);
            try {
                while (waiting.size() < wakeAt && !closed && !arrivalsStopped) {
                    var before = waiting.size();
                    var left = enoughWaiting.awaitNanos(Math.min(longest / STALLS_A_WAIT, end - System.nanoTime()));
                    arrivalsStopped = (left <= 0 && waiting.size() == before) || System.nanoTime() >= end;
                }
            } catch (InterruptedException unexpected) {
                arrivalsStopped = true;
            }
        }
    }
}
