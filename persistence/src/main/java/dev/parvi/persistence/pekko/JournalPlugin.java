package dev.parvi.persistence.pekko;

import dev.parvi.core.membership.EntityProgress;
import dev.parvi.core.outcomes.NewProcesses;
import dev.parvi.core.store.OutgoingEvent;
import dev.parvi.entity.NotServing;
import dev.parvi.entity.Rejection;
import dev.parvi.entity.util.EntityName;
import dev.parvi.entity.util.Failures;
import dev.parvi.metrics.StoreMetrics;
import dev.parvi.persistence.EventLog;
import dev.parvi.persistence.EventLog.Append;
import dev.parvi.persistence.EventLog.AppendLimits;
import dev.parvi.persistence.EventLog.AppendResult;
import dev.parvi.persistence.EventStore;
import dev.parvi.persistence.EventStore.Record;
import dev.parvi.persistence.PersistenceSettings;
import dev.parvi.persistence.StoredEvents;
import dev.parvi.protobuf.EventRecord;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.persistence.AtomicWrite;
import org.apache.pekko.persistence.JournalProtocol;
import org.apache.pekko.persistence.NonPersistentRepr;
import org.apache.pekko.persistence.PersistentEnvelope;
import org.apache.pekko.persistence.PersistentRepr;
import org.apache.pekko.persistence.journal.japi.AsyncWriteJournal;
import org.jspecify.annotations.Nullable;
import scala.PartialFunction;
import scala.concurrent.Future;
import scala.jdk.javaapi.CollectionConverters;
import scala.runtime.BoxedUnit;

/**
 * Pekko's journal on top of the {@link EventStore}, with the plugin id {@code parvi.journal}.
 *
 * <p>Writes bypass the base class. It either answers all entities in one order, so that one slow write delays all others, or lets a failure overtake
 * the answers to an earlier write. Nor can it report that only the first appends of a request were stored. Here, one request becomes one append or a
 * few, and one task of the dispatcher answers the persistent actor, so that the store's thread can go on.
 */
class JournalPlugin extends AsyncWriteJournal {
    private final EventStoreExtension extension;
    private final EventStore store;
    private final AppendLimits limits;
    private final RecordCodec codec;
    private final Executor threads = context().dispatcher();
    private final ConcurrentHashMap<String, CompletableFuture<?>> unanswered = new ConcurrentHashMap<>();

    JournalPlugin() {
        this(UnaryOperator.identity());
    }

    /** Allows tests to replace the store with one that injects faults. */
    JournalPlugin(UnaryOperator<EventStore> faults) {
        var system = (ExtendedActorSystem) context().system();
        this.extension = EventStoreExtension.of(system);
        this.store = faults.apply(extension.plainStore());
        this.limits = limits(store, extension.settings());
        this.codec = new RecordCodec(system);
    }

    @Override
    public void aroundReceive(PartialFunction<Object, BoxedUnit> receive, Object message) {
        if (message instanceof JournalProtocol.WriteMessages request) write(request);
        else super.aroundReceive(receive, message);
    }

    @Override
    public Future<Iterable<Optional<Exception>>> doAsyncWriteMessages(Iterable<AtomicWrite> messages) {
        throw new UnsupportedOperationException("aroundReceive handles writes");
    }

    @Override
    public Future<Void> doAsyncDeleteMessagesTo(String entity, long revision) {
        return ScalaFutures.of(store.deleteTo(entity, revision));
    }

    @Override
    public Future<Void> doAsyncReplayMessages(
            String entity, long from, long to, long max, Consumer<PersistentRepr> onEvent) {
        var replay = new PacedReplay(
                store, entity, stored -> onEvent.accept(codec.decode(stored)), () -> extension.awaitReplayed(entity));
        return ScalaFutures.of(replay.run(from, to, max));
    }

    /** An actor may restart while a write of its previous incarnation is in progress. It must see the result of that write. */
    @Override
    public Future<Long> doAsyncReadHighestSequenceNr(String entity, long from) {
        if (extension.isPresumedNew(entity)) return ScalaFutures.of(EntityProgress.headOfNew(extension.ownership()));
        var write = unanswered.get(entity);
        if (write == null) return ScalaFutures.of(recover(entity));
        return ScalaFutures.of(write.handle((done, failure) -> entity).thenCompose(this::recover));
    }

    private CompletableFuture<Long> recover(String entity) {
        return EntityProgress.headToLoad(extension.ownership(), () -> store.recover(entity));
    }

    /** An append that exceeds the size of the whole queue would never be accepted. */
    private static AppendLimits limits(EventStore store, PersistenceSettings settings) {
        var limits = store.appendLimits();
        return new AppendLimits(Math.min(limits.bytesMax(), settings.queueBytesMax()), limits.recordsMax());
    }

    private void write(JournalProtocol.WriteMessages request) {
        var write = new Write(request, self());
        try {
            write.encode(event -> codec.encode(adaptToJournal(event)), limits);
        } catch (Exception unserializable) {
            // Includes checked exceptions, which Scala code throws without declaring them.
            write.onFailed(unserializable);
            return;
        }
        if (write.next().isEmpty()) write.onStored();
        else store(write, new CompletableFuture<>());
    }

