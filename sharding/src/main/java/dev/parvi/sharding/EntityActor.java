package dev.parvi.sharding;

import com.google.protobuf.Message;
import dev.parvi.core.lists.ScanQueries;
import dev.parvi.core.logs.LogAppend;
import dev.parvi.core.logs.Logs;
import dev.parvi.core.membership.CodeSubject;
import dev.parvi.core.membership.EntityProgress;
import dev.parvi.core.outcomes.NewProcesses;
import dev.parvi.core.outcomes.Sequencer;
import dev.parvi.core.removal.Purger;
import dev.parvi.core.store.OutgoingEvent;
import dev.parvi.entity.CommandOutcome;
import dev.parvi.entity.CommandPipeline;
import dev.parvi.entity.CommandPipeline.Version;
import dev.parvi.entity.Entity;
import dev.parvi.entity.NotServing;
import dev.parvi.entity.util.EntityName;
import dev.parvi.entity.util.ShownRevision;
import dev.parvi.metrics.EntityMetrics.End;
import dev.parvi.protobuf.EventRecord;
import dev.parvi.protobuf.ProcessInfo;
import dev.parvi.protobuf.ProcessState;
import dev.parvi.protobuf.SnapshotRecord;
import dev.parvi.sharding.threads.NodeThreads;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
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
 * Owns one entity, and connects its parts to Pekko Persistence. {@link EntityRecovery} rebuilds the state, {@link EntityCommands} decides and
 * answers commands, {@link SnapshotSchedule} chooses the snapshots, and {@link HistoryPurge} removes the history before a tombstone. The actor
 * stores the events, and {@link EntityProgress} orders what must happen between a load or an append and the answers.
 *
 * <p>A failed write stops the actor, because its state in memory is ahead of the store. The next command starts a new actor, which recovers the
 * state. All parts run within the actor, and use its logger.
 */
