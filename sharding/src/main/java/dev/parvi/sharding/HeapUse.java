package dev.parvi.sharding;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryType;
import java.lang.ref.SoftReference;
import java.util.List;

/** Shows whether a thread is the reason why the heap fills. Thread-safe. */
final class HeapUse {
    /** Ordinary code allocates less. Code that allocates without end has left time for an append by then. */
    private static final long SUSPICIOUS_BYTES = Runtime.getRuntime().maxMemory() / 16;

    private static final ThreadMXBean THREADS = ManagementFactory.getPlatformMXBean(ThreadMXBean.class);
    private static final boolean IS_COUNTED = THREADS.isThreadAllocatedMemorySupported();
    /** With each collector, only the pools of long-lived objects support a threshold. */
    private static final List<MemoryPoolMXBean> TENURED = ManagementFactory.getMemoryPoolMXBeans().stream()
            .filter(pool -> pool.getType() == MemoryType.HEAP && pool.isUsageThresholdSupported())
            .toList();

    private volatile long tenuredBytes = tenuredBytes();
    /** The JVM clears all soft references before it throws an {@link OutOfMemoryError}, which the code may catch. */
    private volatile SoftReference<Object> sentinel = new SoftReference<>(new Object());

    /** Must be called several times a second, before {@link Share#isFillingHeap}. */
    void sample() {
        tenuredBytes = tenuredBytes();
        if (sentinel.get() == null) sentinel = new SoftReference<>(new Object());
    }

    /** Begins to count what the current thread allocates. */
    Share begin() {
        return new Share();
    }

    private static long tenuredBytes() {
        return TENURED.stream().mapToLong(pool -> pool.getUsage().getUsed()).sum();
    }

    /** What one thread has allocated since {@link #begin}. */
    final class Share {
        private final long thread = Thread.currentThread().getId();
        private final long allocatedBefore = IS_COUNTED ? THREADS.getCurrentThreadAllocatedBytes() : 0;
        private final SoftReference<Object> sentinelBefore = sentinel;
        private long tenuredMin = tenuredBytes;
        private boolean isFillingHeap;

        /** Garbage alone does not count. Once true, it stays true. Only the thread that samples may call it. */
        boolean isFillingHeap() {
            tenuredMin = Math.min(tenuredMin, tenuredBytes);
            isFillingHeap |= tenuredBytes - tenuredMin >= SUSPICIOUS_BYTES && hasAllocatedMuch();
            return isFillingHeap;
        }

        /** A request for one array that is too large allocates nothing, and so does not count. */
        boolean hasExhaustedHeap() {
            return sentinelBefore.get() == null && hasAllocatedMuch();
        }

        private boolean hasAllocatedMuch() {
            return IS_COUNTED && THREADS.getThreadAllocatedBytes(thread) - allocatedBefore >= SUSPICIOUS_BYTES;
        }
    }
}
