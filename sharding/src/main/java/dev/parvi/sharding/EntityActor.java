package dev.parvi.sharding;

import com.google.protobuf.Message;
import dev.parvi.core.logs.LogAppend;
import dev.parvi.core.logs.Logs;
import dev.parvi.core.outcomes.NewProcesses;
import dev.parvi.core.outcomes.Owner;
import dev.parvi.core.outcomes.Sequencer;
import dev.parvi.core.removal.Purger;
import dev.parvi.core.store.OutgoingEvent;
import dev.parvi.entity.CommandOutcome;
import dev.parvi.entity.CommandPipeline;
import dev.parvi.entity.CommandPipeline.Decision;
import dev.parvi.entity.CommandPipeline.Version;
import dev.parvi.entity.Entity;
import dev.parvi.entity.EntityCommand;
import dev.parvi.entity.NotServing;
import dev.parvi.entity.OutcomeUnknown;
import dev.parvi.entity.Rejection;
import dev.parvi.entity.util.EntityName;
import dev.parvi.entity.util.Failures;
import dev.parvi.entity.util.ShownRevision;
import dev.parvi.metrics.EntityMetrics.End;
import dev.parvi.protobuf.EventRecord;
import dev.parvi.protobuf.ProcessInfo;
import dev.parvi.protobuf.ProcessState;
import dev.parvi.protobuf.SnapshotRecord;
import dev.parvi.sharding.threads.NodeThreads;
import dev.parvi.traces.LogContext;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.Props;
import org.apache.pekko.cluster.sharding.ShardRegion;
import org.apache.pekko.japi.Procedure;
import org.apache.pekko.persistence.AbstractPersistentActor;
import org.apache.pekko.persistence.Recovery;
import org.apache.pekko.persistence.RecoveryCompleted;
import org.apache.pekko.persistence.SaveSnapshotFailure;
import org.apache.pekko.persistence.SaveSnapshotSuccess;
import org.apache.pekko.persistence.SnapshotOffer;
import org.apache.pekko.persistence.SnapshotSelectionCriteria;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import scala.Option;
import scala.PartialFunction;
import scala.runtime.BoxedUnit;

/**
 * Owns one entity: recovers its state, and stores the events and sends the replies that its {@link Sequencer} decides. A failed write stops the
 * actor, because its state in memory is ahead of the store. The next command starts a new actor, which recovers the state. After a
 * tombstone is stored or recovered, its {@link HistoryPurge} begins.
 */
