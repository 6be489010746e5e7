package dev.parvi.process;

import com.google.protobuf.Any;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.Int32Value;
import com.google.protobuf.Message;
import com.google.protobuf.StringValue;
import dev.parvi.entity.CommandContext;
import dev.parvi.entity.Effect;
import dev.parvi.entity.Entity;
import dev.parvi.entity.EntityType;
import dev.parvi.entity.Rejection;
import dev.parvi.entity.Rejection.Code;
import dev.parvi.entity.util.EntityName;
import dev.parvi.process.journal.Calls;
import dev.parvi.process.journal.JournalWrites;
import dev.parvi.process.journal.ProcessEngine;
import dev.parvi.process.journal.ProcessEvents;
import dev.parvi.process.journal.ProcessOwner;
import dev.parvi.process.journal.ProcessWaits;
import dev.parvi.process.journal.TaskReports;
import dev.parvi.process.journal.Tasks;
import dev.parvi.process.journal.Unsettled;
import dev.parvi.protobuf.ProcessCall;
import dev.parvi.protobuf.ProcessCall.Kind;
import dev.parvi.protobuf.ProcessEvent;
import dev.parvi.protobuf.ProcessForgotten;
import dev.parvi.protobuf.ProcessInfo;
import dev.parvi.protobuf.ProcessInfo.Status;
import dev.parvi.protobuf.ProcessInterest;
import dev.parvi.protobuf.ProcessJoined;
import dev.parvi.protobuf.ProcessProgress;
import dev.parvi.protobuf.ProcessReport;
import dev.parvi.protobuf.ProcessReported;
import dev.parvi.protobuf.ProcessState;
import dev.parvi.protobuf.ProcessTurn;
import dev.parvi.protobuf.ProcessWrite;
import dev.parvi.protobuf.schema.ProcessService;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Stores a process.
 *
 * @hidden Not for applications. Generated classes extend it.
 */
public abstract class ProcessEntity extends Entity<ProcessState, ProcessEvent> {
    private ProcessOwner owner = ProcessOwner.IDLE;

    /** Returns the entity of a process as it decides on this node, and any other entity as it is. */
    public static Entity<?, ?> ownedBy(Entity<?, ?> entity, ProcessOwner node) {
        if (!(entity instanceof ProcessEntity process)) return entity;
        ProcessEntity owned = new ProcessEntity() {
            @Override
            public EntityType<ProcessState, ProcessEvent> type() {
                return process.type();
            }
        };
        owned.owner = node;
        return owned;
    }

    @Override
    protected final Effect<?> decide(
            EntityType.Method method, ProcessState state, Message request, CommandContext context) {
        if (method.name().equals(".Progress")) return reply(progress(state, context));
        if (state.getStatus() == Status.STATUS_UNSPECIFIED
                && !type().isRun(method)
                && (context.revision() > 0 || runIn(method.name(), request).isEmpty()))
            return reject(
                    Code.NOT_FOUND,
                    context.revision() == 0 ? "the process has not started" : "the process has ended, and was removed");
        if (request instanceof ProcessJoined && state.getStatus() != Status.RUNNING) return reply(state.getResult());
        try {
            return switch (method.name()) {
                case ProcessService.GET -> reply(info(state));

                case ".Inquire" -> reply(interest(state, ((StringValue) request).getValue()));
                case ".Forget" ->
                    persist(ProcessEvent.newBuilder()
                                    .setForgotten(ProcessForgotten.getDefaultInstance())
                                    .build())
                            .thenForget()
                            .done();
                default ->
                    persist(eventsOf(method.name(), state, request, context)).done();
            };
        } catch (Rejection rejection) {
            return reject(rejection.code(), rejection.message());
        }
    }

    private List<ProcessEvent> eventsOf(String rpc, ProcessState state, Message request, CommandContext context) {
        var waits = new ProcessWaits(state, context.time());
        return TaskReports.withEndOfWait(waits, eventsOf(rpc, waits, request, context));
    }

    private List<ProcessEvent> eventsOf(String rpc, ProcessWaits waits, Message request, CommandContext context) {
        var state = waits.state();
        var journal = new JournalWrites(type(), waits);
        return switch (rpc) {
            case ProcessService.RUN -> journal.start(request, context);
            case ProcessService.CANCEL -> waits.cancel();
            case ".Record" -> journal.record((ProcessWrite) request);
            case ".Advance" -> journal.advance((ProcessTurn) request);
            case ".Attempt" -> TaskReports.decide(waits, (ProcessReport) request);
            case ".Retry" -> journal.retry();
            case ".Settle" -> Unsettled.settle(state, ((Int32Value) request).getValue(), context.time());
            case ".Abandon" -> journal.abandon(((StringValue) request).getValue());
            case ".Wake" -> waits.wake((ProcessTurn) request, state.getParentsCount() > 0);
            case ".Resume" -> waits.wake((ProcessTurn) request, false);
            case ".Join" -> waits.join((ProcessJoined) request);
            case ".Notify" -> waits.notify((ProcessCall) request);
            case ".Report" ->
                state.getStatus() == Status.RUNNING
                        ? List.of(ProcessEvent.newBuilder()
                                .setReported((ProcessReported) request)
                                .build())
                        : List.of();
            default -> {
                var signal = Calls.answered(Calls.of(Kind.SIGNAL, rpc), request)
                        .setTimeMillis(context.time().toEpochMilli())
                        .build();
                yield context.revision() == 0
                        ? journal.startWith(runIn(rpc, request).orElseThrow(), signal, context)
                        : waits.signal(signal);
            }
        };
    }

