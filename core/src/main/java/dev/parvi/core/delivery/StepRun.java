package dev.parvi.core.delivery;

import dev.parvi.core.delivery.DurableStep.Attempt;
import dev.parvi.core.limits.HangingSteps;
import dev.parvi.core.limits.StepTicket;
import dev.parvi.core.positions.Withheld;
import dev.parvi.core.time.Moment;
import dev.parvi.entity.util.Failures;
import dev.parvi.entity.util.MemoryErrors;
import dev.parvi.protobuf.PlannedStep;
import dev.parvi.protobuf.StepResult;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Gets the result of a step for one delivery: from the log, or by one attempt. Only a result that is in the log counts, so deliveries that run the
 * step at the same time get the same result. Not thread-safe.
 *
 * <p>An attempt is counted when it has failed, not when it begins. Otherwise the crash of a node could use up the last attempt, although that attempt
 * has succeeded.
 */
final class StepRun {
    /** A step has no receiver, so its action in the log has this value in that field. */
    static final String RECEIVER = ".";

    /**
     * A step has no method, so its action uses that field for the form of its key. This value means that the key contains the name of the event. If
     * an earlier delivery has recorded the step without this value, that delivery has passed another key to the other system. The recorded step then
     * counts as a different step, so that the event is held.
     */
    static final String WITH_NAME = "named";

    /** Like {@link #WITH_NAME}, for a key that was replaced by its digest. */
    static final String WITH_DIGEST = "shortened";

    private static final Duration PAUSE_WHILE_HANGING = Duration.ofSeconds(10);

    private final WorkerHost host;
    private final Activity delivery;
    private final ActionLog actions;
    private final DurableStep<?> step;
    private final int answersBefore;
    private final CompletableFuture<StepResult> result = new CompletableFuture<>();
    private @Nullable CompletableFuture<Attempt> attempt;
    private Runnable interrupt = () -> {};
    private int number;
    private long endsAt = Moment.NEVER;

    /** @param answersBefore the number of answers that the consumer had got when it called the step */
    StepRun(WorkerHost host, Activity delivery, ActionLog actions, DurableStep<?> step, int answersBefore) {
        this.host = host;
        this.delivery = delivery;
        this.actions = actions;
        this.step = step;
        this.answersBefore = answersBefore;
    }

    CompletableFuture<StepResult> result() {
        return result;
    }

    Intent intent() {
        var planned = PlannedStep.newBuilder()
                .setReceiver(RECEIVER)
                .setName(step.storedName())
                .setMethod(actions.formOfKey());
        return new Intent(planned.build(), answersBefore, step.toString(), null);
    }

    /** Returns whether the step has ended for this delivery. Fails the context if another delivery must follow. */
    boolean hasEnded(DeliveryContext context, Moment now) {
        if (attempt != null && !attempt.isDone()) {
            if (now.uptime() < endsAt) return false;
            if (attempt.complete(step.timedOut(number))) interrupt.run();
        }
        endsAt = Moment.NEVER;
        if (!actions.isReady()) return false;
        var recorded = actions.resultsOf(step.storedName());
        var readable = recorded.stream().filter(step::canRead).findFirst();
        if (readable.isPresent()) {
            if (attempt == null) step.advise(readable.get(), host.observer()::onAdvice);
            actions.onRepeated(intent().action());
            host.run(() -> result.complete(readable.get()));
            return true;
        }
        return attempt != null && store(attempt, recorded, context);
    }

    private boolean store(CompletableFuture<Attempt> ended, List<StepResult> recorded, DeliveryContext context) {
        var failure = Failures.of(ended);
        // The step may have failed only because its delivery has failed, for example in a read of the state. Such a
        // failure is not stored as an attempt.
        if (failure == null && !ended.join().result().hasValue()) failure = Failures.of(context.end());
        if (failure == null) {
            var own = ended.join().result();

            if (!recorded.contains(own)) {
                if (own.hasFailure())
                    delivery.run(() -> host.observer()
                            .onGivenUp(context.stored().log(), context.key(), step.toString(), own.getFailure()));
                actions.add(List.of(), List.of(own), null);
                return false;
            }
            failure = Objects.requireNonNull(ended.join().failure());
        }
        context.fail(failure);
        close(failure);
        return true;
    }

