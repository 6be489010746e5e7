package dev.parvi.runtime.consumers;

import com.google.protobuf.util.Timestamps;
import dev.parvi.core.alarms.AlarmWorker;
import dev.parvi.core.logs.ErasedEvents;
import dev.parvi.core.logs.Logs;
import dev.parvi.core.positions.DeliveryStore;
import dev.parvi.core.positions.ImportMarks;
import dev.parvi.core.positions.PositionLog;
import dev.parvi.core.positions.Positions;
import dev.parvi.core.positions.Withheld;
import dev.parvi.core.positions.Workers;
import dev.parvi.core.removal.Purger;
import dev.parvi.core.schema.StoredConsumers;
import dev.parvi.core.store.StoreAdapter;
import dev.parvi.entity.EventConsumer;
import dev.parvi.entity.util.EntityName;
import dev.parvi.entity.util.ShownRevision;
import dev.parvi.persistence.EventStore;
import dev.parvi.process.DurableProcess;
import dev.parvi.protobuf.AlarmProgress;
import dev.parvi.protobuf.ConsumerPosition;
import dev.parvi.protobuf.ConsumerView;
import dev.parvi.protobuf.ConsumersView;
import dev.parvi.protobuf.DeclaredConsumer;
import dev.parvi.protobuf.Explanation;
import dev.parvi.protobuf.HeldEntity;
import dev.parvi.protobuf.HeldView;
import dev.parvi.protobuf.PendingEvents;
import dev.parvi.protobuf.ScheduledCommand;
import dev.parvi.runtime.history.ShownRevisions;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Shows and changes the positions of consumers in the store. A running worker notices a change by the fencing check of its position, on
 * whatever node it runs.
 */
public final class ConsumerAdmin {
    /** What an operator does about a consumer that no node runs. */
    public static final String REMEDY_FOR_ABSENT =
            "Deploy its code again, or give up its work: name it in parvi.node.removed-consumers, and restart a node.";

    /** The reason of a stop for which a reset to the end skips only the imported events. */
    public static final String AFTER_JOURNAL =
            "a Pekko journal was imported, and the consumer can begin before or after its events";

    private static final int PAGE = 500;
    /** A search for events ends after this many pages. */
    private static final int PAGES_MAX = 20;

    private static final int SCHEDULED_MAX = 20;
    private static final int PASSED_MAX = 3;

    private final List<EventConsumer<?>> consumers;
    private final List<String> purged;
    private final Predicate<String> isAbsent;
    private final EventStore events;
    private final DeliveryStore store;
    private final Positions positions;
    private final ShownRevisions revisions;
    /** The scanned range of each worker. The next read continues after it, because there may be many events of other types. */
    private final Map<String, Scanned> scanned = new ConcurrentHashMap<>();

    /**
     * @param purged the types whose purges operators see beside the consumers
     * @param isAbsent tests whether no node runs a consumer
     */
    public ConsumerAdmin(
            List<EventConsumer<?>> consumers, List<String> purged, EventStore store, Predicate<String> isAbsent) {
        this.isAbsent = isAbsent;
        this.events = store;
        this.purged = purged;
        this.consumers = consumers;
        this.store = new StoreAdapter(store);
        this.positions = new Positions(this.store);
        this.revisions = new ShownRevisions(store);
    }

    List<String> purgedTypes() {
        return purged;
    }

    /** See {@link EventStore#changeMark}. */
    String changeMark() {
        return events.changeMark().join();
    }

    /** Returns the names of the consumers. */
    public List<String> names() {
        return Stream.concat(
                        consumers.stream().map(EventConsumer::name),
                        purged.stream().map(Purger::nameOf))
                .sorted()
                .toList();
    }

    /** Returns whether the consumer runs the function of a process. */
    public boolean isProcess(String name) {
        return consumers.stream()
                .anyMatch(each -> each instanceof DurableProcess && each.name().equals(name));
    }

    /** Returns the consumers that the store knows and no node runs, including the functions of processes. Reads the store. */
    public List<DeclaredConsumer> absent() {
        return StoredConsumers.all(events).join().stream()
                .filter(each -> isAbsent.test(each.getName()))
                .toList();
    }

