package dev.parvi.runtime.consumers;

import dev.parvi.entity.EventConsumer;
import dev.parvi.metrics.ConsumerMetrics;
import dev.parvi.persistence.DamagedRecord;
import dev.parvi.persistence.EventStore;
import dev.parvi.persistence.EventStore.FeedPage;
import dev.parvi.persistence.EventStore.LostCursor;
import dev.parvi.persistence.EventStore.Slices;
import dev.parvi.persistence.EventStore.StoredEvent;
import dev.parvi.persistence.StoredEvents;
import dev.parvi.persistence.TimerStore.Change;
import dev.parvi.protobuf.ConsumerPosition;
import dev.parvi.protobuf.HeldEntity;
import dev.parvi.protobuf.TopicMark;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Delivers the events of some slices to one consumer until it is stopped. Runs on a thread of its own. */
final class ConsumerWorker implements Runnable {
    private static final Logger LOG = LoggerFactory.getLogger(ConsumerWorker.class);

    private static final int PAGE = 500;
    private static final int SEEN_MAX = 10_000;
    private static final Duration RECENT = Duration.ofSeconds(5);
    private static final Duration IDLE_PAUSE = Duration.ofMillis(100);
    private static final int CHECKED_EVERY = 50;
    /** A delivery that takes longer no longer delays the events of other entities. */
    private static final Duration SLOW = Duration.ofSeconds(1);

    private static final Duration FAILURE_PAUSE = Duration.ofSeconds(2);
    /** A store may delete what is behind an old cursor, so the cursor is stored even if there are no events. */
    private static final Duration STORED_EVERY = Duration.ofMinutes(1);

    private final Slices slices;
    private final EventStore store;
    private final ConsumerMetrics metrics;
    private final TimerSender timers;
    private final HeldEntities held = new HeldEntities();
    /** The deliveries that are running. Entities with slow ones are held, so that the others can continue. */
    private final Map<String, CompletableFuture<Deliverer.Result>> slow = new LinkedHashMap<>();
    /** Deliveries from before the position was read again. Their results no longer count, but later deliveries of their entities wait. */
    private final Map<String, CompletableFuture<Deliverer.Result>> outdated = new HashMap<>();
    /** The last handled revision of recent entities, because the feed may contain an event again. */
    private final Map<String, Long> seen = new LinkedHashMap<>(16, 0.75f, true) {
        @Override
        protected boolean removeEldestEntry(Map.Entry<String, Long> eldest) {
            return size() > SEEN_MAX;
        }
    };

    private final EventConsumer<?> consumer;
    private Deliverer deliverer;
    private TransactionalConsumer.Session session;
    private PositionLog positions;
    private String cursor = "";
    private TopicMark mark = TopicMark.getDefaultInstance();
    /** Whether the store cannot continue from the stored cursor. */
    private boolean isLost;

    private long storedNanos;
    private int idlePages;
    private volatile boolean isStopped;

    ConsumerWorker(Deliverer deliverer, Slices slices, EventStore store, TimerSender timers) {
        this.deliverer = deliverer;
        this.consumer = deliverer.consumer();
        this.session = new TransactionalConsumer.Unmarked(consumer);
        this.timers = timers;
        this.slices = slices;
        this.store = store;
        this.positions = deliverer.positions();
        this.metrics = deliverer.metrics();
    }

    /** Ends the worker after the events that it is delivering. */
    void stop() {
        isStopped = true;
        timers.stop();
    }

    @Override
    public void run() {
        while (!isStopped) {
            try {
                load();
                while (!isStopped && step()) {}
            } catch (RuntimeException failure) {
                var cause = failure instanceof CompletionException && failure.getCause() != null
                        ? failure.getCause()
                        : failure;
                if (isStopped) break;
                LOG.warn("{} failed and starts again from its stored position: {}", this, cause.toString());
                isLost = cause instanceof LostCursor;
                pause(FAILURE_PAUSE);
            }
        }
        positions.close();
        session.close();
        metrics.showHeld(0);
    }

