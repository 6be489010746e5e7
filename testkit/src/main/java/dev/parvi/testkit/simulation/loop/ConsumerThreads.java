package dev.parvi.testkit.simulation.loop;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.locks.LockSupport;

/**
 * Runs the code of consumers. If it may block, as in {@code join()}, each piece gets a thread, and the loop waits until all of them have ended or wait
 * for a future. The order of events is the same either way, but threads are much slower.
 */
public final class ConsumerThreads {
    private final boolean mayBlock;
    private final Thread loop = Thread.currentThread();
    private final List<Thread> started = new ArrayList<>();

    public ConsumerThreads(boolean mayBlock) {
        this.mayBlock = mayBlock;
    }

    public boolean mayBlock() {
        return mayBlock;
    }

    public void run(Runnable code) {
        // A thread of a crashed node that starts further code would wait for itself.
        if (!mayBlock || Thread.currentThread() instanceof ConsumerThread) {
            code.run();
            return;
        }
        var thread = new ConsumerThread(code);
        started.add(thread);
        thread.start();
        awaitRest();
    }

    /** Completes a future for which a thread waits. That does not block, so it needs no thread of its own. */
    public void release(Runnable completion) {
        completion.run();
        if (!(Thread.currentThread() instanceof ConsumerThread)) awaitRest();
    }

    private void awaitRest() {
        // One thread may release another that was looked at before it, so two passes in a row must find them at rest.
        for (var passes = 0; passes < 2; ) {
            started.removeIf(each -> !each.isAlive());
            passes = started.stream().allMatch(ConsumerThreads::awaitsFuture) ? passes + 1 : 0;
            if (passes == 0) LockSupport.parkNanos(10_000);
        }
    }

    /** Ends the threads that wait for a step or a state on a node that has crashed. They end one after the other, because they share the loop. */
    public void close() {
        for (var thread : List.copyOf(started)) {
            thread.interrupt();
            while (thread.isAlive() && (thread.isInterrupted() || !awaitsFuture(thread))) LockSupport.parkNanos(10_000);
        }
    }

    /** Returns whether the current thread belongs to the simulation. */
    public boolean isOurs() {
        return Thread.currentThread() == loop || Thread.currentThread() instanceof ConsumerThread;
    }

    /** A thread that waits for a {@code CompletableFuture} is parked on a blocker that knows whether it has completed. */
    public static boolean awaitsFuture(Thread thread) {
        return LockSupport.getBlocker(thread) instanceof ForkJoinPool.ManagedBlocker blocker && !blocker.isReleasable();
    }

    private static final class ConsumerThread extends Thread {
        ConsumerThread(Runnable code) {
            super(code, "parvi-simulated-consumer");
            setDaemon(true);
        }
    }
}
