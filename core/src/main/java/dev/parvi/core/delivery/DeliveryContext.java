package dev.parvi.core.delivery;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import dev.parvi.core.lists.FieldConditions;
import dev.parvi.core.logs.Logs;
import dev.parvi.core.positions.Withheld;
import dev.parvi.core.timers.CronTimes;
import dev.parvi.core.timers.Schedule;
import dev.parvi.entity.CommandOutcome;
import dev.parvi.entity.CommandPipeline;
import dev.parvi.entity.EntityClient;
import dev.parvi.entity.EntityCommand;
import dev.parvi.entity.EventConsumer;
import dev.parvi.entity.EventContext;
import dev.parvi.entity.KeySpelling;
import dev.parvi.entity.ListQuery;
import dev.parvi.entity.MessageBytes;
import dev.parvi.entity.NotServing;
import dev.parvi.entity.Origin;
import dev.parvi.entity.OwnEvents;
import dev.parvi.entity.Rejection;
import dev.parvi.entity.Retry;
import dev.parvi.entity.util.EntityName;
import dev.parvi.entity.util.Failures;
import dev.parvi.protobuf.EventsRemoved;
import dev.parvi.protobuf.Expiry;
import dev.parvi.protobuf.Tombstone;
import dev.parvi.protobuf.threads.ThreadRole;
import java.time.Instant;
import java.time.ZoneId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The context of one delivery of an event, on a node and in tests. Gives commands their keys, gathers the changes of timers, and determines the end
 * of the delivery. Thread-safe.
 */
