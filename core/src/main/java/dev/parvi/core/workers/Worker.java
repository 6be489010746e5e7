package dev.parvi.core.workers;

import dev.parvi.core.delivery.Delivery;
import dev.parvi.core.delivery.PacedConsumer;
import dev.parvi.core.delivery.Tick;
import dev.parvi.core.delivery.WorkerHost;
import dev.parvi.core.delivery.WorkerHost.Observer.Part;
import dev.parvi.core.delivery.WorkerLoop;
import dev.parvi.core.positions.DeliveryStore;
import dev.parvi.core.positions.PositionLog;
import dev.parvi.core.positions.Positions;
import dev.parvi.core.positions.Workers;
import dev.parvi.core.process.ProcessWorker;
import dev.parvi.core.process.WorkerTasks;
import dev.parvi.core.timers.Schedule;
import dev.parvi.entity.EventConsumer;
import dev.parvi.entity.util.Failures;
import dev.parvi.persistence.EventStore;
import dev.parvi.protobuf.ConsumerPosition;
import dev.parvi.protobuf.HeldEntity;
import dev.parvi.protobuf.TopicMark;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Delivers its {@linkplain dev.parvi.core.positions.Workers share} of the events of one consumer, and sends the commands of their timers.
 *
 * <p>The worker repeats one cycle: read a page, wait for its deliveries, store the changes of timers, store the position. At any time it waits for
 * one phase of this cycle. Deliveries and timers continue during all of them. A hint ends the wait for deliveries, and the position then stays behind
 * until they have ended.
 */
public final class Worker implements WorkerLoop {
    /** The number of entities whose hints may wait. Further ones are left to the feed. */
    public static final int HINTS_MAX = 1_000;

    private static final int PAGE = 500;
    private static final Duration FAILURE_PAUSE = Duration.ofSeconds(2);

    /** A delivery that takes longer no longer delays the events of other entities. */
    private static final Duration SLOW = Duration.ofSeconds(1);

    /** An operator may have changed the position. This is more likely while something waits. */
    private static final Duration CHECKED_EVERY = Duration.ofSeconds(5);

    private static final Duration CHECKED_EVERY_IF_HELD = Duration.ofMillis(500);

    /**
     * A store may delete what is behind an old cursor, so the cursor is stored even if there are no events. A worker that is behind
     * stores it as often as it checks it, or else each failure of a busy store would undo its progress.
     */
    private static final Duration STORED_EVERY = Duration.ofMinutes(1);

    /** A position lists the held entities, and stores limit its size. The worker reads no more events beyond this one. */
    private static final int POSITION_BYTES_MAX = 2 << 20;

    /** A large position is stored less often, so that it does not take the place of other writes. */
    private static final int POSITION_BYTES_PER_MILLI = 500;

    /** Each position repeats the early events of several seconds, so these delay the next one more, by up to a second. */
    private static final int AHEAD_BYTES_PER_MILLI = 128;

    private final EventConsumer<?> consumer;
    private final int number;
    private final WorkerHost host;
    private final Map<String, Delivery> outdated = new LinkedHashMap<>();
    private final @Nullable WorkerTasks tasks;
    private Phase phase = new Pause(0, this::load);
    private @Nullable Run run;
    private boolean isStopping;
    private boolean hasEnded;

    /** As {@link DeliveryStore#serverChanges} was before the position was read. */
    private long serverChanges;

    /** @param number one of the {@link dev.parvi.core.positions.Workers} */
    public Worker(EventConsumer<?> consumer, int number, WorkerHost host) {
        this.consumer = ProcessWorker.of(consumer);
        this.number = number;
        this.host = host;
        this.tasks = WorkerTasks.of(consumer, host).orElse(null);
    }

    private Optional<WorkerTasks> tasks() {
        return Optional.ofNullable(tasks);
    }

    /** What the cycle waits for, and what it does next. */
    private sealed interface Phase {}

    private record Pause(long until, Consumer<Tick> then) implements Phase {}

    /** At the end of the feed. */
    private record Idle(long since, Run run) implements Phase {}

    private record Request<T>(CompletableFuture<T> result, BiConsumer<T, Tick> then) implements Phase {
        void finish(Tick now) {
            then.accept(result.join(), now);
        }
    }

    /** For the deliveries of a page, or for those that are running before the worker ends. */
    private record Deliveries(long until, Consumer<Tick> then) implements Phase {}

