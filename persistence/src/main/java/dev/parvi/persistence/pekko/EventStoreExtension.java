package dev.parvi.persistence.pekko;

import dev.parvi.core.membership.Ownership;
import dev.parvi.core.store.ShownReason;
import dev.parvi.entity.CommandPipeline;
import dev.parvi.entity.Entity;
import dev.parvi.entity.EntityCommand;
import dev.parvi.entity.KeySpelling;
import dev.parvi.entity.NotServing;
import dev.parvi.entity.Origin;
import dev.parvi.entity.util.Failures;
import dev.parvi.entity.util.Futures;
import dev.parvi.persistence.EntitySnapshots;
import dev.parvi.persistence.EventStore;
import dev.parvi.persistence.EventStore.StoredEvent;
import dev.parvi.persistence.PersistenceSettings;
import dev.parvi.persistence.StoreName;
import dev.parvi.protobuf.OutcomeRecord;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;
import org.apache.pekko.actor.AbstractExtensionId;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Extension;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The event store of an actor system. It is opened from the system's configuration on first use, and closed after the last actor has
 * stopped. Throws {@link dev.parvi.persistence.UnusableStore} if the store cannot be opened, so use it early.
 */
public final class EventStoreExtension implements Extension {
    private static final Logger LOG = LoggerFactory.getLogger(EventStoreExtension.class);
    private static final Id ID = new Id();

    private final PersistenceSettings settings;
    private final EventStore store;
    private final EventStore view;
    private volatile EntitySnapshots snapshots;
    private volatile Ownership ownership = Ownership.ALWAYS;
    private volatile Predicate<String> presumedNew = entity -> false;
    private volatile Function<String, CompletableFuture<Void>> loads = entity -> Futures.done();
    private volatile Function<String, CompletableFuture<Void>> replays = entity -> Futures.done();

    private EventStoreExtension(ExtendedActorSystem system) {
        settings = PersistenceSettings.from(system.settings().config());
        store = EventStore.open(settings, system.settings().config());
        view = new StoreName(store).inFeed();
        snapshots = new EntitySnapshots(store, List.of());
        system.registerOnTermination(store::close);
    }

    /** Returns the extension of this system. */
    public static EventStoreExtension of(ActorSystem system) {
        return ID.get(system);
    }

    /** Returns the store for applications. The cursors of its feed have the {@link StoreName}. */
    public EventStore store() {
        return view;
    }

    /** Returns the store for Parvi's own components, whose cursors stay in it. Not for applications. */
    public EventStore plainStore() {
        return store;
    }

    /** Ignores snapshots of these entities from now on if other code made them. Call it before the entities start. */
    public void checkSnapshots(Collection<? extends Entity<?, ?>> entities) {
        snapshots = new EntitySnapshots(store, entities);
    }

    /** Loads entities only when this permits it. Call it before the entities start. */
    public void checkOwnership(Ownership ofNode) {
        ownership = ofNode;
    }

    /** Lets the journal report these entities as empty, without a read. Call it before the entities start. Not for applications. */
    public void presumeNew(Predicate<String> entities) {
        presumedNew = entities;
    }

    /** Lets the load of an entity wait for its future. Not for applications. */
    public void admitLoads(Function<String, CompletableFuture<Void>> admission) {
        loads = admission;
    }

    CompletableFuture<Void> admitLoad(String entity) {
        return loads.apply(entity);
    }

    /** Lets a long replay wait until its entity has applied the events that it has got. Not for applications. */
    public void paceReplays(Function<String, CompletableFuture<Void>> applied) {
        replays = applied;
    }

    CompletableFuture<Void> awaitReplayed(String entity) {
        return replays.apply(entity);
    }

    boolean isPresumedNew(String entity) {
        return presumedNew.test(entity);
    }

    public Ownership ownership() {
        return ownership;
    }

    public EntitySnapshots snapshots() {
        return snapshots;
    }

    /**
     * Finds the outcomes of earlier commands by their keys, for the owner of the entity. A stored outcome is found as soon as its append is
     * answered, and stays available. An outcome that is not found will not be stored later. All failures of the store are reported as
     * {@link NotServing}.
     */
    public CommandPipeline.Archive outcomes() {
        return outcomes(store::recover);
    }

    /** Finds outcomes without affecting the owner of the entity. An outcome that is not found may still be stored later. */
    public CommandPipeline.Archive outcomesForReaders() {
        return outcomes(store::head);
    }

    private CommandPipeline.Archive outcomes(Function<String, CompletableFuture<Long>> findHead) {
        var generated = new GeneratedKeySearch(store, findHead);
        return new CommandPipeline.Archive() {
            @Override
            public CompletableFuture<Optional<OutcomeRecord>> find(String persistenceId, String key) {
                return find(persistenceId, key, Origin.CLIENT);
            }

            @Override
            public CompletableFuture<Optional<OutcomeRecord>> find(
                    String persistenceId, String key, Predicate<OutcomeRecord> isWanted) {
                var found = KeySpelling.unquoted(key).startsWith(EntityCommand.GENERATED_KEY_PREFIX)
                        ? generated.find(persistenceId, key)
                        : findHead.apply(persistenceId)
                                .thenCompose(head -> store.find(persistenceId, key)
                                        .thenApply(events -> outcomes(events, head, key)));
                var answer = new CompletableFuture<Optional<OutcomeRecord>>();
                var unused = found.whenComplete((outcomes, failure) -> {
                    if (failure == null)
                        answer.complete(
                                preferred(outcomes.stream().filter(isWanted).toList(), key));
                    else answer.completeExceptionally(toNotServing(Failures.cause(failure)));
                });
                return answer;
            }
        };
    }

    public PersistenceSettings settings() {
        return settings;
    }

    /** Events after the head were stored later and may be discarded. */
    private static List<OutcomeRecord> outcomes(List<StoredEvent> events, long head, String key) {
        return events.stream()
                .filter(event -> event.revision() <= head)
                .map(RecordCodec::outcome)
                .filter(outcome -> KeySpelling.isSame(outcome.getIdempotencyKey(), key))
                .toList();
    }

    /** A store may have an outcome for each of the two spellings of a key. */
    private static Optional<OutcomeRecord> preferred(List<OutcomeRecord> found, String key) {
        return found.stream()
                .filter(outcome -> outcome.getIdempotencyKey().equals(key))
                .findFirst()
                .or(() -> found.stream().findFirst());
    }

    /** Clients get the result, and the message of the store may name its file or server. */
    private static NotServing toNotServing(Throwable failure) {
        if (GeneratedKeySearch.TOO_OLD.equals(failure)) return GeneratedKeySearch.TOO_OLD;
        LOG.warn("An earlier outcome could not be read from the store: {}", failure.toString());
        return ShownReason.forClient("the lookup of an earlier outcome failed", failure);
    }

    private static final class Id extends AbstractExtensionId<EventStoreExtension> {
        @Override
        public EventStoreExtension createExtension(ExtendedActorSystem system) {
            return new EventStoreExtension(system);
        }
    }
}
