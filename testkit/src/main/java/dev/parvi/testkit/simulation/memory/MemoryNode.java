package dev.parvi.testkit.simulation.memory;

import com.google.protobuf.Message;
import dev.parvi.core.alarms.AlarmWorker;
import dev.parvi.core.logs.DataKind;
import dev.parvi.core.logs.LogPages;
import dev.parvi.core.logs.Logs;
import dev.parvi.core.membership.Ownership;
import dev.parvi.core.memory.InMemoryStore;
import dev.parvi.core.positions.DeliveryStore;
import dev.parvi.core.removal.Aging;
import dev.parvi.core.removal.Purger;
import dev.parvi.core.removal.RetentionPass;
import dev.parvi.core.schema.ConsumerCheck;
import dev.parvi.core.store.StoreAdapter;
import dev.parvi.entity.CommandOutcome;
import dev.parvi.entity.CommandPipeline;
import dev.parvi.entity.Entity;
import dev.parvi.entity.EntityClient;
import dev.parvi.entity.EntityCommand;
import dev.parvi.entity.EntityType;
import dev.parvi.entity.EventConsumer;
import dev.parvi.entity.KeyTimes;
import dev.parvi.entity.ListQuery;
import dev.parvi.entity.NotServing;
import dev.parvi.entity.OutcomeKinds;
import dev.parvi.entity.OwnEvents;
import dev.parvi.entity.Rejection;
import dev.parvi.entity.util.EntityName;
import dev.parvi.persistence.StoredEvents;
import dev.parvi.process.DurableProcess;
import dev.parvi.protobuf.EventRecord;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One node on a store in memory, for tests. It runs the rules of real nodes on the thread of its caller, and without faults. Consumers get the events
 * in the order in which they were stored. Timers and retention act only while time is {@linkplain #advanceTo advanced}. Not thread-safe.
 */
public final class MemoryNode implements EntityClient {
    public static final CommandPipeline.Limits LIMITS = new CommandPipeline.Limits(128, Duration.ofHours(24));

    private final InstantSource clock;
    private final Consumer<Logs.Entry> onEvent;
    private final Map<String, Entity<?, ?>> entities = new HashMap<>();
    private final Store events = new Store();
    private final DeliveryStore store = new StoreAdapter(events);
    private final Map<String, MemoryEntity> alive = new LinkedHashMap<>();
    private final Queue<Runnable> steps = new ArrayDeque<>();
    private final MemoryAlarms alarms = new MemoryAlarms(this::now);
    private final MemoryWorkers workers;

    /** The entities that may have something to remove at a time. */
    private final TreeMap<Instant, Set<String>> aging = new TreeMap<>();

    private volatile Duration passed = Duration.ZERO;
    private boolean isSettling;

    /** @param onEvent gets each event of an entity when it is stored */
    public MemoryNode(InstantSource clock, List<Entity<?, ?>> served, Consumer<Logs.Entry> onEvent) {
        this.clock = clock;
        this.onEvent = onEvent;
        served.forEach(entity -> entities.put(entity.type().name(), entity));
        this.workers = new MemoryWorkers(store, new OwnClient(), entities, alarms);
        AlarmWorker.addedTo(
                        List.of(),
                        served.stream().<EntityType<?, ?>>map(Entity::type).toList())
                .forEach(this::add);
    }

    /** Adds a consumer for all later events. */
    public void add(EventConsumer<?> consumer) {
        if (consumer instanceof DurableProcess<?, ?> process)
            entities.putIfAbsent(process.type().name(), process.entity());
        workers.add(consumer);
        new ConsumerCheck(events, List.of(), workers.declared(), List.of()).record();
    }

    public Instant now() {
        return clock.instant().plus(passed);
    }

    public void setStepLength(String step, Duration length) {
        workers.setStepLength(step, length);
    }

    public void failOnUnsettled() {
        workers.unsettled.failFromNow();
    }

    public DeliveryStore store() {
        return store;
    }

    public void setTime(Instant time) {
        passed = Duration.between(clock.instant(), time);
    }

    /** Returns when consumers have handled all that follows. Throws the first exception of a consumer. */
    @Override
    public CompletableFuture<CommandOutcome> ask(EntityCommand command) {
        // A generated key has the time of the system clock.
        var hasTime = command.keyIsFresh()
                && command.type().retention().isDeclared()
                && command.idempotencyKey().startsWith(EntityCommand.GENERATED_KEY_PREFIX);
        var outcome = decide(
                hasTime ? command.withKey(EntityCommand.GENERATED_KEY_PREFIX + KeyTimes.newKey(now()), true) : command);
        settle();
        return CompletableFuture.completedFuture(outcome);
    }

    /** A copy stops if a removal has changed its logs. The next one then decides. */
    private CommandOutcome decide(EntityCommand command) {
        if (!entities.containsKey(command.type().name()))
            return new NotServing("no entity serves the type " + command.type());
        var answer = new CompletableFuture<CommandOutcome>();
        var copy = copyOf(command.entity());
        copy.receive(new Pending(command, answer::complete, 0));
        runSteps();
        return alive.get(command.entity()) == copy ? answer.join() : decide(command.again());
    }

    /** Stores events without a command. */
    public void append(String entity, List<EventRecord> events) {
        store.append(entity, store.head(entity).join(), events).join();
        alive.remove(entity);
        settle();
    }

    /** Lets all entities lose what their notes have remembered. */
    public void loseMemory() {
        alive.values().forEach(copy -> copy.pipeline.setMemory(null));
    }

    /** Returns the live copy of an entity. */
    public CommandPipeline<?, ?> pipelineOf(String entity) {
        return copyOf(entity).pipeline;
    }

    /** Returns the events of an entity that are still stored. */
    public List<EventRecord> storedOf(String entity) {
        var stored = new ArrayList<EventRecord>();
        LogPages.scan(store, entity, 1, Long.MAX_VALUE, entry -> stored.add(entry.event()))
                .join();
        return stored;
    }

    @Override
    public CompletableFuture<ListQuery.Page> list(ListQuery.Request request) {
        return CompletableFuture.completedFuture(MemoryLists.page(request, statesOf(request)));
    }

    @Override
    public CompletableFuture<ListQuery.Sums> totals(ListQuery.Request request, String groupBy, List<String> sums) {
        return CompletableFuture.completedFuture(MemoryLists.totals(request, groupBy, sums, statesOf(request)));
    }

    private Map<String, Message> statesOf(ListQuery.Request request) {
        var states = new HashMap<String, Message>();
        alive.forEach((entity, copy) -> {
            var name = EntityName.parse(entity);
            var pipeline = copy.pipeline;
            if (name.type().equals(request.type().name())
                    && pipeline.revision() > 0
                    && !pipeline.isDeleted()
                    && !pipeline.isExpired()) states.put(name.id(), pipeline.state());
        });
        return states;
    }

    /** Sends the timers and removes the data that are due up to this time, each at its own. */
    public void advanceTo(Instant end) {
        while (true) {
            var timer = workers.nextTimer().filter(next -> next.timeMillis() <= end.toEpochMilli());
            var until =
                    timer.map(next -> Instant.ofEpochMilli(next.timeMillis())).orElse(end);
            var isAging = !aging.isEmpty() && !aging.firstKey().isAfter(until);
            var time = isAging ? aging.firstKey() : until;
            if (!alarms.next().isAfter(time) && !isSettling) {
                if (alarms.next().isAfter(now())) setTime(alarms.next());
                settle();
                continue;
            }
            if (time.isAfter(now())) setTime(time);
            if (isAging) aging.pollFirstEntry().getValue().forEach(this::age);
            else if (timer.isEmpty()) return;
            else {
                workers.sendTimers(now().toEpochMilli());
                // The last timer of an entity may have delayed its expiry.
                ageAt(now(), timer.get().entity());
            }
            settle();
            workers.requireNoFailedAlarm();
        }
    }

    private void age(String entity) {
        var type = typeOf(entity);
        new Aging(new RetentionPass.Setting(store, new OwnClient(), type, type.retention(), this::now))
                .of(entity)
                .join();
    }

    private void ageAt(Instant time, String entity) {
        if (typeOf(entity).retention().window() != null)
            aging.computeIfAbsent(time, first -> new LinkedHashSet<>()).add(entity);
    }

    private EntityType<?, ?> typeOf(String entity) {
        return Objects.requireNonNull(entities.get(EntityName.parse(entity).type()))
                .type();
    }

    private void settle() {
        if (isSettling) return;
        isSettling = true;
        Throwable first = null;
        try {
            var purged = new ArrayList<Logs.Entry>();
            for (var event = events.reveal(); event != null || alarms.runNext(); event = events.reveal()) {
                var failure = event == null ? workers.resume() : workers.deliver(event.log());
                if (first == null) first = failure;
                if (event != null && event.endsPast()) purged.add(event);
            }
            for (var event : purged)
                Purger.purge(store, event, now().toEpochMilli()).join();
        } finally {
            isSettling = false;
        }
        if (first instanceof Error error) throw error;
        if (first != null) throw (RuntimeException) first;
        workers.requireSettled();
    }

    private MemoryEntity copyOf(String entity) {
        var known = alive.get(entity);
        if (known != null) return known;
        var copy =
                new MemoryEntity(
                        Objects.requireNonNull(
                                entities.get(EntityName.parse(entity).type())),
                        EntityName.parse(entity).id(),
                        LIMITS,
                        store) {
                    @Override
                    public void execute(Runnable step) {
                        steps.add(step);
                    }

                    @Override
                    public void onStopped(Throwable cause) {
                        alive.remove(entity);
                    }

                    @Override
                    public Instant now() {
                        return MemoryNode.this.now();
                    }
                };
        // Nothing is restored here, and tests may expect the keys of consumers. Names would follow from random keys.
        copy.pipeline.nameEventsWhile(() -> false);
        alive.put(entity, copy);
        copy.recover(Ownership.ALWAYS);
        runSteps();
        return copy;
    }

    private void runSteps() {
        while (!steps.isEmpty()) steps.remove().run();
    }

    /** Sends the commands of workers and removals. A test may leave out the entities of a type, whose commands would be repeated for ever. */
    private final class OwnClient implements EntityClient {
        @Override
        public CompletableFuture<CommandOutcome> ask(EntityCommand command) {
            var outcome = decide(command.withDeadline(Instant.MAX));
            // Turns and senders share one thread here, so the sender must pause until the turn is over.
            if (outcome instanceof NotServing early
                    && early.reason()
                            .equals(OutcomeKinds.turnUnderWay(command.entity()).reason()))
                outcome = OutcomeKinds.fullMailbox(command.entity());
            return CompletableFuture.completedFuture(
                    outcome instanceof NotServing absent && !OutcomeKinds.isMailboxFull(outcome)
                            ? Rejection.of(Rejection.Code.NOT_FOUND, absent.reason())
                            : outcome);
        }

        @Override
        public CompletableFuture<ListQuery.Page> list(ListQuery.Request request) {
            return MemoryNode.this.list(request);
        }
    }

    /** Its feed gets one event of an entity at a time. */
    private final class Store extends InMemoryStore {
        private final Queue<Hidden> hidden = new ArrayDeque<>();
        private int count;

        private record Hidden(Logs.Entry event, int before) {}

        @Override
        protected void onStored(List<StoredEvent> stored) {
            for (var each : stored) {
                if (DataKind.isEntity(each.entity()))
                    onEvent(new Logs.Entry(each.entity(), each.revision(), StoredEvents.require(each)));
                count++;
            }
        }

        private void onEvent(Logs.Entry event) {
            hidden.add(new Hidden(event, count));
            onEvent.accept(event);
            workers.onStored(event);
            var time = Instant.ofEpochMilli(event.event().getTimeMillis());
            var retention = typeOf(event.log()).retention();
            if (OwnEvents.isOwn(event.event())) ageAt(time, event.log());
            for (var age : Arrays.asList(retention.keep(), retention.expireAfter()))
                if (age != null) ageAt(time.plus(age), event.log());
        }

        @Override
        protected int fed() {
            return hidden.isEmpty() ? count : hidden.element().before;
        }

        Logs.@Nullable Entry reveal() {
            return hidden.isEmpty() ? null : hidden.remove().event;
        }
    }
}
