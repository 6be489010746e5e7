package dev.parvi.core.process;

import com.google.protobuf.Empty;
import dev.parvi.core.delivery.DeliveryContext;
import dev.parvi.core.delivery.FanOut;
import dev.parvi.core.lists.ListPages;
import dev.parvi.core.positions.Withheld;
import dev.parvi.entity.CommandOutcome;
import dev.parvi.entity.EntityCommand;
import dev.parvi.entity.ListQuery;
import dev.parvi.entity.NotServing;
import dev.parvi.entity.Retry;
import dev.parvi.entity.StepFailed;
import dev.parvi.entity.util.Failures;
import dev.parvi.process.journal.Calls;
import dev.parvi.protobuf.HoldReason;
import dev.parvi.protobuf.ProcessCall;
import dev.parvi.protobuf.ProcessInfo;
import dev.parvi.protobuf.ProcessProgress;
import dev.parvi.protobuf.ProcessTurn;
import dev.parvi.protobuf.ProcessWrite;
import dev.parvi.protobuf.schema.ProcessService;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Runs a turn of a process that has no journal yet (the "earlier form"). Such a turn is the delivery of an event to a consumer. An earlier attempt of
 * that delivery may already have recorded some of the turn's commands and steps, and this attempt must repeat them exactly. So do not change the
 * commands, their order or the end of the turn.
 */
final class DeliveryEffects implements TurnEffects {
    private static final int BYTES_USUAL = 64 << 10;
    private static final int BYTES_MAX = 512 << 10;

    private final TurnRunner.Start start;
    private final DeliveryContext context;

    /** Whether the turn has begun a fan-out. Only this delivery has the record of that fan-out, so a failure must not be left to the next turn. */
    private boolean hasVisited;

    /**
     * After an operator has abandoned the turn, the number of records that the process has stored; otherwise -1. The write to the journal must name
     * it.
     */
    private int records = -1;

    DeliveryEffects(TurnRunner.Start start, DeliveryContext context) {
        this.start = start;
        this.context = context;
    }

    @Override
    public long write(ProcessWrite.Builder write) {
        if (records >= 0)
            return new JournalEffects(start, context.sender().activity(), false)
                    .from(records)
                    .write(write);
        var turn = ProcessTurn.newBuilder().setNumber(start.state().getTurn());
        for (var call : write.getRecord().getCallsList()) {
            if (call.getPlace() < start.state().getCallsCount()) {
                if (call.getOptional()) {
                    turn.addExcused(call.getPlace());
                    continue;
                }
                turn.addDropped(call.getPlace());
            }
            if (!Calls.isOpen(call) || call.getKind() == ProcessCall.Kind.STEP)
                turn.addCalls(call.toBuilder().clearPlace());
        }
        if (write.hasEnd()) {
            var end = write.getEnd().toBuilder();
            end.getResultBuilder().clearShape();
            turn.getCallsList().forEach(call -> end.addCalls(Calls.withoutData(call)));
            turn.clearCalls().clearExcused().setEnd(end);
        } else turn.setForced(start.isForced());
        if (write.hasWait())
            turn.setWait(write.getWait()).getWaitBuilder().getCallBuilder().clearPlace();
        return ask(start.own(".Advance", turn.build())).revision();
    }

    private CommandOutcome.Completed ask(EntityCommand command) {
        return (CommandOutcome.Completed)
                Failures.await(send(command, ProcessCall.getDefaultInstance()).thenApply(outcome -> {
                    Calls.require(outcome);
                    return outcome;
                }));
    }

    @Override
    public CompletableFuture<CommandOutcome> send(EntityCommand command, ProcessCall call) {
        context.onProgress();
        return context.ask(command).thenApply(outcome -> {
            if (outcome instanceof NotServing ended)
                throw new CompletionException(ended.getCause() == null ? ended : ended.getCause());
            return outcome;
        });
    }

    @Override
    public ListQuery.Page list(ListQuery.Request request, ListPages pages) {
        context.onProgress();
        return Failures.await(context.list(request));
    }

    @Override
    public Optional<ProcessCall> attempt(
            ProcessCall step, Duration timeout, StepCode code, CompletableFuture<Void> turn) {
        context.onProgress();
        try {
            return Optional.of(context.once(
                    StoredCalls.nameInDelivery(step),
                    ProcessCall.class,
                    Retry.times(1).within(timeout),
                    code::run));
        } catch (StepFailed slow) {
            return Optional.empty();
        }
    }

    /** Visits a list, and lets the delivery record its ids and commands. */
    void forEach(
            ListQuery.Request list,
            Function<String, ? extends CompletableFuture<?>> visit,
            Consumer<String> onProgress) {
        hasVisited = true;
        var unused = FanOut.run(context, list, visit, onProgress);
    }

    @Override
    public boolean isCancelRequested() {
        return !context.end().isDone()
                && ((ProcessInfo) ask(start.own(ProcessService.GET, Empty.getDefaultInstance()))
                                .reply())
                        .getCancelRequested();
    }

    @Override
    public boolean isFull(int calls, int bytes) {
        if (bytes > BYTES_MAX)
            throw new Withheld(
                    HoldReason.LIMIT_REACHED,
                    "a call of the process, or a group of all(...), has more than 448 KiB of replies");
        return calls >= start.host().callsPerTurn() || bytes >= BYTES_USUAL;
    }

    @Override
    public boolean isAfter(String marker) {
        return context.isAfter(marker);
    }

    /**
     * Operators can act only on a hold that is in the journal, and this turn has no journal. So a failing turn ends if it can. The next turn has a
     * journal, fails in the same way, and stores the hold. The turn cannot end if the code has not repeated all effects that the delivery has
     * recorded. The delivery of the event is then held instead.
     */
    @Override
    public boolean handsOver(Throwable failure) {
        var reason = Withheld.reasonOf(failure);
        return !start.host().isDryRun()
                && !hasVisited
                && !context.end().isDone()
                && reason != HoldReason.NO_OUTCOME
                && reason != HoldReason.LIMIT_REACHED;
    }

    /** A turn whose code differs cannot be abandoned. That code has not repeated all effects of the turn, so the journal would lack some of them. */
    @Override
    public boolean beginAbandonment(Throwable failure) {
        var host = start.host();
        if (host.isDryRun() || Withheld.reasonOf(failure) == HoldReason.CODE_DIFFERS) return false;
        var progress = (ProcessProgress)
                host.await(TurnWatch.progressOf(start.process().type(), context))
                        .reply();
        if (progress.getAbandons()) records = progress.getRecords();
        return progress.getAbandons();
    }
}
