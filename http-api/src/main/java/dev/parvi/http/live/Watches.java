package dev.parvi.http.live;

import dev.parvi.entity.EntityType;
import dev.parvi.entity.util.EntityName;
import dev.parvi.entity.util.Futures;
import dev.parvi.http.streams.EntityHistory;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;

/** Notices the changes of the entities and types that live values of this node depend on. Thread-safe. */
public final class Watches {
    /** A killed owner does not respond, so this is also the time until its successor is asked. */
    private static final Duration ASK = Duration.ofSeconds(4);

    /** A busy entity or type is read at most this often. */
    private static final Duration ENTITY_PAUSE = Duration.ofMillis(100);

    private static final Duration TYPE_PAUSE = Duration.ofMillis(250);
    private static final Duration FAILURE_PAUSE = Duration.ofSeconds(1);
    private static final int FEED_PAGE = 100;

    private final EntityHistory history;
    private final Executor executor;
    private final ScanPace scans;
    private final Map<String, Watch> byName = new HashMap<>();
    private final AtomicInteger values = new AtomicInteger();
    final KeptValues kept = new KeptValues(Runtime.getRuntime().maxMemory() / 16);

    public Watches(EntityHistory history, Executor executor) {
        this.history = history;
        this.executor = executor;
        this.scans = new ScanPace(executor);
    }

    /** Returns the number of live values on this node. */
    public int values() {
        return values.get();
    }

    /** @param id empty for all entities of the type */
    Watch enter(EntityType<?, ?> type, String id) {
        values.incrementAndGet();
        Watch watch;
        boolean isNew;
        synchronized (byName) {
            watch = byName.computeIfAbsent(
                    new EntityName(type.name(), id).text(), first -> new Watch(id.isEmpty() ? scans : Supplier::get));
            isNew = !watch.isUsed();
            watch.enter();
        }
        if (isNew) repeat(watch, id.isEmpty() ? () -> followType(type, watch) : followEntity(type, id, watch));
        return watch;
    }

    void leave(EntityType<?, ?> type, String id, Watch watch) {
        values.decrementAndGet();
        synchronized (byName) {
            if (watch.leave()) byName.remove(new EntityName(type.name(), id).text());
        }
    }

    /** A failure counts as a change, so that values which have none yet report it. */
    private void repeat(Watch watch, Supplier<CompletableFuture<Void>> round) {
        var unused = Futures.repeat(() -> Futures.done()
                .thenCompose(begun -> round.get())
                .exceptionallyCompose(failure -> {
                    watch.onChange();
                    return pause(FAILURE_PAUSE);
                })
                .thenApply(done -> watch.isUsed()));
    }

    private Supplier<CompletableFuture<Void>> followEntity(EntityType<?, ?> type, String id, Watch watch) {
        var known = new AtomicLong(-1);
        return () -> history.awaitHead(type, id, known.get(), ASK)
                .thenComposeAsync(
                        head -> {
                            if (known.getAndSet(head) != head || head < 0) watch.onChange();
                            return pause(ENTITY_PAUSE);
                        },
                        executor);
    }

    /** Waits for one event, and then starts again at the end, so a busy feed is not read through. */
    private CompletableFuture<Void> followType(EntityType<?, ?> type, Watch watch) {
        return history.recentCursor()
                .thenComposeAsync(
                        end -> {
                            watch.onChange();
                            var cursor = new AtomicReference<>(end);
                            var isLast = new AtomicBoolean(true);
                            return Futures.repeat(() -> pause(isLast.get() ? TYPE_PAUSE : Duration.ZERO)
                                    .thenCompose(paused ->
                                            history.changes(type, Objects.requireNonNull(cursor.get()), FEED_PAGE))
                                    .thenApply(page -> {
                                        cursor.set(page.next());
                                        isLast.set(page.isLast());
                                        return page.events().isEmpty() && watch.isUsed();
                                    }));
                        },
                        executor);
    }

    CompletableFuture<Void> pause(Duration time) {
        return CompletableFuture.runAsync(
                () -> {}, CompletableFuture.delayedExecutor(time.toMillis(), TimeUnit.MILLISECONDS, executor));
    }
}
