package dev.parvi.sharding.heap;

import dev.parvi.entity.util.Futures;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;

/** Lets loads wait while the entities that are loading or leaving take too much memory. A load is expected to be as large as the recent ones of its type. Thread-safe. */
final class LoadGate {
    /** An entity that hangs must not stop all loads. After this time, its memory counts like that of the rest of the process. */
    private static final long CLAIM_NANOS = Duration.ofSeconds(2).toNanos();

    /** The number of loads that may run before the first of their type has ended. */
    private static final int FIRST_LOADS = 4;

    private final long bytesMax;
    private final LongSupplier nanos;
    private final Map<String, Long> expected = new HashMap<>();
    /** Both maps have their oldest entry first. */
    private final LinkedHashMap<Object, Claim> claims = new LinkedHashMap<>();

    private final LinkedHashMap<Object, Load> waiting = new LinkedHashMap<>();
    private long claimed;

    private record Claim(long bytes, long sinceNanos) {}

    private record Load(String type, CompletableFuture<Void> admitted) {}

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
        expected.merge(type, peakBytes, (before, now) -> Math.max(now, before - before / 8));
    }

    synchronized void onLeaving(Object entity, long bytes) {
        claim(entity, bytes);
    }

    /** Call it when the entity is in the cache, or has stopped. */
    void release(Object entity) {
        Load given;
        synchronized (this) {
            unclaim(entity);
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

    private boolean tryClaim(Object entity, String type) {
        long bytes = expected.getOrDefault(type, bytesMax / FIRST_LOADS);
        if (!claims.isEmpty() && claimed + bytes > bytesMax) return false;
        claim(entity, bytes);
        return true;
    }

    private void claim(Object entity, long bytes) {
        unclaim(entity);
        claims.put(entity, new Claim(bytes, nanos.getAsLong()));
        claimed += bytes;
    }

    private void unclaim(Object entity) {
        var claim = claims.remove(entity);
        if (claim != null) claimed -= claim.bytes;
    }
}