    /** Returns all consumers with their waiting events, and the types with purges that wait. Reads the store. */
    public ConsumersView view() {
        var all = ConsumersView.newBuilder();
        consumers.forEach(consumer -> all.addConsumers(view(consumer)));
        absent().stream()
                .filter(each -> !names().contains(each.getName()))
                .map(this::withoutCode)
                .forEach(all::addConsumers);
        purged.stream()
                .map(this::purges)
                .filter(view -> view.getHeldCount() > 0)
                .forEach(all::addConsumers);
        return all.build();
    }

    /** Returns one consumer with its waiting events, or an empty result if there is none with this name. Reads the store. */
    public Optional<ConsumersView> view(String name) {
        return consumers.stream()
                .filter(consumer -> consumer.name().equals(name))
                .findFirst()
                .map(this::view)
                .or(() -> purged.stream()
                        .filter(type -> Purger.nameOf(type).equals(name))
                        .findFirst()
                        .map(this::purges))
                .or(() -> absent().stream()
                        .filter(each -> each.getName().equals(name))
                        .findFirst()
                        .map(this::withoutCode))
                .map(view -> ConsumersView.newBuilder().addConsumers(view).build());
    }

    private ConsumerView purges(String type) {
        return onlyHeld(Purger.nameOf(type), type).build();
    }

    private ConsumerView withoutCode(DeclaredConsumer consumer) {
        return onlyHeld(consumer.getName(), consumer.getEntityType())
                .setAbsent(true)
                .build();
    }

    private ConsumerView.Builder onlyHeld(String name, String type) {
        var view = ConsumerView.newBuilder().setName(name).setEntityType(type);
        for (var position : positions.allOf(name).join()) view.addAllHeld(views(name, position.getHeldList()));
        return view;
    }

    private ConsumerView view(EventConsumer<?> consumer) {
        var view = ConsumerView.newBuilder()
                .setName(consumer.name())
                .setEntityType(consumer.type().name());

        if (isAbsent.test(consumer.name())) view.setAbsent(true);
        if (positions.isImported(consumer.type().name()).join()) view.setStopped(Positions.IMPORTED);
        var oldest = Long.MAX_VALUE;
        for (var workers = new ArrayDeque<>(Workers.quarters()); !workers.isEmpty(); ) {
            int worker = workers.remove();
            var stored = new PositionLog(store, consumer.name(), worker).read().join();
            if (Positions.isDivided(stored)) {
                workers.addAll(Workers.partsOf(worker));
                continue;
            }
            var position = stored.orElse(ConsumerPosition.getDefaultInstance());
            view.addAllHeld(views(consumer.name(), position.getHeldList()));
            if (!position.getStopped().isEmpty()) view.setStopped(position.getStopped());
            if (!view.getStopped().isEmpty() || stored.isEmpty() && !consumer.receivesOldEvents()) continue;
            oldest = Math.min(oldest, oldestPassed(position));
            try {
                oldest = Math.min(oldest, oldest(consumer, worker, position.getCursor()));
            } catch (DeliveryStore.CursorLost lost) {
                view.setStopped(Positions.lost(lost));
            }
        }
        if (view.getStopped().equals(Positions.IMPORTED)
                && !ImportMarks.endOfLast(store, consumer.type().name()).join().isEmpty())
            view.setStopped(AFTER_JOURNAL);
        if (oldest != Long.MAX_VALUE && view.getStopped().isEmpty())
            view.setWaitingSince(Timestamps.fromMillis(oldest));
        if (AlarmWorker.is(consumer) && !view.getStopped().isEmpty()) addOverdue(view);
        return view.build();
    }

    /**
     * Returns the time of an old event that waits without having failed, or the maximum if there is none. A worker moves its cursor past slow
     * entities, and lists them as held, the earliest first. The feed after the cursor therefore does not show their events.
     */
    private long oldestPassed(ConsumerPosition position) {
        return position.getHeldList().stream()
                .filter(held -> held.getAttempts() == 0)
                .limit(PASSED_MAX)
                .map(held -> store.read(held.getEntity(), held.getRevision(), held.getRevision(), 1))
                // A damaged event must not hide the consumer. Its delivery fails, and is reported then.
                .flatMap(read -> read.exceptionally(_ -> List.of()).join().stream())
                .mapToLong(ConsumerAdmin::time)
                .min()
                .orElse(Long.MAX_VALUE);
    }

