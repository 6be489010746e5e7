package dev.parvi.sharding.threads;

import dev.parvi.tasks.BackgroundTask;
import dev.parvi.tasks.BusyTimer;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.pekko.actor.Scheduler;
import org.apache.pekko.dispatch.MonitorableThreadFactory;
import scala.concurrent.ExecutionContext;

/**
 * A thread pool that replaces threads which entity code blocks. It has one thread for each processor. It grows by one thread for each call
 * that runs for longer than {@link #TICK} times {@link #LONG_TICKS}, and shrinks when these calls end.
 *
 * <p>This is not a {@link java.util.concurrent.ForkJoinPool}: there, code that waits for a parallel stream could run tasks of other
 * entities in the middle of its own.
 */
abstract class WatchedThreads extends ThreadPoolExecutor {
    private static final Duration TICK = Duration.ofMillis(10);
    private static final int LONG_TICKS = 3;
    private static final int SHRINK_TICKS = 10;

    private final int usual;
    private final int most;
    /** The time in ticks. It is cheaper to read than a clock, and a pause of the whole JVM does not count as a long call. */
    private final AtomicInteger ticks = new AtomicInteger(1);

    private final Set<Worker> workers = ConcurrentHashMap.newKeySet();
    private final ThreadLocal<Worker> current = ThreadLocal.withInitial(this::worker);
    private final BusyTimer ticker;

    /**
     * Creates the pool. The scheduler thread adds and removes threads.
     *
     * @param usual the number of threads while no call takes long
     * @param most the maximum number of threads
     */
    WatchedThreads(int usual, int most, ThreadFactory factory, Scheduler scheduler) {
        super(usual, usual, 0, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), factory);
        this.usual = usual;
        this.most = Math.max(usual, most);
        this.ticker = new BusyTimer(
                tick -> scheduler.scheduleOnce(TICK, tick, ExecutionContext.parasitic$.MODULE$),
                this::needsTicks,
                BackgroundTask.guarded("entity-threads", this::tick));
    }

    /** Returns the number of processors, but at least two: with one thread, a blocked task would stop all others. */
    static int processors() {
        return Math.max(2, Runtime.getRuntime().availableProcessors());
    }

    /** Returns a factory that names its threads after the dispatcher. */
    static ThreadFactory named(ThreadFactory factory, String dispatcher) {
        return factory instanceof MonitorableThreadFactory pekko
                ? pekko.withName(pekko.name() + "-" + dispatcher)
                : factory;
    }

    private Worker worker() {
        var worker = new Worker(Thread.currentThread(), new AtomicInteger());
        workers.add(worker);
        return worker;
    }

    /** Marks the current thread as running entity code. */
    final void onCodeBegun() {
        current.get().busySince().set(ticks.getPlain());
        ticker.onBusy();
    }

    final void requestTick() {
        ticker.onBusy();
    }

    boolean needsTicks() {
        return !isShutdown()
                && (getCorePoolSize() > usual
                        || workers.stream().anyMatch(worker -> worker.busySince.get() != Worker.IDLE));
    }

    final void onCodeEnded() {
        current.get().busySince().setRelease(Worker.IDLE);
    }

    void tick() {
        var now = ticks.incrementAndGet();
        workers.removeIf(worker -> !worker.thread().isAlive());
        var occupied =
                (int) workers.stream().filter(worker -> worker.isOccupied(now)).count();
        var size = getCorePoolSize();
        var wanted = Math.min(most, usual + occupied);
        if (wanted > size) {
            setMaximumPoolSize(wanted);
            setCorePoolSize(wanted);
        } else if (wanted < size && now % SHRINK_TICKS == 0) {
            setCorePoolSize(size - 1);
            setMaximumPoolSize(size - 1);
        }
    }

    /** A thread, and the tick at which its current call started. */
    private record Worker(Thread thread, AtomicInteger busySince) {
        static final int IDLE = 0;

        boolean isOccupied(int now) {
            var since = busySince.getAcquire();
            return since != IDLE && now - since >= LONG_TICKS;
        }
    }
}