    /**
     * Stores the parts one after the other, because they are consecutive revisions of one entity.
     *
     * @param end completes after the last part, for an actor that restarts in the meantime
     */
    private void store(Write write, CompletableFuture<Void> end) {
        var part = write.next();
        unanswered.put(part.entity(), end);
        var begunNanos = System.nanoTime();
        var unused = append(part)
                .whenCompleteAsync(
                        (result, failure) -> {
                            count(part, result, System.nanoTime() - begunNanos);
                            var reason =
                                    failure == null ? part.lostFence(result) : Optional.of(Failures.cause(failure));
                            var isOver = reason.isPresent() || write.isAtLast();
                            if (isOver) {
                                unanswered.remove(part.entity(), end);
                                end.complete(null);
                            }
                            reason.ifPresentOrElse(write::onFailed, write::onStored);
                            if (!isOver) store(write, end);
                        },
                        threads);
    }

    /**
     * @param result null after a failure
     */
    private static void count(Part part, @Nullable AppendResult result, long nanos) {
        if (EntityName.isProbe(part.entity())) return;
        if (result == null) {
            StoreMetrics.onFailed(nanos);
            return;
        }
        result.<@Nullable Void>fold(
                appended -> {
                    StoreMetrics.onStored(part.records.size(), part.sizeBytes, nanos);
                    return null;
                },
                fenced -> {
                    if (!StoredEvents.startsProcess(part.toAppend())) StoreMetrics.onFenced(nanos);
                    return null;
                });
    }

    private CompletableFuture<AppendResult> append(Part part) {
        if (!part.fits(limits)) return CompletableFuture.failedFuture(part.tooLarge(limits));
        try {
            var append = part.toAppend();
            return EntityName.isProbe(append.entity())
                    ? CompletableFuture.completedFuture(new EventLog.Appended(append.lastRevision()))
                    : store.append(append);
        } catch (RuntimeException failure) {
            return CompletableFuture.failedFuture(failure);
        }
    }

    /**
     * One write request of a persistent actor, answered message by message as Pekko's protocol requires. It usually becomes one append.
     * Events that gathered during a stalled write may exceed the limits of an append; the request is then divided between atomic writes.
     * The events of one {@code persistAll} stay together.
     *
     * <p>Each part is answered when it is stored, and the first failure ends the request. So every caller learns the result of its own
     * events with the store's reason, and a failure of one part does not affect the answers of stored parts. Pekko stops the actor at the
     * first failed event, and the actor sends no other request before that.
     *
     * <p>The actor sends its next request as soon as it gets {@code WriteMessagesSuccessful}, which precedes the answers to the events.
     * Answers are sent under a lock for each actor, so that the answers to the next request cannot overtake them on another thread.
     */
    private static final class Write {
        private final JournalProtocol.WriteMessages request;
        private final ActorRef journal;
        private final ArrayDeque<Part> parts = new ArrayDeque<>(1);

        Write(JournalProtocol.WriteMessages request, ActorRef journal) {
            this.request = request;
            this.journal = journal;
            var whole = new Part();
            for (var each = request.messages().iterator(); each.hasNext(); ) whole.messages.add(each.next());
            parts.add(whole);
        }

        /**
         * Divides the request into parts within the limits. If an event cannot be encoded, throws an exception and leaves the request
         * unchanged.
         */
        void encode(Function<PersistentRepr, Record> codec, AppendLimits limits) {
            var cut = new ArrayDeque<Part>(1);
            cut.add(new Part());
            var encoding = new Encoding(codec);
            for (var message : next().messages) {
                var records = message instanceof AtomicWrite write ? encoding.encode(write) : List.<Record>of();
                if (!cut.getLast().hasRoomFor(records, limits)) cut.add(new Part());
                cut.getLast().add(message, records);
            }
            parts.clear();
            parts.addAll(cut);
        }

        /** Returns the first part that is not answered yet. */
        Part next() {
            return parts.getFirst();
        }

        boolean isAtLast() {
            return parts.size() == 1;
        }

        /** Answers the next part as stored. */
        void onStored() {
            synchronized (request.persistentActor()) {
                if (isAtLast()) tell(JournalProtocol.WriteMessagesSuccessful$.MODULE$);
                answer(
                        parts.removeFirst(),
                        event -> new JournalProtocol.WriteMessageSuccess(event, request.actorInstanceId()));
            }
        }

        /** Answers the next part and all later ones as failed. */
        void onFailed(Throwable cause) {
            var writes = parts.stream().mapToInt(Part::writes).sum();
            synchronized (request.persistentActor()) {
                tell(new JournalProtocol.WriteMessagesFailed(cause, writes));
                for (var part : parts)
                    answer(
                            part,
                            event -> new JournalProtocol.WriteMessageFailure(event, cause, request.actorInstanceId()));
            }
        }