    @Override
    public long advance(Tick now) {
        var next = Tick.NEVER;
        try {
            for (var delivery : outdated.values()) next = Math.min(next, delivery.advance(now));
            outdated.values().removeIf(Delivery::isOver);
            if (run != null) next = Math.min(next, run.lanes.advance(now, !isStopping && pause().isEmpty()));
            if (run != null && !isStopping) run.readEarly(now);
            if (!hasEnded) next = Math.min(next, advanceCycle(now));
            if (run != null && !isStopping) next = Math.min(next, run.timers.advance(now));
            return next;
        } catch (RuntimeException failure) {
            return restart(failure, now);
        }
    }

    private String pause() {
        return consumer instanceof PacedConsumer paced ? paced.pause() : "";
    }

    private int deliveriesMax() {
        if (!(consumer instanceof PacedConsumer paced)) return host.deliveriesMax();
        var slices = Workers.lastSlice(number) - Workers.firstSlice(number) + 1L;
        return (int)
                Math.min(host.deliveriesMax(), Math.max(1, paced.deliveriesMax() * slices / EventStore.Slices.COUNT));
    }

    @Override
    public long restart(Throwable failure, Tick now) {
        if (!isStopping)
            host.observer()
                    .onBlocked(
                            Part.EVENTS, "failed, and continues from its stored position: " + Failures.cause(failure));
        abandon();
        phase = new Pause(now.after(FAILURE_PAUSE), this::load);
        return now.uptime();
    }

    private long advanceCycle(Tick now) {
        if (phase instanceof Request<?> request) {
            if (!request.result.isDone()) return Tick.NEVER;
            request.finish(now);
        } else if (phase instanceof Pause pause) {
            if (pause.until > now.uptime() && !isStopping) return pause.until;
            pause.then.accept(now);
        } else if (phase instanceof Idle idle) {
            var until = idle.run.nextRead(idle.since);
            if (until > now.uptime() && !isStopping) return until;
            idle.run.check(now);
        } else if (phase instanceof Deliveries deliveries) {
            var isWaiting = run != null && (isStopping ? run.lanes.isRunning() : run.waitsForPage());
            if (deliveries.until > now.uptime() && isWaiting) return deliveries.until;
            deliveries.then.accept(now);
        }
        return now.uptime();
    }

    @Override
    public void hint(Map<String, Long> revisions, Tick now) {
        if (run == null) return;
        run.polling.onHint(now);
        var early = run.early;
        if (run.deliversEarly) revisions.forEach((entity, revision) -> early.onHint(entity, revision, now));
    }

    @Override
    public void hintTasks(String process, long revision) {
        tasks().ifPresent(own -> own.onChanged(process, revision));
    }

    @Override
    public boolean hasTasks() {
        return tasks().filter(WorkerTasks::isBusy).isPresent();
    }

    @Override
    public void stop() {
        isStopping = true;
        tasks().ifPresent(WorkerTasks::stop);
    }

    @Override
    public boolean hasEnded() {
        return hasEnded && outdated.isEmpty();
    }

    private <T> void await(CompletableFuture<T> result, BiConsumer<T, Tick> then) {
        phase = new Request<>(host.watch(result), then);
    }

    private void abandon() {
        if (run == null) return;
        run.lanes.abandon();
        host.run(run.session::close);
        host.observer().onHeld(0);
        run = null;
    }

    /** Continues from the stored position. */
    private void load(Tick now) {
        abandon();
        serverChanges = host.store().serverChanges();
        hasEnded = isStopping;
        if (hasEnded) host.observer().onStopped(false);
        else await(WorkerStart.of(consumer, number, host), this::onLoaded);
    }

    private void onLoaded(WorkerStart start, Tick now) {
        var stopped = start.position().getStopped();
        host.observer().onStopped(!stopped.isEmpty());
        if (!stopped.isEmpty()) tasks().ifPresent(WorkerTasks::suspend);
        if (start.isDivided()) {
            host.run(start.session()::close);
            stop();
            load(now);
        } else if (stopped.isEmpty()) {
            run = new Run(start, now);
            run.read(now);
        } else {
            host.run(start.session()::close);
            host.observer()
                    .warn("is stopped: " + stopped + ". Continue with: parvi consumers " + consumer.name()
                            + " --reset first|end");
            awaitReset(start.log(), now);
        }
    }

    private void awaitReset(PositionLog log, Tick now) {
        host.observer().onProgress(Part.EVENTS);
        phase = new Pause(
                now.after(CHECKED_EVERY_IF_HELD),
                due -> await(log.isOutdated(), (isOutdated, later) -> {
                    if (isOutdated || isStopping) load(later);
                    else awaitReset(log, later);
                }));
    }

