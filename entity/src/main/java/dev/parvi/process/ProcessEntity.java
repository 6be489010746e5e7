package dev.parvi.process;

import com.google.protobuf.Any;
import com.google.protobuf.ByteString;
import com.google.protobuf.Empty;
import com.google.protobuf.Message;
import com.google.protobuf.StringValue;
import dev.parvi.entity.CommandContext;
import dev.parvi.entity.Effect;
import dev.parvi.entity.Entity;
import dev.parvi.entity.EntityType;
import dev.parvi.entity.Rejection.Code;
import dev.parvi.protobuf.ProcessCall;
import dev.parvi.protobuf.ProcessCall.Kind;
import dev.parvi.protobuf.ProcessCancelRequested;
import dev.parvi.protobuf.ProcessEvent;
import dev.parvi.protobuf.ProcessForgotten;
import dev.parvi.protobuf.ProcessInfo;
import dev.parvi.protobuf.ProcessInfo.Status;
import dev.parvi.protobuf.ProcessInterest;
import dev.parvi.protobuf.ProcessJoined;
import dev.parvi.protobuf.ProcessReported;
import dev.parvi.protobuf.ProcessStarted;
import dev.parvi.protobuf.ProcessState;
import dev.parvi.protobuf.ProcessTurn;
import dev.parvi.protobuf.ProcessWait;
import dev.parvi.protobuf.schema.ProcessService;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Stores a process, and decides when its waits are over. The generator writes its subclasses. Not for applications. */
public abstract class ProcessEntity extends Entity<ProcessState, ProcessEvent> {
    private static final int SIGNALS_MAX = 1_000;
    private static final int SIGNAL_BYTES_MAX = 512 << 10;

    /** A process that waits for another asks it again this often. Its timer also keeps it from expiring. */
    private static final Duration JOINED_EVERY = Duration.ofDays(1);

    /** Until then, a retry finds the outcome under its key, and {@code parvi lost} can list what a restore has lost. */
    private static final Duration FORGOTTEN_AFTER = Duration.ofDays(1);

    @Override
    protected final Effect<?> decide(
            EntityType.Method method, ProcessState state, Message request, CommandContext context) {
        if (type().isRun(method)) return start(state, request, context);
        if (state.getStatus() == Status.STATUS_UNSPECIFIED)
            return reject(
                    Code.NOT_FOUND,
                    context.revision() == 0 ? "the process has not started" : "the process has ended, and was removed");
        return switch (method.name()) {
            case ProcessService.GET -> reply(info(state));
            case ProcessService.CANCEL -> cancel(state);
            case ".Advance" -> advance(state, (ProcessTurn) request, context.time());
            case ".Wake" -> wake(state, (ProcessTurn) request, state.getParentsCount() > 0, context.time());
            case ".Resume" -> wake(state, (ProcessTurn) request, false, context.time());
            case ".Inquire" -> reply(interest(state, ((StringValue) request).getValue()));
            case ".Forget" ->
                persist(event().setForgotten(ProcessForgotten.getDefaultInstance())
                                .build())
                        .thenForget()
                        .done();
            case ".Join" -> join(state, (ProcessJoined) request);
            case ".Notify" -> notify(state, (ProcessCall) request, context.time());
            case ".Report" ->
                done(
                        state.getStatus() == Status.RUNNING
                                ? List.of(event().setReported((ProcessReported) request)
                                        .build())
                                : List.of());
            default ->
                signal(
                        state,
                        Calls.of(Kind.SIGNAL, method.name())
                                .setValue(request.toByteString())
                                .build(),
                        context.time());
        };
    }

    /** The reply has no content: whoever sends the command waits for the result. */
    private Effect<?> start(ProcessState state, Message request, CommandContext context) {
        if (context.revision() == 0)
            return done(List.of(event().setStarted(ProcessStarted.newBuilder()
                            .setRequest(request.toByteString())
                            .setPrincipal(context.principal())
                            .setTime(Calls.timestamp(context.time())))
                    .build()));
        if (state.getStatus() == Status.STATUS_UNSPECIFIED)
            return reject(Code.ALREADY_EXISTS, "a process with this id has ended, and was removed with its result");
        return state.getPrincipal().equals(context.principal())
                        && Calls.parse(request, state.getRequest()).equals(request)
                ? done(List.of())
                : reject(
                        Code.ALREADY_EXISTS,
                        "a process with this id was started with another request, or by another caller");
    }