    /**
     * Returns whether the step has neither an attempt nor a result in the log. Throws if the log has a result that this release cannot read, unless
     * the event is forced.
     */
    boolean needsAttempt(boolean isForced) {
        if (attempt != null || !actions.isReady()) return false;
        var recorded = actions.resultsOf(step.storedName());
        if (recorded.stream().anyMatch(step::canRead)) return false;
        for (var other : recorded)
            if (other.hasValue() && !isForced)
                throw Withheld.differing("it cannot read the result of " + step + ", because " + step.faultOf(other));
        return true;
    }

    /**
     * Returns whether the step may begin with this permit. If not, the step ends the delivery with {@link StepWaits}, and the event is delivered
     * again when the step may run.
     */
    boolean isAdmitted(@Nullable StepTicket permit) {
        host.beforeStep();
        if (HangingSteps.OF_PROCESS.isFull(name())) {
            attempt = host.watch(CompletableFuture.failedFuture(new StepWaits(null, PAUSE_WHILE_HANGING)));
            return false;
        }
        var limit = step.limit();
        if (limit.isEmpty()
                || permit != null && permit.limit().equals(limit.get().name())) return true;
        host.limits().define(limit.get(), host.observer()::onAdvice);
        attempt = host.watch(CompletableFuture.failedFuture(new StepWaits(limit.get(), Duration.ZERO)));
        return false;
    }

    private HangingSteps.Step name() {
        return new HangingSteps.Step(actions.consumer(), step.name());
    }

    boolean isLimited() {
        return step.limit().isPresent();
    }

    /** @param permit is closed when the code has returned */
    void start(@Nullable StepTicket permit, Moment now) {
        var started = host.watch(new CompletableFuture<Attempt>());
        attempt = started;
        number = 1
                + actions.resultsOf(step.storedName()).stream()
                        .mapToInt(StepResult::getAttempt)
                        .max()
                        .orElse(0);
        endsAt = now.after(step.timeout());
        var activity = delivery.step(step.name());
        var unused = started.whenComplete((ended, failure) -> activity.end(failure == null ? ended.cause() : failure));
        var isTaken = new AtomicBoolean();
        var thread = HangingSteps.OF_PROCESS.attemptOf(name());
        var interruptThread = host.runIsolated(() -> {
            if (!isTaken.getAndSet(true)) activity.run(() -> run(permit, activity, started, thread));
        });
        interrupt = () -> {
            thread.onGivenUp();
            var hasBegun = isTaken.getAndSet(true);
            if (permit != null && hasBegun) permit.abandon();
            else if (permit != null) permit.close();
            interruptThread.run();
        };
    }

    private void run(
            @Nullable StepTicket permit,
            Activity activity,
            CompletableFuture<Attempt> started,
            HangingSteps.Attempt thread) {
        var length = host.lengthOf(step.name());
        var isTooLong = length.compareTo(step.timeout()) > 0;
        if (permit != null) permit.begin();
        thread.onBegun();
        try {
            var ended = step.run(number, activity.traceparent());
            started.complete(isTooLong ? step.timedOut(number) : ended);
        } catch (InterruptedException | RuntimeException | Error failure) {
            MemoryErrors.note(failure);
            if (permit != null && failure instanceof StepWaits waits) permit.pauseLimit(host.withJitter(waits.pause()));
            started.completeExceptionally(failure);
        } finally {
            thread.onReturned();
            if (permit != null) permit.closeAfter(isTooLong ? step.timeout() : length);
        }
    }

    boolean hasStarted() {
        return attempt != null;
    }

    /** Returns the uptime at which the attempt times out. */
    long endsAt() {
        return endsAt;
    }

    /** Ends the step without a result. */
    void close(Throwable failure) {
        if (attempt != null && !attempt.isDone()) interrupt.run();
        host.run(() -> result.completeExceptionally(failure));
    }
}
