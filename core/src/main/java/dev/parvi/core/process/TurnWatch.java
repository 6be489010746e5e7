package dev.parvi.core.process;

import com.google.protobuf.Empty;
import dev.parvi.core.delivery.CommandSender;
import dev.parvi.core.delivery.DeliveryContext;
import dev.parvi.core.outcomes.RetryPolicy;
import dev.parvi.core.positions.Withheld;
import dev.parvi.entity.CommandOutcome;
import dev.parvi.entity.EntityType;
import dev.parvi.entity.NotServing;
import dev.parvi.entity.util.EntityName;
import dev.parvi.entity.util.Futures;
import dev.parvi.entity.util.ShownRevision;
import dev.parvi.process.DurableProcess;
import dev.parvi.process.journal.Calls;
import dev.parvi.process.journal.Races;
import dev.parvi.protobuf.HoldReason;
import dev.parvi.protobuf.ProcessProgress;
import dev.parvi.protobuf.ProcessState;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** An event begins each turn. This class keeps the delivery of that event open until the turn is over, and runs the turn if no other node does. */
final class TurnWatch {
    private static final Duration PAUSE_MIN = Duration.ofMillis(100);
    private static final Duration PAUSE_MAX = Duration.ofSeconds(5);

    private final DurableProcess<?, ?> process;
    private final DeliveryContext context;
    private final CommandSender delivery;
    private final TurnHost host;
    private final int turn;
    private int pauses;

    TurnWatch(DurableProcess<?, ?> process, DeliveryContext context, int turn) {
        this.process = process;
        this.context = context;
        this.delivery = context.sender();
        this.host = (TurnHost) delivery.workerHost();
        this.turn = turn;
    }

    /** Fails if the process is held. */
    CompletableFuture<Void> watch() {
        return Futures.repeat(() -> {
            if (context.end().isDone() || delivery.isOutdated() || host.isEnding())
                throw new NotServing("the worker has ended");
            context.onProgress();
            var news = delivery.news();
            return progressOf(process.type(), context).thenCompose(answer -> {
                var progress = (ProcessProgress) answer.reply();
                if (!progress.getOpen() || progress.getTurn() != turn) return CompletableFuture.completedFuture(false);
                delivery.setWaitsElsewhere(progress.getRunning());
                return (progress.getRunning() ? pause(news) : run(new ShownRevision(answer.revision()).place()))
                        .thenApply(done -> true);
            });
        });
    }

    /**
     * Returns the owner's answer to {@code .Progress}. The feed can deliver an event before the store has acknowledged it to the owner. So the query
     * is repeated until the answer includes the delivered event.
     */
    static CompletableFuture<CommandOutcome.Completed> progressOf(EntityType<?, ?> type, DeliveryContext context) {
        var query = Calls.own(type, context.id(), ".Progress", Empty.getDefaultInstance());
        return CommandRetries.ask((TurnHost) context.sender().workerHost(), query, context.revision())
                .thenApply(outcome -> outcome instanceof CommandOutcome.Completed answer
                        ? answer
                        : new CommandOutcome.Completed(0, ProcessProgress.getDefaultInstance(), false));
    }

    private CompletableFuture<Void> pause(CompletableFuture<Void> news) {
        return news.thenRun(host.after(RetryPolicy.pause(++pauses, PAUSE_MIN, PAUSE_MAX), () -> news.complete(null)));
    }

    private CompletableFuture<Void> run(long place) {
        var running = CompletableFuture.supplyAsync(() -> stateToResume(place), host::run)
                .thenCompose(state -> {
                    var hold = state.getHold();
                    if (!hold.getFinalMessage().isEmpty()) throw new Withheld(hold.getReason(), hold.getFinalMessage());
                    // An operator's force accepts only a difference between code and journal that the operator has
                    // seen. So it applies only if the stored hold is for such a difference. The exception is a forced
                    // turn that a crash has interrupted: its state has no hold, and the force still applies.
                    var isForced = context.isForced()
                            && (state.hasHold() ? hold.getReason() == HoldReason.CODE_DIFFERS : state.getWasForced());
                    var mayRepeat = context.isForced() && hold.getReason() == HoldReason.MISUSE;
                    return TurnRunner.run(
                            new TurnRunner.Start(
                                    host,
                                    process,
                                    context.stored(),
                                    mayRepeat ? Races.ignoredIn(state) : state,
                                    isForced),
                            delivery.activity());
                });
        keepOpen(running);
        return running;
    }

    /**
     * Returns the state from which the turn runs. If the process is held and cancelled, this first cancels its children. The event of the
     * cancellation is delivered only after the held turn, and the children must not go on until then.
     */
    private ProcessState stateToResume(long place) {
        var state = (ProcessState) delivery.stateAt(place);
        if (state.hasHold() && state.getCancelRequested())
            ProcessWorker.cancelChildren(
                    EntityName.parse(context.stored().log()),
                    state.getCallsList().stream().filter(Calls::hasOutcome).toList(),
                    context);
        return state;
    }

    /** Restarts the time limit of the delivery for as long as the turn runs, because a turn has time limits of its own. */
    private void keepOpen(CompletableFuture<Void> running) {
        context.onProgress();
        if (!running.isDone()) host.after(PAUSE_MAX, () -> keepOpen(running));
    }
}
