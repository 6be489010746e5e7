package dev.parvi.persistence.sql;

import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;

/** Creates the daemon threads of a store and waits for their end. */
public final class StoreThreads {
    private static final long TIMEOUT_SECONDS = 30;

    private StoreThreads() {}

    /**
     * Waits until the thread has ended, and returns false if it is stuck. An interrupt does not end the wait, because data could be
     * lost.
     */
    public static boolean await(Thread thread) {
        return await(millis -> {
            thread.join(millis);
            return !thread.isAlive();
        });
    }

    public static boolean await(ExecutorService threads) {
        return await(millis -> threads.awaitTermination(millis, TimeUnit.MILLISECONDS));
    }

    private static boolean await(Wait wait) {
        var end = System.nanoTime() + TimeUnit.SECONDS.toNanos(TIMEOUT_SECONDS);
        var interrupted = false;
        try {
            while (true) {
                var left = TimeUnit.NANOSECONDS.toMillis(end - System.nanoTime());
                if (left <= 0) return false;
                try {
                    return wait.ended(left);
                } catch (InterruptedException again) {
                    interrupted = true;
                }
            }
        } finally {
            if (interrupted) Thread.currentThread().interrupt();
        }
    }

    private interface Wait {
        boolean ended(long millis) throws InterruptedException;
    }
}