public final class DeliveryContext implements EventContext {
    /**
     * Whether a class overrides {@code startedFromState}. A generated proxy, which has "$$" in its name, overrides every method, so only its
     * superclass counts.
     */
    private static final ClassValue<Boolean> TAKES_STATE = new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
            if (type == EventConsumer.class) return false;
            return !type.getName().contains("$$")
                            && Stream.of(type.getDeclaredMethods())
                                    .anyMatch(method -> method.getName().equals("startedFromState")
                                            && List.of(method.getParameterTypes())
                                                    .equals(List.of(EventContext.class)))
                    || get(type.getSuperclass());
        }
    };

    private final EventConsumer<?> consumer;
    private final Logs.Entry stored;
    private final DeliveryClient client;
    private final int idBytesMax;
    private final Origin origin;
    private final String key;
    private final String traceparent;
    private final ScheduledCommands scheduled;
    private final Map<String, Integer> sentTo = new HashMap<>();
    private final Set<String> stepNames = ConcurrentHashMap.newKeySet();

    /** The number of commands and stages that have not ended, plus 1 while the consumer's method runs. */
    private final AtomicInteger open = new AtomicInteger(1);

    private final CompletableFuture<Void> end = new CompletableFuture<>();
    private final AtomicBoolean hasProgress = new AtomicBoolean();
    private final Map<String, Boolean> markers = new ConcurrentHashMap<>();
    private volatile boolean hasAwaited;
    private volatile boolean isForced;
    private volatile boolean isRepeatable;
    private volatile boolean startsFromState;
    private volatile @Nullable Message state;

    /** @param client gets each command once. The consumer's callbacks run on the threads that complete its futures */
    public DeliveryContext(EventConsumer<?> consumer, Logs.Entry stored, DeliveryClient client, int idBytesMax) {
        this(
                consumer,
                stored,
                client,
                idBytesMax,
                Activity.within(stored.event().getTrace()));
    }

    DeliveryContext(
            EventConsumer<?> consumer, Logs.Entry stored, DeliveryClient client, int idBytesMax, Activity activity) {
        this.traceparent = activity.traceparent();
        this.consumer = consumer;
        this.stored = stored;
        this.client = client;
        this.idBytesMax = idBytesMax;
        this.origin = Origin.ofEvent(consumer.name(), stored.shownRevision(), stored.log());
        this.key = EventKeys.of(consumer.name(), stored);
        this.scheduled = new ScheduledCommands(consumer.name(), stored, this::toSchedule);
    }

    /** Calls the consumer on this thread. Throws what its method throws, which also fails the {@link #end}. */
    public void deliver() throws Exception {
        try {
            var message = message();
            // The entity was deleted. Its scheduled commands may contain its data, so they are cancelled.
            if (message instanceof Tombstone) scheduled.cancelAll();
            deliverTo(consumer, message);
            close(null);
        } catch (Exception | Error failure) {
            fail(failure);
            throw failure;
        }
    }

    /**
     * Passes the message to the consumer, or to a consumer that it wraps. If earlier events were removed and the receiver does not override
     * {@code startedFromState}, the receiver would miss these events unnoticed. The event is then held instead, unless an operator has forced it.
     */
    public void deliverTo(EventConsumer<?> receiver, Message message) throws Exception {
        if (message instanceof EventsRemoved && !isForced && !TAKES_STATE.get(receiver.getClass()))
            throw Withheld.lackingEvents();
        receiver.deliver(message, this);
    }

    /** Completes when the consumer's method, its commands and the stages that it awaits have ended. Fails as soon as one of them fails. */
    public CompletableFuture<Void> end() {
        return end;
    }

    /** Returns the changes of timers. They count only if the delivery succeeds. */
    public List<Schedule.Change> timers() {
        return scheduled.changes();
    }

    /** Returns the command that one of the {@link #timers} sets. Its {@link EntityCommand#notBefore} is the time that the consumer has given. */
    public EntityCommand commandOf(Schedule.Change change) {
        return scheduled.commandOf(change.name());
    }

    /**
     * Returns the times of one of the {@link #timers} if it recurs, or null. The command for each time is derived from the result of
     * {@link #commandOf}.
     */
    public @Nullable CronTimes timesOf(Schedule.Change change) {
        return scheduled.timesOf(change.name());
    }

    private Message message() throws InvalidProtocolBufferException {
        var event = stored.event();
        var own = OwnEvents.kindOf(event);
        // A checkpoint is an event with the whole state. The events before it are removed only after the consumers have
        // handled it. If they are already gone, this consumer is therefore new or was reset, and starts from the state.
        startsFromState = event.hasCheckpoint() && !(own instanceof Expiry) && client.followsRemovedEvents();

        if (startsFromState) return EventsRemoved.getDefaultInstance();
        if (own != null) return own;
        if (!consumer.type().eventNames().contains(event.getType()))
            throw new IllegalStateException("this release cannot read the event");
        return MessageBytes.parse(consumer.type().event(), event.getPayload());
    }

    @Override
    public String id() {
        return EntityName.parse(stored.log()).id();
    }

    @Override
    public long revision() {
        return stored.shownRevision();
    }

    @Override
    public Instant time() {
        return Instant.ofEpochMilli(stored.event().getTimeMillis());
    }

    /**
     * Each event that a command has persisted has the name of the command's method. So if one of the entity's declared events has no method, it comes
     * from an import.
     */
    @Override
    public boolean isImported() {
        var event = stored.event();
        return event.getMethod().isEmpty() && consumer.type().eventNames().contains(event.getType());
    }

    @Override
    public String principal() {
        return stored.event().getPrincipal();
    }

    @Override
    public String key() {
        return EventKeys.external(consumer.name(), stored);
    }

    @Override
    public <S extends Message> S state(Class<S> type) {
        var initial = consumer.type().initialState();
        if (!type.isInstance(initial))
            throw new IllegalArgumentException("the state of a " + consumer.type() + " is a "
                    + initial.getClass().getName() + ", not a " + type.getName());
        if (CommandPipeline.isTombstone(stored.event())) return type.cast(initial);
        var known = state;
        if (known == null) known = failingWith(client::state);
        state = known;
        return type.cast(known);
    }

    @Override
    public EntityClient at(Instant time) {
        return outsideOfSteps(scheduled.at(time));
    }

    @Override
    public EntityClient at(Instant time, String name) {
        return outsideOfSteps(scheduled.at(time, name));
    }

    @Override
    public EntityClient every(String cron, ZoneId zone, String name) {
        return outsideOfSteps(scheduled.every(CronTimes.of(cron, zone), time(), name));
    }

    @Override
    public void cancel(String name) {
        requireOutsideOfSteps();
        scheduled.cancel(name);
    }

    @Override
    public <T> T once(String name, Class<T> type, Retry retry, Callable<T> step) {
        return once(new DurableStep<>(name, type, retry, step));
    }

    @Override
    public <T> T once(String name, Class<T> type, Callable<T> step) {
        return once(new DurableStep<>(name, type, null, step));
    }

    private <T> T once(DurableStep<T> step) {
        requireOutsideOfSteps();
        if (end.isDone()) throw ended();
        if (!stepNames.add(step.storedName()))
            throw new IllegalArgumentException("the event has " + step + " twice; give each call its own name");
        open.incrementAndGet();
        var result = failingWith(() -> client.resultOf(step));
        close(null);
        return step.read(result);
    }

    /**
     * Runs the work, and fails the delivery if the work throws, even if the consumer catches the exception. Otherwise the consumer could continue on
     * a path that the next delivery, in which the work succeeds, does not take.
     */
    private <T> T failingWith(Supplier<T> work) {
        try {
            return work.get();
        } catch (RuntimeException | Error failure) {
            fail(failure);
            throw failure;
        }
    }

    @Override
    public boolean isAfter(String change) {
        requireOutsideOfSteps();
        if (end.isDone()) throw ended();
        var name = "?" + ScheduledCommands.stored("marker", change);
        // Not computeIfAbsent: the call of the client blocks, and other threads would then wait for the map's lock
        // instead of a future.
        var known = markers.get(name);
        if (known != null) return known;
        boolean isAfter = failingWith(() -> client.isAfter(name));
        markers.put(name, isAfter);
        return isAfter;
    }

    @Override
    public void forEach(ListQuery list, Function<String, ? extends CompletableFuture<?>> visit) {
        FanOut.run(this, list.request(), visit, progress -> {
                    if (client instanceof CommandSender sender)
                        sender.workerHost().observer().inform("is at " + progress + " for " + stored.log());
                })
                .ifPresent(first -> {
                    throw first;
                });
    }

    /** Returns the worker's side of the delivery. Processes need it, so they run only in workers. */
    public CommandSender sender() {
        return (CommandSender) client;
    }

    /** Starts the time limit of the delivery again. */
    public void onProgress() {
        hasProgress.set(true);
    }

    /** Returns whether {@link #onProgress} was called since the last call of this method. */
    boolean takeProgress() {
        return hasProgress.getAndSet(false);
    }

    @Override
    public int attempt() {
        var step = DurableStep.running();
        if (step == null) throw new IllegalStateException("only the code of a step has an attempt");
        return step.attempt();
    }

    @Override
    public String traceparent() {
        var step = DurableStep.running();
        return step == null || step.traceparent().isEmpty() ? traceparent : step.traceparent();
    }

    private EntityClient outsideOfSteps(EntityClient later) {
        return command -> {
            requireOutsideOfSteps();
            return later.ask(command);
        };
    }

    private static void requireOutsideOfSteps() {
        if (DurableStep.running() != null) throw new DurableStep.Misuse();
    }

    @Override
    public void await(CompletionStage<?> work) {
        requireOutsideOfSteps();
        hasAwaited = true;
        open.incrementAndGet();
        var unused = work.whenCompleteAsync((result, failure) -> close(failure), Runnable::run);
    }

    /**
     * Sends the command, unless the delivery has ended. The consumer's code could mistake a failure for a rejection and react with further commands,
     * so nothing is sent after a failure.
     */
    @Override
    public CompletableFuture<CommandOutcome> ask(EntityCommand command) {
        requireOutsideOfSteps();
        if (end.isDone()) return CompletableFuture.completedFuture(ended());
        return counted(
                () -> send(command),
                (answer, failure) -> answer.complete(new NotServing("the event is delivered again", failure)));
    }

    @Override
    public CompletableFuture<ListQuery.Page> list(ListQuery.Request request) {
        requireOutsideOfSteps();
        var unused = FieldConditions.planOf(request);
        if (end.isDone()) return CompletableFuture.failedFuture(ended());
        return counted(() -> client.list(request), CompletableFuture::completeExceptionally);
    }

    /**
     * Starts work that the delivery waits for. A callback of the consumer may start more work, so the returned future is completed before the work
     * counts as ended.
     */
    private <T> CompletableFuture<T> counted(
            Supplier<CompletableFuture<T>> work, BiConsumer<CompletableFuture<T>, Throwable> onFailure) {
        var answer = new CompletableFuture<T>();
        open.incrementAndGet();
        var unused = failingWith(work).whenComplete((result, failure) -> {
            try (var marked = ThreadRole.CONSUMER.enter()) {
                if (failure == null) answer.complete(result);
                else {
                    fail(failure);
                    onFailure.accept(answer, failure);
                }
            }
            close(null);
        });
        return answer;
    }

    static NotServing ended() {
        return new NotServing("the delivery of the event has ended");
    }

    /**
     * Numbers the command and passes it to the client. The lock ensures that the client gets the commands for one entity in the order of their
     * numbers.
     */
    private synchronized CompletableFuture<CommandOutcome> send(EntityCommand command) {
        var fault = EntityIds.faultOf(command.id(), idBytesMax);
        if (!fault.isEmpty())
            return reject(command, Rejection.ofField(Rejection.Code.INVALID_ARGUMENT, "id", "the id " + fault));
        if (command.method().isQuery())
            return client.ask(command.withKey("", false).withTrace(traceparent));
        var number = sentTo.merge(command.entity(), 1, Integer::sum) - 1;
        return client.ask(
                numbered(command, "/" + number + "/").withKeyTime(time()).withTrace(traceparent));
    }

    private CompletableFuture<CommandOutcome> reject(EntityCommand command, Rejection invalid) {
        if (client instanceof CommandSender sender) sender.onRejected(command.withOrigin(origin), invalid);
        return CompletableFuture.completedFuture(invalid);
    }

    private EntityCommand toSchedule(EntityCommand command, String derived, String place) {
        var fault = EntityIds.faultOf(command.id(), idBytesMax);
        if (!fault.isEmpty())
            throw new IllegalArgumentException("the id of the " + command.type() + " for a scheduled command " + fault);
        return keyed(command, derived, place);
    }

    /**
     * Returns the command with the derived key, unless the consumer has chosen one.
     *
     * @param place distinguishes the command from the event's other commands for the same receiver. Empty if the key does not depend on the event's
     *     revision
     */
    EntityCommand keyed(EntityCommand command, String derived, String place) {
        var own = KeySpelling.unquoted(command.idempotencyKey());
        var isOwn = !own.isEmpty() && !own.startsWith(EntityCommand.GENERATED_KEY_PREFIX);
        // The receiver derives the names of its events from the cause key, which normally identifies the delivered
        // event. But several delivered events may share a key that the consumer has chosen, and any of them may send
        // the command first. The names would then depend on that order, so a command with a chosen key gets no cause
        // key.
        var hasCause = EventKeys.isNamed(stored) && !place.isEmpty();
        var isNamedByProcess = consumer.type().isProcess() && command.causeKey().startsWith(stored.log() + "/");
        return command.withKey(isOwn ? command.idempotencyKey() : derived, false)
                .withOrigin(origin)
                .withCauseKey(isOwn ? "" : isNamedByProcess ? command.causeKey() : hasCause ? key + place : "");
    }

    /** @param number such as "/0/", counted among the commands for the same entity */
    EntityCommand numbered(EntityCommand command, String number) {
        return keyed(command, origin.name() + number + command.entity(), number);
    }

    Origin origin() {
        return origin;
    }

    /** Returns false if the consumer has chosen the key. */
    boolean hasDerivedKey(EntityCommand command) {
        return command.idempotencyKey().startsWith(origin.name() + "/");
    }

    public Logs.Entry stored() {
        return stored;
    }

    /** Returns whether the consumer gets the state in place of the events up to this one. */
    boolean startsFromState() {
        return startsFromState;
    }

    ScheduledCommands scheduled() {
        return scheduled;
    }

    /**
     * Declares that the consumer's actions are safe to repeat. If the consumer gets the state in place of removed events, its new actions are
     * normally dropped if it has already had actions for the entity. After this call, they take effect.
     */
    public void allowRepetition() {
        isRepeatable = true;
    }

    boolean isRepeatable() {
        return isRepeatable;
    }

    boolean hasAwaited() {
        return hasAwaited || consumer.type().isProcess();
    }

    /** Records that an operator has forced the event. */
    public void force() {
        isForced = true;
    }

    public boolean isForced() {
        return isForced;
    }

    void fail(Throwable failure) {
        end.completeExceptionally(Failures.cause(failure));
    }

    private void close(@Nullable Throwable failure) {
        if (failure != null) fail(failure);
        if (open.decrementAndGet() == 0) end.complete(null);
    }
}
