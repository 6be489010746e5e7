package dev.parvi.core.workers;

import dev.parvi.core.alarms.AlarmWorker;
import dev.parvi.core.delivery.CommandSender;
import dev.parvi.core.delivery.Delivery;
import dev.parvi.core.delivery.PastStates;
import dev.parvi.core.delivery.StepWaits;
import dev.parvi.core.delivery.WorkerHost;
import dev.parvi.core.limits.LimitRules;
import dev.parvi.core.limits.StepTicket;
import dev.parvi.core.logs.Logs;
import dev.parvi.core.positions.DeliveryStore;
import dev.parvi.core.positions.Withheld;
import dev.parvi.core.process.ProcessWorker;
import dev.parvi.core.process.StoredCalls;
import dev.parvi.core.time.Moment;
import dev.parvi.core.timers.Schedule;
import dev.parvi.entity.EventConsumer;
import dev.parvi.entity.util.BoundedMaps;
import dev.parvi.entity.util.Failures;
import dev.parvi.process.journal.ProcessEvents;
import dev.parvi.protobuf.ConsumerPosition;
import dev.parvi.protobuf.HeldEntity;
import dev.parvi.protobuf.RefusedCommand;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/** Delivers the events of different entities in parallel, and the events of one entity in order. Not thread-safe. */
final class Lanes {
    private static final int HISTORY_PAGE = 100;
    private static final int HANDLED_MAX = 10_000;
    private static final Duration RETRIES_EVERY = Duration.ofMillis(250);

    /** A delivery that only waits for an unavailable entity does not count against the limit of deliveries. At most this many are exempt. */
    private static final int STALLED_MAX = 2_000;

    private final WorkerHost host;
    private final EventConsumer<?> consumer;
    private final Consumer<List<Schedule.Change>> onTimers;
    private final Consumer<Logs.Entry> onDelivery;
    private final IntSupplier deliveriesMax;
    private final PastStates states;
    private final boolean isOfProcess;
    private final boolean isOfAlarm;
    private final Map<String, Lane> all = new LinkedHashMap<>();
    private final Queue<Lane> ready = new ArrayDeque<>();
    private final Queue<Lane> retried = new ArrayDeque<>();

    /** Other threads add the lanes whose steps have got a permit. */
    private final Queue<Lane> permitted = new ConcurrentLinkedQueue<>();

    private final List<Lane> active = new ArrayList<>();

    /**
     * The pages that the position has not passed yet, oldest first. Their events come after the position's cursor, so the feed delivers them again
     * after a restart. The position therefore need not list their lanes.
     */
    private final ArrayDeque<OpenPage> pages = new ArrayDeque<>();

    private final Map<Lane, OpenPage> pageOf = new HashMap<>();

    private final Map<String, RefusedCommand> earlierRejections = new HashMap<>();

    /**
     * The deliveries that were still running when the worker restarted from its stored position, by entity. Their results do not count, but the next
     * delivery for such an entity waits until they have ended.
     */
    private final Map<String, Delivery> outdated;

    /** The last handled revision of recent entities. The feed may contain an event again, and this map lets the worker skip it. */
    private final Map<String, Long> handled = BoundedMaps.lastUsed(HANDLED_MAX);

    private final EventsAhead ahead;
    private String passed;
    private long retriesAt;
    private boolean hasChanged;
    private boolean wasRetry;

    /** @param onTimers receives the changes of timers of each event that was handled */
    Lanes(
            WorkerHost host,
            EventConsumer<?> consumer,
            IntSupplier deliveriesMax,
            ConsumerPosition position,
            Map<String, Delivery> outdated,
            Consumer<List<Schedule.Change>> onTimers,
            Consumer<Logs.Entry> onDelivery,
            Moment now) {
        this.onDelivery = onDelivery;
        this.host = host;
        this.consumer = consumer;
        this.isOfProcess =
                ProcessWorker.isNameOf(consumer.name(), consumer.type().name())
                        && consumer.type().isProcess();
        this.isOfAlarm = AlarmWorker.is(consumer);
        this.deliveriesMax = deliveriesMax;
        this.outdated = outdated;
        this.onTimers = onTimers;
        this.states = new PastStates(host);
        this.passed = position.getCursor();
        this.ahead = new EventsAhead(position.getAheadMap(), now);
        for (var held : position.getHeldList()) add(new Lane(held));
        for (var refused : position.getRefusedList()) earlierRejections.put(refused.getIdempotencyKey(), refused);
    }