    /** Reads the position from the store. The first position is stored at once, because later events belong to this consumer. */
    private void load() {
        timers.pause();
        positions.close();
        session.close();
        // This precedes reading the position, because an earlier session could still handle events after it.
        session = TransactionalConsumer.begin(consumer, slices.first() + "-" + slices.last());
        positions = positions.reopened();
        deliverer = deliverer.with(session.consumer(), positions);
        outdated.putAll(slow);
        slow.clear();
        var position = positions.read();
        // The session may abort what an earlier one believes to be handled,
        // which must then no longer store its position.
        if (consumer instanceof TransactionalConsumer)
            position.ifPresent(known -> write(known.getCursor(), known.getHeldList(), known.getMark()));
        store.timers().recover(positions.entity());
        seen.clear();
        held.replaceAll(position.map(ConsumerPosition::getHeldList).orElse(List.of()));
        mark = session.resume(position.map(ConsumerPosition::getMark)
                .filter(known -> !isLost)
                .orElse(TopicMark.getDefaultInstance()));
        cursor = position.isEmpty() && !consumer.receivesOldEvents()
                ? store.feedEnd().join()
                : position.map(ConsumerPosition::getCursor)
                        .filter(known -> !isLost)
                        .orElse("");
        // The mark is stored before the first delivery, or a later session would not find what this one has handled.
        if (position.isEmpty() || isLost || consumer instanceof TransactionalConsumer) write(cursor, held.all(), mark);
        isLost = false;
        storedNanos = System.nanoTime();
    }

    private void write(String cursor, Collection<HeldEntity> held, TopicMark mark) {
        if (!positions.write(cursor, held, mark)) throw new IllegalStateException("another worker has started");
    }

    /** Delivers a page of events. Returns false if another worker or an operator has changed the position. */
    private boolean step() {
        var changes = new ArrayList<Change>();
        var isRetried = finishSlow(changes) | retryHeld(changes);
        var isFull = held.isFull();
        var begunMillis = System.currentTimeMillis();
        var page = isFull ? new FeedPage(List.of(), List.of(), cursor, true) : read();
        deliver(page, changes);
        timers.delayAlso(held.waiting());
        if (!changes.isEmpty() && !positions.change(changes)) return false;
        var isOld = System.nanoTime() - storedNanos >= STORED_EVERY.toNanos() && !cursor.equals(page.next());
        cursor = page.next();
        if (isRetried || isOld || !page.events().isEmpty() || !page.damaged().isEmpty()) {
            mark = session.mark(held.all());
            if (!positions.write(cursor, held.all(), mark)) return false;
            storedNanos = System.nanoTime();
        }
        metrics.showHeld(held.size());
        timers.delayOnly(held.waiting());
        timers.onChanged(changes);
        // Timers resume only after the worker has caught up, because a stored event might still cancel one.
        var handledMillis = page.isLast() && !isFull ? begunMillis - page.delayMillis() : lastMillis(page);
        if (handledMillis > System.currentTimeMillis() - RECENT.toMillis()) timers.resume(handledMillis);
        if (!page.isLast()) return true;
        pause(IDLE_PAUSE);
        idlePages++;
        // An operator may have changed the position.
        return held.size() == 0 && idlePages % CHECKED_EVERY != 0 || !positions.isOutdated();
    }

    private static long lastMillis(FeedPage page) {
        var events = page.events();
        return events.isEmpty()
                ? 0
                : StoredEvents.record(events.get(events.size() - 1)).getTimeMillis();
    }

    private FeedPage read() {
        return store.feed(slices, deliverer.consumer().type().name() + "/", cursor, PAGE)
                .join();
    }

    /** Delivers the events of different entities in parallel. */
    private void deliver(FeedPage page, List<Change> changes) {
        page.damaged().forEach(damage -> holdDamaged(page, damage));
        for (var event : page.events())
            if (outdated.containsKey(event.entity()) && !held.contains(event.entity()))
                held.put(HeldEntities.waiting(event.entity(), event.revision()));
        var byEntity = new LinkedHashMap<String, List<StoredEvent>>();
        for (var event : page.events())
            if (!held.contains(event.entity()) && event.revision() > seen.getOrDefault(event.entity(), 0L))
                byEntity.computeIfAbsent(event.entity(), entity -> new ArrayList<>(1))
                        .add(event);
        var current = deliverer;
        var running = new LinkedHashMap<HeldEntity, CompletableFuture<Deliverer.Result>>();
        byEntity.forEach((entity, events) -> running.put(
                HeldEntities.waiting(entity, events.get(0).revision()),
                current.start(() -> current.deliver(events, 0))));
        finish(running, changes);
        page.events().forEach(event -> held.onRead(event.entity(), event.revision()));
        page.damaged().forEach(damage -> held.onRead(damage.entity(), damage.revision()));
    }

