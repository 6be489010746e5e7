package dev.parvi.process.journal;

import com.google.protobuf.ByteString;
import dev.parvi.protobuf.ProcessCall;
import dev.parvi.protobuf.ProcessEvent;
import dev.parvi.protobuf.ProcessJoin;
import dev.parvi.protobuf.ProcessState;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Answers questions about the tasks in the state of a process: the steps and children that run while it waits or does something else. */
public final class Tasks {
    /** The due time of a task that gets no further attempt until an operator retries it. */
    static final long PARKED = Long.MAX_VALUE;

    private Tasks() {}

    /**
     * Returns whether the call is a step that runs as a task, and is not closed yet. A task is closed when a wait for it ends, which makes its
     * outcome final.
     */
    public static boolean isPendingStep(ProcessCall call) {
        return call.getKind() == ProcessCall.Kind.STEP
                && call.hasTask()
                && !call.getTask().getClosed();
    }

    /** Returns the steps and children that were started as tasks, and for whose end the process has not yet waited. */
    public static Stream<ProcessCall> pending(List<ProcessCall> calls) {
        if (calls.stream().noneMatch(ProcessCall::hasTask)) return Stream.empty();
        var joined = endedChildren(calls.stream());
        return calls.stream().filter(call -> isPendingStep(call) || isRunningChild(call, joined));
    }

    /** Returns the children that the wait of the process needs and that have not reported their end, as TYPE/ID. */
    public static List<String> awaitedChildren(ProcessState state) {
        var ended = endedChildren(state);
        return awaited(state)
                .filter(call -> isRunningChild(call, ended))
                .map(Calls::receiverOf)
                .toList();
    }

    /** Returns the children that the function has started as tasks, and that have not reported their end. */
    public static List<String> runningChildren(ProcessState state) {
        var ended = endedChildren(state);
        return state.getCallsList().stream()
                .filter(call -> Calls.isCancellable(call) && isRunningChild(call, ended))
                .map(Calls::receiverOf)
                .toList();
    }

    /** Returns a child that the process must wait for even if it is cancelled, or an empty string. */
    public static String blockingChild(ProcessState state) {
        var wait = state.getWait().getCall();
        if (wait.getJoin().getMode() == ProcessJoin.Mode.STOP)
            return awaitedChildren(state).stream().findFirst().orElse("");
        return wait.getKind() == ProcessCall.Kind.PROCESS ? wait.getName() : "";
    }

    static Stream<ProcessCall> awaited(ProcessState state) {
        return state.getWait().getCall().getJoin().getMembersList().stream().map(place -> {
            var call = state.getCalls(place);
            return call.getPlace() == place
                    ? call
                    : call.toBuilder().setPlace(place).build();
        });
    }

    static Set<String> endedChildren(ProcessState state) {
        return endedChildren(Stream.concat(state.getCallsList().stream(), state.getSignalsList().stream()));
    }

    private static Set<String> endedChildren(Stream<ProcessCall> calls) {
        return calls.filter(call -> call.getKind() == ProcessCall.Kind.PROCESS)
                .map(ProcessCall::getName)
                .collect(Collectors.toSet());
    }

    private static boolean isRunningChild(ProcessCall call, Set<String> ended) {
        return call.getAwaitsEnd()
                && call.hasTask()
                && call.hasValue()
                && !call.getTask().getClosed()
                && !ended.contains(Calls.receiverOf(call));
    }

    /** Returns whether the task has ended, or has stopped and gets no further attempt. */
    static boolean isSettled(ProcessState state, ProcessCall call, Set<String> endedChildren) {
        if (call.getKind() != ProcessCall.Kind.STEP)
            return !call.hasValue() || call.getTask().getClosed() || endedChildren.contains(Calls.receiverOf(call));
        return !Calls.isOpen(call) || isStopping(state, call) && !call.getTask().hasClaim();
    }

    static boolean isStopping(ProcessState state, ProcessCall call) {
        return call.getTask().getStops() || state.getCancelRequested() && Calls.isCancellable(call);
    }