    private Lane add(Lane lane) {
        all.put(lane.entity(), lane);

        if (lane.state() instanceof Lane.Ready) (lane.attempts() == 0 ? ready : retried).add(lane);
        return lane;
    }

    /**
     * A page whose deliveries may still run.
     *
     * @param next the cursor after it
     * @param until the uptime at which the position passes it in any case
     * @param busy the lanes that it has created, until they end or fail
     */
    private record OpenPage(String next, long until, boolean hasEvents, Set<Lane> busy) {}

    /**
     * Takes the events of a page. A damaged event has no content, so its lane later reads it from the history. The lane thus delivers the earlier
     * events of the entity first, and then fails at the damaged event.
     *
     * @param until the uptime after which the position no longer waits for the deliveries of the page, and lists their lanes instead
     */
    void offer(DeliveryStore.Page page, long until) {
        var hasEvents = !page.events().isEmpty() || !page.damaged().isEmpty();
        pages.addLast(new OpenPage(page.next(), until, hasEvents, new HashSet<>()));
        if (!hasEvents) return;
        ready.forEach(Lane::forget);
        active.forEach(Lane::forget);
        var firstDamaged = new HashMap<String, Long>();
        for (var event : page.damaged()) if (isNew(event)) firstDamaged.merge(event.log(), event.revision(), Math::min);
        if (isOfProcess) page.events().forEach(this::onLaterEvent);
        for (var event : page.events())
            if (isNew(event))
                lane(event.log(), Math.min(event.revision(), firstDamaged.getOrDefault(event.log(), Long.MAX_VALUE)))
                        .offer(event);
        for (var event : page.damaged())
            if (isNew(event)) lane(event.log(), event.revision()).extendTo(event.revision());
        page.events().forEach(ahead::onFed);
        page.damaged().forEach(ahead::onFed);
    }

    /**
     * Passes a later event of a process to the lane of that process. The event may end the turn that the running delivery watches. It may also end a
     * hold, as a cancellation does, so a failed lane is then retried without a pause.
     */
    private void onLaterEvent(Logs.Entry entry) {
        var lane = all.get(entry.log());
        if (lane == null) return;
        var event = StoredCalls.eventIn(entry);
        if (event.hasRecorded() && !ProcessEvents.isUrgentForWorker(event)) return;
        if (lane.state() instanceof Lane.Delivering running) running.delivery().onLaterEvent();
        if (event.hasCancelRequested() || event.getRecorded().hasIntervention() || ProcessEvents.endsTurn(event))
            lane.hasten();
    }

    /** Takes events that the feed does not contain yet. They must be the next events of one entity, and that entity must have no lane. */
    void offerEarly(List<Logs.Entry> events, Moment now) {
        var unhandled = events.stream().filter(this::isNew).toList();
        if (unhandled.isEmpty()) return;
        var first = unhandled.get(0);
        unhandled.forEach(add(new Lane(first.log(), first.revision()))::offer);
        ahead.add(unhandled.get(unhandled.size() - 1), now);
        host.wake();
    }

    /**
     * Returns whether the event has not been taken before. If the event was taken early, this method records it as handled. That is safe even if its
     * delivery has not succeeded yet, because its lane then still has the event.
     */
    private boolean isNew(Logs.Entry event) {
        if (ahead.contains(event)) handled.merge(event.log(), event.revision(), Math::max);
        return event.revision() > handled.getOrDefault(event.log(), 0L);
    }

    private Lane lane(String entity, long first) {
        var lane = all.get(entity);
        if (lane == null) {
            lane = add(new Lane(entity, first));
            pages.getLast().busy.add(lane);
            pageOf.put(lane, pages.getLast());
        }
        return lane;
    }

    /**
     * Takes the results of reads and deliveries, and starts others. Returns when this method must be called again.
     *
     * @param startsMore false to start nothing, and only let the running reads and deliveries end
     */
    long advance(Moment now, boolean startsMore) {
        if (retriesAt <= now.uptime() && !all.isEmpty()) queueRetries(now);
        var next = Moment.NEVER;
        for (var lane : List.copyOf(active)) next = Math.min(next, advance(lane, now));
        if (startsMore) start(now);
        return all.isEmpty() ? next : Math.min(next, retriesAt);
    }

    private void queueRetries(Moment now) {
        retriesAt = now.after(RETRIES_EVERY);
        for (var lane : all.values()) {
            if (!lane.isDue(now)) continue;
            lane.enter(new Lane.Ready());
            retried.add(lane);
        }
    }

