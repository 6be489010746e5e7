package dev.parvi.testkit;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import dev.parvi.core.alarms.AlarmWorker;
import dev.parvi.entity.CommandPipeline;
import dev.parvi.entity.Entity;
import dev.parvi.entity.EntityClient;
import dev.parvi.entity.EntityType;
import dev.parvi.entity.EventConsumer;
import dev.parvi.entity.MessageBytes;
import dev.parvi.entity.OwnEvents;
import dev.parvi.entity.util.EntityName;
import dev.parvi.process.DurableProcess;
import dev.parvi.protobuf.EventRecord;
import dev.parvi.testkit.simulation.Seeds;
import dev.parvi.testkit.simulation.application.Application;
import dev.parvi.testkit.simulation.application.SimulatedRun;
import dev.parvi.testkit.simulation.application.Surroundings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Runs entities and consumers in a simulated cluster, in virtual time. Messages are lost, entities lose their memory, nodes pause and crash, clocks jump, and an operator restores
 * backups, resets consumers and deploys releases. A seed determines all of this, so a failure repeats exactly.
 *
 * <pre>{@code
 * Simulation.of(new Account(), new Transfer())
 *         .with(new TransferSteps())
 *         .setUp(client -> AccountClient.of(client).deposit("alice", deposit(100)))
 *         .clients((client, random) -> TransferClient.of(client).start("t" + random.nextInt(9), transfer(random)))
 *         .invariant(world -> assertThat(total(world.states(Account.TYPE))).isEqualTo(100))
 *         .run(1_000);
 * }</pre>
 *
 * <p>Not thread-safe.
 *
 * <p>Add a fake of another system with {@link #provider}, and the consumers of your next release with {@link #nextRelease}:
 *
 * <pre>{@code
 * simulation.provider(payments)  // a SimulatedProvider; the fake that your steps use calls payments.call(key, request)
 *         .nextRelease(new TransferStepsV2());
 * }</pre>
 *
 * <h2>Faults</h2>
 *
 * <ul>
 *   <li>Messages are delayed, lost and repeated.
 *   <li>A write to the store that gets no answer takes effect late, or never. In some seeds, as on Cassandra, it takes effect even after its node was
 *       removed.
 *   <li>Nodes pause, crash, leave and are cut off. A removed node keeps running its entities and consumers for a while, and still gets requests.
 *   <li>The change feed is late, stalls, and repeats the latest events of an entity.
 *   <li>Hints, which notify consumers of new events, are lost, repeated and reordered, and can cause early deliveries.
 *   <li>Clocks jump by up to two minutes in either direction.
 *   <li>Entities lose their memory.
 *   <li>Consumers fail before or between their commands.
 *   <li>Backups, standbys and exports are slow, suspended and killed.
 *   <li>The operator imports an export, restores a backup to a time, promotes a standby or a replica that lacks the last writes, switches over,
 *       resets consumers to the first event, and deploys the next release.
 * </ul>
 *
 * <p>The operator sometimes overrides a guarantee to release held work. For example, it skips an event that the next release cannot handle as before,
 * or abandons a cancelled process that stays held. This can break an invariant, so leave out each entity that is
 * {@linkplain World#isResolved resolved}.
 *
 * <h2>What every run checks</h2>
 *
 * <ul>
 *   <li>All attempts of a consumer's command get the same outcome, and no key is applied twice.
 *   <li>An acknowledged command is stored.
 *   <li>A request that stores no event, such as a query or a rejected command, sees every command that was acknowledged before it began. Only a retry
 *       may get an older answer: its first outcome.
 *   <li>No scheduled command is lost, is sent early by the clock of its node, or is sent although it was cancelled in time. A recurring command still
 *       recurs at the end of the {@link #horizon}.
 *   <li>No alarm is early, repeated or left out.
 *   <li>A consumer gets the next event of an entity only after it has handled the previous event. This is not checked for consumers that receive only
 *       new events.
 *   <li>No event is purged before every consumer has handled it, and every purge ends.
 *   <li>A backup, standby or export has every command that was acknowledged before the moment that it restores.
 *   <li>A reader of the change feed misses no event.
 *   <li>After a restore, no consumer starts over unless the operator resets it.
 *   <li>A consumer sends the same commands each time it gets an event, unless a new release was deployed.
 *   <li>After the faults, every command has an outcome and every event is handled.
 * </ul>
 *
 * <h2>Limits</h2>
 *
 * <p>Replace each other system with a fake that answers at once. A consumer may wait for its commands with {@code join()}, run steps and read the
 * state, but the simulation then runs much more slowly. Clients must not block.
 *
 * <p>The simulation runs a node's own code for commands, consumers, removals and backups, but replaces Pekko's clustering with a model. It leaves out
 * HTTP, the shortcut for queries of idle entities, snapshots, the real stores and the checks of changed messages. Tests with {@code @ClusterTest}
 * cover these parts.
 */
public final class Simulation {
    /** The system property that replaces the seeds of {@link #run}, such as {@code 1..1000000}. */
    public static final String SEEDS = "parvi.simulation.seeds";

    private static final CommandPipeline.Limits LIMITS = new CommandPipeline.Limits(128, Duration.ofDays(1));

    private final Map<String, Entity<?, ?>> entities = new LinkedHashMap<>();
    private final List<EventConsumer<?>> consumers = new ArrayList<>();
    private List<EventConsumer<?>> nextRelease = List.of();
    private Consumer<EntityClient> setUp = client -> {};
    private @Nullable BiConsumer<EntityClient, RandomGenerator> clients;
    private Consumer<World> invariant = world -> {};
    private Duration horizon = Duration.ofHours(1);
    private final List<EventConsumer<?>> readModels = new ArrayList<>();
    private final Surroundings surroundings = new Surroundings();

    private Simulation() {}

    public static Simulation of(Entity<?, ?>... entities) {
        var simulation = new Simulation();
        for (var entity : entities) simulation.entities.put(entity.type().name(), entity);
        return simulation;
    }

    /** Adds consumers and processes. They may wait for their commands, but not for other threads. */
    public Simulation with(EventConsumer<?>... more) {
        consumers.addAll(List.of(more));
        for (var consumer : more)
            if (consumer instanceof DurableProcess<?, ?> process)
                entities.putIfAbsent(process.type().name(), process.entity());
        return this;
    }

    /**
     * Sets all consumers of a release that some seeds deploy by a rolling update, and some of them roll back. A consumer with the same name replaces
     * the old one.
     *
     * <p>Leave a consumer out to test its removal.
     */
    public Simulation nextRelease(EventConsumer<?>... all) {
        nextRelease = List.of(all);
        return this;
    }

    /** Sets commands that are executed before the first fault. Every backup contains their events. */
    public Simulation setUp(Consumer<EntityClient> commands) {
        setUp = commands;
        return this;
    }

    /**
     * Sets one action of a client, which each seed calls two to eight times. Its commands and queries are repeated until they have an outcome. It must take all
     * random numbers from its argument, and must not wait for a future.
     *
     * <p>Use few ids, so that actions compete for the same entity. Call {@code delete} to test deletions.
     */
    public Simulation clients(BiConsumer<EntityClient, RandomGenerator> action) {
        clients = action;
        return this;
    }

    /** Adds a check for the end of each seed, when everything is at rest. It throws if it is violated. */
    public Simulation invariant(Consumer<World> check) {
        invariant = invariant.andThen(check);
        return this;
    }

    /** Sets how long after the last fault timers and alarms are still awaited. The default is one hour. */
    public Simulation horizon(Duration time) {
        horizon = time;
        return this;
    }

    /** Lets each attempt of the steps with this name take this long, as {@link InMemoryEntities#stepTakes} does. */
    public Simulation stepTakes(String name, Duration time) {
        surroundings.setStepLength(name, time);
        return this;
    }

    /** Adds a system that consumers call. A seed fails if it executes one request twice. */
    public Simulation provider(SimulatedProvider provider) {
        surroundings.addProvider(provider.calls);
        return this;
    }

    /**
     * Adds the consumer of a read model to all releases. After a restore, the operator empties the model and resets the consumer. Let an invariant
     * compare it with the states.
     *
     * @param empty removes all rows. It is also called before each seed
     */
    public Simulation readModel(EventConsumer<?> consumer, Runnable empty) {
        readModels.add(consumer);
        surroundings.addReadModel(consumer.name(), empty);
        return this;
    }

    /** Replaces the option {@code keep} of a type with a shorter time. Seeds wait for removals if it is at most a minute. */
    public Simulation keep(EntityType<?, ?> type, Duration time) {
        surroundings.shorten(entity(type).type(), time);
        return this;
    }

    /** Lets the operator of some seeds force purges. The processes that this disturbs count as {@linkplain World#isResolved resolved}. */
    public Simulation forcingPurges() {
        surroundings.forcePurges();
        return this;
    }

    /** Lets a seed fail if a run of a process leaves an effect that it has neither accepted nor undone. By default, that is only logged. */
    public Simulation failingOnUnsettled() {
        surroundings.failOnUnsettled();
        return this;
    }

    /** Breaks a part of Parvi, to show that the simulation finds the fault. */
    Simulation breaking(Consumer<Surroundings> part) {
        part.accept(surroundings);
        return this;
    }

    /**
     * Runs the seeds from 1 to this number, or those of the property {@link #SEEDS}. Logs the progress of a long run.
     *
     * @throws AssertionError at the first violation, with its seed and the end of its trace
     */
    public void run(long seeds) {
        var range = System.getProperty(SEEDS, "1.." + seeds);
        var ends = range.split("\\.\\.", -1);
        if (!range.matches("\\d{1,18}\\.\\.\\d{1,18}") || Long.parseLong(ends[0]) > Long.parseLong(ends[1]))
            throw new IllegalArgumentException("the seeds must be a range such as 1..1000, not " + range);
        seeds().run(Long.parseLong(ends[0]), Long.parseLong(ends[1]));
    }

    /**
     * Runs one seed, and returns its trace.
     *
     * @throws AssertionError if it has a violation, with the whole trace
     */
    public List<String> repeat(long seed) {
        return seeds().trace(seed);
    }

    Seeds seeds() {
        if (clients == null) throw new IllegalStateException("nothing would happen; call clients(...) first");
        return new Seeds(new Application(
                entities,
                release(consumers),
                nextRelease.isEmpty() ? List.of() : release(nextRelease),
                setUp,
                clients,
                result -> invariant.accept(new World(result)),
                horizon,
                surroundings));
    }

    private List<EventConsumer<?>> release(List<EventConsumer<?>> own) {
        var release = AlarmWorker.addedTo(
                Stream.concat(own.stream(), readModels.stream().filter(model -> !own.contains(model)))
                        .toList(),
                entities.values().stream().<EntityType<?, ?>>map(Entity::type).toList());
        var names = new HashSet<String>();
        for (var consumer : release) {
            entity(consumer.type());
            if (!names.add(consumer.name()))
                throw new IllegalArgumentException("two consumers are called " + consumer.name());
        }
        return release;
    }

    private Entity<?, ?> entity(EntityType<?, ?> type) {
        var entity = entities.get(type.name());
        if (entity == null) throw new IllegalArgumentException("the simulation has no entity of the type " + type);
        return entity;
    }

    /** What the store contains at the end of a seed. After a restore, clients have repeated the lost commands, which were decided again. */
    public final class World {
        private final SimulatedRun result;

        private World(SimulatedRun result) {
            this.result = result;
        }

        /** Returns the states of the entities of a type that have events and are not deleted or expired, by id. */
        public <S extends Message> Map<String, S> states(EntityType<S, ?> type) {
            var states = new TreeMap<String, S>();
            forEach(type, (id, history) -> {
                var pipeline = CommandPipeline.of(entity(type), id, LIMITS);
                for (var event : history) pipeline.replay(event, pipeline.revision() + 1);
                if (!pipeline.isDeleted() && !pipeline.isExpired())
                    states.put(id, parse(type.initialState(), pipeline.state().toByteString()));
            });
            return states;
        }

        /** Returns the events of the entities of a type by id, also those that were removed. */
        public <E extends Message> Map<String, List<E>> events(EntityType<?, E> type) {
            var events = new TreeMap<String, List<E>>();
            forEach(
                    type,
                    (id, history) -> events.put(
                            id,
                            history.stream()
                                    .filter(event -> !OwnEvents.isOwn(event))
                                    .map(event -> parse(type.event(), event.getPayload()))
                                    .toList()));
            return events;
        }

        /** Returns whether any event, outcome, step, timer or position in the store contains this text, such as a name that was erased. */
        public boolean stores(String text) {
            return result.isStored().test(text);
        }

        /** Returns whether the operator has forced or skipped an event or a purge that concerns this entity, or has removed a consumer of it. */
        public boolean isResolved(EntityType<?, ?> type, String id) {
            return result.resolved().contains(new EntityName(type.name(), id).text());
        }

        private void forEach(EntityType<?, ?> type, BiConsumer<String, List<EventRecord>> action) {
            var prefix = EntityName.prefixOf(entity(type).type().name());
            result.events().forEach((entity, history) -> {
                if (entity.startsWith(prefix)) action.accept(entity.substring(prefix.length()), history);
            });
        }

        private static <M extends Message> M parse(M prototype, ByteString bytes) {
            try {
                return MessageBytes.parse(prototype, bytes);
            } catch (InvalidProtocolBufferException impossible) {
                throw new IllegalStateException("this process has written the message", impossible);
            }
        }
    }
}