    /** The time from one read of the position to the next. */
    private final class Run {
        private final PositionLog log;
        private final TransactionalConsumer.Session session;
        private final Lanes lanes;
        private final DueTimers timers;
        private final Polling polling;
        private final EarlyReads early;

        /** The mark of a transactional consumer covers only the cursor and the held events. */
        private final boolean deliversEarly =
                !host.store().isFeedPrompt() && !(consumer instanceof TransactionalConsumer);

        private final Positions positions = new Positions(host.store());
        private final String type = consumer.type().name();
        private List<Schedule.Change> changes = new ArrayList<>();
        private ConsumerPosition stored;
        /** For the next read. */
        private String cursor;
        /** For the next position. */
        private String passed;

        private long readAt;
        private long storedAt;
        private long checkedAt;
        private boolean isFull;
        private boolean isBehind;
        private boolean isCursorValid;

        Run(WorkerStart start, Tick now) {
            log = start.log();
            session = start.session();
            stored = start.position();
            cursor = stored.getCursor();
            passed = cursor;
            storedAt = now.uptime();
            checkedAt = now.uptime();
            lanes = new Lanes(
                    host,
                    session.consumer(),
                    Worker.this::deliveriesMax,
                    stored,
                    outdated,
                    this::onTimers,
                    event -> tasks().ifPresent(own -> own.onEvent(event)),
                    now);
            tasks().ifPresent(own -> own.resume(log.name(), !stored.getLacksTasks()));
            polling = new Polling(host.store().isFeedPrompt(), now);
            early = new EarlyReads(host, type, lanes);
            timers = new DueTimers(host, consumer.name(), log, lanes, now);
            host.observer().onHeld(lanes.heldCount());
        }

        private void onTimers(List<Schedule.Change> added) {
            changes.addAll(added);
            timers.onChanging(added);
        }

        boolean waitsForPage() {
            return lanes.isBusy()
                    && (!polling.isHinted() || lanes.readyCount() > 0 || consumer instanceof TransactionalConsumer);
        }

        void readEarly(Tick now) {
            if (isCursorValid && !isFull) early.advance(cursor, now);
        }

        void read(Tick now) {
            if (isStopping) {
                phase = new Deliveries(now.after(SLOW), this::end);
                return;
            }
            polling.onReading(now);
            readAt = now.uptime();
            var wasFull = isFull;
            isFull = stored.getSerializedSize() > POSITION_BYTES_MAX;
            if (isFull && !wasFull)
                host.observer()
                        .warn("holds " + lanes.size()
                                + " entities, and reads no more events until some of them succeed or are skipped");
            if (isFull || lanes.readyCount() >= PAGE)
                finishPage(later -> phase = new Pause(later.uptime() + Polling.USUAL_MILLIS, this::check), 0, now);
            else await(page(now), Consumer::accept);
        }

        private void end(Tick now) {
            passed = lanes.passPages(Tick.NEVER);
            if (lanes.hasChanged()) store(now, Worker.this::load);
            else load(now);
        }

        /** An import is marked before its first event is stored, so the mark is read after the page. */
        private CompletableFuture<Consumer<Tick>> page(Tick begun) {
            return host.store()
                    .feed(number, type, cursor, PAGE)
                    .thenCompose(page -> (page.events().isEmpty()
                                    ? CompletableFuture.completedFuture(false)
                                    : positions.isImported(type))
                            .<Consumer<Tick>>thenApply(
                                    isImported -> isImported || host.store().serverChanges() != serverChanges
                                            ? Worker.this::load
                                            : now -> onPage(page, begun, now)))
                    .exceptionallyCompose(failure -> Failures.cause(failure) instanceof DeliveryStore.CursorLost lost
                            ? CompletableFuture.completedFuture(now -> onLost(lost, now))
                            : CompletableFuture.failedFuture(failure));
        }

        /** The stop is stored, because a cursor beyond the end of a restored store would become valid again as it grows. */
        private void onLost(DeliveryStore.CursorLost lost, Tick now) {
            // A failover may have lost only what has happened since the position that the store has.
            if (isCursorValid) load(now);
            else
                await(
                        log.write(stored.toBuilder()
                                .setStopped(Positions.lost(lost))
                                .build()),
                        (any, later) -> load(later));
        }