    /**
     * Starts lanes up to the limit of deliveries. Retries of failed events get at most half of the limit, or every other turn if the limit is 1. New
     * events therefore make progress however many events have failed.
     */
    private void start(Moment now) {
        var free = deliveriesMax.getAsInt();
        var freeForRetries = free > 1 ? free / 2 : wasRetry && !ready.isEmpty() ? 0 : 1;
        var stalled = 0;
        var slowReceivers = new HashSet<String>();
        for (var lane : active) {
            if (lane.state() instanceof Lane.Delivering running
                    && running.delivery().isStalled(slowReceivers)
                    && ++stalled <= STALLED_MAX) continue;
            free--;
            if (lane.attempts() > 0) freeForRetries--;
        }
        free -= start(permitted, free, now);
        free -= start(retried, Math.min(free, freeForRetries), now);
        start(ready, free, now);
    }

    /** Returns the number of lanes that were started. */
    private int start(Queue<Lane> queue, int max, Moment now) {
        var started = 0;
        for (var left = queue.size(); left > 0 && started < max; left--) {
            var lane = queue.remove();
            if (outdated.containsKey(lane.entity())) {
                queue.add(lane);
                continue;
            }
            started++;
            wasRetry = lane.attempts() > 0;
            active.add(lane);
            start(lane, now);
        }
        return started;
    }

    private void start(Lane lane, Moment now) {
        var event = lane.first();
        var idle = isOfAlarm
                ? lane.events().size()
                : isOfProcess && lane.attempts() == 0 ? ProcessWorker.countIdle(lane.events()) : 0;
        var quarantine = host.quarantine(consumer.name(), lane.entity());
        if (idle > 0) pass(lane, idle, now);
        else if (event != null && quarantine != null) end(lane, Withheld.quarantined(quarantine), now);
        else if (event == null) {
            var history = host.store().read(lane.entity(), lane.next(), lane.last(), HISTORY_PAGE);
            lane.enter(new Lane.Reading(lane.last(), host.watch(history)));
        } else {
            var sender = new CommandSender(host, consumer, event, states, earlierRejections);
            sender.permit(lane.takeTicket());
            onDelivery.accept(event);
            if (lane.asksAgain()) sender.askAgain();
            lane.enter(new Lane.Delivering(new Delivery(host, sender, lane.isForced(), now)));
        }
        // A new delivery has a time limit, and the host learns when to check it only from the result of advance. So
        // this requests another call of advance.
        host.wake();
    }

    /**
     * Counts the next events as handled without a delivery. Most events of a process belong to a turn that is over when the feed contains them, so
     * they need neither a thread nor a request to the owner of the process. The worker for alarms only updates timers, so none of its events needs a
     * delivery.
     */
    private void pass(Lane lane, int events, Moment now) {
        for (var n = 0; n < events; n++) {
            var event = Objects.requireNonNull(lane.first());
            onDelivery.accept(event);
            host.observer().onPassed(event);
            onHandled(lane);
        }
        end(lane, null, now);
    }

    private long advance(Lane lane, Moment now) {
        if (lane.state() instanceof Lane.Delivering running) {
            var delivery = running.delivery();
            var next = delivery.advance(now);
            if (!delivery.isOver()) return next;
            if (delivery.failure() == null) {
                onTimers.accept(delivery.timers());
                onHandled(lane);
            }
            delivery.activity().run(() -> end(lane, delivery.failure(), now));
            delivery.activity().end(delivery.failure());
        } else if (lane.state() instanceof Lane.Reading reading
                && reading.events().isDone()) {
            var failure = Failures.of(reading.events());
            if (failure == null) lane.onRead(reading.to(), reading.events().join());
            if (failure == null && lane.first() != null) start(lane, now);
            else end(lane, failure, now);
        }
        return Moment.NEVER;
    }

    private void onHandled(Lane lane) {
        host.observer().onHandled();
        if (lane.next() <= ahead.lastOf(lane.entity())) host.observer().onHandledEarly();
        lane.onHandled();
    }

