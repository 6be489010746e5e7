package dev.parvi.core.workers;

import dev.parvi.core.alarms.AlarmPass;
import dev.parvi.core.alarms.AlarmWorker;
import dev.parvi.core.alarms.WorkerAlarms;
import dev.parvi.core.delivery.Delivery;
import dev.parvi.core.delivery.PacedConsumer;
import dev.parvi.core.delivery.WorkerHost;
import dev.parvi.core.delivery.WorkerHost.Observer.Part;
import dev.parvi.core.positions.DeliveryStore;
import dev.parvi.core.positions.PositionLog;
import dev.parvi.core.positions.Positions;
import dev.parvi.core.positions.Workers;
import dev.parvi.core.process.ProcessWorker;
import dev.parvi.core.process.WorkerTasks;
import dev.parvi.core.time.Moment;
import dev.parvi.core.timers.Schedule;
import dev.parvi.core.timers.WorkerTimers;
import dev.parvi.entity.EventConsumer;
import dev.parvi.entity.util.Failures;
import dev.parvi.persistence.EventStore;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Follows the feed from one stored position, until the {@link Worker} must read its position again. Not thread-safe.
 *
 * <p>A run repeats these steps: read a page, wait for its deliveries, store the position if it is due, and check that the position is still this
 * worker's. Deliveries and timers continue during all steps. A hint ends the wait for deliveries, so that the next page is read sooner. The position
 * still passes a page only when the deliveries of that page have ended or are slow.
 */
final class WorkerRun {
    static final int PAGE = 500;

    /** The worker waits at most this long for the deliveries of a page, so that a slow delivery does not delay the events of other entities. */
    private static final Duration SLOW = Duration.ofSeconds(1);

    /** How often the worker checks whether an operator has changed the position. */
    private static final Duration CHECKED_EVERY = Duration.ofSeconds(5);

    /** An operator is more likely to change the position while an entity is held or the consumer is stopped. */
    static final Duration CHECKED_EVERY_IF_HELD = Duration.ofMillis(500);

    /**
     * Each position repeats the list of events that were delivered early in the last several seconds, so frequent writes are costly. The next write
     * therefore waits one millisecond for every 8 bytes of that list, up to {@link #AHEAD_MILLIS_MAX}.
     */
    private static final int AHEAD_BYTES_PER_MILLI = 8;

    private static final int AHEAD_MILLIS_MAX = 1_000;

    /** Replaces {@link #AHEAD_BYTES_PER_MILLI} if timers have changed. A timer cannot fire before it is stored, so the write waits less. */
    private static final int AHEAD_BYTES_PER_MILLI_FOR_TIMERS = 128;

    private final EventConsumer<?> consumer;
    private final int number;
    private final WorkerHost host;
    private final WorkerCycle cycle;
    private final PositionLog log;
    private final TransactionalConsumer.Session session;
    private final long serverChanges;
    private final String type;
    private final Positions positions;
    private final Lanes lanes;
    private final Polling polling;
    private final EarlyReads early;
    private final WorkerTimers timers;
    private final WorkerPosition position;

    /**
     * Whether hinted events are delivered before the feed contains them. False for a {@link TransactionalConsumer}, because its mark cannot describe
     * events beyond the cursor.
     */
    private final boolean deliversEarly;

    /** The cursor of the next read. */
    private String cursor;

    private long readAt;
    private long checkedAt;
    private boolean isFull;
    private boolean isBehind;
    private boolean isCursorValid;

    /** @param outdated the deliveries of earlier runs that have not ended, by entity */
    WorkerRun(
            EventConsumer<?> consumer,
            int number,
            WorkerHost host,
            WorkerCycle cycle,
            WorkerStart start,
            Map<String, Delivery> outdated,
            @Nullable WorkerTasks tasks,
            Moment now) {
        this.consumer = consumer;
        this.number = number;
        this.host = host;
        this.cycle = cycle;
        log = start.log();
        session = start.session();
        serverChanges = start.serverChanges();
        deliversEarly = !host.store().isFeedPrompt() && !(consumer instanceof TransactionalConsumer);
        positions = new Positions(host.store());
        type = consumer.type().name();
        cursor = start.position().getCursor();
        checkedAt = now.uptime();
        var alarms = AlarmWorker.is(consumer)
                ? new WorkerAlarms(
                        AlarmPass.of(host, consumer, number),
                        log.name(),
                        start.position().getAlarms(),
                        this::onTimers,
                        now)
                : null;
        lanes = new Lanes(
                host,
                session.consumer(),
                this::deliveriesMax,
                start.position(),
                outdated,
                this::onTimers,
                alarms != null ? alarms::onEvent : tasks != null ? tasks::onEvent : event -> {},
                now);
        if (tasks != null) tasks.resume(log.name(), !start.position().getLacksTasks());
        polling = new Polling(host.store().isFeedPrompt(), now);
        early = new EarlyReads(host, type, lanes);
        timers = alarms != null ? alarms : new DueTimers(host, consumer.name(), log, lanes, now);
        position = new WorkerPosition(consumer, host, start, lanes, tasks, alarms, now);
        host.observer().onHeld(lanes.heldCount());
    }