    /**
     * Returns an open step whose last attempt has ended with a fault. A <i>fault</i> is not an ordinary failure of the step, but a problem that can
     * hold the process: for example, an {@link Error}, a result that cannot be stored, or a replay that does not reach the step.
     */
    public static Optional<ProcessCall> faulty(ProcessState state) {
        return state.getCallsList().stream()
                .filter(call -> call.getTask().hasFault()
                        && Calls.isOpen(call)
                        && !call.getOptional()
                        && !isStopping(state, call))
                .findFirst();
    }

    /**
     * Returns whether the step has a fault that holds the process if the function waits for the step. One kind of fault does not count: that the
     * worker's replay has not reached the step. The turn replays the function too, and finds out itself whether the code differs.
     */
    public static boolean hasFault(ProcessState state, ProcessCall call, long nowMillis) {
        return call.getTask().hasFault()
                && !call.getTask().getFault().getLacksCalls()
                && Calls.isOpen(call)
                && call.getTask().getDueMillis() > nowMillis
                && !isStopping(state, call);
    }

    static boolean needsAttempt(ProcessState state, ProcessCall call) {
        return isPendingStep(call)
                && Calls.isOpen(call)
                && !call.getTask().hasClaim()
                && call.getTask().getDueMillis() != PARKED
                && !call.getOptional()
                && !state.hasHold()
                && !isStopping(state, call);
    }

    /** Returns the steps that need an attempt or are in an attempt. Each has only the fields that a worker needs. */
    public static List<ProcessCall> forWorker(ProcessState state) {
        return state.getCallsList().stream()
                .filter(call -> call.getTask().hasClaim() || needsAttempt(state, call))
                .map(call -> ProcessCall.newBuilder()
                        .setPlace(call.getPlace())
                        .setName(call.getName())
                        .setDigest(identityOf(call))
                        .setAttempts(call.getAttempts())
                        .setTask(call.getTask().toBuilder().clearFault().setStops(isStopping(state, call)))
                        .build())
                .toList();
    }

    /**
     * Returns an identifier of a step, from its input and name. A failover of the database can lose recent events, and another step can then get the
     * same index in the journal. The identifier keeps a report for the lost step from being applied to the new step.
     */
    public static ByteString identityOf(ProcessCall step) {
        return step.getDigest()
                .concat(ByteString.copyFromUtf8(
                        Integer.toHexString(step.getName().hashCode())));
    }

    /** Returns whether the event may give a step its first or next attempt. */
    public static boolean mayBeQueuedBy(ProcessEvent event) {
        return event.getWaiting().getHasTasks()
                || event.getRecorded().getCallsList().stream().anyMatch(Tasks::isPendingStep);
    }

    /** Returns whether the event may end a step or its attempt. */
    public static boolean mayBeEndedBy(ProcessEvent event) {
        return event.hasCancelRequested()
                || event.getContinued().getCall().getCancelled()
                || event.hasAttempted() && !event.getAttempted().getTask().hasClaim();
    }

    /** Returns a description of the current wait for tasks, followed by the state of its first unfinished step. */
    public static String describeWait(ProcessState state) {
        var wait = state.getWait().getCall();
        return wait.getName()
                + awaited(state)
                        .filter(Tasks::isPendingStep)
                        .filter(Calls::isOpen)
                        .findFirst()
                        .map(step -> (wait.getName().equals(Calls.describe(step))
                                        ? ": "
                                        : "; " + Calls.describe(step) + ": ")
                                + describeOpen(step))
                        .orElse("");
    }

    /** Describes the state of a step without an outcome. */
    public static String describeOpen(ProcessCall step) {
        var task = step.getTask();
        return "attempt " + (step.getAttempts() + 1)
                + (task.hasClaim()
                        ? " runs or is among the next"
                        : task.getDueMillis() > 0 ? " follows after a pause" : " is queued")
                + (task.hasLimit() ? ", under the limit " + task.getLimit().getName() : "")
                + describeProgress(step);
    }

    public static String describeProgress(ProcessCall step) {
        return step.getProgress().isEmpty()
                ? ""
                : ", at \"" + step.getProgress().replaceAll("\\p{Cc}", " ") + "\"";
    }
}
