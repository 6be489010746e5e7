package dev.parvi.process;

import com.google.protobuf.Empty;
import com.google.protobuf.Message;
import com.google.protobuf.StringValue;
import dev.parvi.entity.EntityType;
import dev.parvi.entity.EventConsumer;
import dev.parvi.entity.EventContext;
import dev.parvi.entity.Rejection;
import dev.parvi.entity.loading.ContextLoader;
import dev.parvi.entity.util.EntityName;
import dev.parvi.entity.util.Failures;
import dev.parvi.protobuf.ProcessCall;
import dev.parvi.protobuf.ProcessEvent;
import dev.parvi.protobuf.ProcessInterest;
import dev.parvi.protobuf.ProcessJoined;
import dev.parvi.protobuf.ProcessState;
import dev.parvi.protobuf.ProcessTurn;
import java.time.Duration;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The base class of all generated process classes. One instance runs all processes of its type on many threads, so it must not keep any state.
 * Wherever Parvi takes consumers, it takes a process, and adds its entity.
 *
 * @param <Q> the request of the rpc {@code Run}
 * @param <R> its reply
 */
public abstract class DurableProcess<Q extends Message, R extends Message> extends EventConsumer<ProcessEvent> {
    private static final String TIMER = "wait";
    private static final Set<ProcessEvent.EventCase> ENDS_OF_TURNS =
            EnumSet.of(ProcessEvent.EventCase.WAITING, ProcessEvent.EventCase.RESUMED, ProcessEvent.EventCase.ENDED);

    /**
     * Does the work of the process. A {@link Rejection} or a {@link dev.parvi.entity.StepFailed} that it throws ends the process after its
     * compensations. Any other exception is a bug: the process is held, and continues when the code is corrected.
     */
    protected abstract R run(Q request, ProcessContext process) throws Exception;

    /** Returns the entity that stores the processes of this type. */
    public abstract ProcessEntity entity();

    @Override
    public final EntityType<ProcessState, ProcessEvent> type() {
        return entity().type();
    }

    @Override
    public final boolean receivesOldEvents() {
        return true;
    }

    /** Generated classes call it. */
    protected static <M extends Message> Optional<M> awaitSignal(
            ProcessContext process, String rpc, M prototype, Duration timeout) {
        return ((ProcessRun) process).awaitSignal(rpc, prototype, timeout);
    }

    @Override
    protected final void accept(ProcessEvent event, EventContext context) throws Exception {
        var host = (ProcessHost) context;
        switch (event.getEventCase()) {
            case STARTED, RESUMED -> {
                // The event is delivered again after a crash or a reset. Other code must not add to a turn that has
                // ended.
                if (host.isFollowedBy(later -> ENDS_OF_TURNS.contains(later.getEventCase()))) return;
                takeTurn(
                        event.hasStarted()
                                ? ProcessEvents.apply(ProcessState.getDefaultInstance(), event)
                                : host.state(ProcessState.class),
                        host);
            }
            case WAITING -> {
                var state = host.state(ProcessState.class);
                var turn = ProcessTurn.newBuilder().setNumber(state.getTurn()).build();
                var unused =
                        host.at(state.getWait().getUntil(), TIMER).ask(Calls.own(type(), host.id(), ".Wake", turn));
                joinChild(state, host);
            }
            case CANCEL_REQUESTED -> joinChild(host.state(ProcessState.class), host);
            case DUE -> {
                var state = host.state(ProcessState.class);
                var own = new EntityName(type().name(), host.id()).text();
                var unused = host.ask(
                        isCancelledAbove(own, state.getParentsList(), new HashSet<>(), host)
                                ? Calls.own(
                                        type(),
                                        host.id(),
                                        ".Join",
                                        ProcessJoined.newBuilder()
                                                .setParent(state.getParents(0))
                                                .setCancels(true)
                                                .build())
                                : Calls.own(type(), host.id(), ".Resume", event.getDue()));
            }
            case ENDED -> {
                if (event.getEnded().hasForgetsAt()) {
                    var unused = host.at(event.getEnded().getForgetsAt(), TIMER)
                            .ask(Calls.own(type(), host.id(), ".Forget", Empty.getDefaultInstance()));
                } else if (event.getEnded().getHasWaited()) host.cancel(TIMER);
                notify(event.getEnded().getParentsList(), event.getEnded().getResult(), host);
            }
            case ADVANCED, SIGNALLED, JOINED, REPORTED, FORGOTTEN -> {}
            default -> throw new IllegalStateException("a later release of Parvi has stored this event");
        }
    }

