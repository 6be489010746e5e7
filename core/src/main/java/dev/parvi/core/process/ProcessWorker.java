package dev.parvi.core.process;

import com.google.protobuf.Empty;
import com.google.protobuf.Message;
import com.google.protobuf.StringValue;
import com.google.protobuf.Timestamp;
import dev.parvi.core.delivery.DeliveryContext;
import dev.parvi.core.logs.Logs;
import dev.parvi.core.positions.Withheld;
import dev.parvi.entity.CommandOutcome;
import dev.parvi.entity.EntityCommand;
import dev.parvi.entity.EntityType;
import dev.parvi.entity.EventConsumer;
import dev.parvi.entity.EventContext;
import dev.parvi.entity.Rejection;
import dev.parvi.entity.util.EntityName;
import dev.parvi.entity.util.Failures;
import dev.parvi.process.DurableProcess;
import dev.parvi.process.journal.Calls;
import dev.parvi.process.journal.ProcessEngine;
import dev.parvi.process.journal.ProcessEvents;
import dev.parvi.process.journal.Tasks;
import dev.parvi.process.journal.Unsettled;
import dev.parvi.protobuf.HoldReason;
import dev.parvi.protobuf.ProcessCall;
import dev.parvi.protobuf.ProcessEvent;
import dev.parvi.protobuf.ProcessInterest;
import dev.parvi.protobuf.ProcessJoin;
import dev.parvi.protobuf.ProcessJoined;
import dev.parvi.protobuf.ProcessProgress;
import dev.parvi.protobuf.ProcessState;
import dev.parvi.protobuf.ProcessTurn;
import dev.parvi.protobuf.ProcessWrite;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** The consumer of a process type. It watches turns, sets the timers of waits, and passes results and cancellations between parents and children. */
public final class ProcessWorker extends EventConsumer<ProcessEvent> {
    private static final String TIMER = "wait";
    private static final String TIMER_OF_RUNS = "runs";

    private final DurableProcess<?, ?> process;

    private ProcessWorker(DurableProcess<?, ?> process) {
        this.process = process;
    }

    /** Wraps a process in its worker. Returns any other consumer unchanged. */
    public static EventConsumer<?> of(EventConsumer<?> consumer) {
        return consumer instanceof DurableProcess<?, ?> process ? new ProcessWorker(process) : consumer;
    }

    /** Returns whether a consumer has the name of the worker of this process type. */
    public static boolean isNameOf(String consumer, String type) {
        return consumer.equals(nameOf(type));
    }

    /** Returns the process of a type among the consumers of a release. */
    public static Optional<DurableProcess<?, ?>> find(String type, Collection<EventConsumer<?>> consumers) {
        for (var each : consumers)
            if (each instanceof DurableProcess<?, ?> process
                    && process.type().name().equals(type)) return Optional.of(process);
        return Optional.empty();
    }

    public static String nameOf(String type) {
        return type + "-process";
    }

    @Override
    public EntityType<ProcessState, ProcessEvent> type() {
        return process.type();
    }

    @Override
    public String name() {
        return process.name();
    }

    /** Returns how many of the next events of a process need no delivery, because {@link #accept} would find nothing to do. */
    public static int countIdle(Collection<Logs.Entry> next) {
        var count = 0;
        var idle = 0;
        var isTurnOpen = false;
        for (var entry : next) {
            var event = StoredCalls.eventIn(entry);
            if (isTurnOpen && ProcessEvents.endsTurn(event)) {
                idle = count;
                isTurnOpen = false;
            }
            // A checkpoint replaces earlier events that may have been removed. Those may have needed work, so a
            // checkpoint always gets a delivery.
            if (entry.event().hasCheckpoint() || hasWork(event)) break;
            isTurnOpen |= ProcessEvents.beginsTurn(event);
            count++;
            if (!isTurnOpen) idle = count;
        }
        return idle;
    }

    /** Returns whether {@link #accept} has work for an event, other than watching the turn that the event begins. */
    private static boolean hasWork(ProcessEvent event) {
        var ended = event.getEnded();
        return switch (event.getEventCase()) {
            case STARTED, CONTINUED ->
                !ProcessEvents.beginsTurn(event) || event.getContinued().hasForgetsAt();
            case RECORDED -> event.getRecorded().hasIntervention();
            case COUNTED -> false;
            case ENDED ->
                ended.getUnsettled() > 0 || ended.hasForgetsAt() || ended.getHasWaited() || ended.getParentsCount() > 0;
            default -> true;
        };
    }

