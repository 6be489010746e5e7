package dev.parvi.entity;

import com.google.protobuf.ByteString;
import com.google.protobuf.Empty;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import dev.parvi.entity.loading.ContextLoader;
import dev.parvi.entity.util.EntityName;
import dev.parvi.entity.util.Generations;
import dev.parvi.entity.util.ShownRevision;
import dev.parvi.protobuf.EventCheckpoint;
import dev.parvi.protobuf.EventRecord;
import dev.parvi.protobuf.Expiry;
import dev.parvi.protobuf.InnerQuery;
import dev.parvi.protobuf.OutcomeRecord;
import dev.parvi.protobuf.ProcessInfo;
import dev.parvi.protobuf.ProcessState;
import dev.parvi.protobuf.SnapshotRecord;
import dev.parvi.protobuf.Tombstone;
import dev.parvi.protobuf.schema.FormerState;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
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
 * the clock, and is not thread-safe.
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
 * @hidden Not for new applications. Earlier releases have offered it, so it must stay compatible.
 */
public final class CommandPipeline<S extends Message, E extends Message> {
    private static final String TOMBSTONE = Tombstone.getDescriptor().getFullName();

    private final Entity<S, E> entity;
    private final EntityType<S, E> type;
    private final OutcomeWindow outcomes;
    private Version<S, E> version;
    private long storeGeneration;
    private BooleanSupplier namesEvents = () -> true;
    private BooleanSupplier shortensKeys = () -> true;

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

    /** Names new events only while the condition holds: while no consumer of an earlier release can get them. It always holds otherwise. */
    public void nameEventsWhile(BooleanSupplier condition) {
        namesEvents = condition;
    }

    /** Like {@link #nameEventsWhile}, for {@link EventRecord#getShortKeys}. */
    public void shortenKeysWhile(BooleanSupplier condition) {
        shortensKeys = condition;
    }

    /** Returns the generation of the next event. Revisions must grow, so it is never lower than that of the last one. */
    public long nextGeneration() {
        return Math.max(storeGeneration, version.generation());
    }

    /** Restores the entity from a snapshot. Throws {@link Unreplayable} if this release cannot read it. */
    public void restore(SnapshotRecord snapshot) {
        requireType(type.stateNames(), snapshot.getType(), snapshot.getRevision());
        var state = parse(type.initialState(), snapshot.getState(), snapshot.getRevision());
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
        var next =
                event.hasCheckpoint() ? stateIn(event.getCheckpoint(), eventRevision) : applied(event, eventRevision);
        if (checkpoints != null && eventRevision > revision() + 1) checkpoints.onGap();
        version = version.next(next, eventRevision, event.getGeneration());
        remember(event, eventRevision);
    }

    private S stateIn(EventCheckpoint checkpoint, long eventRevision) {
        requireType(type.stateNames(), checkpoint.getType(), eventRevision);
        var stored = parse(type.initialState(), checkpoint.getState(), eventRevision);
        var known = checkpoint.getConvertedList();
        var subject = "the state at revision " + eventRevision;
        for (var path : known)
            if (FormerState.has(stored.getDescriptorForType(), path))
                throw new Unreplayable(
                        subject + " is from a later release, which has converted its field " + path, null);
        if (known.containsAll(type.lostFields())) return stored;
        var rest = ReservedFields.drop(stored);
        try (var ignored = ContextLoader.of(entity.getClass())) {
            var converted = entity.convertStored(rest, checkpoint.getState());
            // The former state no longer has the values that an earlier conversion has moved.
            for (var field : rest.getAllFields().keySet())
                if (!known.isEmpty() && !converted.getAllFields().containsKey(field))
                    throw new IllegalStateException(
                            "convert has cleared " + field.getName() + ", which an earlier conversion may have set");
            return converted;
        } catch (Throwable failure) {
            throw new Unreplayable(subject + " could not be converted: " + failure, failure);
        }
    }

    private S applied(EventRecord event, long eventRevision) {
        requireType(type.eventNames(), event.getType(), eventRevision);
        var parsed = parse(type.event(), event.getPayload(), eventRevision);
        try (var ignored = ContextLoader.of(entity.getClass())) {
            return entity.apply(state(), parsed);
        } catch (Throwable failure) {
            throw new Unreplayable("event " + eventRevision + " could not be applied: " + failure, failure);
        }
    }

    /** Snapshots contain the outcomes in memory, and must not keep replies that are about to be removed. */
    private void remember(EventRecord event, long eventRevision) {
        if (checkpoints == null && event.hasCheckpoint())
            checkpoints = new Checkpoints(SnapshotRecord.getDefaultInstance());
        if (checkpoints != null) {
            checkpoints.onEvent(event, eventRevision);
            if (OwnEvents.forgets(event, eventRevision) || OwnEvents.isOwn(event)) outcomes.forgetAll();
        }
        if (event.hasOutcome()) outcomes.add(OutcomeRecords.in(event));
    }

