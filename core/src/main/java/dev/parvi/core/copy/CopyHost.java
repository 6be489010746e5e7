package dev.parvi.core.copy;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;

/** The clocks and threads of a copy. The simulation replaces them. */
public interface CopyHost extends InstantSource {
    CopyHost SYSTEM = new CopyHost() {
        @Override
        public Instant instant() {
            return Instant.now();
        }

        @Override
        public long nanos() {
            return System.nanoTime();
        }

        @Override
        public long reserveGeneration(long least) {
            return MachineGenerations.reserve(least);
        }
    };

    /** Returns a monotonic time, for measuring durations. */
    default long nanos() {
        return TimeUnit.MILLISECONDS.toNanos(millis());
    }

    /** Reserves and returns the lowest generation, not below {@code least}, that no other restore, import or promotion on this machine has taken. */
    default long reserveGeneration(long least) {
        return least;
    }

    default void sleep(Duration time) throws InterruptedException {
        Thread.sleep(time.toMillis());
    }

    default ExecutorService threads(String name, int count) {
        return Executors.newFixedThreadPool(count, work -> {
            var thread = new Thread(work, name);
            thread.setDaemon(true);
            return thread;
        });
    }
}
