package dev.parvi.runtime.consumers;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.util.Timestamps;
import dev.parvi.entity.EventConsumer;
import dev.parvi.persistence.EventStore;
import dev.parvi.persistence.EventStore.FeedPage;
import dev.parvi.persistence.EventStore.LostCursor;
import dev.parvi.persistence.EventStore.Slices;
import dev.parvi.persistence.EventStore.StoredEvent;
import dev.parvi.persistence.StoredEvents;
import dev.parvi.persistence.TimerStore.Timer;
import dev.parvi.protobuf.CommandEnvelope;
import dev.parvi.protobuf.ConsumerPosition;
import dev.parvi.protobuf.ConsumerView;
import dev.parvi.protobuf.ConsumersView;
import dev.parvi.protobuf.Explanation;
import dev.parvi.protobuf.HeldEntity;
import dev.parvi.protobuf.HeldView;
import dev.parvi.protobuf.PendingEvents;
import dev.parvi.protobuf.ScheduledCommand;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;

/**
 * Shows and changes the positions of consumers in the store. A running worker notices a change by the fencing check of its position, on
 * whatever node it runs.
 */
public final class ConsumerAdmin {
    private static final int PAGE = 500;
    /** The search for the events of an entity ends after this many pages. */
    private static final int PAGES_MAX = 20;

    private static final int SCHEDULED_MAX = 20;

    private final List<EventConsumer<?>> consumers;
    private final EventStore store;
    /** The scanned range of each worker. The next read continues after it, because there may be many events of other types. */
    private final Map<String, Scanned> scanned = new ConcurrentHashMap<>();

    public ConsumerAdmin(List<EventConsumer<?>> consumers, EventStore store) {
        this.consumers = consumers;
        this.store = store;
    }

    /** Returns the names of the consumers. */
    public List<String> names() {
        return consumers.stream().map(EventConsumer::name).sorted().toList();
    }

    /** Returns all consumers with their waiting events. Reads the store. */
    public ConsumersView view() {
        var all = ConsumersView.newBuilder();
        for (var consumer : consumers) all.addConsumers(view(consumer));
        return all.build();
    }

    /** Returns one consumer with its waiting events, or an empty result if there is none with this name. Reads the store. */
    public Optional<ConsumersView> view(String name) {
        return consumers.stream()
                .filter(consumer -> consumer.name().equals(name))
                .findFirst()
                .map(consumer ->
                        ConsumersView.newBuilder().addConsumers(view(consumer)).build());
    }

    private ConsumerView view(EventConsumer<?> consumer) {
        var view = ConsumerView.newBuilder()
                .setName(consumer.name())
                .setEntityType(consumer.type().name());
        var oldest = Long.MAX_VALUE;
        for (var slices : Consumers.workers()) {
            var position = new PositionLog(store, consumer.name(), slices).read();
            position.map(ConsumerPosition::getHeldList).orElse(List.of()).forEach(held -> view.addHeld(view(held)));
            if (position.isPresent() || consumer.receivesOldEvents())
                oldest = Math.min(
                        oldest,
                        oldest(
                                consumer,
                                slices,
                                position.map(ConsumerPosition::getCursor).orElse("")));
        }
        if (oldest != Long.MAX_VALUE) view.setWaitingSince(Timestamps.fromMillis(oldest));
        return view.build();
    }

    /** Returns the time of the first event after the cursor, or the maximum if there is none. */
    private long oldest(EventConsumer<?> consumer, Slices slices, String cursor) {
        var worker = consumer.name() + "/" + slices.first();
        var known = scanned.get(worker);
        var at = known != null && known.from().equals(cursor) ? known.to() : cursor;
        while (true) {
            var page = read(consumer, slices, at, 1);
            if (!page.events().isEmpty()) return time(page.events().get(0));
            at = page.next();
            scanned.put(worker, new Scanned(cursor, at));
            if (page.isLast()) return Long.MAX_VALUE;
        }
    }

    private FeedPage read(EventConsumer<?> consumer, Slices slices, String cursor, int max) {
        var prefix = consumer.type().name() + "/";
        try {
            return store.feed(slices, prefix, cursor, max).join();
        } catch (CompletionException unread) {
            if (!(unread.getCause() instanceof LostCursor)) throw unread;
            // The consumer will begin again, too.
            return store.feed(slices, prefix, "", max).join();
        }
    }

    private static long time(StoredEvent event) {
        return StoredEvents.record(event).getTimeMillis();
    }

