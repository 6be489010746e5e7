package dev.parvi.core.process;

import com.google.protobuf.Empty;
import com.google.protobuf.Message;
import dev.parvi.entity.CommandOutcome;
import dev.parvi.entity.CommandOutcome.Completed;
import dev.parvi.entity.EntityClient;
import dev.parvi.entity.EntityCommand;
import dev.parvi.entity.OutcomeUnknown;
import dev.parvi.entity.Rejection;
import dev.parvi.entity.StillRunning;
import dev.parvi.entity.util.Futures;
import dev.parvi.process.journal.Calls;
import dev.parvi.protobuf.ProcessInfo;
import dev.parvi.protobuf.schema.ProcessService;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/**
 * Waits for the result of a process, or for a reply to a query, by asking again when the entity has changed. Not for applications.
 *
 * @param client repeats attempts until the deadline
 * @param isEnding whether the node stops, which ends a wait like its deadline
 */
public record ReplyWait(EntityClient client, Changes changes, BooleanSupplier isEnding) {
    /**
     * The query is repeated this often even if no change is reported. A node that is killed reports no change, and a reply may also depend on the
     * time.
     */
    private static final Duration ASKED_EVERY = Duration.ofSeconds(2);

    private static final Duration PAUSE = Duration.ofMillis(50);

    /** Reports the changes of entities. */
    public interface Changes {
        /**
         * Completes with the revision of the command's entity as soon as it is above {@code revision}, and at the latest after {@code atMost}. For
         * {@code Run}, only the end of the process is of interest.
         */
        CompletableFuture<Long> await(EntityCommand about, long revision, Duration atMost);
    }

    /** Implements {@link EntityClient#askAndWait}. */
    public CompletableFuture<CommandOutcome> ask(EntityCommand command, Predicate<Message> condition) {
        var isRun = command.type().isRun(command.method());
        if (!isRun && !command.method().isQuery())
            throw new IllegalArgumentException(
                    command.method().name() + " is neither a query nor the rpc Run of a process");
        return client.ask(command)
                .thenCompose(first -> !(first instanceof Completed reply)
                        ? CompletableFuture.completedFuture(Optional.of(first))
                        : isRun
                                ? resultOf(command, reply)
                                : until(command, reply, each -> condition.test(each.reply())))
                .thenCompose(outcome -> outcome.map(CompletableFuture::completedFuture)
                        .orElseGet(() -> CompletableFuture.failedFuture(
                                isRun
                                        ? new StillRunning(command.entity())
                                        : new TimeoutException("no reply of " + command.entity()
                                                + " has met the condition in time"))));
    }

    /** Completes with the outcome of a process that was started, or with none if it still runs at the deadline of that command. */
    public CompletableFuture<Optional<CommandOutcome>> resultOf(EntityCommand run, Completed started) {
        var method = Objects.requireNonNull(run.type().method(ProcessService.GET));
        var get = new EntityCommand(
                run.type(),
                run.id(),
                method,
                Empty.getDefaultInstance(),
                "",
                true,
                EntityCommand.ANY_REVISION,
                run.deadline(),
                run.principal(),
                run.trace());
        // The wait ends when the revision of the process rises. But the reply to a repeated Run may already have the
        // final revision, and the wait would then miss the end. So the wait starts from revision 1, at which no process
        // has ended.
        var running = new Completed(
                Math.min(started.revision(), 1),
                ProcessInfo.newBuilder().setStatus(ProcessInfo.Status.RUNNING).build(),
                false);
        return until(get, run, running, info -> ((ProcessInfo) info.reply()).getStatus() != ProcessInfo.Status.RUNNING)
                .thenApply(last -> last.map(outcome -> outcome instanceof Completed info
                        ? resultIn(info, run, started)
                        : new OutcomeUnknown(
                                "the process has started, but cannot be read: " + ((Throwable) outcome).getMessage())));
    }

    private static CommandOutcome resultIn(Completed ended, EntityCommand run, Completed started) {
        var info = (ProcessInfo) ended.reply();
        return info.hasRejection()
                ? Calls.rejection(info.getRejection())
                : new Completed(
                        ended.revision(),
                        Calls.parse(run.method().reply(), info.getResult().getValue()),
                        started.replayed());
    }

    /**
     * Repeats a query until a reply meets the condition, which {@code first} may already do. Completes with that reply, with a rejection, or empty at
     * the deadline of the query.
     */
    public CompletableFuture<Optional<CommandOutcome>> until(
            EntityCommand query, Completed first, Predicate<Completed> condition) {
        return until(query, query, first, condition);
    }

    private CompletableFuture<Optional<CommandOutcome>> until(
            EntityCommand query, EntityCommand about, Completed first, Predicate<Completed> condition) {
        var last = new AtomicReference<>(first);
        var found = new AtomicReference<Optional<CommandOutcome>>(
                condition.test(first) ? Optional.of(first) : Optional.empty());
        return Futures.repeat(() -> {
                    var left = Duration.between(Instant.now(), query.deadline());
                    if (Objects.requireNonNull(found.get()).isPresent() || left.isNegative() || isEnding.getAsBoolean())
                        return CompletableFuture.completedFuture(false);
                    return changed(
                                    about,
                                    Objects.requireNonNull(last.get()).revision(),
                                    left.compareTo(ASKED_EVERY) < 0 ? left : ASKED_EVERY)
                            .thenCompose(changed -> client.ask(query))
                            .thenApply(outcome -> {
                                if (outcome instanceof Completed reply) last.set(reply);
                                if (outcome instanceof Completed reply
                                        ? condition.test(reply)
                                        : outcome instanceof Rejection) found.set(Optional.of(outcome));
                                return true;
                            });
                })
                .thenApply(done -> found.get());
    }

    private CompletableFuture<Void> changed(EntityCommand about, long revision, Duration atMost) {
        return changes.await(about, revision, atMost)
                .exceptionally(unwatched -> revision)
                .thenCompose(head -> head > revision ? Futures.done() : pause(about.deadline()));
    }

    /**
     * Pauses between two queries, because an entity that cannot be watched would otherwise be asked in a busy loop. The pause ends at the deadline at
     * the latest, because the caller gives up soon after it.
     */
    private static CompletableFuture<Void> pause(Instant deadline) {
        var left = Duration.between(Instant.now(), deadline);
        if (left.isNegative()) return Futures.done();
        var nanos = (left.compareTo(PAUSE) < 0 ? left : PAUSE).toNanos();
        return CompletableFuture.runAsync(() -> {}, CompletableFuture.delayedExecutor(nanos, TimeUnit.NANOSECONDS));
    }
}
