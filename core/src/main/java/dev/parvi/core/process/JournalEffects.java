package dev.parvi.core.process;

import com.google.protobuf.Empty;
import dev.parvi.core.delivery.Activity;
import dev.parvi.core.delivery.EntityIds;
import dev.parvi.core.lists.FieldConditions;
import dev.parvi.core.lists.ListPages;
import dev.parvi.core.positions.HandledEventMarks;
import dev.parvi.entity.CommandOutcome;
import dev.parvi.entity.EntityCommand;
import dev.parvi.entity.ErasedReply;
import dev.parvi.entity.ListQuery;
import dev.parvi.entity.Origin;
import dev.parvi.entity.Rejection;
import dev.parvi.entity.StepFailed;
import dev.parvi.entity.util.Failures;
import dev.parvi.entity.util.MemoryErrors;
import dev.parvi.entity.util.ShownRevision;
import dev.parvi.process.journal.Calls;
import dev.parvi.protobuf.ProcessCall;
import dev.parvi.protobuf.ProcessProgress;
import dev.parvi.protobuf.ProcessRecord;
import dev.parvi.protobuf.ProcessWrite;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;

/** Writes the journal through the entity of the process, sends its commands, and runs its steps. Not thread-safe. */
class JournalEffects implements TurnEffects {
    private static final long LOST = -1;

    private final TurnRunner.Start start;
    private final TurnHost host;
    private final Activity activity;
    private final boolean isRehearsal;
    private int records;

    /**
     * Completes when the last write is stored, with the position of its last event, or with {@link #LOST} if the write is rejected. Commands are
     * chained to this future, so the function need not block for the write.
     */
    private CompletableFuture<Long> stored = CompletableFuture.completedFuture(0L);

    JournalEffects(TurnRunner.Start start, Activity activity, boolean isRehearsal) {
        this.start = start;
        this.host = start.host();
        this.activity = activity;
        this.isRehearsal = isRehearsal;
        this.records = start.state().getRecords();
    }

    /** Sets the number of stored records, for a turn whose state lacks some of them. */
    JournalEffects from(int stored) {
        records = stored;
        return this;
    }

    @Override
    public long write(ProcessWrite.Builder write) {
        if (isRehearsal || isKnownHold(write.getRecord())) return 0;
        beginWrite(write);
        return awaitWrite();
    }

    /** Splits a large record into several writes. The calls stay in their order, so a command is never stored before an answer that it depends on. */
    @Override
    public void beginWrite(ProcessWrite.Builder write) {
        var whole = write.getRecord();
        var record = whole.toBuilder()
                .clearCalls()
                .clearVisits()
                .clearFailure()
                .clearHold()
                .clearAttempt()
                .clearIds();

        var bytes = 0;
        for (var n = 0; n < whole.getCallsCount() + whole.getVisitsCount(); n++) {
            var isVisit = n >= whole.getCallsCount();
            var call = isVisit ? whole.getVisits(n - whole.getCallsCount()) : whole.getCalls(n);
            if (write.hasEnd()) call = Calls.withoutData(call);
            else if (bytes > 0 && bytes + call.getSerializedSize() > CallJournal.VALUE_BYTES_MAX) {
                store(ProcessWrite.newBuilder().setRecord(record));
                record.clear();
                bytes = 0;
            }
            bytes += call.getSerializedSize();
            if (isVisit) record.addVisits(call);
            else record.addCalls(call);
        }
        if (bytes > 0 && bytes + write.getRun().getSerializedSize() > CallJournal.VALUE_BYTES_MAX && write.hasRun()) {
            store(ProcessWrite.newBuilder().setRecord(record));
            record.clear();
        }
        if (whole.hasFailure()) record.setFailure(whole.getFailure());
        if (whole.hasHold()) record.setHold(whole.getHold());
        if (whole.hasAttempt()) record.setAttempt(whole.getAttempt());
        store(write.setRecord(record.addAllIds(whole.getIdsList())));
    }

    /** Returns whether a record only repeats the stored hold. Such a record is not written, so retries that get no further add no events. */
    private boolean isKnownHold(ProcessRecord record) {
        return records == start.state().getRecords()
                && record.hasHold()
                && record.getHold().equals(start.state().getHold())
                && record.getCallsCount() + record.getVisitsCount() == 0
                && !record.hasFailure()
                && !record.hasCustomStatus();
    }

    /**
     * Sends one write to the entity, after the previous write is stored. If the write is stored but its answer is lost, it is sent again. The entity
     * cannot distinguish that repetition from the write of another node, and rejects it. The turn then stops here, and the worker continues it from
     * the stored state.
     */
    private void store(ProcessWrite.Builder write) {
        awaitWrite();
        if (host.isEnding()) throw new Stop(Stop.Kind.LOST, null);
        var turn = start.state().getTurn();
        var cause = new ProcessKeys(start.entity(), start.state()).ofCauses() + "/"
                + (write.hasEnd() ? write.getEnd().getStatus() : turn + "." + records);
        var command = start.own(
                        ".Record", write.setTurn(turn).setRecords(records++).build())
                .withCauseKey(cause);
        stored = send(command, ProcessCall.getDefaultInstance())
                .thenApply(outcome -> outcome instanceof CommandOutcome.Completed done
                        ? new ShownRevision(done.revision()).place()
                        : LOST);
    }