    @Override
    protected void accept(ProcessEvent event, EventContext delivered) {
        var context = (DeliveryContext) delivered;
        var own = EntityName.parse(context.stored().log());
        reportUnsettled(event.getEnded().getUnsettled() + event.getContinued().getUnsettled(), context);
        switch (event.getEventCase()) {
            case STARTED, CONTINUED, RESUMED -> {
                if (event.getContinued().hasForgetsAt())
                    forgetAt(event.getContinued().getForgetsAt(), TIMER_OF_RUNS, own, context);
                if (ProcessEvents.beginsTurn(event))
                    context.await(
                            new TurnWatch(process, context, event.getContinued().getTurn()).watch());
                else runInEarlierForm(context);
            }
            case WAITING -> onWaiting(own, context);
            case CANCEL_REQUESTED -> {
                var state = context.state(ProcessState.class);
                cancelTasks(own, state, context);
                if (!hasLeftChild(own, state, context)) joinChild(own, state, context);
            }
            case DUE -> {
                var parents = context.state(ProcessState.class).getParentsList();
                var unused = context.ask(
                        isCancelledAbove(own.text(), parents, new HashSet<>(), context)
                                ? command(
                                        own,
                                        ".Join",
                                        ProcessJoined.newBuilder()
                                                .setParent(parents.get(0))
                                                .setCancels(true)
                                                .build(),
                                        context)
                                : command(own, ".Resume", event.getDue(), context));
            }
            case ENDED -> {
                var ended = event.getEnded();
                if (ended.hasForgetsAt()) forgetAt(ended.getForgetsAt(), TIMER, own, context);
                else if (ended.getHasWaited()) context.cancel(TIMER);
                for (var parent : ended.getParentsList())
                    notify(EntityName.parse(parent), own, ended.getResult(), context);
            }
            case RECORDED -> {
                var abandoned = event.getRecorded().getIntervention();
                if (abandoned.hasPart() && abandoned.getPart() == 0)
                    cancelChildren(own, context.state(ProcessState.class).getCallsList(), context);
            }
            case ADVANCED, ATTEMPTED, SIGNALLED, JOINED, REPORTED, FORGOTTEN, COUNTED -> {}
            default -> throw new IllegalStateException("a later release of Parvi has stored this event");
        }
    }

    private static void reportUnsettled(int count, DeliveryContext context) {
        if (count == 0) return;
        for (var effect : Unsettled.last(context.state(ProcessState.class).getUnsettledList(), count))
            hostOf(context)
                    .observer()
                    .onUnsettled(context.stored().log() + " has an unsettled effect: " + Unsettled.describe(effect));
    }

    /**
     * Sets up the timer and the children of the current wait again. This is called when the earlier events of the process are erased, and the event
     * that began the wait may be among them. A process that has ended needs nothing here: a parent that misses the result asks again within a day.
     */
    @Override
    protected void startedFromState(EventContext delivered) {
        var context = (DeliveryContext) delivered;
        context.allowRepetition();
        if (context.state(ProcessState.class).hasWait())
            onWaiting(EntityName.parse(context.stored().log()), context);
    }

    private void onWaiting(EntityName own, DeliveryContext context) {
        var state = context.state(ProcessState.class);
        if (hasLeftChild(own, state, context)) return;
        if (state.getCancelRequested() && !state.hasFailure()) cancelTasks(own, state, context);
        if (hasLeftTasks(own, state, context)) return;
        var turn = ProcessTurn.newBuilder()
                .setNumber(state.getTurn())
                .setHasTasks(state.getWait().getHasTasks())
                .build();
        var unused = context.at(state.getWait().getUntil(), TIMER).ask(command(own, ".Wake", turn, context));
        joinChild(own, state, context);
        joinTasks(own, state, context);
    }

    private static void forgetAt(Timestamp time, String timer, EntityName own, DeliveryContext context) {
        var unused = context.at(time, timer).ask(command(own, ".Forget", Empty.getDefaultInstance(), context));
    }

    /**
     * Runs a turn without a journal, unless a later event has ended that turn. After a crash or a reset of the consumer, the event that began the
     * turn is delivered again. The code may have changed by then, and must not add effects to a turn that has ended.
     */
    private void runInEarlierForm(DeliveryContext context) {
        if (context.sender().isFollowedBy(later -> ProcessEvents.endsTurn(StoredCalls.eventIn(later)))) return;
        var state = context.state(ProcessState.class);
        // The event "resumed" belongs to turns without a journal, but a process with a journal can also have it before
        // its first record.
        if (ProcessEngine.of(state).hasJournal()) {
            context.await(new TurnWatch(process, context, state.getTurn()).watch());
            return;
        }
        var start = new TurnRunner.Start(hostOf(context), process, context.stored(), state, context.isForced());
        context.await(TurnRunner.run(start, context.sender().activity(), new DeliveryEffects(start, context)));
    }