    private void addOverdue(ConsumerView.Builder view) {
        var counts = positions.allOf(view.getName()).join().stream()
                .filter(position -> !position.getStopped().isEmpty())
                .map(ConsumerPosition::getAlarms)
                .toList();
        if (!counts.isEmpty() && counts.stream().allMatch(AlarmProgress::hasOverdue))
            view.setOverdueAlarms(
                    counts.stream().mapToLong(AlarmProgress::getOverdue).sum());
    }

    /** Returns the time of the first event after the cursor, or the maximum if there is none. A long search takes several calls, and counts as a lag from its start. */
    private long oldest(EventConsumer<?> consumer, int worker, String cursor) {
        var name = consumer.name() + "/" + worker;
        try {
            return scan(name, consumer, worker, cursor);
        } catch (DeliveryStore.CursorLost lost) {
            // A failover may have lost the end of the scanned range, and have kept the worker's own cursor.
            scanned.remove(name);
            return scan(name, consumer, worker, cursor);
        }
    }

    private long scan(String name, EventConsumer<?> consumer, int worker, String cursor) {
        var known = scanned.get(name);
        var at = known != null && known.from().equals(cursor) ? known.to() : cursor;
        var since = Math.min(System.currentTimeMillis(), known == null ? Long.MAX_VALUE : known.unfinishedSince());
        scanned.put(name, new Scanned(cursor, at, Long.MAX_VALUE));
        for (var pages = 0; pages < PAGES_MAX; pages++) {
            var page = read(consumer, worker, at, 1);
            if (!page.events().isEmpty()) return time(page.events().get(0));
            at = page.next();
            scanned.put(name, new Scanned(cursor, at, Long.MAX_VALUE));
            // The events that the feed holds back may be for any consumer.
            if (page.isLast())
                return page.delayMillis() > 0 && page.delayMillis() < Long.MAX_VALUE
                        ? System.currentTimeMillis() - page.delayMillis()
                        : Long.MAX_VALUE;
        }
        scanned.put(name, new Scanned(cursor, at, since));
        return since;
    }

    private DeliveryStore.Page read(EventConsumer<?> consumer, int worker, String cursor, int max) {
        try {
            return store.feed(worker, consumer.type().name(), cursor, max).join();
        } catch (CompletionException unread) {
            throw unread.getCause() instanceof DeliveryStore.CursorLost lost ? lost : unread;
        }
    }

    private static long time(Logs.Entry stored) {
        return stored.event().getTimeMillis();
    }

    /** Adds the consumers that have not handled all events of the entity, and what they have scheduled because of it. Reads the store. */
    public void explain(String entity, Explanation.Builder explanation) {
        var scheduled = new ArrayList<ScheduledCommand>();
        for (var consumer : consumers) {
            if (!entity.startsWith(EntityName.prefixOf(consumer.type().name()))) continue;
            int worker = positions.workerOf(consumer.name(), entity).join();
            var log = new PositionLog(store, consumer.name(), worker);
            try {
                var position = log.read().join();
                // The position of an alarm's worker stays behind the events that it has handled.
                (AlarmWorker.is(consumer)
                                ? held(consumer.name(), entity, position)
                                : pending(consumer, worker, entity, position))
                        .ifPresent(explanation::addPending);
            } catch (DeliveryStore.CursorLost lost) {
                explanation.addPending(PendingEvents.newBuilder().setConsumer(consumer.name()));
            }
            for (var timer : store.schedule().of(log.name(), entity).join())
                scheduled.add(Timetable.view(consumer.name(), timer));
        }
        if (purged.contains(EntityName.parse(entity).type())) {
            var purger = Purger.nameOf(EntityName.parse(entity).type());
            held(
                            purger,
                            entity,
                            new PositionLog(store, purger, store.workerOf(entity))
                                    .read()
                                    .join())
                    .ifPresent(explanation::addPending);
        }
        scheduled.stream()
                .sorted(Comparator.comparing(ScheduledCommand::getTime, Timestamps.comparator()))
                .limit(SCHEDULED_MAX)
                .forEach(explanation::addScheduled);
    }

    private Optional<PendingEvents> held(String consumer, String entity, Optional<ConsumerPosition> position) {
        var held = position.stream()
                .flatMap(found -> found.getHeldList().stream())
                .filter(each -> each.getEntity().equals(entity));
        return views(consumer, held.toList()).stream()
                .findFirst()
                .map(view -> PendingEvents.newBuilder()
                        .setConsumer(consumer)
                        .setRevision(view.getRevision())
                        .setHeld(view)
                        .build());
    }

