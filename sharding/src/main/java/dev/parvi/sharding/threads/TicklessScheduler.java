package dev.parvi.sharding.threads;

import com.typesafe.config.Config;
import java.io.Closeable;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.apache.pekko.actor.AbstractScheduler;
import org.apache.pekko.actor.Cancellable;
import org.apache.pekko.actor.Scheduler;
import org.apache.pekko.actor.SchedulerException;
import org.apache.pekko.event.LoggingAdapter;
import org.jspecify.annotations.Nullable;
import scala.concurrent.ExecutionContext;
import scala.concurrent.duration.FiniteDuration;

/**
 * A scheduler for Pekko that sleeps until a task is due. Pekko's own wakes a hundred times a second, and keeps cancelled tasks until their time.
 * Times are rounded, so that tasks share a wake-up: to 10 ms like there, and for a repeated task to its period or half a second.
 *
 * <p>Unlike in Pekko, the pause of a repeated task is rounded to the nearest such time, so it may be shorter by up to half its period or 250 ms,
 * whichever is less. Rounding up would turn a period of one second into 1.5 seconds. Use {@code scheduleOnce} for a minimum delay: it is never early.
 */
public final class TicklessScheduler extends AbstractScheduler implements Closeable {

    private static final long GRID_NANOS = TimeUnit.MILLISECONDS.toNanos(10);
    private static final long PERIODIC_GRID_MAX_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final long DELAY_MAX_NANOS = Long.MAX_VALUE / 4;

    private final long originNanos = System.nanoTime();
    private final ConcurrentSkipListSet<Entry> entries = new ConcurrentSkipListSet<>();
    private final AtomicLong numbers = new AtomicLong();
    private final LoggingAdapter log;
    private final Thread thread;
    private volatile long sleepsUntil = Long.MAX_VALUE;
    private volatile boolean isClosed;

    /** Pekko calls it for the class in {@code pekko.scheduler.implementation}. */
    public TicklessScheduler(Config config, LoggingAdapter log, ThreadFactory threads) {
        this.log = log;
        this.thread = threads.newThread(this::run);
        thread.start();
    }

    @Override
    public Cancellable scheduleOnce(FiniteDuration delay, Runnable code, ExecutionContext executor) {
        return start(new Task(code, executor, 0), delay);
    }

    @Override
    public Cancellable scheduleWithFixedDelay(
            FiniteDuration first, FiniteDuration period, Runnable code, ExecutionContext executor) {
        if (period.toNanos() <= 0) throw new IllegalArgumentException("a task cannot be repeated without a pause");
        return start(new Task(code, executor, Math.min(period.toNanos(), DELAY_MAX_NANOS)), first);
    }

    /** A task with a fixed rate keeps it while it is quick, because its times are rounded. It does not catch up after a pause. */
    @Override
    @SuppressWarnings("deprecation")
    public Cancellable schedule(FiniteDuration first, FiniteDuration period, Runnable code, ExecutionContext executor) {
        return scheduleWithFixedDelay(first, period, code, executor);
    }

    @Override
    public double maxFrequency() {
        return 1e9 / GRID_NANOS;
    }

    private Cancellable start(Task task, FiniteDuration delay) {
        var nanos = Math.min(delay.toNanos(), DELAY_MAX_NANOS);
        if (nanos > 0) task.planAt(roundedUp(now() + nanos, GRID_NANOS));
        if (isClosed && task.cancel()) throw new IllegalStateException("cannot enqueue after timer shutdown");
        if (nanos <= 0) task.executor.execute(task);
        return task;
    }

    private long now() {
        return System.nanoTime() - originNanos;
    }

    private static long roundedUp(long time, long grid) {
        return (time + grid - 1) / grid * grid;
    }

    private void run() {
        while (!isClosed) {
            sleepsUntil = Long.MAX_VALUE;
            var first = first();
            if (first == null || first.due > now()) {
                sleepsUntil = first == null ? Long.MAX_VALUE : first.due;
                LockSupport.parkNanos(sleepsUntil - now());
            } else if (entries.remove(first)) submit(first.task);
        }
    }

    private @Nullable Entry first() {
        var earliest = entries.iterator();
        return earliest.hasNext() ? earliest.next() : null;
    }

    private void submit(Task task) {
        try {
            task.executor.execute(task);
        } catch (RuntimeException | Error failure) {
            task.executor.reportFailure(failure);
        }
    }

    /** Like Pekko's scheduler, runs the tasks that ask for it, such as the shutdown of a dispatcher. These may add further ones, which are refused. */
    @Override
    public void close() {
        isClosed = true;
        LockSupport.unpark(thread);
        for (var entry = entries.pollFirst(); entry != null; entry = entries.pollFirst()) {
            try {
                if (entry.task.code instanceof Scheduler.TaskRunOnClose) entry.task.run();
            } catch (RuntimeException failure) {
                log.error(failure, "A task has failed at the end of the scheduler");
            }
        }
    }

    private record Entry(long due, long number, Task task) implements Comparable<Entry> {
        @Override
        public int compareTo(Entry other) {
            return due != other.due ? Long.compare(due, other.due) : Long.compare(number, other.number);
        }
    }

    private final class Task implements Runnable, Cancellable {

        private final Runnable code;
        private final ExecutionContext executor;
        /** 0 if it runs once. */
        private final long periodNanos;

        private @Nullable Entry planned;
        private boolean isCancelled;
        private boolean hasRun;

        Task(Runnable code, ExecutionContext executor, long periodNanos) {
            this.code = code;
            this.executor = executor;
            this.periodNanos = periodNanos;
        }

        synchronized void planAt(long due) {
            if (isCancelled) return;
            var entry = new Entry(due, numbers.incrementAndGet(), this);
            planned = entry;
            entries.add(entry);
            if (due < sleepsUntil) LockSupport.unpark(thread);
        }

        @Override
        public void run() {
            synchronized (this) {
                if (isCancelled) return;
                hasRun = periodNanos == 0;
            }
            try {
                code.run();
            } catch (SchedulerException stopped) {
                // Pekko ends the messages to a stopped actor with this exception.
                return;
            }
            if (periodNanos == 0 || isClosed) return;
            var grid = Math.max(GRID_NANOS, Math.min(periodNanos, PERIODIC_GRID_MAX_NANOS));
            planAt(roundedUp(now() + Math.max(1, periodNanos - grid / 2), grid));
        }

        @Override
        public synchronized boolean cancel() {
            if (isCancelled || hasRun) return false;
            isCancelled = true;
            if (planned != null) entries.remove(planned);
            return true;
        }

        @Override
        public synchronized boolean isCancelled() {
            return isCancelled;
        }
    }
}
