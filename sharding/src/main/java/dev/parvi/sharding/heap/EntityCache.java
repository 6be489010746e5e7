package dev.parvi.sharding.heap;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import com.github.benmanes.caffeine.cache.Policy;
import com.google.protobuf.Message;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the entities that leave the memory. Caffeine keeps those that are used often and recently, so random readers do not displace them. Entities
 * that only lists and passes have loaded get the room that is left. Thread-safe.
 */
public final class EntityCache {
    /** The actor, and its entries in the shard and the store. */
    private static final long ENTITY_BYTES = 3 << 10;

    /** Measuring a state takes time in proportion to its size. So a state is measured when events have added an eighth, and each adds at least this. */
    private static final long EVENT_BYTES_MIN = 16 << 10;

    /** A load holds the stored form, the state and a copy of it. */
    private static final int COPIES_IN_LOAD = 3;

    /** The divisor of the share that remains for lists and passes. */
    private static final int SCANNED_SHARE = 16;

    private final Supplier<HeapReading> heap;
    private final HeapShare share;
    private final LoadGate gate;
    private final Cache<String, Resident> inUse = cache();
    private final Cache<String, Resident> scanned = cache();
    private final Policy.Eviction<String, Resident> inUseSize =
            inUse.policy().eviction().orElseThrow();
    private final Policy.Eviction<String, Resident> scannedSize =
            scanned.policy().eviction().orElseThrow();
    private final AtomicLong loading = new AtomicLong();
    private final LongAdder loadedBytes = new LongAdder();

    private enum Place {
        LOADING,
        SCANNED,
        IN_USE,
        LEAVING,
        GONE
    }

    public EntityCache() {
        this(HeapReading.CAPACITY, HeapReading::latest);
    }

    EntityCache(long capacity, Supplier<HeapReading> heap) {
        this.heap = heap;
        this.share = new HeapShare(capacity);
        this.gate = new LoadGate(capacity / 10, System::nanoTime);
        resize();
    }

    private Cache<String, Resident> cache() {
        return Caffeine.newBuilder()
                .executor(Runnable::run)
                .maximumWeight(0)
                .<String, Resident>weigher((name, entity) -> (int) Math.min(Integer.MAX_VALUE, entity.bytes))
                .evictionListener((name, entity, cause) -> {
                    if (entity != null) entity.onEvicted();
                })
                .build();
    }

    /** @param leave asks the entity to stop when it is idle. It must be quick */
    public Resident begin(String type, String name, Runnable leave) {
        loading.incrementAndGet();
        return new Resident(type, name, leave);
    }

    /** Must be called about once a second. */
    public void advance() {
        resize();
        gate.advance();
    }

    /** Returns the number of entities that have begun to load, and have not been used yet. */
    public long loading() {
        return loading.get();
    }

    /** Returns the memory of the entities that are in the cache or leave it. */
    long residentBytes() {
        return inUseSize.weightedSize().orElseThrow()
                + scannedSize.weightedSize().orElseThrow()
                + gate.leavingBytes();
    }

    /** Returns the memory of all entities that were loaded since the start. */
    long loadedBytes() {
        return loadedBytes.sum();
    }

    /** A new maximum makes Caffeine forget how it has divided its room, so small changes are ignored. */
    private synchronized void resize() {
        var used = inUseSize.weightedSize().orElseThrow();
        var bytes = share.bytes(heap.get(), residentBytes());
        var inUseMax = bytes - bytes / SCANNED_SHARE;
        if (Math.abs(inUseMax - inUseSize.getMaximum()) > bytes / 64) inUseSize.setMaximum(inUseMax);
        scannedSize.setMaximum(bytes - Math.min(used, inUseMax));
    }

    /** One entity in memory. Any thread may call {@link #onUsed} and {@link #onStopped}, and only the entity the other methods. */
    public final class Resident {
        private final String type;
        private final String name;
        private final Runnable leave;
        private final StateSize stateSize = new StateSize();
        private volatile Place place = Place.LOADING;
        private volatile long bytes = ENTITY_BYTES;
        private long unmeasuredBytes;
        private long durableBytes = ENTITY_BYTES;
        private long memoryBytes;
        private @Nullable StateSize memorySize;

        private Resident(String type, String name, Runnable leave) {
            this.type = type;
            this.name = name;
            this.leave = leave;
        }

        /** Completes when there is room for the load. Any thread may call it. */
        public CompletableFuture<Void> admitLoad() {
            return gate.enter(this, type);
        }

        /** Counts an event that is replayed or stored. Returns whether it is time for {@link #measure}. */
        public boolean onEvent(long eventBytes) {
            unmeasuredBytes += place == Place.LOADING ? eventBytes : Math.max(eventBytes, EVENT_BYTES_MIN);
            return unmeasuredBytes >= bytes / 8;
        }

        /** @param keptBytes the outcomes that the entity keeps for retries */
        public void measure(Message state, long keptBytes) {
            durableBytes = ENTITY_BYTES + stateSize.of(state) + keptBytes;
            var measured = durableBytes + memoryBytes;
            if (place == Place.LOADING) {
                bytes = measured;
                loadedBytes.add(measured);
                gate.onLoaded(type, COPIES_IN_LOAD * measured + unmeasuredBytes);
            } else if (Math.abs(measured - bytes) > bytes / 8) weigh(measured);
            unmeasuredBytes = 0;
        }

        /** Counts what the notes of a loaded entity have remembered. */
        public void measureMemory(@Nullable Message memory) {
            if (memorySize == null) memorySize = new StateSize();
            memoryBytes = memory == null ? 0 : memorySize.of(memory);
            if (Math.abs(durableBytes + memoryBytes - bytes) > bytes / 8) weigh(durableBytes + memoryBytes);
        }

        private void weigh(long measured) {
            loadedBytes.add(Math.max(0, measured - bytes));
            synchronized (this) {
                bytes = measured;
                (place == Place.SCANNED ? scanned : inUse).asMap().replace(name, this, this);
            }
            resize();
        }

        /** @param isScan whether a list or a pass only visits the entity */
        public void onUsed(boolean isScan) {
            var before = place;
            if (before == Place.IN_USE && !isScan) {
                var unused = inUse.getIfPresent(name);
            } else if (before == Place.LOADING || (before == Place.SCANNED && !isScan)) {
                move(isScan);
                resize();
            }
        }

        /** The claim of the load ends first, because the cache may evict the entity at once, which makes another claim. */
        private synchronized void move(boolean isScan) {
            if (place == Place.LOADING) {
                loading.decrementAndGet();
                gate.release(this);
            } else if (place != Place.SCANNED || !scanned.asMap().remove(name, this)) return;
            place = isScan ? Place.SCANNED : Place.IN_USE;
            (isScan ? scanned : inUse).put(name, this);
        }

        private void onEvicted() {
            place = Place.LEAVING;
            gate.onLeaving(this, bytes);
            leave.run();
        }

        public void onStopped() {
            synchronized (this) {
                if (place == Place.LOADING) loading.decrementAndGet();
                else if (place != Place.LEAVING)
                    (place == Place.SCANNED ? scanned : inUse).asMap().remove(name, this);
                place = Place.GONE;
            }
            gate.release(this);
        }
    }
}
