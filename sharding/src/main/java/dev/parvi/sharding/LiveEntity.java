package dev.parvi.sharding;

import com.google.protobuf.util.Durations;
import com.google.protobuf.util.Timestamps;
import dev.parvi.core.time.Moment;
import dev.parvi.entity.CommandPipeline.Version;
import dev.parvi.entity.util.ShownRevision;
import dev.parvi.protobuf.LiveView;
import dev.parvi.protobuf.LiveView.Phase;
import dev.parvi.sharding.explain.CommandTimes;
import dev.parvi.sharding.explain.LastCommands;
import dev.parvi.sharding.heap.EntityCache;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorRefWithCell;
import org.apache.pekko.actor.Identify;
import org.apache.pekko.actor.NoSerializationVerificationNeeded;
import org.apache.pekko.pattern.Patterns;
import org.jspecify.annotations.Nullable;

/**
 * Holds what other threads may read of an entity in memory: its last stored state, for queries, and its diagnostic data. Only the entity
 * writes it.
 */
final class LiveEntity {
    /** Pekko fails a recovery that gets no event for 30 seconds. */
    private static final Duration MAILBOX_WAIT_MAX = Duration.ofSeconds(10);

    private final String name;
    private final ActorRef actor;
    private final EntityCache.Resident resident;
    private final long startedNanos = System.nanoTime();
    private final LastCommands commands = new LastCommands();
    private volatile Phase phase = Phase.RECOVERING;
    private volatile long throughShardNanos = startedNanos;
    private long recoveryNanos;
    private long restoredRevision;
    private volatile long revision;
    private volatile long generation;
    private boolean isAnswering;
    private volatile boolean isDropped;
    private volatile boolean allowsLocalQueries = true;
    private @Nullable Version<?, ?> version;
    private int outcomes;
    private long oldestOutcomeMillis;

    LiveEntity(String name, ActorRef actor, EntityCache.Resident resident) {
        this.resident = resident;
        this.name = name;
        this.actor = actor;
    }

    /** Returns the persistence id. */
    String name() {
        return name;
    }

    /** Returns the revision of the last stored event. */
    long storedRevision() {
        return revision;
    }

    /** Returns the revision of the last stored event as clients see it. */
    long shownRevision() {
        return ShownRevision.of(revision, generation).value();
    }

    EntityCache.Resident resident() {
        return resident;
    }

    /** Completes when the actor has processed the messages that it has now, has stopped, or has taken too long. */
    CompletableFuture<Void> awaitMailbox() {
        return Patterns.ask(actor, new Identify(name), MAILBOX_WAIT_MAX)
                .<Void>handleAsync((identity, failure) -> null, Runnable::run)
                .toCompletableFuture();
    }

    ActorRef actor() {
        return actor;
    }

    /**
     * Returns whether the entity can be called directly, and not through its shard. Two concurrent callers may both be sent through the
     * shard, which is harmless.
     */
    boolean isDirect(long nowNanos, long throughShardEveryNanos) {
        if (phase != Phase.LIVE || isDropped) return false;
        if (nowNanos - throughShardNanos < throughShardEveryNanos) return true;
        onThroughShard(nowNanos);
        return false;
    }

    /** Records that a message passes the shard. */
    void onThroughShard(long nowNanos) {
        throughShardNanos = nowNanos;
    }

    /** Records that recovery started from the snapshot with this shown revision. */
    synchronized void onRestored(long snapshotRevision) {
        restoredRevision = snapshotRevision;
    }

    /**
     * Records the end of the recovery. Returns its duration in nanoseconds.
     *
     * @param isQuarantined whether the state could not be recovered
     */
    synchronized long onRead(boolean isQuarantined) {
        phase = isQuarantined ? Phase.QUARANTINED : Phase.LIVE;
        recoveryNanos = System.nanoTime() - startedNanos;
        return recoveryNanos;
    }

    /**
     * Returns the state from which a query can be answered outside the entity. Returns null if the entity itself must answer: either a
     * decision is not stored yet, or another thread is already running a query, whose code may never end.
     */
    synchronized @Nullable Version<?, ?> beginQuery(CommandTimes times) {
        if (!allowsLocalQueries || isAnswering || version == null || version.revision() != revision) return null;
        isAnswering = true;
        onTaken(times);
        return version;
    }

