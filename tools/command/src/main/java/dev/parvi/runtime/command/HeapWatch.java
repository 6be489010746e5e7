package dev.parvi.runtime.command;

import dev.parvi.runtime.config.StartFailure;
import dev.parvi.tasks.Daemons;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.lang.ref.Reference;
import java.lang.ref.SoftReference;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * Ends the process when its heap is full. Otherwise, some threads would continue, and the process would seem to be alive. The JVM's option
 * {@code -XX:+ExitOnOutOfMemoryError} also ends the process when an entity requests a single array that is too large. This class allocates
 * small arrays instead, and only treats several failures in a row as a full heap.
 *
 * <p>Threads that die of an {@link OutOfMemoryError} release some memory, and may leave a node that neither works nor ends. More must
 * therefore be free after such an error. A soft reference reveals it, because the JVM clears all of them before it throws one. If a thread dies
 * without the memory to report it, the process ends at once: the node may have lost any of its threads by then.
 *
 * <p>In a large heap, one failed allocation can take minutes, because each waiting thread causes its own collections first. A second thread therefore
 * allocates nothing, and ends the process when it does little but collect garbage.
 */
final class HeapWatch {
    private static final Duration INTERVAL = Duration.ofSeconds(1);
    private static final Duration AGAIN_AFTER = Duration.ofMillis(200);
    private static final int FAILURES_MAX = 3;
    private static final int PIECE_BYTES = 64 << 10;
    /** With this share of the heap free, nothing needs to be allocated: that would cost an idle node a garbage collection every few seconds. */
    private static final int SUFFICIENT_SHARE = 8;
    /** The share of the heap that must be free. With less, the JVM spends most of its time on garbage collection. */
    private static final int SHARE = 256;

    private static final int SHARE_AFTER_ERROR = 16;

    private static final Duration WINDOW = Duration.ofSeconds(3);
    private static final int COLLECTING_PERCENT_MAX = 90;
    private static final long RESERVE_BYTES_MAX = 128 << 20;

    // Initialized early, because there is no memory for them, or for class loading, once the heap is full.
    private static final int EXIT_CODE = StartFailure.Exit.MACHINE.code();
    private static final byte[] LAST_WORDS =
            "Terminating due to java.lang.OutOfMemoryError: the heap is full\n".getBytes(StandardCharsets.UTF_8);

    /** Standard output without the lock of {@link System#out}, which a thread without memory may hold. */
    private static final FileOutputStream OUTPUT = new FileOutputStream(FileDescriptor.out);

    /** The JVM cannot halt while threads wait for one collection after the other, so they first get this memory. */
    @SuppressWarnings("UnusedVariable")
    private static volatile byte @Nullable [] reserve;

    private static volatile boolean isEnding;

    private HeapWatch() {}

    static void start() {
        // Has no effect but to initialize the classes behind halt(), which needs memory.
        Runtime.getRuntime().removeShutdownHook(Thread.currentThread());
        Thread.setDefaultUncaughtExceptionHandler(HeapWatch::report);
        var sentinel = new SoftReference<>(new Object());
        Daemons.of("parvi-heap", () -> watch(sentinel)).start();
        Daemons.of("parvi-collections", HeapWatch::watchCollections).start();
    }

    private static void watchCollections() {
        try {
            // A short command ends before it needs the beans, which take long to load.
            Thread.sleep(WINDOW.toMillis());
            reserve = new byte
                    [(int) Math.min(RESERVE_BYTES_MAX, Runtime.getRuntime().maxMemory() / SHARE)];
            // The cycles of ZGC and Shenandoah are no pauses.
            var collectors = ManagementFactory.getGarbageCollectorMXBeans().stream()
                    .filter(collector -> !collector.getName().endsWith("Cycles"))
                    .toArray(GarbageCollectorMXBean[]::new);
            for (var windows = 0; windows < FAILURES_MAX && !isEnding; )
                windows = isThrashing(collectors) ? windows + 1 : 0;
            terminate();
        } catch (InterruptedException ended) {
            Thread.currentThread().interrupt();
        }
    }

    /** Waits for one window. It must not ask how much is free: that takes the lock of the heap, for which it could wait for minutes. */
    private static boolean isThrashing(GarbageCollectorMXBean[] collectors) throws InterruptedException {
        var begun = System.nanoTime();
        var collected = collectionMillis(collectors);
        Thread.sleep(WINDOW.toMillis());
        var percent = 100 * (collectionMillis(collectors) - collected) / ((System.nanoTime() - begun) / 1_000_000);
        return percent >= COLLECTING_PERCENT_MAX;
    }

    private static long collectionMillis(GarbageCollectorMXBean[] collectors) {
        var millis = 0L;
        for (var collector : collectors) millis += collector.getCollectionTime();
        return millis;
    }

    private static long freeBytes() {
        var runtime = Runtime.getRuntime();
        return runtime.maxMemory() - runtime.totalMemory() + runtime.freeMemory();
    }

    /** The logger is not a constant, because a command sets up the log only later. */
    private static void report(Thread thread, Throwable failure) {
        try {
            if (failure instanceof OutOfMemoryError && !hasRoom(SHARE_AFTER_ERROR)) terminate();
            LoggerFactory.getLogger(HeapWatch.class).error("the thread {} has ended", thread.getName(), failure);
        } catch (OutOfMemoryError full) {
            terminate();
        }
    }

    private static void watch(SoftReference<Object> sentinel) {
        var failures = 0;
        while (failures < FAILURES_MAX && !isEnding) {
            try {
                Thread.sleep(failures == 0 ? INTERVAL.toMillis() : AGAIN_AFTER.toMillis());
                var hadError = sentinel.get() == null;
                failures = hasRoom(hadError ? SHARE_AFTER_ERROR : SHARE) ? 0 : failures + 1;
                if (hadError && failures == 0) sentinel = new SoftReference<>(new Object());
            } catch (OutOfMemoryError full) {
                failures++;
            } catch (InterruptedException ended) {
                return;
            }
        }
        terminate();
    }

    /** The write blocks if the output is not read, so the other watching thread follows without one. */
    private static void terminate() {
        reserve = null;
        var isFirst = !isEnding;
        isEnding = true;
        try {
            if (isFirst) OUTPUT.write(LAST_WORDS);
            else Thread.sleep(INTERVAL.toMillis());
        } catch (IOException | InterruptedException ignored) {
            // The exit code reports the failure as well.
        } finally {
            Runtime.getRuntime().halt(EXIT_CODE);
        }
    }

    private static boolean hasRoom(int share) {
        var runtime = Runtime.getRuntime();
        if (freeBytes() > runtime.maxMemory() / SUFFICIENT_SHARE) return true;
        var pieces = (int) Math.max(1, runtime.maxMemory() / share / PIECE_BYTES);
        try {
            var room = new byte[pieces][];
            for (var piece = 0; piece < pieces; piece++) room[piece] = new byte[PIECE_BYTES];
            Reference.reachabilityFence(room);
            return true;
        } catch (OutOfMemoryError full) {
            return false;
        }
    }
}
