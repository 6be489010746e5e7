package dev.parvi.runtime.consumers;

import dev.parvi.entity.CommandOutcome;
import dev.parvi.entity.EntityClient;
import dev.parvi.entity.EntityCommand;
import dev.parvi.entity.EventConsumer;
import dev.parvi.entity.EventContext;
import dev.parvi.entity.NotServing;
import dev.parvi.entity.OutcomeUnknown;
import dev.parvi.entity.Rejection;
import dev.parvi.persistence.EventStore.StoredEvent;
import dev.parvi.persistence.StoredEvents;
import dev.parvi.persistence.TimerStore.Change;
import dev.parvi.protobuf.EventRecord;
import dev.parvi.protobuf.Tombstone;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** One delivery of an event to a consumer. It ends when the consumer's method and everything that it started have ended. */
final class Delivery implements EventContext {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final Duration ATTEMPT_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration PAUSE_MIN = Duration.ofMillis(50);
    private static final Duration PAUSE_MAX = Duration.ofSeconds(2);
    /** Rejections that are not a decision about the command, so another attempt may succeed. */
    static final Set<Rejection.Code> FAILURES = Set.of(
            Rejection.Code.KEY_REUSED,
            Rejection.Code.UNIMPLEMENTED,
            Rejection.Code.ENTITY_FAILED,
            Rejection.Code.QUARANTINED);

    private final EntityClient client;
    private final PositionLog positions;
    /** Runs the callbacks of the author, which may block. */
    private final Executor threads;

    private final StoredEvent stored;
    private final EventRecord record;
    private final String key;
    private final long endNanos = System.nanoTime() + TIMEOUT.toNanos();
    private final Map<String, AtomicInteger> sentTo = new ConcurrentHashMap<>();
    /** The number of parts that have not ended, and one for the consumer's method. */
    private final AtomicInteger open = new AtomicInteger(1);

    private final CompletableFuture<Void> end = new CompletableFuture<>();

    private final EventConsumer<?> consumer;
    private final ScheduledCommands scheduled;

    Delivery(Deliverer deliverer, StoredEvent stored) {
        this.consumer = deliverer.consumer();
        this.client = deliverer.client();
        this.positions = deliverer.positions();
        this.threads = deliverer.callbacks();
        this.stored = stored;
        this.record = StoredEvents.require(stored);
        this.key = consumer.name() + "/" + stored.revision() + "/" + stored.entity();
        this.scheduled = new ScheduledCommands(consumer.name(), stored.entity(), stored.revision(), this::withKey);
    }

    /** Delivers the event and waits until it is handled. Throws the exception of the consumer if it fails. */
    void run() throws Exception {
        try {
            call();
            end.get(Math.max(0, endNanos - System.nanoTime()), TimeUnit.NANOSECONDS);
        } catch (TimeoutException late) {
            throw new TimeoutException("the event was not handled within " + TIMEOUT.toSeconds() + " s");
        } catch (ExecutionException failure) {
            throw failure.getCause() instanceof Exception cause ? cause : failure;
        } finally {
            // Callbacks that are still running must not send commands any more.
            end.completeExceptionally(new NotServing("the delivery has ended"));
        }
    }

    /** Returns the changes of timers. Those before a failure count, as commands do that were sent before it. */
    List<Change> timers() {
        return scheduled.changes();
    }

    /** Calls the consumer, and interrupts its code if it takes too long. */
    private void call() throws Exception {
        var message = StoredEvents.message(consumer.type(), record);
        if (message == null) throw new IllegalStateException("this release cannot read the event");
        // Scheduled commands may contain data of the deleted entity.
        if (message instanceof Tombstone) scheduled.cancelAll();
        var caller = new Caller(Thread.currentThread());
        CompletableFuture.delayedExecutor(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS, threads)
                .execute(caller::interrupt);
        try {
            consumer.deliver(message, this);
        } catch (InterruptedException interrupted) {
            if (!caller.isInterrupted()) throw interrupted;
            throw new TimeoutException("the consumer's method took more than " + TIMEOUT.toSeconds() + " s");
        } finally {
            caller.end();
        }
        close(null);
    }

    @Override
    public String id() {
        return stored.entity().substring(stored.entity().indexOf('/') + 1);
    }

    @Override
    public long revision() {
        return stored.revision();
    }

    @Override
    public Instant time() {
        return Instant.ofEpochMilli(record.getTimeMillis());
    }

    @Override
    public String principal() {
        return record.getPrincipal();
    }

    @Override
    public String key() {
        return key;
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
        open.incrementAndGet();
        var unused = work.whenCompleteAsync((result, failure) -> close(failure), threads);
    }

    /**
     * Sends a command until its outcome is known. Its key is derived from the event, so a repeated delivery sends the same key. A query gets no
     * key. After a failure, nothing is sent: the author's code could take the failure for a rejection.
     */
    @Override
    public CompletableFuture<CommandOutcome> ask(EntityCommand command) {
        if (end.isDone())
            return CompletableFuture.completedFuture(new NotServing("the event has failed and is delivered again"));
        var keyed = withKey(command);
        var refusal = positions.refusal(keyed.idempotencyKey());
        if (refusal.isPresent()) return CompletableFuture.completedFuture(refusal.get());
        var answer = new CompletableFuture<CommandOutcome>();
        open.incrementAndGet();
        attempt(keyed, PAUSE_MIN, false, answer);
        return answer;
    }

