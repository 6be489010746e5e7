package dev.parvi.sharding.heap;

import dev.parvi.entity.util.Futures;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;

/**
 * Lets loads wait while the entities that are loading or leaving take too much memory. A load is expected to be as large as the largest recent one of
 * its type. Thread-safe.
 */
final class LoadGate {
    /** A load that hangs must not stop all others. After this time, its memory counts like that of the rest of the process. */
    private static final long CLAIM_NANOS = Duration.ofSeconds(2).toNanos();

    private static final long HALVED_EVERY_NANOS = Duration.ofSeconds(5).toNanos();

    /** The number of loads that may run before the first of their type has ended. */
    private static final int FIRST_LOADS = 4;

    private final long bytesMax;
    private final LongSupplier nanos;
    private final Map<String, Size> expected = new HashMap<>();
    private final Map<Object, Long> leaving = new HashMap<>();
    /** Both maps have their oldest entry first. */
    private final LinkedHashMap<Object, Size> claims = new LinkedHashMap<>();

    private final LinkedHashMap<Object, Load> waiting = new LinkedHashMap<>();
    private long claimedBytes;
    private long leavingBytes;

    private record Size(long bytes, long sinceNanos) {}

    private record Load(String type, CompletableFuture<Void> admitted) {}

    /** @param bytesMax for the loads, and again for the entities that leave */
    LoadGate(long bytesMax, LongSupplier nanos) {
        this.bytesMax = bytesMax;
        this.nanos = nanos;
    }

    /** Completes when the entity may be loaded. */
    synchronized CompletableFuture<Void> enter(Object entity, String type) {
        if (waiting.isEmpty() && tryClaim(entity, type)) return Futures.done();
        return waiting.computeIfAbsent(entity, first -> new Load(type, new CompletableFuture<>())).admitted;
    }

    synchronized void onLoaded(String type, long peakBytes) {
        var now = nanos.getAsLong();
        var known = expected.get(type);
        if (known == null || peakBytes >= known.bytes) expected.put(type, new Size(peakBytes, now));
        else if (now - known.sinceNanos >= HALVED_EVERY_NANOS)
            expected.put(type, new Size(Math.max(peakBytes, known.bytes / 2), now));
    }

    /** An entity leaves only when its writes have ended, which may take long. */
    synchronized void onLeaving(Object entity, long bytes) {
        if (leaving.putIfAbsent(entity, bytes) == null) leavingBytes += bytes;
    }

    synchronized long leavingBytes() {
        return leavingBytes;
    }

    /** Call it when the entity enters the cache, or has stopped. */
    void release(Object entity) {
        Load given;
        synchronized (this) {
            unclaim(entity);
            leavingBytes -= Objects.requireNonNullElse(leaving.remove(entity), 0L);
            given = waiting.remove(entity);
        }
        if (given != null) given.admitted.complete(null);
        advance();
    }

    /** Must be called about once a second. */
    void advance() {
        takeAdmitted().forEach(load -> load.admitted.complete(null));
    }

    private synchronized List<Load> takeAdmitted() {
        var now = nanos.getAsLong();
        while (!claims.isEmpty() && now - claims.firstEntry().getValue().sinceNanos > CLAIM_NANOS)
            unclaim(claims.firstEntry().getKey());
        var admitted = new ArrayList<Load>(0);
        while (!waiting.isEmpty()
                && tryClaim(waiting.firstEntry().getKey(), waiting.firstEntry().getValue().type))
            admitted.add(waiting.pollFirstEntry().getValue());
        return admitted;
    }

    /** One entity alone never closes the gate, however large it is. */
    private boolean tryClaim(Object entity, String type) {
        var known = expected.get(type);
        var bytes = known == null ? bytesMax / FIRST_LOADS : known.bytes;
        if ((leaving.size() > 1 && leavingBytes > bytesMax) || (!claims.isEmpty() && claimedBytes + bytes > bytesMax))
            return false;
        unclaim(entity);
        claims.put(entity, new Size(bytes, nanos.getAsLong()));
        claimedBytes += bytes;
        return true;
    }

    private void unclaim(Object entity) {
        var claim = claims.remove(entity);
        if (claim != null) claimedBytes -= claim.bytes;
    }
}