    /** Returns the request for {@code Run} that a signal has. */
    private Optional<Message> runIn(String rpc, Message signal) {
        return ProcessService.runIn(type().service(), rpc, signal);
    }

    private ProcessProgress progress(ProcessState state, CommandContext context) {
        var isOpen = state.getStatus() == Status.RUNNING && !state.hasWait();
        return ProcessProgress.newBuilder()
                .setTurn(state.getTurn())
                .setRecords(state.getRecords())
                .setOpen(isOpen)
                .setRunning(isOpen && owner.isRunning(new EntityName(type().name(), context.entityId()).text(), state))
                .setCancelRequested(state.getCancelRequested())
                .setHeld(state.hasHold())
                .addAllTasks(Tasks.forWorker(state))
                .setRuns(state.getRuns())
                .setTimeMillis(context.time().toEpochMilli())
                .setAbandons(ProcessEngine.of(state).isEarlier() && state.getInterventionsCount() > 0)
                .setChild(Tasks.blockingChild(state))
                .build();
    }

    private ProcessInfo info(ProcessState state) {
        var info = ProcessInfo.newBuilder()
                .setStatus(state.getStatus())
                .setStartedAt(state.getStartedAt())
                .setWaitsFor(state.getProgress())
                .setHeld(state.getHold().getReason())
                .addAllUnsettled(Unsettled.shown(state))
                .setUnsettledTotal(Unsettled.count(state))
                .setCancelRequested(state.getCancelRequested());
        var awaited = state.getWait().getCall();
        if (awaited.hasJoin()) info.setWaitsFor(Tasks.describeWait(state));
        else if (state.hasWait())
            info.setWaitsFor((awaited.getKind() == Kind.STEP ? "attempt " + (awaited.getAttempts() + 1) + " of " : "")
                    + Calls.describe(awaited));
        if (state.hasWait()
                && !ProcessWaits.isRenewed(awaited)
                && !(awaited.getKind() == Kind.SIGNAL
                        && state.getWait().getUntil().equals(Calls.timestamp(Instant.MAX))))
            info.setWaitsUntil(state.getWait().getUntil());
        if (!state.getHold().getFullMailbox().isEmpty())
            info.setWaitsFor("room in the mailbox of " + state.getHold().getFullMailbox());
        for (var signal : state.getSignalsList())
            if (signal.getKind() == Kind.SIGNAL) info.addUnusedSignals(signal.getName());
        Tasks.faulty(state)
                .filter(step -> state.hasWait())
                .ifPresent(step -> info.setHeld(step.getTask().getFault().getReason())
                        .setWaitsFor(info.getWaitsFor() + ", while " + Calls.describe(step) + " is held"));
        if (state.hasCustomStatus())
            ProcessService.statusOf(type().service())
                    .ifPresent(message -> info.setCustomStatus(Any.pack(
                            Calls.parse(DynamicMessage.getDefaultInstance(message), state.getCustomStatus()))));
        if (state.hasEndedAt()) info.setEndedAt(state.getEndedAt());
        if (state.getResult().hasRejection())
            info.setRejection(state.getResult().getRejection());
        if (state.getResult().hasValue())
            info.setResult(Any.pack(
                    Calls.parse(Calls.run(type()).reply(), state.getResult().getValue())));
        return info.build();
    }

    private static ProcessInterest interest(ProcessState state, String child) {
        var passesCancellation = state.getStatus() == Status.RUNNING
                && state.getCallsList().stream()
                        .anyMatch(call -> Calls.isCancellable(call)
                                && call.getName().equals(Calls.nameOf(ProcessService.RUN, child)));
        return passesCancellation
                ? ProcessInterest.newBuilder()
                        .setCancels(state.getCancelRequested())
                        .addAllParents(state.getParentsList())
                        .build()
                : ProcessInterest.getDefaultInstance();
    }

    @Override
    protected final ProcessState apply(ProcessState state, ProcessEvent event) {
        return ProcessEvents.apply(state, event);
    }
}