    /** A process loses events only after its end. A parent that misses the result asks again within a day. */
    @Override
    protected final void startedFromState(EventContext context) {}

    /** Replays a process that waits, without effects. Throws what would hold it. Called by Parvi. */
    public final void rehearse(ProcessState waiting, ProcessHost host) throws Exception {
        try (var ignored = ContextLoader.of(getClass())) {
            var unused = turnOf(waiting, host);
        }
    }

    @SuppressWarnings("unchecked")
    private ProcessTurn turnOf(ProcessState state, ProcessHost host) throws Exception {
        var request = (Q) Calls.parse(Calls.run(type()).request(), state.getRequest());
        return new ProcessRun(type(), state, host).takeTurn(process -> run(request, process));
    }

    private void takeTurn(ProcessState state, ProcessHost host) throws Exception {
        var turn = turnOf(state, host);
        host.onProgress();
        Calls.require(Failures.await(host.ask(Calls.own(type(), host.id(), ".Advance", turn))));
    }

    /** Asks the process that this one waits for to report its end, and passes a cancellation on. */
    private void joinChild(ProcessState state, ProcessHost host) {
        var awaited = state.getWait().getCall();
        if (awaited.getKind() != ProcessCall.Kind.PROCESS) return;
        var child = EntityName.parse(awaited.getName());
        var joined = ProcessJoined.newBuilder()
                .setParent(new EntityName(type().name(), host.id()).text())
                .setCancels(state.getCancelRequested() && !awaited.getCompensates());
        var outcome = Failures.await(host.ask(Calls.own(typeOf(child, host), child.id(), ".Join", joined.build())));
        // A process that is gone has sent its result, which is on its way, unless an operator has forced its purge.
        if (outcome instanceof Rejection && !joined.getCancels()) return;
        var result = outcome instanceof Rejection gone
                ? Calls.rejected(ProcessCall.newBuilder(), gone).build()
                : (ProcessCall) Calls.require(outcome);
        if (Calls.hasOutcome(result)) send(new EntityName(type().name(), host.id()), child, result, host);
    }

    /** A deadline must not overtake a cancellation that is on its way, as it would when consumers resume after a pause. */
    private static boolean isCancelledAbove(String child, List<String> parents, Set<String> asked, ProcessHost host) {
        for (var parent : parents) {
            if (!asked.add(parent)) continue;
            var name = EntityName.parse(parent);
            var outcome = Failures.await(
                    host.ask(Calls.own(typeOf(name, host), name.id(), ".Inquire", StringValue.of(child))));
            if (outcome instanceof Rejection) continue;
            var interest = (ProcessInterest) Calls.require(outcome);
            if (interest.getCancels() || isCancelledAbove(parent, interest.getParentsList(), asked, host)) return true;
        }
        return false;
    }

    private void notify(List<String> parents, ProcessCall result, ProcessHost host) {
        for (var parent : parents)
            send(EntityName.parse(parent), new EntityName(type().name(), host.id()), result, host);
    }

    private static void send(EntityName parent, EntityName child, ProcessCall result, ProcessHost host) {
        var named = result.toBuilder()
                .setKind(ProcessCall.Kind.PROCESS)
                .setName(child.text())
                .build();
        var unused = host.ask(Calls.own(typeOf(parent, host), parent.id(), ".Notify", named));
    }

    private static EntityType<?, ?> typeOf(EntityName process, ProcessHost host) {
        var type = host.typeOf(process.type());
        if (type == null) throw new IllegalStateException("this release has no process " + process.type());
        return type;
    }
}
