package dev.parvi.sharding.heap;

/** The bytes that entities may take: what the rest of the process leaves of half of the heap, but at least a tenth of it. Not thread-safe. */
final class HeapShare {
    private final long capacity;
    private long collections = -1;
    private long otherBytes = Long.MAX_VALUE;

    HeapShare(long capacity) {
        this.capacity = capacity;
    }

    /** Garbage makes a reading too high, so most readings can only show that the rest of the process needs less than was known. */
    long bytes(HeapReading heap, long entityBytes) {
        if (heap.collections() != collections) {
            collections = heap.collections();
            var found = Math.max(0, heap.bytes() - entityBytes);
            otherBytes = heap.isExact() ? found : Math.min(otherBytes, found);
        }
        return Math.max(capacity / 10, capacity / 2 - otherBytes);
    }
}