    private ProcessInfo info(ProcessState state) {
        var info = ProcessInfo.newBuilder()
                .setStatus(state.getStatus())
                .setStartedAt(state.getStartedAt())
                .setWaitsFor(state.getProgress())
                .setCancelRequested(state.getCancelRequested());
        var awaited = state.getWait().getCall();
        if (state.hasWait())
            info.setWaitsFor((awaited.getKind() == Kind.STEP ? "attempt " + (awaited.getAttempts() + 1) + " of " : "")
                    + Calls.describe(awaited));
        if (state.hasWait() && awaited.getKind() != Kind.PROCESS)
            info.setWaitsUntil(state.getWait().getUntil());
        for (var signal : state.getSignalsList())
            if (signal.getKind() == Kind.SIGNAL) info.addUnusedSignals(signal.getName());
        if (state.hasEndedAt()) info.setEndedAt(state.getEndedAt());
        if (state.getResult().hasRejection())
            info.setRejection(state.getResult().getRejection());
        if (state.getResult().hasValue())
            info.setResult(Any.pack(
                    Calls.parse(Calls.run(type()).reply(), state.getResult().getValue())));
        return info.build();
    }

    /** Returns a call with its outcome for operators. It has no reply and no reason, which may be private. */
    public static String describe(ProcessCall call) {
        var isStep = call.getKind() == Kind.STEP;
        var outcome = call.hasRejection()
                ? isStep ? ": failed" : ": rejected with " + call.getRejection().getCode()
                : call.hasValue() || call.getKind() == Kind.SLEEP ? "" : isStep ? ": no result yet" : ": none in time";
        return (call.getCompensates() ? "to compensate, " : "")
                + Calls.describe(call)
                + outcome
                + (call.getAttempts() > 1 ? ", after " + call.getAttempts() + " attempts" : "");
    }

    private Effect<?> cancel(ProcessState state) {
        if (state.getStatus() == Status.COMPLETED || state.getStatus() == Status.REJECTED) return hasEnded();
        return done(cancellation(state));
    }

    private static List<ProcessEvent> cancellation(ProcessState state) {
        if (state.getCancelRequested()) return List.of();
        var requested = event().setCancelRequested(ProcessCancelRequested.getDefaultInstance())
                .build();
        return state.hasWait() && isCancellable(state.getWait()) ? List.of(requested, resumed()) : List.of(requested);
    }

    private static boolean isCancellable(ProcessWait wait) {
        return !wait.getCall().getCompensates() && wait.getCall().getKind() != Kind.PROCESS;
    }

    private Effect<?> advance(ProcessState state, ProcessTurn turn, Instant now) {
        // Two deliveries of a turn have other keys if an operator has forced one.
        if (state.getStatus() != Status.RUNNING || state.hasWait() || state.getTurn() != turn.getNumber())
            return done(List.of());
        var events = new ArrayList<ProcessEvent>();
        if (turn.getCallsCount() > 0 || turn.getForced())
            events.add(event().setAdvanced(turn.toBuilder().clearNext()).build());
        if (!turn.hasEnd()) {
            events.add(turn.hasWait() ? begin(state, turn.getWait(), now) : resumed());
            return done(events);
        }
        var end = turn.getEnd().toBuilder()
                .setTime(Calls.timestamp(now))
                .addAllParents(state.getParentsList())
                .setHasWaited(state.getHasWaited());
        if (mustForget(state)) end.setForgetsAt(Calls.timestamp(now.plus(FORGOTTEN_AFTER)));
        events.add(event().setEnded(end).build());
        return done(events);
    }

    /** The events have copies of replies, which must not outlive an erasure of their entities for long. */
    private boolean mustForget(ProcessState state) {
        var keep = type().retention().expireAfter();
        return (keep == null || keep.compareTo(FORGOTTEN_AFTER) > 0)
                && state.getCallsList().stream().anyMatch(ProcessCall::getErasable);
    }

    /** Returns the event that begins a wait, or that ends it at once. */
    private static ProcessEvent begin(ProcessState state, ProcessWait wait, Instant now) {
        if (state.getCancelRequested() && isCancellable(wait)) return resumed();
        var call = wait.getCall();
        for (var signal : state.getSignalsList())
            if (answers(signal, call)) return resumed(Calls.endedBy(call.toBuilder(), signal), now);
        var until =
                switch (wait.getEndCase()) {
                    case UNTIL -> Calls.instant(wait.getUntil());
                    case DURATION ->
                        now.plusSeconds(wait.getDuration().getSeconds())
                                .plusNanos(wait.getDuration().getNanos());
                    case END_NOT_SET -> now.plus(JOINED_EVERY);
                };
        return until.isAfter(now)
                ? event().setWaiting(wait.toBuilder().setUntil(Calls.timestamp(until)))
                        .build()
                : timedOut(call, now);
    }