    /**
     * Returns whether the process waited for a child at the delivered event, but has left that wait since. An operator may have abandoned the wait
     * because the child does not answer. Asking that child again would hold the parent, so the caller then does not ask it. A cancellation is still
     * passed on to the child.
     */
    private boolean hasLeftChild(EntityName own, ProcessState state, DeliveryContext context) {
        var awaited = state.getWait().getCall();
        var host = hostOf(context);
        if (awaited.getKind() != ProcessCall.Kind.PROCESS || host.isDryRun()) return false;
        var now = (ProcessProgress)
                host.await(TurnWatch.progressOf(type(), context)).reply();
        if (now.getChild().equals(awaited.getName())) return false;
        if (state.getCancelRequested() && Calls.isCancellable(awaited)) cancel(awaited.getName(), own, context);
        return true;
    }

    /**
     * Cancels all children that run as tasks. The function waits for only one child at a time, so without this the other children would go on
     * meanwhile.
     */
    private static void cancelTasks(EntityName own, ProcessState state, DeliveryContext context) {
        Tasks.runningChildren(state).forEach(child -> cancel(child, own, context));
    }

    /**
     * Cancels the running children among these calls. Usually the wait for a child passes the cancellation on, but a function that is held or
     * abandoned may never reach that wait.
     */
    static void cancelChildren(EntityName own, List<ProcessCall> calls, DeliveryContext context) {
        var running = new LinkedHashSet<String>();
        for (var call : calls)
            if (call.getAwaitsEnd() && !call.hasRejection() && Calls.isCancellable(call))
                running.add(Calls.receiverOf(call));
            else if (call.getKind() == ProcessCall.Kind.PROCESS) running.remove(call.getName());
        running.forEach(child -> cancel(child, own, context));
    }

    private static void cancel(String child, EntityName own, DeliveryContext context) {
        try {
            context.onProgress();
            askUnrecorded(
                    EntityName.parse(child),
                    ".Join",
                    ProcessJoined.newBuilder()
                            .setParent(own.text())
                            .setCancels(true)
                            .build(),
                    context);
        } catch (Withheld | IllegalStateException unanswered) {
            hostOf(context)
                    .observer()
                    .warn("cannot pass the cancellation of " + own.text() + " on to " + child + ": "
                            + unanswered.getMessage());
        }
    }

    /** Asks the process that this one waits for to report its end, and passes a cancellation on. */
    private static void joinChild(EntityName own, ProcessState state, DeliveryContext context) {
        var awaited = state.getWait().getCall();
        if (awaited.getKind() != ProcessCall.Kind.PROCESS) return;
        var cancels = state.getCancelRequested() && Calls.isCancellable(awaited);
        if (join(own, awaited.getName(), cancels, context) && !hostOf(context).isDryRun())
            breakCircle(own, awaited, context);
    }

    /**
     * Returns the children from {@code startChild} that must get {@code .Join} again. That command asks a child to report its end, and can also
     * cancel the child. Each child gets it at its start. It is sent again when the parent cancels the child, and once a day while the wait lasts.
     */
    private static List<String> childrenToAsk(ProcessState state) {
        return stopsTasks(state) || state.getWait().getRenewed() ? Tasks.awaitedChildren(state) : List.of();
    }

    private static boolean stopsTasks(ProcessState state) {
        return state.getWait().getCall().getJoin().getMode() == ProcessJoin.Mode.STOP;
    }

    /**
     * Returns whether the wait at the delivered event requires {@code .Join} for some children, but the process has left that wait since. The caller
     * then skips these commands, and also the timer of the wait. An earlier attempt of this delivery may have recorded the commands, and a delivery
     * that leaves out a recorded command may not add a timer.
     */
    private boolean hasLeftTasks(EntityName own, ProcessState state, DeliveryContext context) {
        var children = childrenToAsk(state);
        if (children.isEmpty()) return false;
        var now = (ProcessProgress)
                hostOf(context).await(TurnWatch.progressOf(type(), context)).reply();
        if (now.getTurn() <= state.getTurn()) return false;
        if (stopsTasks(state)) children.forEach(child -> cancel(child, own, context));
        return true;
    }

    private static void joinTasks(EntityName own, ProcessState state, DeliveryContext context) {
        var children = childrenToAsk(state);
        for (var child : children) join(own, child, stopsTasks(state), context);
        if (stopsTasks(state) && !children.isEmpty())
            breakCircle(
                    own,
                    state.getWait().getCall().toBuilder()
                            .setName(children.get(0))
                            .build(),
                    context);
    }