final class EntityActor<S extends Message, E extends Message> extends AbstractPersistentActor
        implements EntityCommands.Host, HistoryPurge.Host, EntityProgress.Listener {
    private static final Logger log = LoggerFactory.getLogger(EntityActor.class);

    static final String DISPATCHER = "pekko.actor.entity-dispatcher";

    private static final Duration EVICTED_WATCH_PAUSE = Duration.ofSeconds(2);

    /** An entity that is never idle would keep its memory, and the loads that wait for that memory. */
    private static final long EVICTED_BUSY_NANOS = Duration.ofSeconds(2).toNanos();

    private final NodeEntities node;
    private final String type;
    private final String id;
    private final String persistenceId;
    private final CommandPipeline<S, E> pipeline;
    private final EntityCommands commands;
    private final Sequencer<PendingCommand> sequencer;
    private final EntityProgress progress;
    private final Watchers watchers = new Watchers();
    private final HistoryPurge purge = new HistoryPurge(this);
    private final IndexedEvents indexed;
    private final Procedure<Object> onEventStored = this::onEventStored;
    private final EntityRecovery recovery;
    private final SnapshotSchedule snapshots;
    private final LiveEntity live;
    private final EntityMailbox mailbox;
    private final boolean isPresumedNew;
    private End end = End.FAILED;
    private boolean isStopping;
    private boolean isEvicted;
    private long evictedNanos;
    private boolean hasLeftCache;
    /** Whether the recovery has left out events, because the code was quarantined. */
    private boolean hasSkippedReplay;

    private EntityActor(Entity<S, E> entity, NodeEntities node) {
        this.node = node;
        this.type = entity.type().name();
        this.id = URLDecoder.decode(getSelf().path().name(), StandardCharsets.UTF_8);
        var name = new EntityName(type, id);
        this.persistenceId = name.text();
        this.pipeline = CommandPipeline.of(entity, id, node.settings().limits());
        this.indexed = new IndexedEvents(entity.type());
        this.recovery = new EntityRecovery(persistenceId, pipeline, node.quarantine());
        this.snapshots = new SnapshotSchedule(pipeline, node.settings().snapshotEvery());
        this.live = node.onStarted(type, persistenceId, getSelf());
        this.mailbox = EntityMailbox.attach(this, getContext());
        this.commands = new EntityCommands(this, node, name, live, pipeline);
        this.sequencer = commands.sequencer();
        this.progress = new EntityProgress(commands, pipeline, sequencer, this);
        this.isPresumedNew = node.starts().take(persistenceId) && !recovery.isQuarantined();
        if (isPresumedNew) skippedLoads().add(persistenceId);
        else skippedLoads().remove(persistenceId);
    }

    /** The actor's name is the URL-encoded entity id, as sharding names it. */
    static <S extends Message, E extends Message> Props props(Entity<S, E> entity, NodeEntities node) {
        var props = Props.create(EntityActor.class, () -> new EntityActor<>(entity, node))
                .withMailbox(EntityMailbox.ID);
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
        return snapshots.revision();
    }

    @Override
    public void postStop() {
        if (isPresumedNew && !mailbox.isAbandoned()) skippedLoads().remove(persistenceId);
        if (!mailbox.isAbandoned()) node.onStopped(type, end, live);
        commands.abandonDecided();
        purge.abandon();
        commands.refuseUndecided();
        watchers.abandon(isEvicted ? this::sendHeadLater : this::sendHead);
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
        } catch (RuntimeException failure) {
            if (!mailbox.isAbandoned()) throw failure;
        } catch (Error failure) {
            if (!mailbox.isAbandoned()) throw new IllegalStateException(persistenceId + " failed", failure);
        }
        if (mailbox.isAbandoned()) getContext().stop(getSelf());
        else if (isEvicted
                && !hasLeftCache
                && (commands.isIdle() || System.nanoTime() - evictedNanos > EVICTED_BUSY_NANOS)) leaveCache();
    }

    private void onEvicted() {
        isEvicted = true;
        evictedNanos = System.nanoTime();
    }

    /** A stop refuses the commands that wait for a look-up. They would load the entity again, and never get further while it is evicted at once. */
    private void leaveCache() {
        hasLeftCache = true;
        passivate();
    }

    // The code of the author

    @Override
    public <T> T runCode(@Nullable PendingCommand pending, Supplier<T> code) {
        NodeThreads.beforeCode();
        var call = node.running().begin(CodeSubject.of(persistenceId), pending, mailbox);
        // The retry of an attempt that has timed out must not wait again.
        mailbox.onCodeBegun(node.settings().attemptTimeout().toNanos() / 2);
        T result;
        try {
            result = code.get();
        } finally {
            call.end();
            mailbox.onCodeEnded();
        }
        if (mailbox.isAbandoned()) throw new IllegalStateException(persistenceId + " has left this node");
        return result;
    }

    /** Runs on another thread, while the code blocks the actor. */
    void onAbandoned() {
        live.onLeaving();
        node.onStopped(type, End.FAILED, live);
    }

    /** Pekko would still send the events of earlier commands that it has collected, although the entity has another owner. */
    @Override
    public ActorRef journal() {
        return mailbox.isAbandoned() ? getContext().getSystem().deadLetters() : super.journal();
    }

    // Recovery

    @Override
    public Recovery recovery() {
        if (isPresumedNew) return Recovery.create(SnapshotSelectionCriteria.none());
        return recovery.isQuarantined() ? Recovery.none() : Recovery.create();
    }

    @Override
    public Receive createReceiveRecover() {
        return receiveBuilder().matchAny(this::onRecovering).build();
    }

    private void onRecovering(Object message) {
        // Only the load waits until this node has read the removal of the previous owner, so the constructor cannot
        // check this.
        hasSkippedReplay |= node.running().refusal(CodeSubject.of(persistenceId)) != null;
        if (hasSkippedReplay) {
            if (message instanceof RecoveryCompleted) live.onRead(true);
        } else if (message instanceof EventRecord event) {
            live.resident().onEvent(event.getPayload().size());
            replay(() -> recovery.onEvent(event, lastSequenceNr()));
        } else if (message instanceof SnapshotOffer offer) replay(() -> onSnapshot(offer));
        else if (message instanceof RecoveryCompleted) onRecovered();
    }

    private void replay(Runnable step) {
        runCode(null, () -> {
            step.run();
            return step;
        });
    }

    private void onSnapshot(SnapshotOffer offer) {
        snapshots.onRestored(offer.metadata().sequenceNr());
        recovery.onSnapshot(offer.snapshot());
        live.onRestored(
                ShownRevision.of(snapshots.revision(), pipeline.version().generation())
                        .value());
    }

    private SkippedLoads skippedLoads() {
        return SkippedLoads.of(getContext().getSystem());
    }

    private void onRecovered() {
        if (isPresumedNew) {
            skippedLoads().remove(persistenceId);
            // A journal that skips no loads may have replayed events.
            if (lastSequenceNr() == 0) sequencer.presumeNew();
        }
        recovery.onCompleted();
        measure();
        var nanos = live.onRead(recovery.isQuarantined());
        progress.onLoaded();
        if (recovery.isQuarantined()) {
            node.quarantine().scheduleEnd(persistenceId, getContext());
            return;
        }
        node.prepare(pipeline);
        node.onRecovered(type, nanos);
        if (!pipeline.isDeleted()) save(snapshots.dueAfterRecovery(live.storedRevision()));
    }

    private void measure() {
        live.resident().measure(pipeline.state(), pipeline.outcomesBytes());
    }

    /** Pekko stops the actor after this. */
    @Override
    public void onRecoveryFailure(Throwable cause, Option<Object> event) {
        if (mailbox.isAbandoned()) return;
        node.onLoadFailed();
        recovery.onFailure(cause);
        if (!recovery.isQuarantined())
            getContext()
                    .getSystem()
                    .eventStream()
                    .publish(new DeadLetterResponder.FailedLoad(new EntityName(type, id), cause));
    }

    // Messages

    /** Matches all messages with one case, because each case would cost an object for each entity in memory. */
    @Override
    public Receive createReceive() {
        return receiveBuilder().matchAny(this::onMessage).build();
    }

    private void onMessage(Object message) {
        if (hasSkippedReplay && !isStopping && node.running().refusal(CodeSubject.of(persistenceId)) == null)
            passivate();
        if (message instanceof TimedCommand delivered) onCommand(delivered);
        else if (message instanceof UnreadableCommand command) onUnreadable(command);
        else if (message instanceof HeadWatch watch) onWatch(watch);
        else if (message instanceof EntityCommands.Callback callback) onCallback(callback);
        else if (message instanceof EntityStop) onStop();
        else if (message instanceof LiveEntity.Evict) onEvicted();
        else if (message instanceof SaveSnapshotSuccess) purge.onSnapshotEnded();
        else if (message instanceof SaveSnapshotFailure failure) onSnapshotFailure(failure);
        else if (message instanceof Quarantine.End || message instanceof LiveEntity.Drop) passivate();
        else if (!purge.receive(message)) unhandled(message);
    }

    private void onCommand(TimedCommand delivered) {
        live.resident().onUsed(ScanQueries.isScan(delivered.command()));
        commands.take(delivered, getSender(), refusal());
    }

    private void onUnreadable(UnreadableCommand command) {
        live.resident().onUsed(true);
        commands.reject(command, getSender());
    }

    /** Returns why the entity accepts no commands, or null if it does. */
    private @Nullable CommandOutcome refusal() {
        var quarantine = node.running().refusal(CodeSubject.of(persistenceId));
        if (quarantine != null) return new NotServing(quarantine);
        if (recovery.isQuarantined() && !hasSkippedReplay) return Quarantine.REJECTION;
        return isStopping || hasSkippedReplay || live.isDropped() ? EntityMoves.REFUSAL : null;
    }

    private void onCallback(EntityCommands.Callback callback) {
        if (commands.resume(callback)) stopIfSettled();
    }

    // Events and snapshots

    @Override
    public Runnable prepare(List<EventRecord> events, List<LogAppend> companions, Version<?, ?> before) {
        if (!isOurs(type)) snapshots.onDecided(before.revision());
        var stored = indexed.of(events, companions, before, pipeline.version());
        return () -> persistAllAsync(stored, onEventStored);
    }

    private void onEventStored(Object stored) {
        var event = stored instanceof OutgoingEvent outgoing ? outgoing.event() : (EventRecord) stored;
        progress.onAppended(live.storedRevision() + 1, event);
        save(snapshots.dueAfterEvent(live.storedRevision()));
        if (live.resident().onEvent(event.getPayload().size())) measure();
        watchers.onStored(live.shownRevision(), hasEnded(), this::sendHead);
        if (!isOurs(type)) node.onStored(type, persistenceId, live.storedRevision(), event);
        stopIfSettled();
    }

    @Override
    public void onProcessEvent(Logs.Entry event, ProcessState state, boolean isAhead) {
        node.turns().onStored(event, state, isAhead);
    }

    @Override
    public void publish(long revision, long generation) {
        var shownRevision = ShownRevision.of(revision, generation).value();
        live.allowLocalQueries(!sequencer.mayFallBehind());
        live.onStored(shownRevision, pipeline.version(), pipeline.outcomesCount(), pipeline.oldestOutcomeMillis());
    }

    private void save(@Nullable SnapshotRecord due) {
        if (due == null) return;
        purge.onSnapshotBegun();
        saveSnapshot(due);
    }

    private void onSnapshotFailure(SaveSnapshotFailure failure) {
        var revision = failure.metadata().sequenceNr();
        var cause = failure.cause().toString();
        if (snapshots.onFailed()) log.warn("{}: no snapshot at {}: {}", persistenceId, revision, cause);
        purge.onSnapshotEnded();
    }

    // Requests that wait for the next event

    private void onWatch(HeadWatch watch) {
        live.resident().onUsed(false);
        if (isStopping || watch.isDue(head(), hasEnded())) sendHead(getSender());
        else watchers.add(getSender(), watch, System.currentTimeMillis());
        if (!hasSkippedReplay) sequencer.checkHead();
    }

    private void sendHead(ActorRef to) {
        to.tell(new HeadWatch.Reply(type, id, head()), getSelf());
    }

    /** A watcher asks again at once, which loads the entity. Streams that do not fit into the heap would do nothing else. */
    private void sendHeadLater(ActorRef to) {
        var system = getContext().getSystem();
        system.scheduler()
                .scheduleOnce(
                        EVICTED_WATCH_PAUSE, to, new HeadWatch.Reply(type, id, head()), system.dispatcher(), getSelf());
    }

    /** A stream begins at this revision, so an entity that is only presumed to be new must not report revision 0. */
    private long head() {
        return sequencer.isUnconfirmed() || hasSkippedReplay || live.isDropped()
                ? HeadWatch.Reply.UNKNOWN
                : live.shownRevision();
    }

    /** Returns false for a process that still runs. Its end may not be stored yet, but a later query waits until it is. */
    private boolean hasEnded() {
        return !(pipeline.state() instanceof ProcessState process) || process.getStatus() != ProcessInfo.Status.RUNNING;
    }

    // Deletion of the history before a tombstone

    @Override
    public void purgeHistory() {
        if (!recovery.isQuarantined()) purge.begin();
    }

    @Override
    public void confirmDeletion(PendingCommand deletion) {
        purge.confirm(deletion);
    }

    @Override
    public void send(PendingCommand deletion, CommandOutcome outcome) {
        commands.send(deletion, outcome);
    }

    @Override
    public void checkEventsUnused(BiConsumer<@Nullable Boolean, @Nullable Throwable> then) {
        commands.when(Purger.isUnused(node.store(), persistenceId, live.storedRevision()), then);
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

    private void abandon(Throwable cause) {
        if (sequencer.isUnconfirmed()) node.starts().onWrong(type);
        if (!isWrongPresumption(cause)) node.onUnstored(persistenceId, cause);
        end = isWrongPresumption(cause) ? End.PASSIVATED : End.FAILED;
        live.onLeaving();
        commands.onUnstored(cause);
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

    private void passivate() {
        getContext().getParent().tell(new ShardRegion.Passivate(EntityStop.STOP), getSelf());
    }

    private void onStop() {
        // The parent shard stops idle entities. Another actor stops entities that move to another node.
        end = getSender().equals(getContext().getParent()) ? End.PASSIVATED : End.MOVED;
        isStopping = true;
        live.onLeaving();
        commands.refuseUndecided();
        stopIfSettled();
    }

    private void stopIfSettled() {
        if (isStopping && (hasSkippedReplay || sequencer.isSettled()))
            getContext().stop(getSelf());
    }
}