    @Override
    public long awaitWrite() {
        try {
            long place = stored.isDone() ? Failures.await(stored) : host.await(stored);
            if (place != LOST) return place;
        } catch (RuntimeException failure) {
            throw new Stop(Stop.Kind.LOST, failure);
        }
        throw new Stop(Stop.Kind.LOST, null);
    }

    @Override
    public CompletableFuture<Void> written() {
        return stored.thenAccept(place -> {
            if (place == LOST) throw new IllegalStateException("the record of the command is not stored");
        });
    }

    @Override
    public CompletableFuture<CommandOutcome> send(EntityCommand command, ProcessCall call) {
        var traced = command.withKey("", false).withTrace(activity.traceparent());
        var origin = Origin.ofEvent(start.process().name(), call.getRevision(), start.entity());
        var sent = call.getNumber() == 0
                ? traced
                : traced.withKey(StoredCalls.commandKey(origin, call), false)
                        .withOrigin(origin)
                        .withKeyTime(Instant.ofEpochMilli(call.getTimeMillis()));
        var fault = EntityIds.faultOf(command.id(), host.idBytesMax());
        CompletableFuture<CommandOutcome> answer = fault.isEmpty()
                ? ask(sent, call)
                : CompletableFuture.completedFuture(
                        Rejection.ofField(Rejection.Code.INVALID_ARGUMENT, "id", "the id " + fault));
        return answer.thenApply(outcome -> {
            if (outcome instanceof Rejection rejection && call.getNumber() > 0)
                host.observer().onRejected(sent, rejection, true);
            return outcome;
        });
    }

    /**
     * Sends a command until it has an outcome. The key of a command has a time, and the receiver rejects the key as expired if it has removed
     * outcomes up to that time. Usually the command is only late, and is sent again with a later key time. But if an earlier attempt was executed and
     * its outcome was removed, the process is held.
     */
    private CompletableFuture<CommandOutcome> ask(EntityCommand command, ProcessCall call) {
        return CommandRetries.ask(host, command).thenCompose(outcome -> {
            if (ErasedReply.in(outcome).isPresent() && call.getChosenKey().isEmpty())
                throw CommandRetries.noOutcome(command, "it was executed, but its reply was removed with the entity");
            if (!HandledEventMarks.isExpired(outcome)) return CompletableFuture.completedFuture(outcome);
            return HandledEventMarks.judge(host.store(), command).thenCompose(verdict -> {
                if (verdict.wasHandled()) throw CommandRetries.noOutcome(command, "its key has expired");
                return ask(verdict.later(), call);
            });
        });
    }

    @Override
    public ListQuery.Page list(ListQuery.Request request, ListPages pages) {
        var unused = FieldConditions.planOf(request);
        return host.await(pages.read(host.client(), request));
    }

    @Override
    public Optional<ProcessCall> attempt(
            ProcessCall step, Duration timeout, StepCode code, CompletableFuture<Void> turn) {
        var traced = activity.step(step.getName());
        var returned = new CompletableFuture<ProcessCall>();
        var ended = new CompletableFuture<Optional<ProcessCall>>();
        end(traced, ended.thenApply(outcome -> outcome.orElse(ProcessCall.getDefaultInstance())));
        var unused = returned.whenComplete((outcome, failure) -> {
            if (failure != null) ended.completeExceptionally(failure);
            else if (!ended.complete(Optional.of(outcome)) && outcome.hasValue()) {
                var unusedReport =
                        turn.exceptionally(held -> null).thenCompose(over -> code.reportLate(outcome, traced));
            }
        });
        var interrupt = host.runIsolated(() -> traced.run(() -> complete(returned, code::run)));
        var cancel = host.after(timeout, () -> {
            if (ended.complete(Optional.empty())) code.interrupt(interrupt);
        });
        try {
            return host.await(ended);
        } finally {
            cancel.run();
        }
    }

    static void complete(CompletableFuture<ProcessCall> outcome, Callable<ProcessCall> code) {
        try {
            outcome.complete(code.call());
        } catch (Exception | Error failure) {
            MemoryErrors.note(failure);
            outcome.completeExceptionally(failure);
        }
    }

    /** Ends the span of an attempt with its outcome. */
    static void end(Activity attempt, CompletableFuture<ProcessCall> ended) {
        var unused = ended.whenComplete((outcome, failure) -> attempt.end(
                failure != null
                        ? Failures.cause(failure)
                        : outcome.hasValue() ? null : new StepFailed("the attempt has failed")));
    }

    @Override
    public boolean isCancelRequested() {
        return !isRehearsal
                && host.await(CommandRetries.ask(host, start.own(".Progress", Empty.getDefaultInstance())))
                        instanceof CommandOutcome.Completed answer
                && ((ProcessProgress) answer.reply()).getCancelRequested();
    }

    @Override
    public boolean isFull(int calls, int bytes) {
        return calls >= host.callsPerTurn();
    }

    @Override
    public boolean isRehearsal() {
        return isRehearsal;
    }
}
