package dev.parvi.sharding.heap;

import com.sun.management.GarbageCollectorMXBean;
import com.sun.management.GcInfo;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryType;
import java.lang.management.MemoryUsage;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The use of the heap after a collection.
 *
 * @param collections their number so far
 * @param isExact whether only live objects are counted. After most collections, the bytes include the garbage of the old generation
 */
record HeapReading(long collections, long bytes, boolean isExact) {
    private static final List<MemoryPoolMXBean> POOLS = ManagementFactory.getMemoryPoolMXBeans().stream()
            .filter(pool -> pool.getType() == MemoryType.HEAP)
            .toList();

    /** The room for long-lived objects. With each collector, only their pools support a threshold. */
    static final long CAPACITY = Math.min(
            Runtime.getRuntime().maxMemory(),
            POOLS.stream()
                    .filter(MemoryPoolMXBean::isUsageThresholdSupported)
                    .mapToLong(pool -> pool.getUsage().getMax())
                    .filter(max -> max > 0)
                    .findFirst()
                    .orElse(Long.MAX_VALUE));

    /** The pauses of ZGC and Shenandoah report no sizes, and those of G1's marking collect nothing. */
    private static final List<GarbageCollectorMXBean> COLLECTORS =
            ManagementFactory.getPlatformMXBeans(GarbageCollectorMXBean.class).stream()
                    .filter(collector -> !collector.getName().matches(".* Pauses|G1 Concurrent GC"))
                    .toList();

    private static final Set<String> OF_WHOLE_HEAP =
            Set.of("G1 Old Generation", "MarkSweepCompact", "PS MarkSweep", "ZGC Major Cycles", "Shenandoah Cycles");

    private static volatile HeapReading last = new HeapReading(
            0, Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory(), false);

    /** Returns the reading of the latest collection. Before the first, it has the use at the start. */
    static HeapReading latest() {
        var collections = 0L;
        for (var collector : COLLECTORS) collections += collector.getCollectionCount();
        var known = last;
        if (collections == known.collections) return known;
        var endMillis = -1L;
        for (var collector : COLLECTORS) {
            var info = collector.getLastGcInfo();
            if (info == null || info.getEndTime() < endMillis) continue;
            endMillis = info.getEndTime();
            var bytes = bytesAfter(info);
            known = new HeapReading(collections, bytes, OF_WHOLE_HEAP.contains(collector.getName()));
        }
        last = known;
        return known;
    }

    private static long bytesAfter(GcInfo collection) {
        var usage = collection.getMemoryUsageAfterGc();
        return POOLS.stream()
                .flatMap(pool -> Stream.ofNullable(usage.get(pool.getName())))
                .mapToLong(MemoryUsage::getUsed)
                .sum();
    }
}
