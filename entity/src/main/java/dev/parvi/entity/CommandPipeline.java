package dev.parvi.entity;

import com.google.protobuf.Message;
import dev.parvi.entity.util.EntityName;
import dev.parvi.entity.util.Generations;
import dev.parvi.entity.util.ShownRevision;
import dev.parvi.protobuf.EventRecord;
import dev.parvi.protobuf.OutcomeRecord;
import dev.parvi.protobuf.SnapshotRecord;
import dev.parvi.protobuf.Tombstone;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Processes the commands of one entity in memory. Keeps the state, the revision and the remembered outcomes; performs no I/O, does not read
 * the clock, and is not thread-safe. {@code StateReader} reads stored data, {@code CommandExecution} turns a command into events, and
 * {@code CheckedCall} calls the entity's code.
 *
 * <p>The events of a {@link Decision.Append} are applied before it is returned: the next command sees their effect, and its events are
 * stored after them. If a write fails, discard the pipeline and recover the entity from the journal. No outcome that depends on the failed
 * write may be reported as completed.
 *
 * <p>A deletion is a command whose only event, the tombstone, is the last event of the entity. All later commands and queries are rejected
 * as {@link Rejection.Code#DELETED}. Events before a tombstone may be missing.
 *
 * <p>In a type with retention, some events contain the state after them, as a <i>checkpoint</i>. Replay always takes the state from there, so
 * the state does not depend on whether the events before one are still stored.
 *
 * <p>Commands, outcomes and the entity's code have {@linkplain Generations shown} revisions. All others here are places in the store.
 *
 * @hidden Not for applications.
 */
public final class CommandPipeline<S extends Message, E extends Message> {
    static final String TOMBSTONE = Tombstone.getDescriptor().getFullName();

    private final Entity<S, E> entity;
    private final EntityType<S, E> type;
    private final OutcomeWindow outcomes;
    private Version<S, E> version;
    private long storeGeneration;
    private int alarmCode;
    private BooleanSupplier namesEvents = () -> true;

    /** Null unless the type has retention, or had it when the events were stored. */
    private @Nullable Checkpoints checkpoints;

    private CommandPipeline(Entity<S, E> entity, String id, Limits limits) {
        this.entity = entity;
        this.type = entity.type();
        this.outcomes = new OutcomeWindow(limits);
        if (type.retention().isDeclared()) checkpoints = new Checkpoints();
        this.version = new Version<>(entity, id, 0, type.initialState(), false, limits.replyBytesMax());
    }

    /** Creates the pipeline of an entity without events. */
    public static <S extends Message, E extends Message> CommandPipeline<S, E> of(
            Entity<S, E> entity, String id, Limits limits) {
        return new CommandPipeline<>(entity, id, limits);
    }

    /** Sets the generation of the store, which new events get. It is 0 otherwise. */
    public void useGeneration(long generation) {
        storeGeneration = generation;
    }

    /** Sets what identifies the code of a type with an alarm, which new events get. Without it, each event counts as a change of the alarm. */
    public void useAlarmCode(int code) {
        alarmCode = code;
    }

    int alarmCode() {
        return alarmCode;
    }

    /** Replaces the memory. Null stands for its loss. */
    public void setMemory(@Nullable Message memory) {
        version = version.withMemory(memory);
    }

    /** Names new events only while the condition holds, so that tests can store events without a name. By default, it always holds. */
    public void nameEventsWhile(BooleanSupplier condition) {
        namesEvents = condition;
    }

    /** Returns the generation of the next event. Revisions must grow, so it is never lower than that of the last one. */
    public long nextGeneration() {
        return Math.max(storeGeneration, version.generation());
    }

    /** Restores the entity from a snapshot. Throws {@link Unreplayable} if this release cannot read it. */
    public void restore(SnapshotRecord snapshot) {
        var state = StateReader.stateIn(entity, snapshot);
        version = version.next(state, snapshot.getRevision(), snapshot.getGeneration());
        if (snapshot.getOutcomesForgotten())
            outcomes.restoreForgotten(snapshot.getForgottenKeysList(), snapshot.getRetriedKeysList());
        snapshot.getOutcomesList().forEach(outcomes::add);
        // The events of these outcomes say who has sent them.
        if (!snapshot.getHasCallers()) outcomes.forgetAll();
        if (snapshot.hasCheckpoints() || checkpoints != null) checkpoints = new Checkpoints(snapshot);
    }

    /** Returns whether the event deletes its entity. Earlier events are irrelevant then, even if they cannot be read. */
    public static boolean isTombstone(EventRecord event) {
        return event.getType().equals(TOMBSTONE);
    }

    /**
     * Applies a stored event. Throws {@link Unreplayable} if it is not the next event, or if the entity's code fails to apply it. Events
     * before a tombstone or a checkpoint may be missing.
     */
    public void replay(EventRecord event, long eventRevision) {
        if (isDeleted())
            throw new Unreplayable("event " + eventRevision + " follows the tombstone " + revision(), null);
        if (isTombstone(event) && eventRevision > revision()) {
            end(event, eventRevision);
            return;
        }
        if (event.hasCheckpoint() ? eventRevision <= revision() : eventRevision != revision() + 1)
            throw new Unreplayable("event " + eventRevision + " follows event " + revision(), null);
        var next = event.hasCheckpoint()
                ? StateReader.stateIn(entity, event.getCheckpoint(), eventRevision)
                : StateReader.applied(entity, state(), event, eventRevision);
        if (checkpoints != null && eventRevision > revision() + 1) checkpoints.onGap();
        version = version.next(next, eventRevision, event.getGeneration());
        remember(event, eventRevision);
    }

    /** Snapshots contain the outcomes in memory, and must not keep replies that are about to be removed. */
    private void remember(EventRecord event, long eventRevision) {
        if (checkpoints == null && event.hasCheckpoint())
            checkpoints = new Checkpoints(SnapshotRecord.getDefaultInstance());
        if (checkpoints != null) {
            checkpoints.onEvent(event, eventRevision);
            if (OwnEvents.forgets(event, eventRevision) || OwnEvents.isOwn(event)) outcomes.forgetAll();
            if (OwnEvents.forgets(event, eventRevision)) setMemory(null);
        }
        if (event.hasOutcome()) outcomes.add(OutcomeRecords.in(event));
    }

    /** Decides one command at the time of this node's clock. If the entity's code throws, the command is rejected and the state remains unchanged. */
    public Decision decide(EntityCommand command, Instant clock) {
        var now = command.notBefore().isAfter(clock) ? command.notBefore() : clock;
        var known = outcomes.find(command);
        if (known != null) return new Decision.Answer(recall(command, known));
        return new CommandExecution<>(this, command, now).decide();
    }

    /**
     * Returns whether the command's key may belong to an outcome that is no longer in memory. In this case, store all earlier decisions,
     * then look up the key in the {@link Archive}. If it is found, pass its outcome to {@link #recall}; otherwise decide the command. Do
     * not decide another command with the same key in the meantime.
     */
    public boolean mayHaveForgotten(EntityCommand command) {
        return outcomes.hasForgotten()
                && !command.method().isQuery()
                && !command.idempotencyKey().isEmpty()
                && (command.keyIsFresh()
                        ? outcomes.hasForgottenRetry(command.idempotencyKey()) // This first attempt is late.
                        : outcomes.find(command) == null && outcomes.mayHaveForgotten(command.idempotencyKey()));
    }

    /**
     * Returns whether the outcome of an earlier attempt may have been removed from the store. In this case, proceed as for {@link
     * #mayHaveForgotten}, and then look at what the removals have left.
     */
    public boolean mayHaveRemoved(EntityCommand command, Supplier<Instant> now) {
        if (checkpoints == null || command.idempotencyKey().isEmpty()) return false;
        return command.hasFinalOutcome()
                || !command.method().isQuery()
                        && checkpoints.mayCover(command, KeyTimes.of(command, now.get()))
                        && outcomes.find(command) == null;
    }

    /** Returns the outcome of an earlier attempt of the command, if it is in memory. Its events may not be stored yet. */
    public Optional<OutcomeRecord> remembered(EntityCommand command) {
        return Optional.ofNullable(outcomes.find(command));
    }

    /** Returns the outcome of the earlier command with the same key. */
    public CommandOutcome recall(EntityCommand command, OutcomeRecord known) {
        // The reply waits for its erasure. Only a consumer still needs it.
        var isErased = new ShownRevision(known.getRevision()).place() < forgotten();
        if (command.origin().isWebhook() && (isErased || isDeleted()))
            return recorded(command, OutcomeRecords.erased(known));
        return recorded(command, isErased && !command.hasFinalOutcome() ? OutcomeRecords.expired(command) : known);
    }

    /** Returns the stored outcome for the key of this command, for callers that have no pipeline. */
    public static CommandOutcome recorded(EntityCommand command, OutcomeRecord known) {
        return OutcomeRecords.read(command, known);
    }

    /** Returns the version on which the next command is decided. Its latest events may not be stored yet. */
    public Version<S, E> version() {
        return version;
    }

    /** Returns the state; the initial state if the entity is deleted. */
    public S state() {
        return version.state();
    }

    /** Returns whether the entity is deleted. This is true as soon as a deletion is decided or a tombstone is replayed. */
    public boolean isDeleted() {
        return version.isDeleted();
    }

    /** Returns whether the entity has expired, and has had no event since. */
    public boolean isExpired() {
        return checkpoints != null && checkpoints.isExpired();
    }

    /** Returns the place of the last event that has made the entity forget all earlier ones, or 0. */
    public long forgotten() {
        return checkpoints == null ? 0 : checkpoints.forgotten();
    }

    /** Returns the number of events, including those that are not stored yet. */
    public long revision() {
        return version.revision();
    }

    /** Returns the size of the outcomes that are kept for retries. */
    public long outcomesBytes() {
        return outcomes.sizeBytes();
    }

    /** Returns the number of outcomes that are kept for retries. */
    public int outcomesCount() {
        return outcomes.count();
    }

    /** Returns the time of the oldest of them in milliseconds since 1970, or 0 if there is none. */
    public long oldestOutcomeMillis() {
        return outcomes.oldestMillis();
    }

    /** Returns a snapshot for {@link #restore}. Throws if the entity is deleted, because a snapshot would hide the tombstone. */
    public SnapshotRecord snapshot() {
        if (isDeleted())
            throw new IllegalStateException(
                    "there is no snapshot of the deleted entity " + new EntityName(type.name(), version.id()));
        var snapshot = SnapshotRecord.newBuilder();
        if (checkpoints != null) checkpoints.addTo(snapshot);
        return snapshot.setRevision(revision())
                .setGeneration(version.generation())
                .setType(type.stateNames().get(0))
                .setState(state().toByteString())
                .addAllOutcomes(outcomes.toList())
                .setHasCallers(true)
                .setOutcomesForgotten(outcomes.hasForgotten())
                .addAllForgottenKeys(outcomes.forgottenKeys())
                .addAllRetriedKeys(outcomes.retriedKeys())
                .build();
    }

    /** Takes the events that a command has just created, and the state after them. */
    void advance(List<EventRecord> records, S next) {
        var place = revision();
        version = version.next(next, place + records.size(), nextGeneration());
        for (var record : records) remember(record, ++place);
    }

    /** Keeps only the outcome of the deletion, for its retries. */
    void end(EventRecord tombstone, long tombstoneRevision) {
        version = version.deleted(tombstoneRevision, tombstone.getGeneration());
        outcomes.clear();
        if (tombstone.hasOutcome()) outcomes.add(OutcomeRecords.in(tombstone));
    }

    @Nullable
    Checkpoints checkpoints() {
        return checkpoints;
    }

    boolean namesEvents() {
        return namesEvents.getAsBoolean();
    }

    /**
     * An immutable view of an entity at one revision. Any thread may answer queries from it.
     *
     * @param revision the number of events that led to the state
     * @param state the initial state, if the entity is deleted
     * @param replyBytesMax the maximum size of a reply in binary form
     * @param generation that of the last event
     * @param memory what the last note has remembered, or null
     * @hidden
     */
    public record Version<S extends Message, E extends Message>(
            Entity<S, E> entity,
            String id,
            long revision,
            S state,
            boolean isDeleted,
            int replyBytesMax,
            long generation,
            @Nullable Message memory) {

        /** Creates a version in a store that was never restored. */
        public Version(Entity<S, E> entity, String id, long revision, S state, boolean isDeleted, int replyBytesMax) {
            this(entity, id, revision, state, isDeleted, replyBytesMax, 0, null);
        }
        /** Creates a version with the default limit for replies. */
        public Version(Entity<S, E> entity, String id, long revision, S state, boolean isDeleted) {
            this(entity, id, revision, state, isDeleted, Limits.REPLY_BYTES_MAX);
        }

        /** Returns the revision that clients see. */
        public long shownRevision() {
            return ShownRevision.of(revision, generation).value();
        }

        /** Executes a query at {@code now}. If the entity's code throws, the query is rejected. */
        public CommandOutcome answer(EntityCommand query, Instant now) {
            return new CheckedCall<>(this, query, now).answer();
        }

        Version<S, E> next(S nextState, long nextRevision, long nextGeneration) {
            return new Version<>(entity, id, nextRevision, nextState, false, replyBytesMax, nextGeneration, memory);
        }

        Version<S, E> withMemory(@Nullable Message other) {
            return new Version<>(entity, id, revision, state, isDeleted, replyBytesMax, generation, other);
        }

        Version<S, E> deleted(long tombstoneRevision, long tombstoneGeneration) {
            return new Version<>(
                    entity,
                    id,
                    tombstoneRevision,
                    entity.type().initialState(),
                    true,
                    replyBytesMax,
                    tombstoneGeneration,
                    null);
        }
    }

    /**
     * The result of a decision, as data.
     *
     * @hidden
     */
    public sealed interface Decision {
        /** Calls the function for the type of this decision and returns its result. */
        <T> T fold(Function<Answer, T> onAnswer, Function<Append, T> onAppend);

        /**
         * Report this outcome as soon as all earlier appends are stored, because it was decided on a state that includes them.
         *
         * @hidden
         */
        record Answer(CommandOutcome outcome) implements Decision {
            @Override
            public <T> T fold(Function<Answer, T> onAnswer, Function<Append, T> onAppend) {
                return onAnswer.apply(this);
            }
        }

        /**
         * Store these events atomically, and report the outcome only after that.
         *
         * @hidden
         */
        record Append(List<EventRecord> events, CommandOutcome.Completed outcome) implements Decision {
            @Override
            public <T> T fold(Function<Answer, T> onAnswer, Function<Append, T> onAppend) {
                return onAppend.apply(this);
            }
        }
    }

    /**
     * The limits for remembered outcomes and for replies.
     *
     * @param outcomesMax the maximum number of outcomes, at least 2; each needs about 200 bytes plus its reply
     * @param outcomeAgeMax the maximum age of the older half of the outcomes
     * @param replyBytesMax the maximum size of a reply in binary form
     * @hidden
     */
    public record Limits(int outcomesMax, Duration outcomeAgeMax, int replyBytesMax) {
        private static final int REPLY_BYTES_MAX = 1 << 20;

        /** The smallest limits, for a replay that needs only the state. */
        public static final Limits NO_OUTCOMES = new Limits(2, Duration.ofSeconds(1));

        /** Creates limits with replies of up to 1 MiB, the default of nodes. */
        public Limits(int outcomesMax, Duration outcomeAgeMax) {
            this(outcomesMax, outcomeAgeMax, REPLY_BYTES_MAX);
        }

        public Limits {
            if (outcomesMax < 2)
                throw new IllegalArgumentException("outcomes-max must be at least 2, not " + outcomesMax);
            if (outcomeAgeMax.isNegative() || outcomeAgeMax.isZero())
                throw new IllegalArgumentException("outcome-age-max must be positive, not " + outcomeAgeMax);
        }
    }

    /**
     * Provides outcomes that are no longer in memory, as long as the journal contains their events.
     *
     * @hidden
     */
    public interface Archive {
        /**
         * Returns the outcome of a client's command with this key, in either {@linkplain KeySpelling spelling}. Fails with {@link NotServing} if
         * the store is not available.
         */
        CompletableFuture<Optional<OutcomeRecord>> find(String persistenceId, String idempotencyKey);

        /** Returns the outcome with this key that commands of this origin find. */
        default CompletableFuture<Optional<OutcomeRecord>> find(
                String persistenceId, String idempotencyKey, Origin origin) {
            return find(persistenceId, idempotencyKey, origin::finds);
        }

        /** Returns an outcome with this key that meets the condition. */
        default CompletableFuture<Optional<OutcomeRecord>> find(
                String persistenceId, String idempotencyKey, Predicate<OutcomeRecord> isWanted) {
            return find(persistenceId, idempotencyKey);
        }
    }

    /**
     * Thrown if this release cannot read the events of an entity. The message contains the revision and the reason.
     *
     * @hidden
     */
    public static final class Unreplayable extends RuntimeException {
        Unreplayable(String message, @Nullable Throwable cause) {
            super(message, cause);
        }

        /** Returns the message without that of an exception in the entity's code, which may contain private data. */
        public String reason() {
            var causeMessage = getCause() == null ? null : getCause().getMessage();
            var message = String.valueOf(getMessage());
            return causeMessage == null ? message : message.replace(": " + causeMessage, "");
        }
    }
}
