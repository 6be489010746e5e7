package dev.parvi.sharding.threads;

import com.typesafe.config.Config;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.pekko.actor.Scheduler;
import org.apache.pekko.dispatch.DispatcherPrerequisites;
import org.apache.pekko.dispatch.ExecutorServiceConfigurator;
import org.apache.pekko.dispatch.ExecutorServiceFactory;
import org.jspecify.annotations.Nullable;

/**
 * The thread pool for everything except entities: sockets, HTTP, shards and timers. Waking another thread takes longer than most tasks. The
 * first task that a task submits therefore runs after it on the same thread, as in Go's scheduler.
 *
 * <p>That task may also be an entity's task, which runs the code of its author, unless such tasks already occupy all threads but one. One
 * thread is therefore always free of author code. A thread that author code blocks for long is replaced. After a long call, entities use
 * only their own threads for {@value #REST} times the duration of that call. No other task waits for author code, see {@link #beforeCode}.
 */
public final class NodeThreads extends WatchedThreads {
    /** The number of tasks that a thread runs in a chain before it takes the next one from the queue. */
    private static final int CHAIN_MAX = 16;

    private static final int THREADS_MAX = 32;
    private static final long LONG_NANOS = 1_000_000;
    private static final int REST = 10;

    private static final ThreadLocal<@Nullable Slot> CURRENT = new ThreadLocal<>();

    private final Set<Slot> slots = ConcurrentHashMap.newKeySet();
    private final AtomicInteger places;
    private volatile long restEndNanos = System.nanoTime();

    NodeThreads(int size, ThreadFactory factory, Scheduler scheduler) {
        super(size, 2 * size, factory, scheduler);
        this.places = new AtomicInteger(size - 1);
    }

    /**
     * Runs an entity's task after the current task. Returns false if the current thread does not belong to such a pool, or cannot accept
     * the task.
     */
    static boolean runNext(Runnable entityTask) {
        var slot = CURRENT.get();
        return slot != null && slot.next.getPlain() == null && slot.pool.host(entityTask, slot);
    }

    /** Moves the task that waits for this thread to another one. Must be called before the code of an entity author runs. */
    public static void beforeCode() {
        var slot = CURRENT.get();
        if (slot != null && slot.next.getPlain() != null) slot.giveAway();
    }

    /** Runs the task after all tasks that are waiting now, and not ahead of them on this thread. */
    public static void executeLast(Executor threads, Runnable task) {
        var slot = CURRENT.get();
        if (slot == null || slot.pool.getQueue().isEmpty()) threads.execute(task);
        else slot.pool.enqueue(task);
    }

    private boolean host(Runnable entityTask, Slot slot) {
        if (System.nanoTime() - restEndNanos < 0) return false;
        if (places.decrementAndGet() >= 0 && slot.offer(() -> runCode(entityTask))) return true;
        places.incrementAndGet();
        return false;
    }

    private void runCode(Runnable entityTask) {
        var begunNanos = System.nanoTime();
        onCodeBegun();
        try {
            entityTask.run();
        } finally {
            onCodeEnded();
            var now = System.nanoTime();
            if (now - begunNanos > LONG_NANOS) restEndNanos = now + REST * (now - begunNanos);
            places.incrementAndGet();
        }
    }

    @Override
    public void execute(Runnable task) {
        var slot = CURRENT.get();
        if (slot == null || slot.pool != this || !slot.offer(task)) super.execute(task);
    }

    @Override
    protected void beforeExecute(Thread thread, Runnable task) {
        if (CURRENT.get() != null) return;
        var slot = new Slot(this, thread, new AtomicReference<>());
        slots.add(slot);
        CURRENT.set(slot);
    }

    @Override
    protected void afterExecute(Runnable task, Throwable failure) {
        var slot = CURRENT.get();
        if (slot == null) return;
        for (var n = 0; n < CHAIN_MAX && slot.next.getPlain() != null; n++) slot.run();
        slot.giveAway();
    }

    @Override
    boolean needsTicks() {
        return super.needsTicks() || slots.stream().anyMatch(slot -> slot.next.get() != null);
    }

    /** Returns waiting tasks to the queue, so that a blocked task does not delay the next one. */
    @Override
    void tick() {
        slots.forEach(Slot::giveAway);
        slots.removeIf(slot -> !slot.thread.isAlive());
        super.tick();
    }

    private void enqueue(Runnable task) {
        super.execute(task);
    }

    /** The task that a thread runs next, before it takes one from the queue. */
    private record Slot(NodeThreads pool, Thread thread, AtomicReference<@Nullable Runnable> next) {
        boolean offer(Runnable task) {
            var isTaken = next.compareAndSet(null, task);
            if (isTaken) pool.requestTick();
            return isTaken;
        }

        void run() {
            var task = next.getAndSet(null);
            if (task != null) task.run();
        }

        void giveAway() {
            var task = next.getAndSet(null);
            if (task != null) pool.enqueue(task);
        }
    }

    /** Creates the pool. Pekko instantiates this class by its name in the dispatcher configuration. */
    static final class Configurator extends ExecutorServiceConfigurator {
        private final Scheduler scheduler;

        Configurator(Config config, DispatcherPrerequisites prerequisites) {
            super(config, prerequisites);
            this.scheduler = prerequisites.scheduler();
        }

        @Override
        public ExecutorServiceFactory createExecutorServiceFactory(String id, ThreadFactory factory) {
            return () -> new NodeThreads(Math.min(processors(), THREADS_MAX), named(factory, id), scheduler);
        }
    }
}