    /** Asks a child to report its end, and passes its result to the parent if it has ended. Returns whether the child still runs. */
    private static boolean join(EntityName own, String name, boolean cancels, DeliveryContext context) {
        context.onProgress();
        var child = EntityName.parse(name);
        var joined = ProcessJoined.newBuilder().setParent(own.text()).setCancels(cancels);
        var outcome = Failures.await(context.ask(command(child, ".Join", joined.build(), context)));
        // A rejection means that the child was removed. A child is removed only after it has sent its result, unless an
        // operator has forced the removal. So the parent keeps waiting for that result. Only a parent that cancels the
        // child takes the rejection as the result.
        if (outcome instanceof Rejection && !cancels) return false;
        var result = outcome instanceof Rejection gone
                ? Calls.rejected(ProcessCall.newBuilder(), gone).build()
                : (ProcessCall) Calls.require(outcome);
        if (Calls.hasOutcome(result)) notify(own, child, result, context);
        return !Calls.hasOutcome(result);
    }

    /**
     * Holds a process that waits for itself, directly or through other processes. If the process is cancelled, ends that wait instead. This method
     * finds the circle by asking each process which child it awaits. The answers change over time, so the delivery does not record these queries.
     */
    private static void breakCircle(EntityName own, ProcessCall awaited, DeliveryContext context) {
        var chain = new LinkedHashSet<String>();
        for (var next = awaited.getName();
                !next.equals(own.text());
                next = progressOf(EntityName.parse(next), context).getChild())
            if (next.isEmpty() || !chain.add(next)) return;
        var now = progressOf(own, context);
        if (!now.getChild().equals(awaited.getName())) return;
        if (now.getCancelRequested() && Calls.isCancellable(awaited)) {
            askUnrecorded(own, ".Abandon", StringValue.of(awaited.getName()), context);
            return;
        }
        var write = ProcessWrite.newBuilder().setTurn(now.getTurn()).setRecords(now.getRecords());
        write.getRecordBuilder().getHoldBuilder().setReason(HoldReason.CIRCULAR_WAIT);
        if (!now.getHeld()) askUnrecorded(own, ".Record", write.build(), context);
        throw new Withheld(
                HoldReason.CIRCULAR_WAIT,
                "the process waits for itself" + (chain.isEmpty() ? "" : " through " + String.join(", ", chain))
                        + "; cancel it, and let later processes use start in place of one run");
    }

    private static ProcessProgress progressOf(EntityName process, DeliveryContext context) {
        return askUnrecorded(process, ".Progress", Empty.getDefaultInstance(), context)
                        instanceof CommandOutcome.Completed answer
                ? (ProcessProgress) answer.reply()
                : ProcessProgress.getDefaultInstance();
    }

    private static CommandOutcome askUnrecorded(
            EntityName process, String method, Message request, DeliveryContext context) {
        var host = hostOf(context);
        return host.await(CommandRetries.ask(host, command(process, method, request, context)));
    }

    /**
     * Returns whether a parent or a further ancestor has a cancellation for this child. That cancellation may still be on its way when a deadline of
     * the child is due, for example when consumers resume after a pause. The deadline must not overtake it.
     */
    private static boolean isCancelledAbove(
            String child, List<String> parents, Set<String> asked, DeliveryContext context) {
        for (var parent : parents) {
            if (!asked.add(parent)) continue;
            var outcome = Failures.await(
                    context.ask(command(EntityName.parse(parent), ".Inquire", StringValue.of(child), context)));
            if (outcome instanceof Rejection) continue;
            var interest = (ProcessInterest) Calls.require(outcome);
            if (interest.getCancels() || isCancelledAbove(parent, interest.getParentsList(), asked, context))
                return true;
        }
        return false;
    }

    private static void notify(EntityName parent, EntityName child, ProcessCall result, DeliveryContext context) {
        var named = result.toBuilder()
                .setKind(ProcessCall.Kind.PROCESS)
                .setName(child.text())
                .build();
        var unused = context.ask(command(parent, ".Notify", named, context));
    }

    private static EntityCommand command(EntityName process, String method, Message request, DeliveryContext context) {
        var type = hostOf(context).type(process.type());
        if (type == null) throw new IllegalStateException("this release has no process " + process.type());
        return Calls.own(type, process.id(), method, request);
    }

    private static TurnHost hostOf(DeliveryContext context) {
        return (TurnHost) context.sender().workerHost();
    }
}