    /** Decides one command at the time of this node's clock. If the entity's code throws, the command is rejected and the state remains unchanged. */
    public Decision decide(EntityCommand command, Instant clock) {
        var now = command.notBefore().isAfter(clock) ? command.notBefore() : clock;
        var known = outcomes.find(command);
        if (known != null) return new Decision.Answer(recall(command, known));
        // A client creates an entity by expecting revision 0.
        var early = version.earlyOutcome(command, isExpired() && command.expectedRevision() == 0, now);
        if (early != null) return new Decision.Answer(early);
        if (command.method().isDeletion()) return delete(command, now);
        if (OwnEvents.isCommand(command)) return appendOwn(command, now);
        var before = version;
        try (var ignored = ContextLoader.of(entity.getClass())) {
            return execute(version.decide(command, now), command, now);
        } catch (Throwable failure) {
            // The events are already applied, but will not be stored.
            if (version != before) throw new IllegalStateException("memory is ahead of the store", failure);
            return new Decision.Answer(Version.failed(command, failure));
        }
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

    private <R extends Message> Decision execute(Effect<R> effect, EntityCommand command, Instant now) {
        return effect.fold(
                persist -> append(persist, command, now),
                reply -> new Decision.Answer(version.completed(command, reply)),
                reject -> new Decision.Answer(reject.rejection()));
    }

    /** The casts are safe: the effects of an entity contain its own events, and the reply function accepts its own state. */
    @SuppressWarnings("unchecked")
    private Decision append(Effect.Persist<?, ?> persist, EntityCommand command, Instant now) {
        var events = (List<E>) persist.events();
        if (persist.forgets() && (events.isEmpty() || !type.retention().isDeclared()))
            return new Decision.Answer(Rejection.of(
                    Rejection.Code.ENTITY_FAILED,
                    command.method().name() + " failed: thenForget() needs "
                            + (events.isEmpty()
                                    ? "an event"
                                    : "the option keep of " + type + ", such as keep: \"forever\"")));
        var next = state();
        for (var event : events) {
            var rejection = version.rejectionOfOutput(command, "event", event);
            if (rejection != null) return new Decision.Answer(rejection);
            var refusal = Mailbox.refusalOf(command, next, event);
            if (refusal != null) return new Decision.Answer(refusal);
            next = entity.apply(next, event);
        }
        Message reply = ((Function<S, ? extends Message>) persist.reply()).apply(next);
        if (reply instanceof Empty) reply = command.method().reply();
        var rejection = version.rejectionOfReply(command, reply);
        if (rejection != null) return new Decision.Answer(rejection);
        if (events.isEmpty())
            return new Decision.Answer(new CommandOutcome.Completed(version.shownRevision(), reply, false));
        return persist.forgets()
                ? append(command, events, ReservedFields.drop(next), ReservedFields.drop(reply), true, now)
                : append(command, events, next, reply, false, now);
    }

    private Decision appendOwn(EntityCommand command, Instant now) {
        var expires = command.request() instanceof Expiry;
        if (expires && isRunningProcess())
            return new Decision.Answer(
                    Rejection.of(Rejection.Code.FAILED_PRECONDITION, "the process still runs, and has no timer"));
        var next = expires ? type.initialState() : state();
        return append(command, List.of(command.request()), next, Empty.getDefaultInstance(), expires, now);
    }

    private Decision append(
            EntityCommand command,
            List<? extends Message> events,
            S next,
            Message reply,
            boolean forgets,
            Instant now) {
        var after = revision() + events.size();
        // The last revision is left for a deletion.
        if (!Generations.fits(after + 1, nextGeneration()))
            return new Decision.Answer(Rejection.of(
                    Rejection.Code.ENTITY_FAILED,
                    "an entity of a restored store must have less than a billion events"));
        var shown = ShownRevision.of(after, nextGeneration()).value();
        var outcome = command.idempotencyKey().isEmpty() ? null : OutcomeRecords.of(command, reply, shown, now);
        var isOwn = OwnEvents.isCommand(command);
        var name = isOwn
                ? command.request().getDescriptorForType().getFullName()
                : type.eventNames().get(0);
        var builders = records(name, events, command, now);
        var last = builders.get(events.size() - 1);
        if (outcome != null) last.setOutcome(outcome);
        // The principal may be what is erased. A retry is recognised by its digest.
        if (forgets && outcome != null) last.setOutcome(OutcomeRecords.in(last.build()));
        if (forgets) last.setForgotten(after).clearPrincipal();
        if (checkpoints != null
                && (isOwn
                        || forgets
                        || revision() > 0 && checkpoints.isDue(type.retention().keep(), now)))
            last.setCheckpoint(checkpoints
                    .next()
                    .setType(type.stateNames().get(0))
                    .setState(next.toByteString())
                    .addAllConverted(type.lostFields()));
        var records = new ArrayList<EventRecord>(events.size());
        for (var builder : builders) records.add(builder.build());
        var place = revision();
        version = version.next(next, after, nextGeneration());
        for (var record : records) remember(record, ++place);
        return new Decision.Append(records, new CommandOutcome.Completed(shown, reply, false));
    }

    private boolean isRunningProcess() {
        return state() instanceof ProcessState process && process.getStatus() == ProcessInfo.Status.RUNNING;
    }

    private Decision delete(EntityCommand command, Instant now) {
        var reply = Empty.getDefaultInstance();
        var after = revision() + 1;
        var shown = ShownRevision.of(after, nextGeneration()).value();
        if (revision() == 0)
            return new Decision.Answer(Rejection.of(Rejection.Code.NOT_FOUND, "there is nothing to delete"));
        if (isRunningProcess())
            return new Decision.Answer(
                    Rejection.of(Rejection.Code.FAILED_PRECONDITION, "the process still runs; cancel it first"));
        var outcome = command.idempotencyKey().isEmpty() ? null : OutcomeRecords.of(command, reply, shown, now);
        var record = records(TOMBSTONE, List.of(Tombstone.getDefaultInstance()), command, now)
                .get(0);
        var tombstone = (outcome == null ? record : record.setOutcome(outcome)).build();
        end(tombstone, after);
        return new Decision.Append(List.of(tombstone), new CommandOutcome.Completed(shown, reply, false));
    }

    /** Keeps only the outcome of the deletion, for its retries. */
    private void end(EventRecord tombstone, long tombstoneRevision) {
        version = version.deleted(tombstoneRevision, tombstone.getGeneration());
        outcomes.clear();
        if (tombstone.hasOutcome()) outcomes.add(OutcomeRecords.in(tombstone));
    }

    private List<EventRecord.Builder> records(
            String type, List<? extends Message> events, EntityCommand command, Instant now) {
        var records = new ArrayList<EventRecord.Builder>(events.size());
        for (var event : events) records.add(record(type, event, command, now));
        if (namesEvents.getAsBoolean()) records.forEach(new EventNames(command)::addTo);
        return records;
    }

    private EventRecord.Builder record(String type, Message event, EntityCommand command, Instant now) {
        return EventRecord.newBuilder()
                .setType(type)
                .setPayload(event.toByteString())
                .setTimeMillis(now.toEpochMilli())
                .setMethod(command.method().name())
                .setPrincipal(command.principal())
                .setTrace(command.trace())
                .setGeneration(nextGeneration())
                .setShortKeys(!this.type.isProcess() && shortensKeys.getAsBoolean())
                .setForgotten(forgotten());
    }

    private static void requireType(List<String> expected, String stored, long revision) {
        if (!expected.contains(stored))
            throw new Unreplayable(
                    "revision " + revision + " contains a " + stored + ", but this release expects a "
                            + String.join(" or ", expected),
                    null);
    }

    private static <M extends Message> M parse(M prototype, ByteString bytes, long revision) {
        try {
            return MessageBytes.parse(prototype, bytes);
        } catch (InvalidProtocolBufferException damaged) {
            throw new Unreplayable("the data at revision " + revision + " cannot be read", damaged);
        }
    }

    /**
     * An immutable view of an entity at one revision. Any thread may answer queries from it.
     *
     * @param revision the number of events that led to the state
     * @param state the initial state, if the entity is deleted
     * @param replyBytesMax the maximum size of a reply in binary form
     * @param generation that of the last event
     * @hidden
     */
    public record Version<S extends Message, E extends Message>(
            Entity<S, E> entity,
            String id,
            long revision,
            S state,
            boolean isDeleted,
            int replyBytesMax,
            long generation) {

        /** Creates a version in a store that was never restored. */
        public Version(Entity<S, E> entity, String id, long revision, S state, boolean isDeleted, int replyBytesMax) {
            this(entity, id, revision, state, isDeleted, replyBytesMax, 0);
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
            var early = earlyOutcome(query, false, now);
            if (early != null) return early;
            try (var ignored = ContextLoader.of(entity.getClass())) {
                return decide(query, now)
                        .fold(
                                persist -> {
                                    throw new IllegalStateException("a query stores nothing");
                                },
                                reply -> completed(query, reply),
                                ReadEffect.Reject::rejection);
            } catch (Throwable failure) {
                return failed(query, failure);
            }
        }

        /** Returns the reason to reject or refuse the command without calling the entity's code, or null. */
        @Nullable
        CommandOutcome earlyOutcome(EntityCommand command, boolean isAtRevision, Instant now) {
            if (isDeleted)
                return Rejection.of(Rejection.Code.DELETED, "the entity was deleted permanently; use another id");
            if (!isAtRevision
                    && command.expectedRevision() != EntityCommand.ANY_REVISION
                    && command.expectedRevision() != shownRevision())
                return Rejection.of(
                        Rejection.Code.REVISION_MISMATCH,
                        "expected revision " + command.expectedRevision() + ", the entity is at " + shownRevision());
            if (now.isAfter(command.deadline())) return new NotServing("the deadline passed before the command ran");
            var fault = entity.type().jsonCheck().find(command.request());
            return fault == null
                    ? null
                    : Rejection.ofField(Rejection.Code.INVALID_ARGUMENT, fault.field(), fault.reason());
        }

        /**
         * Returns the reason to reject an event or a reply that the entity's code created, or null. If the state already contains a value
         * without a JSON form, which earlier releases allowed, such values remain allowed: otherwise the entity could not execute any
         * command.
         */
        @Nullable
        Rejection rejectionOfOutput(EntityCommand command, String kind, Message message) {
            var check = entity.type().jsonCheck();
            var fault = check.find(message);
            if (fault == null || check.find(state) != null) return null;
            return Rejection.of(
                    Rejection.Code.ENTITY_FAILED,
                    command.method().name() + " failed: "
                            + (fault.field().isEmpty() ? "the" : fault.field() + " in the") + " " + kind + " "
                            + fault.reason());
        }

        /** Calls the entity's code, which may throw any exception. */
        Effect<?> decide(EntityCommand command, Instant now) {
            var context = new CommandContext(id, shownRevision(), command.principal(), now, command.roles());
            CommandContext.forgetReads();
            if (command.request() instanceof InnerQuery)
                return InnerQueries.answer(command, state, inner -> answer(inner, now));
            return entity.decide(command.method(), state, command.request(), context);
        }

        /** Returns the outcome of a command that {@link #decide} has just answered on this thread. */
        CommandOutcome completed(EntityCommand command, ReadEffect.Reply<?> reply) {
            var dependsOnContext = command.method().isQuery() && CommandContext.wasRead();
            var rejection = rejectionOfReply(command, reply.message());
            return rejection != null
                    ? rejection
                    : new CommandOutcome.Completed(shownRevision(), reply.message(), false, dependsOnContext);
        }

        /** Returns the reason to reject the reply, or null. */
        @Nullable
        Rejection rejectionOfReply(EntityCommand command, Message reply) {
            var rejection = rejectionOfOutput(command, "reply", reply);
            var bytes = reply.getSerializedSize();
            if (rejection != null || bytes <= replyBytesMax) return rejection;
            return Rejection.of(
                    Rejection.Code.ENTITY_FAILED,
                    "the reply of " + command.method().name() + " has " + bytes + " bytes, but at most " + replyBytesMax
                            + " are allowed");
        }

        static Rejection failed(EntityCommand command, Throwable failure) {
            var unknown = failure instanceof RuntimeException ? UnknownEnumValue.rejectionOf(command.request()) : null;
            // A consumer may run a later release than this entity, and its rejection would be final.
            if (unknown != null && command.origin().sender() != Origin.Sender.CONSUMER) return unknown;
            return Rejection.causedBy(
                    failure,
                    Rejection.Code.ENTITY_FAILED,
                    command.method().name() + " failed with "
                            + failure.getClass().getSimpleName());
        }

        Version<S, E> next(S nextState, long nextRevision, long nextGeneration) {
            return new Version<>(entity, id, nextRevision, nextState, false, replyBytesMax, nextGeneration);
        }

        Version<S, E> deleted(long tombstoneRevision, long tombstoneGeneration) {
            return new Version<>(
                    entity,
                    id,
                    tombstoneRevision,
                    entity.type().initialState(),
                    true,
                    replyBytesMax,
                    tombstoneGeneration);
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

        /**
         * Returns the revision of the last stored event, 0 if there is none. Fails if the store is not available.
         *
         * @deprecated entities no longer call it; {@code EventStore.head} returns the same
         */
        @Deprecated
        default CompletableFuture<Long> head(String persistenceId) {
            return CompletableFuture.failedFuture(new NotServing("this archive does not know revisions"));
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