    /** Adds the consumers that have not handled all events of the entity, and what they have scheduled because of it. Reads the store. */
    public void explain(String entity, Explanation.Builder explanation) {
        var scheduled = new ArrayList<ScheduledCommand>();
        for (var consumer : consumers) {
            if (!entity.startsWith(consumer.type().name() + "/")) continue;
            var log = new PositionLog(store, consumer.name(), worker(Slices.of(entity)));
            pending(consumer, entity, log.read()).ifPresent(explanation::addPending);
            for (var timer : store.timers().of(log.entity(), entity).join()) scheduled.add(view(consumer, timer));
        }
        scheduled.stream()
                .sorted(Comparator.comparing(ScheduledCommand::getTime, Timestamps.comparator()))
                .limit(SCHEDULED_MAX)
                .forEach(explanation::addScheduled);
    }

    private static ScheduledCommand view(EventConsumer<?> consumer, Timer timer) {
        var view = ScheduledCommand.newBuilder().setConsumer(consumer.name());
        try {
            var command = CommandEnvelope.parseFrom(timer.command());
            return view.setTime(Timestamps.fromMillis(command.getNotBeforeMillis()))
                    .setEntity(command.getEntityType() + "/" + command.getEntityId())
                    .setMethod(command.getMethod())
                    .build();
        } catch (InvalidProtocolBufferException unreadable) {
            return view.setTime(Timestamps.fromMillis(timer.timeMillis())).build();
        }
    }

    private Optional<PendingEvents> pending(
            EventConsumer<?> consumer, String entity, Optional<ConsumerPosition> position) {
        var slices = worker(Slices.of(entity));
        var pending = PendingEvents.newBuilder().setConsumer(consumer.name());
        for (var held : position.map(ConsumerPosition::getHeldList).orElse(List.of()))
            if (held.getEntity().equals(entity))
                return Optional.of(pending.setRevision(held.getRevision())
                        .setHeld(view(held))
                        .build());
        if (position.isEmpty() && !consumer.receivesOldEvents()) return Optional.empty();
        var page =
                read(consumer, slices, position.map(ConsumerPosition::getCursor).orElse(""), PAGE);
        var oldest = page.events().stream().findFirst();
        for (var pages = 1; ; pages++) {
            for (var event : page.events())
                if (event.entity().equals(entity))
                    return Optional.of(pending.setRevision(event.revision())
                            .setWaitingSince(Timestamps.fromMillis(time(event)))
                            .build());
            if (page.isLast()) return Optional.empty();
            if (pages == PAGES_MAX)
                return oldest.map(first -> pending.setWaitingSince(Timestamps.fromMillis(time(first)))
                        .build());
            page = read(consumer, slices, page.next(), PAGE);
        }
    }

    private static HeldView view(HeldEntity held) {
        var view = HeldView.newBuilder()
                .setEntity(held.getEntity())
                .setRevision(held.getRevision())
                .setAttempts(held.getAttempts())
                .setFailure(held.getFailure());
        if (held.getRetryMillis() > 0) view.setNextAttempt(Timestamps.fromMillis(held.getRetryMillis()));
        return view.build();
    }

    /**
     * Starts the next attempt for a held entity now. Returns whether the consumer holds it.
     *
     * @param skipped the revision of the failed event to leave out, or 0 to repeat it. If the entity is not held at this revision, nothing is
     *     changed
     */
    public boolean retry(String consumer, String entity, long skipped) {
        return change(consumer, Slices.of(entity), position -> {
            var held = position.getHeldList().stream()
                    .map(each -> each.getEntity().equals(entity) && (skipped == 0 || skipped == each.getRevision())
                            ? HeldEntities.waiting(entity, each.getRevision() + (skipped == 0 ? 0 : 1)).toBuilder()
                                    .setLastRevision(each.getLastRevision())
                                    .build()
                            : each)
                    .toList();
            return position.toBuilder().clearHeld().addAllHeld(held).build();
        });
    }

    /**
     * Moves a consumer to the first event or past the last one. Held entities are released. Without a mark, consumers with transactions do
     * not skip events that they have handled.
     *
     * @param toEnd whether to leave out all events that are stored now
     */
    public void reset(String consumer, boolean toEnd) {
        var cursor = toEnd ? store.feedEnd().join() : "";
        for (var slices : Consumers.workers())
            change(
                    consumer,
                    slices.first(),
                    position -> ConsumerPosition.newBuilder().setCursor(cursor).build());
    }

    /** Returns whether the position has changed. */
    private boolean change(String consumer, int slice, UnaryOperator<ConsumerPosition> change) {
        var log = new PositionLog(store, consumer, worker(slice));
        while (true) {
            var before = log.read().orElse(ConsumerPosition.getDefaultInstance());
            var after = change.apply(before);
            if (after.equals(before)) return false;
            if (log.write(after.getCursor(), after.getHeldList(), after.getMark())) return true;
        }
    }

    /** Returns the slices of the worker that has this one. */
    private static Slices worker(int slice) {
        return Consumers.workers().stream()
                .filter(each -> each.first() <= slice && slice <= each.last())
                .findFirst()
                .orElseThrow();
    }

    /** A part of the feed without events for a worker, from the cursor in its position. */
    private record Scanned(String from, String to) {}
}