    void allowLocalQueries(boolean isAllowed) {
        allowsLocalQueries = isAllowed;
    }

    synchronized void endQuery() {
        isAnswering = false;
    }

    /** Records that the entity started to process a command. */
    synchronized void onTaken(CommandTimes times) {
        commands.add(times);
    }

    /** Records that a command was answered. */
    synchronized void onAnswered(CommandTimes times) {
        commands.onAnswered(times);
    }

    /**
     * Records that an event was stored, or that the recovery has read all events. Must be called before any caller learns of that event:
     * from then on, no query may be answered from an earlier state.
     *
     * @param shownRevision the revision of the last stored event, as clients see it
     * @param now the state after all decisions
     * @param oldestMillis the time of the oldest outcome in memory, in milliseconds since 1970; 0 if there is none
     */
    synchronized void onStored(long shownRevision, Version<?, ?> now, int outcomesRemembered, long oldestMillis) {
        revision = new ShownRevision(shownRevision).place();
        generation = new ShownRevision(shownRevision).generation();
        version = now;
        outcomes = outcomesRemembered;
        oldestOutcomeMillis = oldestMillis;
    }

    /**
     * Records the memory after a note. Must be called before its caller gets the answer. While a later decision is not stored, queries go to the entity anyway.
     */
    void onNoted(Version<?, ?> now) {
        resident.measureMemory(now.memory());
        synchronized (this) {
            if (now.revision() == revision) version = now;
        }
    }

    /** Returns the last state whose events are stored, or null if there is none yet. */
    synchronized @Nullable Version<?, ?> stored() {
        return phase == Phase.LIVE && !isDropped && version != null && version.revision() == revision ? version : null;
    }

    /** Lets the entity leave the memory, and answer nothing until then. Any thread may call it. */
    void drop() {
        isDropped = true;
        actor.tell(Drop.DROP, ActorRef.noSender());
    }

    boolean isDropped() {
        return isDropped;
    }

    /** Wakes an entity that is dropped. */
    enum Drop implements NoSerializationVerificationNeeded {
        DROP
    }

    /** Asks an entity to leave the memory as soon as it has answered its commands. */
    enum Evict implements NoSerializationVerificationNeeded {
        EVICT
    }

    /** Records that the entity accepts no more commands. */
    synchronized void onLeaving() {
        phase = Phase.LEAVING;
    }

    LiveView.Builder view(Moment now) {
        var size = stateBytes();
        return view(now, size);
    }

    /**
     * Returns the size of the state. Measuring a large state takes time, so it happens outside the lock: the entity must not wait for it.
     */
    private long stateBytes() {
        Version<?, ?> measured;
        synchronized (this) {
            measured = version;
        }
        return measured == null ? 0 : measured.state().getSerializedSize();
    }

    private synchronized LiveView.Builder view(Moment now, long stateBytes) {
        var isRecovering = phase == Phase.RECOVERING;
        var view = LiveView.newBuilder()
                .setPhase(phase)
                .setSince(Timestamps.fromMillis(now.millisAt(startedNanos)))
                .setRecovery(Durations.fromNanos(isRecovering ? now.nanos() - startedNanos : recoveryNanos))
                .setRestoredRevision(restoredRevision)
                .setRevision(shownRevision())
                .setStateBytes(stateBytes)
                .setMailbox(waiting())
                .setCommands(commands.count())
                .addAllLastCommands(commands.view(now))
                .setOutcomes(outcomes);
        var memory = version == null ? null : version.memory();
        if (memory != null) view.setMemoryBytes(memory.getSerializedSize());
        if (oldestOutcomeMillis > 0) view.setOldestOutcome(Timestamps.fromMillis(oldestOutcomeMillis));
        return view;
    }

    /** Returns the number of messages in the mailbox. Messages that arrive during recovery are stashed and cannot be counted. */
    private int waiting() {
        return actor instanceof ActorRefWithCell local ? local.underlying().numberOfMessages() : 0;
    }
}