final class EntityActor<S extends Message, E extends Message> extends AbstractPersistentActor
        implements Owner<PendingCommand>, HistoryPurge.Host {
    private static final Logger log = LoggerFactory.getLogger(EntityActor.class);

    static final String DISPATCHER = "pekko.actor.entity-dispatcher";

    private final NodeEntities node;
    private final String type;
    private final String id;
    private final String persistenceId;
    private final CommandPipeline<S, E> pipeline;
    private final Sequencer<PendingCommand> sequencer;
    private final Watchers watchers = new Watchers();
    private final HistoryPurge purge = new HistoryPurge(this);
    private final IndexedEvents indexed;
    private final Procedure<Object> onEventStored = this::onEventStored;
    private final RecoveryProgress recovered;
    private final LiveEntity live;
    /** The snapshots that wait until their events are stored. */
    private @Nullable ArrayDeque<SnapshotRecord> snapshots;

    private @Nullable String quarantined;
    private End end = End.FAILED;
    private boolean isStopping;
    private boolean hasNoSnapshot;
    private long snapshotRevision;

    private EntityActor(Entity<S, E> entity, NodeEntities node) {
        this.node = node;
        this.type = entity.type().name();
        this.id = URLDecoder.decode(getSelf().path().name(), StandardCharsets.UTF_8);
        this.persistenceId = new EntityName(type, id).text();
        this.pipeline = CommandPipeline.of(entity, id, node.settings().limits());
        this.sequencer = new Sequencer<>(this, pipeline);
        this.indexed = new IndexedEvents(entity.type());
        this.recovered = new RecoveryProgress(pipeline);
        this.quarantined = node.quarantine().reason(persistenceId);
        this.live = node.onStarted(type, persistenceId, getSelf());
        if (node.starts().take(persistenceId) && quarantined == null) sequencer.presumeNew();
    }

    /** The actor's name is the URL-encoded entity id, as sharding names it. */
    static <S extends Message, E extends Message> Props props(Entity<S, E> entity, NodeEntities node) {
        var props = Props.create(EntityActor.class, () -> new EntityActor<>(entity, node));
        // Readiness checks send commands to the built-in entities. These must not wait for the code of entity authors.
        return isOurs(entity.type().name()) ? props : props.withDispatcher(DISPATCHER);
    }

    /** Returns whether the type is built into the node, and not written by an entity author. */
    static boolean isOurs(String type) {
        return EntityName.isProbe(type);
    }

    @Override
    public String persistenceId() {
        return persistenceId;
    }

    @Override
    public long snapshotSequenceNr() {
        return snapshotRevision;
    }

    @Override
    public void postStop() {
        node.onStopped(type, end, live);
        var lost = new OutcomeUnknown("the entity stopped before the command was stored");
        sequencer.abandon(pending -> send(pending, lost));
        purge.abandon();
        refuseUndecided();
        watchers.abandon(this::sendHead);
    }

    /**
     * Converts errors to exceptions. Pekko treats most errors as fatal for the JVM. Here they mean that one entity needs too much memory or
     * stack, or that a class of its author is missing. Only this entity fails, and its next command recovers it.
     */
    @Override
    public void aroundReceive(PartialFunction<Object, BoxedUnit> receive, Object message) {
        NodeThreads.beforeCode();
        try {
            super.aroundReceive(receive, message);
        } catch (Error failure) {
            throw new IllegalStateException(persistenceId + " failed", failure);
        }
    }

    // Recovery

    @Override
    public Recovery recovery() {
        if (sequencer.isUnconfirmed()) return Recovery.create(SnapshotSelectionCriteria.none(), NewProcesses.UNREAD);
        return quarantined == null ? Recovery.create() : Recovery.none();
    }

    @Override
    public Receive createReceiveRecover() {
        return receiveBuilder().matchAny(this::onRecovering).build();
    }

    private void onRecovering(Object message) {
        if (message instanceof EventRecord event) recovered.onEvent(event, lastSequenceNr());
        else if (message instanceof SnapshotOffer offer) onSnapshot(offer);
        else if (message instanceof RecoveryCompleted) onRecovered();
    }

    private void onSnapshot(SnapshotOffer offer) {
        snapshotRevision = offer.metadata().sequenceNr();
        recovered.step(() -> pipeline.restore((SnapshotRecord) offer.snapshot()));
        live.onRestored(ShownRevision.of(snapshotRevision, pipeline.version().generation())
                .value());
    }

    private void onRecovered() {
        var unreadable = recovered.unreadable();
        if (unreadable != null) quarantine(recovered.reason(), unreadable);
        var nanos = live.onRead(quarantined != null);
        if (!sequencer.isUnconfirmed()) {
            if (!isOurs(type) && node.store().mayGetLateAppend(persistenceId)) sequencer.expectLateAppend();
            publish(pipeline.version().shownRevision());
        }
        sequencer.onStored(pipeline.revision());
        if (quarantined != null) {
            node.quarantine().scheduleEnd(persistenceId, getContext());
            return;
        }
        node.prepare(pipeline);
        node.onRecovered(type, nanos);
        if (pipeline.isDeleted()) purge.begin();
        else if (live.storedRevision() - snapshotRevision >= node.settings().snapshotEvery()) save(pipeline.snapshot());
    }

    /**
     * Quarantines the entity unless the failure is transient: a later read cannot repair invalid data. Pekko stops the actor after this
     * call.
     */
    @Override
    public void onRecoveryFailure(Throwable cause, Option<Object> event) {
        if (StoreFailures.isTransient(cause))
            log.warn("{} could not be read from the store: {}", persistenceId, cause.toString());
        else quarantine(String.valueOf(cause.getMessage()), cause);
    }

    private void quarantine(String reason, Throwable cause) {
        quarantined = reason;
        node.quarantine().put(persistenceId, reason);
        log.error("{} is quarantined: {}", persistenceId, reason, cause);
    }

    // Commands

    /** Has a single case, because each entity in memory has an object for each. */
    @Override
    public Receive createReceive() {
        return receiveBuilder().matchAny(this::onMessage).build();
    }

    private void onMessage(Object message) {
        if (message instanceof TimedCommand delivered) onDelivered(delivered);
        else if (message instanceof UnreadableCommand command) onUnreadable(command);
        else if (message instanceof HeadWatch watch) onWatch(watch);
        else if (message instanceof Callback callback) onCallback(callback);
        else if (message instanceof EntityStop) onStop();
        else if (message instanceof SaveSnapshotSuccess) purge.onSnapshotEnded();
        else if (message instanceof SaveSnapshotFailure failure) onSnapshotFailure(failure);
        else if (message instanceof Quarantine.End) leaveQuarantine();
        else if (!purge.receive(message)) unhandled(message);
    }

    private void onDelivered(TimedCommand delivered) {
        var command = delivered.command();
        var pending = new PendingCommand(getSender(), delivered, persistenceId, System.nanoTime());
        live.onTaken(pending.times());
        if (!command.id().equals(id) || !command.type().name().equals(type)) {
            log.error("{} was asked for {}/{}: routing is broken", persistenceId, command.type(), command.id());
            send(pending, new NotServing("the command reached another entity"));
        } else if (quarantined != null) {
            send(pending, Quarantine.REJECTION);
        } else if (isStopping) {
            send(pending, DeadLetterResponder.MOVES);
        } else {
            sequencer.submit(pending);
        }
    }

    @Override
    public String entity() {
        return persistenceId;
    }

    @Override
    public Logs logs() {
        return node.store();
    }

    @Override
    public CommandPipeline.Archive archive() {
        return node.archive();
    }

    @Override
    public Instant now() {
        return Instant.now();
    }

    @Override
    public EntityCommand command(PendingCommand pending) {
        return pending.command();
    }

    @Override
    public void onLookedUp(PendingCommand pending) {
        pending.times().onLookedUp(System.nanoTime());
    }

    @Override
    public Decision decide(PendingCommand pending) {
        try (var logged = LogContext.of(
                persistenceId,
                pipeline.version().shownRevision(),
                pending.command().trace())) {
            pending.times().onDeciding(System.nanoTime());
            var decision = run(pending);
            pending.times().onDecided(System.nanoTime());
            if (decision instanceof Decision.Answer answer) pending.report(answer.outcome(), log);
            return decision;
        }
    }

    private Decision run(PendingCommand pending) {
        NodeThreads.beforeCode();
        node.running().onBegun(pending);
        try {
            return pipeline.decide(pending.command(), now());
        } finally {
            node.running().onEnded(pending);
        }
    }

    @Override
    public Runnable prepare(List<EventRecord> events, List<LogAppend> companions, Version<?, ?> before) {
        var every = node.settings().snapshotEvery();
        if (before.revision() / every != pipeline.revision() / every && !pipeline.isDeleted() && !isOurs(type)) {
            if (snapshots == null) snapshots = new ArrayDeque<>(1);
            snapshots.addLast(pipeline.snapshot());
        }
        var stored = indexed.of(events, companions, before, pipeline.version());
        return () -> persistAllAsync(stored, onEventStored);
    }

    @Override
    public void answer(PendingCommand pending, CommandOutcome outcome, int events) {
        var now = System.nanoTime();
        if (pending.decided(outcome, events).confirmsDeletion()) purge.confirm(pending);
        else send(pending, outcome);
        node.count(pending, pipeline.version().shownRevision(), now, log);
    }

    @Override
    public void refuse(PendingCommand pending, CommandOutcome reason) {
        send(pending, reason);
    }

    @Override
    public <T> void when(CompletableFuture<T> work, BiConsumer<@Nullable T, @Nullable Throwable> then) {
        var self = getSelf();
        var unused = work.whenComplete((result, failure) -> {
            var cause = failure == null ? null : Failures.cause(failure);
            self.tell(new Callback(sequencer, () -> then.accept(result, cause)), ActorRef.noSender());
        });
    }

    private void onCallback(Callback callback) {
        if (callback.by() != sequencer) return;
        callback.step().run();
        stopIfSettled();
    }

    private void onEventStored(Object stored) {
        var event = stored instanceof OutgoingEvent outgoing ? outgoing.event() : (EventRecord) stored;
        if (pipeline.state() instanceof ProcessState process)
            node.turns().onStored(new Logs.Entry(persistenceId, live.storedRevision() + 1, event), process);
        publish(ShownRevision.of(live.storedRevision() + 1, event.getGeneration())
                .value());
        if (pipeline.isDeleted() && live.storedRevision() == pipeline.revision()) purge.begin();
        sequencer.onStored(live.storedRevision());
        if (snapshots != null && !snapshots.isEmpty() && snapshots.getFirst().getRevision() <= live.storedRevision())
            save(snapshots.removeFirst());
        watchers.onStored(live.shownRevision(), hasEnded(), this::sendHead);
        if (!isOurs(type)) node.onStored(type, persistenceId, live.storedRevision(), event);
        stopIfSettled();
    }

    private void publish(long shownRevision) {
        live.allowLocalQueries(!sequencer.mayFallBehind());
        live.onStored(shownRevision, pipeline.version(), pipeline.outcomesCount(), pipeline.oldestOutcomeMillis());
    }

    private void onWatch(HeadWatch watch) {
        if (isStopping || watch.isDue(head(), hasEnded())) sendHead(getSender());
        else watchers.add(getSender(), watch, System.currentTimeMillis());
        sequencer.checkHead();
    }

    private void sendHead(ActorRef to) {
        to.tell(new HeadWatch.Reply(type, id, head()), getSelf());
    }

    /** A stream begins at this revision, so it must not be a presumed one. */
    private long head() {
        return sequencer.isUnconfirmed() ? NewProcesses.UNREAD : live.shownRevision();
    }

    /** The end may not be stored yet. A query that follows waits for that. */
    private boolean hasEnded() {
        return !(pipeline.state() instanceof ProcessState process) || process.getStatus() != ProcessInfo.Status.RUNNING;
    }

    private void onUnreadable(UnreadableCommand command) {
        send(getSender(), command.method(), Rejection.of(Rejection.Code.UNIMPLEMENTED, command.reason()));
    }

    private void save(SnapshotRecord snapshot) {
        purge.onSnapshotBegun();
        snapshotRevision = snapshot.getRevision();
        saveSnapshot(snapshot);
    }

    @Override
    public void send(PendingCommand pending, CommandOutcome outcome) {
        var isFailure = outcome instanceof NotServing || outcome instanceof OutcomeUnknown;
        if (isFailure || node.ownsEntities(pending.command())) reply(pending, outcome);
        else node.ifOwner(pending.command(), outcome, confirmed -> reply(pending, confirmed));
        node.onAnswered(pending, live, outcome, System.nanoTime());
    }

    /** Thread-safe. */
    private void reply(PendingCommand pending, CommandOutcome outcome) {
        var caller = pending.caller();
        if (caller != null) caller.accept(outcome);
        else send(pending.from(), pending.method(), outcome);
    }

    private void send(ActorRef to, String method, CommandOutcome outcome) {
        to.tell(new EntityReply(type, id, method, outcome), getSelf());
    }

    // Deletion of the history before a tombstone

    @Override
    public void checkEventsUnused(BiConsumer<@Nullable Boolean, @Nullable Throwable> then) {
        when(Purger.isUnused(node.store(), persistenceId, live.storedRevision()), then);
    }

    @Override
    public void deleteEvents() {
        deleteMessages(live.storedRevision() - 1);
    }

    @Override
    public void deleteAllSnapshots() {
        deleteSnapshots(SnapshotSelectionCriteria.latest());
    }

    @Override
    public void retryLater(Object message, Throwable cause) {
        log.warn("{} is deleted, but its history is not completely removed: {}", persistenceId, cause.toString());
        var system = getContext().getSystem();
        system.scheduler()
                .scheduleOnce(
                        ShardingSettings.schedulable(node.settings().quarantineRetry()),
                        getSelf(),
                        message,
                        system.dispatcher(),
                        getSelf());
    }

    // Failure and shutdown

    /** Pekko stops the actor after this. */
    @Override
    public void onPersistFailure(Throwable cause, Object event, long revision) {
        if (!isWrongPresumption(cause))
            log.warn("{} stops, revision {} was not stored: {}", persistenceId, revision, cause.toString());
        abandon(cause);
    }

    @Override
    public void fail(Throwable cause) {
        if (!isWrongPresumption(cause))
            log.warn("{} stops, because it may differ from the store: {}", persistenceId, cause.toString());
        abandon(cause);
        getContext().stop(getSelf());
    }

    /** If the cause is a rejection, it concerns the first command that waits. */
    private void abandon(Throwable cause) {
        if (sequencer.isUnconfirmed()) node.starts().onWrong(type);
        if (!isWrongPresumption(cause)) node.onUnstored(persistenceId, cause);
        end = isWrongPresumption(cause) ? End.PASSIVATED : End.FAILED;
        live.onLeaving();
        var unstored = new ArrayList<PendingCommand>();
        sequencer.abandon(unstored::add);
        for (var pending : unstored)
            send(
                    pending,
                    cause instanceof Rejection rejection && pending == unstored.get(0)
                            ? rejection
                            : StoreFailures.toOutcome(cause));
    }

    private boolean isWrongPresumption(Throwable cause) {
        return sequencer.isUnconfirmed() && NewProcesses.WRONG.equals(cause);
    }

    /** Stops the actor: a refused write also leaves the state in memory ahead of the store. */
    @Override
    public void onPersistRejected(Throwable cause, Object event, long revision) {
        onPersistFailure(cause, event, revision);
        getContext().stop(getSelf());
    }

    private void onSnapshotFailure(SaveSnapshotFailure failure) {
        var revision = failure.metadata().sequenceNr();
        var cause = failure.cause().toString();
        if (!hasNoSnapshot) log.warn("{}: no snapshot at {}: {}", persistenceId, revision, cause);
        hasNoSnapshot = true;
        purge.onSnapshotEnded();
    }

    private void leaveQuarantine() {
        getContext().getParent().tell(new ShardRegion.Passivate(EntityStop.STOP), getSelf());
    }

    private void refuseUndecided() {
        sequencer.abandonUndecided(waiting -> send(waiting, DeadLetterResponder.MOVES));
    }

    private void onStop() {
        // The parent shard stops idle entities. Another actor stops entities that move to another node.
        end = getSender().equals(getContext().getParent()) ? End.PASSIVATED : End.MOVED;
        isStopping = true;
        live.onLeaving();
        refuseUndecided();
        stopIfSettled();
    }

    private void stopIfSettled() {
        if (isStopping && sequencer.isSettled()) getContext().stop(getSelf());
    }

    /**
     * A step that follows a request to the store.
     *
     * @param by the sequencer that was waiting. An actor that has restarted has another one, and must ignore the step
     */
    private record Callback(Sequencer<?> by, Runnable step) {}
}