    private void end(Lane lane, @Nullable Throwable failure, Moment now) {
        active.remove(lane);
        Optional.ofNullable(lane.takeTicket()).ifPresent(StepTicket::close);
        ahead.settle(lane.entity());
        hasChanged = true;
        var page = pageOf.get(lane);
        if (page != null && (failure != null || lane.isEmpty())) page.busy.remove(lane);
        if (failure instanceof StepWaits waits) await(lane, waits);
        else if (Withheld.fullMailboxOf(failure)
                .filter(process -> host.watchMailbox(process, () -> resume(lane)))
                .isPresent()) {
            lane.await(null);
            host.observer().onWaiting(lane.entity());
        } else if (failure != null) {
            var event = lane.first();
            var shown = event == null ? lane.next() : event.shownRevision();
            lane.onFailed(failure, now);
            host.observer()
                    .onFailed(lane.toStored().toBuilder().setRevision(shown).build(), failure);
        } else if (lane.isEmpty()) {
            all.remove(lane.entity());
            pageOf.remove(lane);
            handled.put(lane.entity(), lane.next() - 1);
        } else {
            lane.enter(new Lane.Ready());
            ready.add(lane);
        }
    }

    private void resume(Lane lane) {
        permitted.add(lane);
        host.wake();
    }

    private void await(Lane lane, StepWaits waits) {
        lane.await(waits.limit()
                .map(limit -> host.limits()
                        .enqueue(
                                LimitRules.useOf(limit),
                                lane.waitingSince(host.limits().host().millis()),
                                granted -> resume(lane)))
                .orElse(null));
        if (waits.limit().isEmpty()) host.limits().host().after(host.withJitter(waits.pause()), () -> resume(lane));
        host.observer().onWaiting(lane.entity());
    }

    /** Returns the number of entities that wait because an event has failed. */
    int heldCount() {
        return (int) all.values().stream().filter(lane -> lane.attempts() > 0).count();
    }

    int size() {
        return all.size();
    }

    /** Returns the number of entities that wait for a free delivery slot, with an event that has not failed. */
    int readyCount() {
        return ready.size();
    }

    /** Returns whether a page has events that are neither handled nor held. */
    boolean isBusy() {
        return pages.stream().anyMatch(page -> !page.busy.isEmpty());
    }

    /** Returns the uptime after which the position no longer waits for the deliveries of the oldest page, or 0 if no page is open. */
    long waitsUntil() {
        return pages.isEmpty() ? 0 : pages.getFirst().until;
    }

    /** Moves the cursor past the pages whose deliveries have ended or are slow at this uptime. Returns the cursor for {@link #toStored}. */
    String passPages(long uptime) {
        while (!pages.isEmpty() && (pages.getFirst().busy.isEmpty() || pages.getFirst().until <= uptime)) {
            var page = pages.removeFirst();
            pageOf.values().removeIf(each -> each == page);
            hasChanged |= page.hasEvents;
            passed = page.next;
        }
        return passed;
    }

    boolean isRunning() {
        return !active.isEmpty();
    }

    /** Returns the lane of an entity, or null if it has no undelivered events. */
    @Nullable
    Lane of(String entity) {
        return all.get(entity);
    }

    /** Returns the last revision of the entity that is known to be handled, 0 if none is. */
    long handledRevision(String entity) {
        var lane = all.get(entity);
        return lane != null ? lane.next() - 1 : handled.getOrDefault(entity, 0L);
    }

    /** Returns whether the result of {@link #toStored} has changed since its last call. */
    boolean hasChanged() {
        return hasChanged;
    }

    /**
     * Returns the lanes that the position must list. Operators see a listed lane as held. So if an event was taken before the feed contained it, its
     * lane is omitted until the first attempt has ended. That is safe, because the feed delivers the event after a restart.
     */
    List<HeldEntity> toStored() {
        hasChanged = false;
        return all.values().stream()
                .filter(lane -> ahead.isSettled(lane.entity()) && !pageOf.containsKey(lane))
                .map(Lane::toStored)
                .toList();
    }

    EventsAhead ahead() {
        return ahead;
    }

    /** Returns the rejections that are stored in the position, and whose events still wait. */
    Collection<RefusedCommand> earlierRejections() {
        return earlierRejections.values().stream()
                .filter(refused -> all.containsKey(refused.getEntity()))
                .toList();
    }

    /** Gives up all lanes. The deliveries that are running become outdated. */
    void abandon() {
        for (var lane : all.values()) Optional.ofNullable(lane.takeTicket()).ifPresent(StepTicket::close);
        for (var lane : active)
            if (lane.state() instanceof Lane.Delivering running) {
                outdated.put(lane.entity(), running.delivery());
                running.delivery().onOutdated();
            }
    }
}