    static boolean answers(ProcessCall arrived, ProcessCall awaited) {
        return arrived.getKind() == awaited.getKind() && arrived.getName().equals(awaited.getName());
    }

    private Effect<?> wake(ProcessState state, ProcessTurn turn, boolean asksParents, Instant now) {
        if (!state.hasWait() || state.getTurn() != turn.getNumber()) return done(List.of());
        if (asksParents && isCancellable(state.getWait()))
            return done(List.of(event().setDue(turn).build()));
        var call = state.getWait().getCall();
        return done(List.of(
                call.getKind() == Kind.PROCESS
                        ? begin(state, state.getWait().toBuilder().clearEnd().build(), now)
                        : timedOut(call, now)));
    }

    /** The journal has a step from its first attempt on. */
    private static ProcessEvent timedOut(ProcessCall call, Instant now) {
        return call.getKind() == Kind.STEP ? resumed() : resumed(call.toBuilder(), now);
    }

    private Effect<?> signal(ProcessState state, ProcessCall signal, Instant now) {
        if (state.getStatus() != Status.RUNNING) return hasEnded();
        if (state.hasWait() && answers(signal, state.getWait().getCall()))
            return done(List.of(resumed(Calls.endedBy(state.getWait().getCall().toBuilder(), signal), now)));
        var bytes = state.getSignalsList().stream()
                .map(ProcessCall::getValue)
                .mapToLong(ByteString::size)
                .sum();
        if (state.getSignalsCount() >= SIGNALS_MAX || bytes + signal.getValue().size() > SIGNAL_BYTES_MAX)
            return reject(
                    Code.RESOURCE_EXHAUSTED,
                    "a process keeps at most 1,000 signals with 512 KiB until it waits for them");
        return done(List.of(event().setSignalled(signal).build()));
    }

    private Effect<?> join(ProcessState state, ProcessJoined joined) {
        if (state.getStatus() != Status.RUNNING) return reply(state.getResult());
        var events = new ArrayList<ProcessEvent>();
        if (!state.getParentsList().contains(joined.getParent()))
            events.add(event().setJoined(joined).build());
        if (joined.getCancels()) events.addAll(cancellation(state));
        return done(events);
    }

    private static ProcessInterest interest(ProcessState state, String child) {
        var passesCancellation = state.getStatus() == Status.RUNNING
                && state.getCallsList().stream()
                        .anyMatch(call -> !call.getCompensates()
                                && call.getName().equals(Calls.nameOf(ProcessService.RUN, child)));
        return passesCancellation
                ? ProcessInterest.newBuilder()
                        .setCancels(state.getCancelRequested())
                        .addAllParents(state.getParentsList())
                        .build()
                : ProcessInterest.getDefaultInstance();
    }

    private Effect<?> notify(ProcessState state, ProcessCall result, Instant now) {
        if (answers(result, state.getWait().getCall()))
            return done(List.of(resumed(Calls.endedBy(state.getWait().getCall().toBuilder(), result), now)));
        var isKnown = Stream.concat(state.getCallsList().stream(), state.getSignalsList().stream())
                .anyMatch(call -> answers(result, call));
        return done(
                isKnown || state.getStatus() != Status.RUNNING
                        ? List.of()
                        : List.of(event().setSignalled(result).build()));
    }

    private Effect<Empty> hasEnded() {
        return reject(Code.FAILED_PRECONDITION, "the process has ended");
    }

    private Effect<Empty> done(List<ProcessEvent> events) {
        return persist(events).done();
    }

    private static ProcessEvent.Builder event() {
        return ProcessEvent.newBuilder();
    }

    private static ProcessEvent resumed() {
        return event().setResumed(ProcessCall.getDefaultInstance()).build();
    }

    private static ProcessEvent resumed(ProcessCall.Builder call, Instant now) {
        return event().setResumed(call.setTimeMillis(now.toEpochMilli())).build();
    }

    @Override
    protected final ProcessState apply(ProcessState state, ProcessEvent event) {
        return ProcessEvents.apply(state, event);
    }
}