        private void answer(Part part, Function<PersistentRepr, Object> each) {
            var actor = request.persistentActor();
            for (var message : part.messages) {
                if (message instanceof AtomicWrite write)
                    for (var event : events(write)) actor.tell(each.apply(event), event.sender());
                else answerLoop((NonPersistentRepr) message);
            }
        }

        private void answerLoop(NonPersistentRepr loop) {
            var answer = new JournalProtocol.LoopMessageSuccess(loop.payload(), request.actorInstanceId());
            request.persistentActor().tell(answer, loop.sender());
        }

        private void tell(Object whole) {
            request.persistentActor().tell(whole, journal);
        }
    }

    /** Messages whose events are stored with one append. */
    private static final class Part {
        private final List<PersistentEnvelope> messages = new ArrayList<>(1);
        private final List<Record> records = new ArrayList<>(2);
        private final List<Append> companions = new ArrayList<>(0);
        private @Nullable PersistentRepr first;
        private long sizeBytes;

        boolean fits(AppendLimits limits) {
            return sizeBytes <= limits.bytesMax() && records.size() <= limits.recordsMax();
        }

        /** Returns a final rejection, because the store would refuse the same events again. */
        Rejection tooLarge(AppendLimits limits) {
            return Rejection.of(
                    Rejection.Code.ENTITY_FAILED,
                    "the command has " + records.size() + " events of " + sizeBytes
                            + " bytes, but the store accepts at most "
                            + limits.bytesMax() + " bytes"
                            + (limits.recordsMax() == Integer.MAX_VALUE
                                    ? ""
                                    : " and " + limits.recordsMax() + " events")
                            + " in one append");
        }

        /** An atomic write that exceeds the limits on its own is not divided. */
        boolean hasRoomFor(List<Record> more, AppendLimits limits) {
            return isEmpty()
                    || sizeBytes + weight(more) <= limits.bytesMax()
                            && records.size() + more.size() <= limits.recordsMax();
        }

        void add(PersistentEnvelope message, List<Record> more) {
            messages.add(message);
            if (more.isEmpty()) return;
            records.addAll(more);
            var events = events((AtomicWrite) message);
            var last = events.get(events.size() - 1);
            if (last.payload() instanceof OutgoingEvent outgoing)
                for (var companion : outgoing.companions())
                    companions.add(StoredEvents.toAppend(companion, writerOf(last), List.of()));
            if (first == null) {
                first = events.get(0);
                sizeBytes = toAppend().sizeBytes();
            } else {
                sizeBytes += weight(more);
            }
        }

        /** Returns whether the part has no events. */
        boolean isEmpty() {
            return records.isEmpty();
        }

        int writes() {
            return (int) messages.stream().filter(AtomicWrite.class::isInstance).count();
        }

        String entity() {
            return firstEvent().persistenceId();
        }

        Append toAppend() {
            var event = firstEvent();
            return new Append(event.persistenceId(), event.sequenceNr() - 1, writerOf(event), records, companions);
        }

        /** Returns the exception for an append that was fenced, if it was. */
        Optional<Throwable> lostFence(AppendResult result) {
            return result.fold(
                    appended -> Optional.empty(),
                    fenced -> Optional.of(
                            StoredEvents.startsProcess(toAppend())
                                    ? NewProcesses.WRONG
                                    : new NotServing(fenced.describe(toAppend()))));
        }

        /** Each row has the writer, which only has to differ among the copies of one entity. The last group of a random UUID has 48 bits. */
        private static String writerOf(PersistentRepr event) {
            var uuid = event.writerUuid();
            var isOwn = event.payload() instanceof EventRecord || event.payload() instanceof OutgoingEvent;
            return isOwn ? uuid.substring(uuid.lastIndexOf('-') + 1) : uuid;
        }

        private PersistentRepr firstEvent() {
            if (first == null) throw new IllegalStateException("a part without events");
            return first;
        }

        private static long weight(List<Record> records) {
            return records.stream().mapToLong(Record::sizeBytes).sum();
        }
    }

    /** Converts events to records and checks that they belong to one entity and have consecutive revisions. */
    private static final class Encoding {
        private final Function<PersistentRepr, Record> codec;
        private @Nullable PersistentRepr before;

        Encoding(Function<PersistentRepr, Record> codec) {
            this.codec = codec;
        }

        List<Record> encode(AtomicWrite write) {
            var records = new ArrayList<Record>(2);
            for (var event : events(write)) {
                if (before != null) requireNext(before, event);
                before = event;
                records.add(codec.apply(event));
            }
            return records;
        }

        private static void requireNext(PersistentRepr before, PersistentRepr event) {
            if (!event.persistenceId().equals(before.persistenceId()) || event.sequenceNr() != before.sequenceNr() + 1)
                throw new IllegalArgumentException("event " + event.persistenceId() + " " + event.sequenceNr()
                        + " does not follow " + before.persistenceId() + " " + before.sequenceNr());
        }
    }

    private static List<PersistentRepr> events(AtomicWrite write) {
        return CollectionConverters.asJava(write.payload());
    }
}