    /** Holds an entity with a damaged event. The events before it are delivered from its history, and the later ones wait. */
    private void holdDamaged(FeedPage page, DamagedRecord damage) {
        var entity = damage.entity();
        if (held.contains(entity) || damage.revision() <= seen.getOrDefault(entity, 0L)) return;
        LOG.error("{}: {}; later events of this entity wait", this, damage.getMessage());
        var first = page.events().stream()
                .filter(event -> event.entity().equals(entity) && event.revision() > seen.getOrDefault(entity, 0L))
                .mapToLong(StoredEvent::revision)
                .findFirst()
                .orElse(damage.revision());
        held.put(HeldEntities.waiting(entity, Math.min(first, damage.revision())));
    }

    /** Delivers the waiting events of the entities whose next attempt is due. Returns whether there was one. */
    private boolean retryHeld(List<Change> changes) {
        outdated.values().removeIf(CompletableFuture::isDone);
        var current = deliverer;
        var running = new LinkedHashMap<HeldEntity, CompletableFuture<Deliverer.Result>>();
        for (var entity : held.due(System.currentTimeMillis()))
            if (!slow.containsKey(entity.getEntity()) && !outdated.containsKey(entity.getEntity()))
                running.put(entity, current.start(() -> catchUp(entity, current)));
        finish(running, changes);
        return !running.isEmpty();
    }

    /** Waits for deliveries, but not for the slow ones: their entities are held, like those with a failure. */
    private void finish(Map<HeldEntity, CompletableFuture<Deliverer.Result>> running, List<Change> changes) {
        var end = System.nanoTime() + SLOW.toNanos();
        running.forEach((entity, delivery) -> slow.put(entity.getEntity(), delivery));
        running.forEach((entity, delivery) -> {
            try {
                finish(delivery.get(Math.max(0, end - System.nanoTime()), TimeUnit.NANOSECONDS), changes);
                slow.remove(entity.getEntity());
            } catch (TimeoutException late) {
                held.put(entity);
            } catch (InterruptedException stopped) {
                Thread.currentThread().interrupt();
                throw new CompletionException(stopped);
            } catch (ExecutionException failure) {
                throw new CompletionException(failure.getCause());
            }
        });
    }

    /** Returns whether a slow delivery has ended. The events after it are in the history of the entity. */
    private boolean finishSlow(List<Change> changes) {
        var ended = slow.values().stream().filter(CompletableFuture::isDone).toList();
        for (var delivery : ended) {
            var result = delivery.join();
            finish(result.failed() == null ? result.continued() : result, changes);
        }
        slow.values().removeAll(ended);
        return !ended.isEmpty();
    }

    private void finish(Deliverer.Result result, List<Change> changes) {
        changes.addAll(result.timers());
        var failed = result.failed();
        if (failed != null) {
            held.put(failed);
            return;
        }
        held.remove(result.entity());
        seen.put(result.entity(), result.revision());
    }

    /**
     * Delivers a part of the waiting events of a held entity from its history. If there are more, the entity stays in the list. Events
     * after the cursor are left to the feed, because a worker that reads the position again would repeat them.
     */
    private Deliverer.Result catchUp(HeldEntity entity, Deliverer current) {
        var name = entity.getEntity();
        var events = new ArrayList<StoredEvent>();
        var last = entity.getLastRevision() == 0 ? Long.MAX_VALUE : entity.getLastRevision();
        Throwable failure = null;
        try {
            store.replay(name, entity.getRevision(), last, PAGE, events::add).join();
        } catch (CompletionException unread) {
            failure = unread.getCause() == null ? unread : unread.getCause();
        }
        var result = events.isEmpty()
                ? new Deliverer.Result(name, entity.getRevision() - 1, null, List.of())
                : current.deliver(events, entity.getAttempts());
        if (result.failed() != null) return result;
        if (failure != null) return result.failed(events.isEmpty() ? entity.getAttempts() + 1 : 1, failure);
        return events.size() < PAGE ? result : result.continued();
    }

    private void pause(Duration time) {
        try {
            Thread.sleep(time.toMillis());
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            isStopped = true;
        }
    }

    @Override
    public String toString() {
        return "consumer " + deliverer.consumer().name() + ", slices " + slices.first() + " to " + slices.last();
    }
}
