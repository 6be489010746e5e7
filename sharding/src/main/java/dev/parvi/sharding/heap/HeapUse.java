package dev.parvi.sharding.heap;

import com.sun.management.ThreadMXBean;
import dev.parvi.entity.util.MemoryErrors;
import java.lang.management.ManagementFactory;

/** Shows whether a thread is the reason why the heap fills. Thread-safe. */
public final class HeapUse {
    /** Ordinary code allocates less. Code that allocates without end has left time for an append by then. */
    private static final long SUSPICIOUS_BYTES = Runtime.getRuntime().maxMemory() / 16;

    /** A thread has mostly made garbage if it has allocated this many times as much as the heap has grown. */
    private static final int GARBAGE_FACTOR = 4;

    private static final ThreadMXBean THREADS = ManagementFactory.getPlatformMXBean(ThreadMXBean.class);
    private static final boolean IS_COUNTED = THREADS.isThreadAllocatedMemorySupported();

    private final EntityCache entities;
    private HeapReading reading = HeapReading.latest();
    /** The heap after the last collection, without the entities, and without the garbage that evicted ones may have left. Only changes have a meaning. */
    private volatile long level = reading.bytes();
    /** Like {@link #level}, for readings without such garbage. Many loads would otherwise hide a slow leak. */
    private volatile long liveLevel = reading.bytes();

    public HeapUse(EntityCache entities) {
        this.entities = entities;
    }

    /** One thread must call it several times a second, before {@link Share#isFillingHeap}. */
    public void sample() {
        var latest = HeapReading.latest();
        if (latest.collections() != reading.collections()) {
            level = latest.bytes() - entities.loadedBytes();
            liveLevel = latest.bytes() - entities.residentBytes();
        }
        reading = latest;
    }

    /** Begins to count what the current thread allocates. */
    public Share begin() {
        MemoryErrors.take();
        return new Share();
    }

    private static boolean isNearlyFull(HeapReading heap) {
        return heap.isExact() && heap.bytes() >= HeapReading.CAPACITY / 4 * 3;
    }

    /** What one thread has allocated since {@link #begin}. */
    public final class Share {
        private final long thread = Thread.currentThread().threadId();
        private final long allocatedBefore = IS_COUNTED ? THREADS.getCurrentThreadAllocatedBytes() : 0;
        private long levelMin = level;
        private long liveLevelMin = liveLevel;
        private long collections = -1;
        private long allocatedAtSample;
        /** What the thread had allocated before a collection that found no growth. It was garbage. */
        private long garbage;

        private volatile boolean wasFillingHeap;

        /** Only the thread that samples may call it. */
        public boolean isFillingHeap() {
            levelMin = Math.min(levelMin, level);
            liveLevelMin = Math.min(liveLevelMin, liveLevel);
            var growth = reading.isExact() ? liveLevel - liveLevelMin : level - levelMin;
            if (collections != reading.collections() && liveLevel - liveLevelMin < SUSPICIOUS_BYTES / 2)
                garbage = allocatedAtSample;
            collections = reading.collections();
            allocatedAtSample = allocatedBytes();
            var allocated = allocatedAtSample - garbage;
            var isFilling = Math.min(growth, allocated) >= SUSPICIOUS_BYTES
                    && (allocated <= GARBAGE_FACTOR * growth || isNearlyFull(reading));
            if (isFilling) wasFillingHeap = true;
            return isFilling;
        }

        /**
         * Returns whether the code has run out of memory after allocating much, or leaves a full heap behind. A request for one array that is too
         * large allocates nothing, and so does not count. Quick code may be over before a sample. Only the thread of the code may call it.
         */
        public boolean hasExhaustedHeap() {
            if (!MemoryErrors.take()) return wasFillingHeap && isNearlyFull(HeapReading.latest());
            var allocated = allocatedBytes();
            return wasFillingHeap
                    || (allocated >= SUSPICIOUS_BYTES
                            && allocated <= Runtime.getRuntime().maxMemory());
        }

        private long allocatedBytes() {
            return IS_COUNTED ? THREADS.getThreadAllocatedBytes(thread) - allocatedBefore : 0;
        }
    }
}