    /** Continues deliveries and early reads. Returns when this method must be called again. */
    long advanceDeliveries(Moment now) {
        var next = lanes.advance(now, !cycle.isStopping() && pauseReason().isEmpty());
        if (!cycle.isStopping() && isCursorValid && !isFull) early.advance(cursor, now);
        return next;
    }

    /** Sends the commands of due timers. Returns when this method must be called again. */
    long advanceTimers(Moment now) {
        return cycle.isStopping() ? Moment.NEVER : timers.advance(now);
    }

    void hint(Map<String, Long> revisions, Moment now) {
        polling.onHint(now);
        if (deliversEarly) revisions.forEach((entity, revision) -> early.onHint(entity, revision, now));
    }

    /** Ends the run without storing anything. Its running deliveries become outdated. */
    void abandon() {
        lanes.abandon();
        host.run(session::close);
        host.observer().onHeld(0);
    }

    /** Begins a round of the steps. A worker that is stopping waits for its running deliveries instead, and ends. */
    void read(Moment now) {
        if (cycle.isStopping()) {
            cycle.awaitDeliveries(now.after(SLOW), this::waitsForDeliveries, this::awaitSlow);
            return;
        }
        polling.onReading(now);
        readAt = now.uptime();
        var wasFull = isFull;
        isFull = position.isFull();
        if (isFull && !wasFull)
            host.observer()
                    .warn("holds " + lanes.size()
                            + " entities, and reads no more events until some of them succeed or are skipped");
        if (isFull || lanes.readyCount() >= PAGE)
            finishPage(later -> cycle.pause(later.uptime() + Polling.USUAL_MILLIS, this::check), 0, now);
        else cycle.await(page(now), Consumer::accept);
    }

    /**
     * Reads a page, and returns the next step. An import marks its entity type before it stores the first event. The mark is read after the page, so
     * the worker sees the mark whenever the page has an imported event.
     */
    private CompletableFuture<Consumer<Moment>> page(Moment begun) {
        return host.store()
                .feed(number, type, cursor, PAGE)
                .thenCompose(page -> (page.events().isEmpty()
                                ? CompletableFuture.completedFuture(false)
                                : positions.isImported(type))
                        .<Consumer<Moment>>thenApply(isImported ->
                                isImported || hasServerChanged() ? cycle::reload : now -> onPage(page, begun, now)))
                .exceptionallyCompose(failure -> Failures.cause(failure) instanceof DeliveryStore.CursorLost lost
                        ? CompletableFuture.completedFuture(now -> onLost(lost, now))
                        : CompletableFuture.failedFuture(failure));
    }

    private void onLost(DeliveryStore.CursorLost lost, Moment now) {
        // If a read of this run has succeeded, the cursor was valid, and a failover has lost it since. The stored
        // cursor is older and may still be valid on the new server, so the worker tries the stored cursor before it
        // stops.
        if (isCursorValid) cycle.reload(now);
        else cycle.await(position.writeStop(lost), (any, later) -> cycle.reload(later));
    }

    private void onPage(DeliveryStore.Page page, Moment begun, Moment now) {
        lanes.offer(page, now.after(SLOW));
        polling.onPage(page, now);
        cursor = page.next();
        isBehind = !page.isLast();
        isCursorValid = true;
        if (page.isLast()) timers.onFeedEnd(begun, page.delayMillis());
        if (page.isLast() && page.delayMillis() == 0) {
            lanes.ahead().expire(begun.uptime() - DeliveryStore.FEED_DELAY_MAX.toMillis());
            session.onFeedEnd();
        }
        Consumer<Moment> next = page.isLast()
                ? later -> cycle.pause(() -> nextRead(later.uptime()), this::check)
                : later -> cycle.pause(0, this::check);
        cycle.awaitDeliveries(
                lanes.waitsUntil(),
                this::waitsForDeliveries,
                later -> finishPage(next, page.isLast() ? positionAgeMin() : 0, later));
    }

