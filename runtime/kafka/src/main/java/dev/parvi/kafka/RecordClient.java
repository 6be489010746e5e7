package dev.parvi.kafka;

import dev.parvi.core.lists.ListPages;
import dev.parvi.core.outcomes.RetryPolicy;
import dev.parvi.entity.CommandOutcome;
import dev.parvi.entity.EntityClient;
import dev.parvi.entity.EntityCommand;
import dev.parvi.entity.ListQuery;
import dev.parvi.entity.NotServing;
import dev.parvi.entity.Origin;
import dev.parvi.protobuf.threads.ThreadRole;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Sends the commands of one record until their outcome is known, or until the partition moves to another node. Their keys are derived from
 * the record, and the entities store their outcomes, so a repetition of the record gets the same ones.
 *
 * @param key identifies the record
 * @param time that of the record
 * @param isOwner whether another node has certainly not received the partition yet
 * @param sentTo the number of commands for each entity
 */
record RecordClient(
        EntityClient entities,
        String key,
        Instant time,
        String traceparent,
        PartitionBatch batch,
        BooleanSupplier isOwner,
        Executor threads,
        Map<String, Integer> sentTo,
        ListPages pages)
        implements EntityClient {
    /** The time limit of one attempt. */
    static final Duration ATTEMPT_MAX = Duration.ofSeconds(4);

    RecordClient(
            EntityClient entities,
            String key,
            Instant time,
            String traceparent,
            PartitionBatch batch,
            BooleanSupplier isOwner,
            Executor threads) {
        this(entities, key, time, traceparent, batch, isOwner, threads, new ConcurrentHashMap<>(), new ListPages());
    }

    @Override
    public CompletableFuture<CommandOutcome> ask(EntityCommand command) {
        var answer = new CompletableFuture<CommandOutcome>();
        var keyed = command.method().isQuery()
                ? command
                : withKey(command).withKeyTime(time).withOrigin(Origin.ofRecord(key));
        attempt(keyed.withTrace(traceparent), 1, answer);
        return forHandler(answer);
    }

    @Override
    public CompletableFuture<ListQuery.Page> list(ListQuery.Request request) {
        return forHandler(list(request, 1));
    }

    /** The callbacks of the result are code of the handler. */
    private static <T> CompletableFuture<T> forHandler(CompletableFuture<T> work) {
        var answer = new CompletableFuture<T>();
        var unused = work.whenComplete((result, failure) -> {
            try (var marked = ThreadRole.HANDLER.enter()) {
                if (failure == null) answer.complete(result);
                else answer.completeExceptionally(failure);
            }
        });
        return answer;
    }

    /** Waits for the store and for the index, so that the record does not become a dead letter. */
    private CompletableFuture<ListQuery.Page> list(ListQuery.Request request, int number) {
        var later =
                CompletableFuture.delayedExecutor(RetryPolicy.pause(number).toMillis(), TimeUnit.MILLISECONDS, threads);
        return pages.read(entities, request)
                .exceptionallyComposeAsync(
                        failure -> {
                            var isPassing = failure instanceof NotServing || failure.getCause() instanceof NotServing;
                            if (isPassing && !batch.isClosed()) return list(request, number + 1);
                            if (isPassing) batch.giveUp();
                            return CompletableFuture.failedFuture(failure);
                        },
                        later)
                .whenCompleteAsync((page, failure) -> {}, threads);
    }

    /** Keys belong to an entity, so only further commands to the same one need a number. A key that the handler has chosen stays. */
    private EntityCommand withKey(EntityCommand command) {
        var own = command.idempotencyKey();
        if (!own.isEmpty() && !own.startsWith(EntityCommand.GENERATED_KEY_PREFIX)) return command.again();
        var number = sentTo.merge(command.entity(), 1, Integer::sum);
        return command.withKey(number == 1 ? key : key + "/" + number, false);
    }

    /** A command that fails, such as one for an entity in quarantine, is not repeated: its record becomes a dead letter. */
    private void attempt(EntityCommand command, int number, CompletableFuture<CommandOutcome> answer) {
        if (batch.isClosed()) {
            batch.giveUp();
            answer.complete(new NotServing("the partition has moved to another node"));
        } else if (!isOwner.getAsBoolean()) {
            retry(command, 1, answer);
        } else {
            var unused = entities.ask(command.withDeadline(Instant.now().plus(ATTEMPT_MAX)))
                    .thenAcceptAsync(
                            outcome -> {
                                if (RetryPolicy.of(command, outcome) == RetryPolicy.Verdict.RETRY)
                                    retry(command, number, answer);
                                else answer.complete(outcome);
                            },
                            threads);
        }
    }

    private void retry(EntityCommand command, int attempts, CompletableFuture<CommandOutcome> answer) {
        CompletableFuture.delayedExecutor(RetryPolicy.pause(attempts).toMillis(), TimeUnit.MILLISECONDS, threads)
                .execute(() -> attempt(command, attempts + 1, answer));
    }
}