    private EntityCommand withKey(EntityCommand command) {
        if (command.method().isQuery()) return command;
        var target = command.type().name() + "/" + command.id();
        var number =
                sentTo.computeIfAbsent(target, first -> new AtomicInteger()).getAndIncrement();
        return withKey(command, key + "/" + number + "/" + target);
    }

    /** Returns the command with this key, unless the consumer has chosen one. */
    private EntityCommand withKey(EntityCommand command, String made) {
        var isOwn = !command.idempotencyKey().isEmpty()
                && !command.idempotencyKey().startsWith(EntityCommand.GENERATED_KEY_PREFIX);
        return isOwn ? command : command.withKey(made, false);
    }

    /**
     * Sends the command once, and again if its outcome is not known.
     *
     * @param isUnknown whether an earlier attempt may still be executed. A rejection is not final then, because it may overtake that attempt
     */
    private void attempt(
            EntityCommand command, Duration pause, boolean isUnknown, CompletableFuture<CommandOutcome> answer) {
        Function<CommandOutcome, Boolean> next = outcome -> outcome.fold(
                completed -> settle(completed, answer),
                rejection -> refuse(command, rejection, isUnknown, answer),
                notServing -> retry(command, pause, isUnknown, notServing, answer),
                unknown -> retry(command, pause, true, unknown, answer));
        try {
            if (!command.method().isQuery() && !positions.isCurrent()) {
                fail(new NotServing("another worker handles the event"), answer);
                return;
            }
        } catch (CompletionException unavailable) {
            retry(command, pause, isUnknown, new NotServing("the position could not be read", unavailable), answer);
            return;
        }
        var unused = client.ask(command.again()
                        .withDeadline(Instant.now().plus(ATTEMPT_TIMEOUT))
                        .withTrace(record.getTrace()))
                .thenApplyAsync(next, threads)
                .exceptionally(failure -> fail(new OutcomeUnknown(failure.toString()), answer));
    }

    /**
     * Stores a refusal before the author's code can act on it. The receiver does not store refusals, and might accept the command in the next
     * delivery.
     */
    private boolean refuse(
            EntityCommand command, Rejection rejection, boolean isUnknown, CompletableFuture<CommandOutcome> answer) {
        if (FAILURES.contains(rejection.code())) return fail(rejection, answer);
        if (command.method().isQuery()) return settle(rejection, answer);
        if (isUnknown && rejection.code() != Rejection.Code.DELETED)
            return fail(new OutcomeUnknown("an earlier attempt was not answered"), answer);
        return positions.remember(stored.entity(), command.idempotencyKey(), rejection)
                ? settle(rejection, answer)
                : fail(new NotServing("another node handles the event"), answer);
    }

    private boolean retry(
            EntityCommand command,
            Duration pause,
            boolean isUnknown,
            CommandOutcome reason,
            CompletableFuture<CommandOutcome> answer) {
        if (end.isDone() || System.nanoTime() + pause.toNanos() - endNanos >= 0) return fail(reason, answer);
        var next = pause.multipliedBy(2);
        CompletableFuture.delayedExecutor(pause.toMillis(), TimeUnit.MILLISECONDS, threads)
                .execute(() -> attempt(command, next.compareTo(PAUSE_MAX) < 0 ? next : PAUSE_MAX, isUnknown, answer));
        return true;
    }

    /** Completes the caller's future before the command counts as ended, so that the caller's next step can send another one. */
    private boolean settle(CommandOutcome outcome, CompletableFuture<CommandOutcome> answer) {
        answer.complete(outcome);
        close(null);
        return true;
    }

    /** Reports that the event must be delivered again. */
    private boolean fail(CommandOutcome reason, CompletableFuture<CommandOutcome> answer) {
        close((RuntimeException) reason);
        answer.complete(reason);
        return true;
    }

    private void close(@Nullable Throwable failure) {
        if (failure != null)
            end.completeExceptionally(
                    failure instanceof CompletionException && failure.getCause() != null
                            ? failure.getCause()
                            : failure);
        if (open.decrementAndGet() == 0) end.complete(null);
    }

    /** The thread that calls the consumer, for the duration of the call. */
    private static final class Caller {
        private final Thread thread;
        private boolean hasEnded;
        private boolean isInterrupted;

        Caller(Thread thread) {
            this.thread = thread;
        }

        synchronized void interrupt() {
            if (hasEnded) return;
            isInterrupted = true;
            thread.interrupt();
        }

        synchronized boolean isInterrupted() {
            return isInterrupted;
        }

        /** The thread must not keep an interrupt that was for the consumer's code. */
        synchronized void end() {
            hasEnded = true;
            if (isInterrupted) Thread.interrupted();
        }
    }
}