        private void onPage(DeliveryStore.Page page, Tick begun, Tick now) {
            lanes.offer(page, now.after(SLOW));
            polling.onPage(page, now);
            cursor = page.next();
            isBehind = !page.isLast();
            isCursorValid = true;
            if (page.isLast()) timers.onFeedEnd(begun, page.delayMillis());
            if (page.isLast() && page.delayMillis() == 0)
                lanes.ahead().expire(begun.uptime() - DeliveryStore.FEED_DELAY_MAX.toMillis());
            if (page.isLast() && page.delayMillis() == 0) session.onFeedEnd();
            Consumer<Tick> next =
                    later -> phase = page.isLast() ? new Idle(later.uptime(), this) : new Pause(0, this::check);
            // Hints make pages small, and must not multiply the writes of the position.
            var ageMin = page.isLast()
                    ? Math.max(
                            polling.hasHadHint() ? Polling.USUAL_MILLIS : 0,
                            lanes.ahead().sizeBytes() / AHEAD_BYTES_PER_MILLI)
                    : 0;
            phase = new Deliveries(lanes.waitsUntil(), later -> finishPage(next, ageMin, later));
        }

        private long nextRead(long since) {
            var hasWork = lanes.size() > 0 || lanes.hasChanged() || !changes.isEmpty() || timers.hasDue();
            var rests = !hasWork && !polling.isHinted() && host.isQuietSince(Math.min(readAt, checkedAt));
            return rests
                    ? since + WorkerHost.REST.toMillis()
                    : polling.nextRead(since, host.getsAllHints() && !hasWork);
        }

        /** @param ageMinMillis a position that is younger is not replaced yet */
        private void finishPage(Consumer<Tick> next, long ageMinMillis, Tick now) {
            // The mark of a transactional consumer covers all events that it has got, so its position must too.
            passed = lanes.passPages(
                    isStopping || consumer instanceof TransactionalConsumer ? Tick.NEVER : now.uptime());
            var age = now.uptime() - storedAt;
            var isDue = lanes.hasChanged()
                    ? age >= Math.max(ageMinMillis, stored.getSerializedSize() / POSITION_BYTES_PER_MILLI)
                            || lanes.size() > stored.getHeldCount() + PAGE
                    : age >= (isBehind ? CHECKED_EVERY : STORED_EVERY).toMillis()
                            && !passed.equals(stored.getCursor())
                            && (isBehind || !host.isQuietSince(now.uptime()));
            if (isDue || (!changes.isEmpty() && age >= ageMinMillis)) store(now, next);
            else next.accept(now);
        }

        private void check(Tick now) {
            var pause = pause();
            if (pause.isEmpty()) host.observer().onProgress(Part.EVENTS);
            else host.observer().onBlocked(Part.EVENTS, pause);
            var every = lanes.size() > 0 ? CHECKED_EVERY_IF_HELD : CHECKED_EVERY;
            if (now.uptime() - checkedAt < every.toMillis()) read(now);
            else awaitFence(log.isOutdated().thenApply(isOutdated -> !isOutdated), now, this::read);
        }

        /** The changes of timers are stored first, because their events count as handled in the position. */
        private void store(Tick now, Consumer<Tick> then) {
            if (host.store().serverChanges() != serverChanges) {
                load(now);
                return;
            }
            var changed = changes;
            changes = new ArrayList<>();
            var held = lanes.toStored();
            var position = position(held);
            host.observer().onHeld(lanes.heldCount());
            var written = log.change(changed)
                    .thenCompose(isStored -> isStored
                            ? mark(held)
                                    .thenCompose(mark ->
                                            log.write(position.setMark(mark).build()))
                            : CompletableFuture.completedFuture(false));
            awaitFence(written, now, later -> {
                stored = position.build();
                storedAt = later.uptime();
                timers.onChanged(changed);
                then.accept(later);
            });
        }

        private ConsumerPosition.Builder position(List<HeldEntity> held) {
            return ConsumerPosition.newBuilder()
                    .setCursor(passed)
                    .setLacksTasks(tasks().filter(WorkerTasks::isComplete).isPresent())
                    .addAllRefused(lanes.earlierRejections())
                    .putAllAhead(lanes.ahead().toStored())
                    .addAllHeld(Positions.shortened(held));
        }

        private CompletableFuture<TopicMark> mark(List<HeldEntity> held) {
            return WorkerStart.call(consumer, host, () -> session.mark(held));
        }

        /** Continues if no other worker and no operator has changed the position. */
        private void awaitFence(CompletableFuture<Boolean> isCurrent, Tick begun, Consumer<Tick> then) {
            await(isCurrent, (result, now) -> {
                checkedAt = begun.uptime();
                if (result) then.accept(now);
                else load(now);
            });
        }
    }
}
