package dev.parvi.http.live;

import dev.parvi.entity.util.Futures;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** The changes of one entity or type on this node, and the reads that follow them. Moments are ticks of one counter. Thread-safe. */
final class Watch {
    private static final long NOT_BEGUN = Long.MAX_VALUE;

    private final Pace pace;
    private final Set<CompletableFuture<Void>> waiting = new HashSet<>();
    private final Map<Object, Slot> slots = new HashMap<>();
    private long ticks;
    private long changedAt;
    private int users;

    /** Decides when reads start. */
    interface Pace {
        /** Runs the read, which never fails. Completes when an equal one may follow. */
        CompletableFuture<Void> run(Supplier<CompletableFuture<Void>> read);
    }

    /** The result of a read, with the tick of its end. */
    record Read<T>(T value, long endedAt) {}

    /** The reads with one key. They follow each other. */
    private static final class Slot {
        private int users;
        private long begunAt;
        private CompletableFuture<?> last = Futures.done();
        private CompletableFuture<Void> rested = Futures.done();
    }

    Watch(Pace pace) {
        this.pace = pace;
    }

    synchronized long tick() {
        return ++ticks;
    }

    synchronized void enter() {
        users++;
    }

    /** Returns whether no user is left. */
    synchronized boolean leave() {
        return --users == 0;
    }

    synchronized boolean isUsed() {
        return users > 0;
    }

    /** The first call says that changes are noticed from now on. */
    void onChange() {
        List<CompletableFuture<Void>> woken;
        synchronized (this) {
            changedAt = tick();
            woken = List.copyOf(waiting);
        }
        woken.forEach(each -> each.complete(null));
    }

    /** Completes at the first change after this tick. The caller may complete it earlier. */
    synchronized CompletableFuture<Void> changeAfter(long tick) {
        if (changedAt > tick) return Futures.done();
        var change = new CompletableFuture<Void>();
        waiting.add(change);
        var unused = change.thenRun(() -> forget(change));
        return change;
    }

    private synchronized void forget(CompletableFuture<Void> change) {
        waiting.remove(change);
    }

    /** Must precede the reads with this key. */
    synchronized void hold(Object key) {
        slots.computeIfAbsent(key, first -> new Slot()).users++;
    }

    synchronized void release(Object key) {
        slots.computeIfPresent(key, (same, slot) -> --slot.users == 0 ? null : slot);
    }

    /**
     * Returns a read that has begun after the last change and after this tick. Equal keys must have results of the same type. It never completes if
     * the key is released by all before its turn.
     */
    <T> CompletableFuture<Read<T>> read(Object key, long after, Supplier<CompletableFuture<T>> start) {
        var result = new CompletableFuture<Read<T>>();
        var unlocked = new CompletableFuture<Void>();
        synchronized (this) {
            var slot = slots.get(key);
            if (slot == null) return result;
            @SuppressWarnings("unchecked")
            var known = (CompletableFuture<Read<T>>) slot.last;
            if (slot.begunAt > Math.max(after, changedAt) && !known.isCompletedExceptionally()) return known;
            slot.begunAt = NOT_BEGUN;
            slot.last = result;
            slot.rested = CompletableFuture.allOf(slot.rested, unlocked)
                    .thenCompose(rested -> pace.run(() -> begin(slot) ? run(start, result) : Futures.done()));
        }
        unlocked.complete(null);
        return result;
    }

    private synchronized boolean begin(Slot slot) {
        slot.begunAt = tick();
        return slot.users > 0;
    }

    private <T> CompletableFuture<Void> run(Supplier<CompletableFuture<T>> start, CompletableFuture<Read<T>> result) {
        return Futures.done().thenCompose(begun -> start.get()).handle((value, failure) -> {
            if (failure == null) result.complete(new Read<>(value, tick()));
            else result.completeExceptionally(failure);
            return null;
        });
    }
}
