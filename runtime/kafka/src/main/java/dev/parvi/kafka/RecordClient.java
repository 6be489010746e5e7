package dev.parvi.kafka;

import dev.parvi.entity.CommandOutcome;
import dev.parvi.entity.EntityClient;
import dev.parvi.entity.EntityCommand;
import dev.parvi.entity.NotServing;
import dev.parvi.entity.Rejection;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/**
 * Sends the commands of one record until their outcome is known, or until the partition moves to another node. Their keys are derived from
 * the record, so that a repetition has no second effect.
 *
 * @param key identifies the record
 * @param isOwner whether another node has certainly not received the partition yet
 * @param sentTo the number of commands for each entity
 */
record RecordClient(
        EntityClient entities,
        String key,
        Batch batch,
        BooleanSupplier isOwner,
        Executor threads,
        Map<String, Integer> sentTo)
        implements EntityClient {
    /** The time limit of one attempt. */
    static final Duration ATTEMPT_MAX = Duration.ofSeconds(4);

    private static final Duration PAUSE_MIN = Duration.ofMillis(50);
    private static final Duration PAUSE_MAX = Duration.ofSeconds(2);

    RecordClient(EntityClient entities, String key, Batch batch, BooleanSupplier isOwner, Executor threads) {
        this(entities, key, batch, isOwner, threads, new ConcurrentHashMap<>());
    }

    @Override
    public CompletableFuture<CommandOutcome> ask(EntityCommand command) {
        var answer = new CompletableFuture<CommandOutcome>();
        attempt(command.method().isQuery() ? command : withKey(command), PAUSE_MIN, false, answer);
        return answer;
    }

    /** Keys belong to an entity, so only further commands to the same one need a number. A key that the handler has chosen stays. */
    private EntityCommand withKey(EntityCommand command) {
        var own = command.idempotencyKey();
        if (!own.isEmpty() && !own.startsWith(EntityCommand.GENERATED_KEY_PREFIX)) return command;
        var number = sentTo.merge(command.type() + "/" + command.id(), 1, Integer::sum);
        return command.withKey(number == 1 ? key : key + "/" + number, false);
    }

    /** @param isUnknown whether an earlier attempt may still be executed. A rejection is not final then, because it may overtake that attempt */
    private void attempt(
            EntityCommand command, Duration pause, boolean isUnknown, CompletableFuture<CommandOutcome> answer) {
        if (batch.isClosed()) {
            batch.giveUp();
            answer.complete(new NotServing("the partition has moved to another node"));
            return;
        }
        if (!isOwner.getAsBoolean()) {
            retry(command, PAUSE_MIN, isUnknown, answer);
            return;
        }
        Function<CommandOutcome, Boolean> next = outcome -> outcome.fold(
                answer::complete,
                rejection -> {
                    // Only an older release does not know the method. It is being replaced.
                    if (rejection.code() == Rejection.Code.UNIMPLEMENTED)
                        return retry(command, pause, isUnknown, answer);
                    return isUnknown && rejection.code() != Rejection.Code.DELETED
                            ? retry(command, ATTEMPT_MAX, false, answer)
                            : answer.complete(rejection);
                },
                notServing -> retry(command, pause, isUnknown, answer),
                unknown -> retry(command, pause, true, answer));
        var unused = entities.ask(command.withDeadline(Instant.now().plus(ATTEMPT_MAX)))
                .thenApplyAsync(next, threads);
    }

    private boolean retry(
            EntityCommand command, Duration pause, boolean isUnknown, CompletableFuture<CommandOutcome> answer) {
        var next = pause.multipliedBy(2).compareTo(PAUSE_MAX) < 0 ? pause.multipliedBy(2) : PAUSE_MAX;
        CompletableFuture.delayedExecutor(pause.toMillis(), TimeUnit.MILLISECONDS, threads)
                .execute(() -> attempt(command, next, isUnknown, answer));
        return true;
    }
}