    /**
     * Returns how old the stored position must be before progress replaces it. Hints cause many small pages, and a write after each page would
     * multiply the writes of the position.
     */
    private long positionAgeMin() {
        var bytesPerMilli = position.hasTimerChanges() ? AHEAD_BYTES_PER_MILLI_FOR_TIMERS : AHEAD_BYTES_PER_MILLI;
        return Math.max(
                polling.hasHadHint() ? Polling.USUAL_MILLIS : 0,
                Math.min(AHEAD_MILLIS_MAX, lanes.ahead().sizeBytes() / bytesPerMilli));
    }

    private boolean waitsForDeliveries() {
        if (cycle.isStopping()) return lanes.isRunning();
        return lanes.isBusy()
                && (!polling.isHinted() || lanes.readyCount() > 0 || consumer instanceof TransactionalConsumer);
    }

    /** @param ageMinMillis how old the stored position must be before progress replaces it */
    private void finishPage(Consumer<Moment> next, long ageMinMillis, Moment now) {
        // The mark of a transactional consumer covers all events that it has received, so the position must cover them
        // too.
        position.passPages(
                cycle.isStopping() || consumer instanceof TransactionalConsumer ? Moment.NEVER : now.uptime());
        if (position.isDue(ageMinMillis, isBehind, now)) store(now, next);
        else next.accept(now);
    }

    /** Returns when to read again. The worker has been at the end of the feed since the given uptime. */
    private long nextRead(long since) {
        var hasWork = lanes.size() > 0
                || lanes.hasChanged()
                || position.hasTimerChanges()
                || position.hasAlarmProgress()
                || timers.hasDue();
        var rests = !hasWork && !polling.isHinted() && host.isQuietSince(Math.min(readAt, checkedAt));
        return rests ? since + WorkerHost.REST.toMillis() : polling.nextRead(since, host.getsAllHints() && !hasWork);
    }

    private void check(Moment now) {
        var pause = pauseReason();
        if (pause.isEmpty()) host.observer().onProgress(Part.EVENTS);
        else host.observer().onBlocked(Part.EVENTS, pause);
        var every = lanes.size() > 0 ? CHECKED_EVERY_IF_HELD : CHECKED_EVERY;
        if (now.uptime() - checkedAt < every.toMillis()) read(now);
        else awaitFence(log.isOutdated().thenApply(isOutdated -> !isOutdated), now, this::read);
    }

    /**
     * Waits for the slow deliveries of a worker that stops, because the next worker would repeat them. A supervisor may kill the node during this
     * wait, so the position is also stored before the wait. A process continues from its journal, and a transactional consumer from its mark, so
     * neither needs the wait.
     */
    private void awaitSlow(Moment now) {
        var until = now.after(Worker.STOP_MAX.minus(SLOW));
        if (consumer instanceof ProcessWorker || consumer instanceof TransactionalConsumer)
            storeAll(now, cycle::reload);
        else storeAll(now, stored -> cycle.awaitDeliveries(until, lanes::isRunning, this::end));
    }

    private void end(Moment now) {
        if (lanes.isRunning())
            host.observer()
                    .warn("stops with deliveries that have not ended within " + Worker.STOP_MAX.toSeconds()
                            + " s, and the next worker repeats them");
        storeAll(now, cycle::reload);
    }

    private void storeAll(Moment now, Consumer<Moment> then) {
        position.passPages(Moment.NEVER);
        if (lanes.hasChanged()) store(now, then);
        else then.accept(now);
    }

    private void store(Moment now, Consumer<Moment> then) {
        if (hasServerChanged()) {
            cycle.reload(now);
            return;
        }
        var write = position.write();
        awaitFence(write.isStored(), now, later -> {
            position.onStored(write, later);
            timers.onChanged(write.changes());
            then.accept(later);
        });
    }

    /** Continues if no other worker and no operator has changed the position. */
    private void awaitFence(CompletableFuture<Boolean> isCurrent, Moment begun, Consumer<Moment> then) {
        cycle.await(isCurrent, (result, now) -> {
            checkedAt = begun.uptime();
            if (result) then.accept(now);
            else cycle.reload(now);
        });
    }

    /** Thread-safe. */
    private boolean hasServerChanged() {
        return host.store().serverChanges() != serverChanges;
    }

    private void onTimers(List<Schedule.Change> added) {
        position.onTimers(added);
        timers.onChanging(added);
    }

    /** Returns why the consumer takes no events now, or an empty string. */
    private String pauseReason() {
        return consumer instanceof PacedConsumer paced ? paced.pause() : "";
    }

    private int deliveriesMax() {
        if (!(consumer instanceof PacedConsumer paced)) return host.deliveriesMax();
        var slices = Workers.lastSlice(number) - Workers.firstSlice(number) + 1L;
        return (int)
                Math.min(host.deliveriesMax(), Math.max(1, paced.deliveriesMax() * slices / EventStore.Slices.COUNT));
    }
}