    private Optional<PendingEvents> pending(
            EventConsumer<?> consumer, int worker, String entity, Optional<ConsumerPosition> position) {
        var pending = PendingEvents.newBuilder().setConsumer(consumer.name());
        var held = held(consumer.name(), entity, position);
        if (held.isPresent() || position.isEmpty() && !consumer.receivesOldEvents()) return held;
        var page =
                read(consumer, worker, position.map(ConsumerPosition::getCursor).orElse(""), PAGE);
        var oldest = page.events().stream().findFirst();
        for (var pages = 1; ; pages++) {
            for (var event : page.events())
                if (event.log().equals(entity))
                    return Optional.of(pending.setRevision(event.shownRevision())
                            .setWaitingSince(Timestamps.fromMillis(time(event)))
                            .build());
            if (page.isLast()) return Optional.empty();
            if (pages == PAGES_MAX)
                return oldest.map(first -> pending.setWaitingSince(Timestamps.fromMillis(time(first)))
                        .build());
            page = read(consumer, worker, page.next(), PAGE);
        }
    }

    List<HeldView> views(String consumer, List<HeldEntity> all) {
        var isRestored = !all.isEmpty() && revisions.isRestored().join();
        // The reasons of a purge are Parvi's own sentences.
        var erasable = all.stream()
                .filter(held -> !Purger.isName(consumer) && !held.getFailure().isEmpty())
                .map(HeldEntity::getEntity)
                .filter(entity -> purged.contains(EntityName.parse(entity).type()))
                .toList();
        var erased = ErasedEvents.of(store, erasable).join();
        return all.stream()
                .map(held -> view(
                        held,
                        erased,
                        isRestored
                                ? revisions
                                        .at(held.getEntity(), held.getRevision())
                                        .join()
                                : held.getRevision()))
                .toList();
    }

    private static HeldView view(HeldEntity held, ErasedEvents erased, long shownRevision) {
        var view = HeldView.newBuilder()
                .setEntity(held.getEntity())
                .setRevision(shownRevision)
                .setAttempts(held.getAttempts())
                .setFailure(erased.shownFailure(held.getEntity(), held.getRevision(), held.getFailure()))
                .setReason(Withheld.reasonOf(held));
        if (held.getRetryMillis() > 0) view.setNextAttempt(Timestamps.fromMillis(held.getRetryMillis()));
        return view.build();
    }

    /**
     * Resolves the held event of an entity. Returns whether the consumer holds it.
     *
     * @param revision that of the held event, or 0 for any
     */
    public boolean resolve(String consumer, String entity, long revision, Positions.Resolution resolution) {
        var place = new ShownRevision(revision).place();
        if (revision != 0 && revisions.at(entity, place).join() != revision) return false;
        return positions.resolve(consumer, entity, place, resolution).join();
    }

    /** Leaves out the held event of an entity, and records that for its timeline. Returns whether the consumer holds it. */
    public boolean skip(String consumer, String entity, long revision) {
        // The worker records later events as soon as it sees the resolution, and the records must be in the order of
        // their events.
        new SkipRecord(store, consumer, entity, revision)
                .store(() -> heldNow(consumer, entity), InstantSource.system());
        return resolve(consumer, entity, revision, Positions.Resolution.SKIP);
    }

    private Optional<HeldView> heldNow(String consumer, String entity) {
        var log = new PositionLog(
                store, consumer, positions.workerOf(consumer, entity).join());
        return held(consumer, entity, log.read().join()).map(PendingEvents::getHeld);
    }

    /**
     * Moves a consumer to the first event or past the last one, also if it is stopped.
     *
     * @param toEnd whether to leave out all events that are stored now
     */
    public void reset(String name, boolean toEnd) {
        for (var consumer : consumers) {
            if (!consumer.name().equals(name)) continue;
            var type = consumer.type().name();
            // A worker that starts later would otherwise stop the consumer again.
            positions.stopAfterImport(type, Consumers.namesOf(type, consumers)).join();
            // Alarms follow from the current states, so their worker needs no old events.
            positions.reset(name, type, toEnd || AlarmWorker.is(consumer)).join();
            return;
        }
        positions.reset(name, toEnd).join();
    }

    /** A part of the feed without events for a worker, from the cursor in its position. */
    private record Scanned(String from, String to, long unfinishedSince) {}
}
