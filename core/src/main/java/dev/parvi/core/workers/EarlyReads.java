package dev.parvi.core.workers;

import dev.parvi.core.delivery.WorkerHost;
import dev.parvi.core.logs.Logs;
import dev.parvi.core.positions.DeliveryStore;
import dev.parvi.core.positions.Positions;
import dev.parvi.core.time.Moment;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * Gets hinted events before a delayed feed contains them, either from the hint itself or from the history of the entity. The feed delivers every
 * event anyway, so any hint may be dropped, and a failed read is not repeated. Not thread-safe.
 *
 * <p>A read begins with the event that the feed would deliver next for the entity, which keeps the order. It ends with the hinted revision, because a
 * later event may not be acknowledged yet. A backup may lack an event that is not acknowledged. If such an event were delivered, the backup could
 * contain its effects without the event.
 *
 * <p>A worker that cannot keep up ignores hints for a while. Early reads would add to its load, and new events would overtake the older events that
 * wait in the feed.
 */
final class EarlyReads {
    private static final int READS_MAX = 16;

    private static final long WAIT_MILLIS_MAX = 2_000;
    private static final Duration OVERLOAD_PAUSE = DeliveryStore.FEED_DELAY_MAX;

    private final WorkerHost host;
    private final String type;
    private final Lanes lanes;

    /** The hints that wait for a read, by entity, oldest first. */
    private final Map<String, Hint> hinted = new LinkedHashMap<>();

    private final Map<String, Read> reads = new LinkedHashMap<>();
    private long pausedUntil;

    /** The last hinted revision of an entity, and the uptime of the first hint that still waits. */
    private record Hint(long revision, long since) {
        Hint and(Hint later) {
            return new Hint(Math.max(revision, later.revision), since);
        }
    }

    private record Read(long hinted, CompletableFuture<List<Logs.Entry>> events) {}

    EarlyReads(WorkerHost host, String type, Lanes lanes) {
        this.host = host;
        this.type = type;
        this.lanes = lanes;
    }

    void onHint(String entity, long revision, Moment now) {
        var hasRoom = hinted.size() < Worker.HINTS_MAX || hinted.containsKey(entity);
        if (hasRoom && pausedUntil <= now.uptime()) hinted.merge(entity, new Hint(revision, now.uptime()), Hint::and);
    }

    /** @param cursor all events before it were offered to the lanes */
    void advance(String cursor, Moment now) {
        reads.entrySet().removeIf(read -> hasEnded(read.getKey(), read.getValue(), now));
        if (lanes.ahead().isFull()) hinted.clear();
        for (var waiting = hinted.entrySet().iterator(); waiting.hasNext(); ) {
            var next = waiting.next();
            var entity = next.getKey();
            var hint = next.getValue();
            var lane = lanes.of(entity);
            if (reads.containsKey(entity) || lane != null && lane.attempts() == 0) continue;
            if (reads.size() + lanes.readyCount() >= READS_MAX) {
                if (now.uptime() - hint.since > WAIT_MILLIS_MAX) pause(now);
                return;
            }
            waiting.remove();
            if (lane == null && hint.revision > lanes.handledRevision(entity))
                reads.put(entity, new Read(hint.revision, host.watch(read(entity, hint.revision, cursor))));
        }
    }

    private void pause(Moment now) {
        hinted.clear();
        pausedUntil = now.after(OVERLOAD_PAUSE);
    }

    private CompletableFuture<List<Logs.Entry>> read(String entity, long last, String cursor) {
        var handled = lanes.handledRevision(entity);
        var next = handled > 0
                ? CompletableFuture.completedFuture(handled + 1)
                : host.hintedReads().nextInFeed(entity, cursor, last);
        return next.thenCompose(first -> first == 0 || first > last
                        ? CompletableFuture.completedFuture(List.<Logs.Entry>of())
                        : events(entity, first, last))
                .exceptionally(failure -> List.of());
    }

    private CompletableFuture<List<Logs.Entry>> events(String entity, long first, long last) {
        var carried = host.hintedReads().carried(entity, first, last);
        if (!carried.isEmpty()) return CompletableFuture.completedFuture(carried);
        return host.hintedReads()
                .events(entity, first, last)
                .thenCompose(events -> events.isEmpty() || events.get(0).revision() == last
                        ? CompletableFuture.completedFuture(events)
                        : unlessImported(events));
    }

    /**
     * Returns the events, or no events while their type is marked as imported. Imported events must not be delivered: an import stops the consumer,
     * and an early read must not bypass that stop. An import sends no hints, so the hinted event is not imported, but the events before it may be.
     */
    private CompletableFuture<List<Logs.Entry>> unlessImported(List<Logs.Entry> events) {
        return new Positions(host.store()).isImported(type).thenApply(isImported -> isImported ? List.of() : events);
    }

    private boolean hasEnded(String entity, Read read, Moment now) {
        if (!read.events.isDone()) return false;
        var events = read.events.join();
        if (events.isEmpty()) return true;
        var isTaken = lanes.of(entity) == null;
        if (isTaken) lanes.offerEarly(events, now);
        if (!isTaken || events.get(events.size() - 1).revision() < read.hinted) onHint(entity, read.hinted, now);
        return true;
    }
}
