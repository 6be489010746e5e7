package dev.parvi.entity.delivery;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import dev.parvi.entity.CommandOutcome;
import dev.parvi.entity.CommandPipeline;
import dev.parvi.entity.EntityClient;
import dev.parvi.entity.EntityCommand;
import dev.parvi.entity.EventConsumer;
import dev.parvi.entity.EventContext;
import dev.parvi.entity.KeySpelling;
import dev.parvi.entity.MessageBytes;
import dev.parvi.entity.NotServing;
import dev.parvi.entity.Origin;
import dev.parvi.entity.Rejection;
import dev.parvi.entity.outcomes.Logs;
import dev.parvi.protobuf.Tombstone;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * The context of one delivery of an event, on a node, in the testkit and in the drill. Gives commands their keys, gathers the changes of timers, and
 * determines the end of the delivery. Thread-safe.
 */
public final class DeliveryContext implements EventContext {
    private final EventConsumer<?> consumer;
    private final Logs.Entry stored;
    private final EntityClient client;
    private final int idBytesMax;
    private final Origin origin;
    private final ScheduledCommands scheduled;
    private final Map<String, Integer> sentTo = new HashMap<>();

    /** The number of commands and stages that have not ended, and one for the consumer's method. */
    private final AtomicInteger open = new AtomicInteger(1);

    private final CompletableFuture<Void> end = new CompletableFuture<>();
    private volatile boolean hasAwaited;
    private volatile boolean isForced;

    /** @param client gets each command once. The consumer's callbacks run on the threads that complete its futures */
    public DeliveryContext(EventConsumer<?> consumer, Logs.Entry stored, EntityClient client, int idBytesMax) {
        this.consumer = consumer;
        this.stored = stored;
        this.client = client;
        this.idBytesMax = idBytesMax;
        this.origin = Origin.ofEvent(consumer.name(), stored.revision(), stored.log());
        this.scheduled = new ScheduledCommands(consumer.name(), stored.log(), stored.revision(), this::toSchedule);
    }

    /** Calls the consumer on this thread. Throws what its method throws, which also fails the {@link #end}. */
    public void deliver() throws Exception {
        try {
            var message = message();
            // Scheduled commands may contain data of the deleted entity.
            if (message instanceof Tombstone) scheduled.cancelAll();
            consumer.deliver(message, this);
            close(null);
        } catch (Exception | Error failure) {
            fail(failure);
            throw failure;
        }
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

    private Message message() throws InvalidProtocolBufferException {
        var event = stored.event();
        if (CommandPipeline.isTombstone(event)) return Tombstone.getDefaultInstance();
        if (!consumer.type().eventNames().contains(event.getType()))
            throw new IllegalStateException("this release cannot read the event");
        return MessageBytes.parse(consumer.type().event(), event.getPayload());
    }

    @Override
    public String id() {
        return stored.log().substring(stored.log().indexOf('/') + 1);
    }

    @Override
    public long revision() {
        return stored.revision();
    }

    @Override
    public Instant time() {
        return Instant.ofEpochMilli(stored.event().getTimeMillis());
    }

    @Override
    public String principal() {
        return stored.event().getPrincipal();
    }

    @Override
    public String key() {
        return origin.name();
    }

    @Override
    public EntityClient at(Instant time) {
        return scheduled.at(time);
    }

    @Override
    public EntityClient at(Instant time, String name) {
        return scheduled.at(time, name);
    }

    @Override
    public void cancel(String name) {
        scheduled.cancel(name);
    }

    @Override
    public void await(CompletionStage<?> work) {
        hasAwaited = true;
        open.incrementAndGet();
        var unused = work.whenCompleteAsync((result, failure) -> close(failure), Runnable::run);
    }

    /** After a failure, nothing is sent: the consumer's code could take the failure for a rejection. */
    @Override
    public CompletableFuture<CommandOutcome> ask(EntityCommand command) {
        if (end.isDone())
            return CompletableFuture.completedFuture(new NotServing("the delivery of the event has ended"));
        var answer = new CompletableFuture<CommandOutcome>();
        open.incrementAndGet();
        // The consumer's future is completed before the command counts as ended, so that its next step can send another
        // one.
        var unused = send(command).whenComplete((outcome, failure) -> {
            if (failure != null) fail(failure);
            answer.complete(failure == null ? outcome : new NotServing("the event is delivered again", failure));
            close(null);
        });
        return answer;
    }

    /** The lock gives the client the commands for one entity in the order of their numbers. */
    private synchronized CompletableFuture<CommandOutcome> send(EntityCommand command) {
        var fault = EntityIds.faultOf(command.id(), idBytesMax);
        if (!fault.isEmpty())
            return refuse(command, Rejection.ofField(Rejection.Code.INVALID_ARGUMENT, "id", "the id " + fault));
        if (command.method().isQuery())
            return client.ask(command.withTrace(stored.event().getTrace()));
        var number = sentTo.merge(command.entity(), 1, Integer::sum) - 1;
        return client.ask(
                keyed(command, keyOf(number, command)).withTrace(stored.event().getTrace()));
    }

    private CompletableFuture<CommandOutcome> refuse(EntityCommand command, Rejection invalid) {
        if (client instanceof CommandSender sender) sender.onRejected(command.withOrigin(origin), invalid);
        return CompletableFuture.completedFuture(invalid);
    }

    private EntityCommand toSchedule(EntityCommand command, String key) {
        var fault = EntityIds.faultOf(command.id(), idBytesMax);
        if (!fault.isEmpty())
            throw new IllegalArgumentException("the id of the " + command.type() + " for a scheduled command " + fault);
        return keyed(command, key);
    }

    /** Returns the command with this key, unless the consumer has chosen one. */
    private EntityCommand keyed(EntityCommand command, String key) {
        var own = KeySpelling.unquoted(command.idempotencyKey());
        var isOwn = !own.isEmpty() && !own.startsWith(EntityCommand.GENERATED_KEY_PREFIX);
        return command.withKey(isOwn ? command.idempotencyKey() : key, false).withOrigin(origin);
    }

    /** Returns the key of the command with this number, counted from 0 among those for the same entity. */
    String keyOf(int number, EntityCommand command) {
        return key() + "/" + number + "/" + command.entity();
    }

    ScheduledCommands scheduled() {
        return scheduled;
    }

    boolean hasAwaited() {
        return hasAwaited;
    }

    /** Records that an operator has forced the event. */
    void force() {
        isForced = true;
    }

    boolean isForced() {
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
