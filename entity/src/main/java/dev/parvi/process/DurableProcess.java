package dev.parvi.process;

import com.google.protobuf.Message;
import dev.parvi.entity.EntityType;
import dev.parvi.entity.EventConsumer;
import dev.parvi.entity.EventContext;
import dev.parvi.entity.Rejection;
import dev.parvi.process.journal.SignalSource;
import dev.parvi.protobuf.ProcessEvent;
import dev.parvi.protobuf.ProcessState;
import java.time.Duration;
import java.util.Optional;

/**
 * The base class of all generated process classes. One instance runs all processes of its type on many threads, so it must not keep any state.
 * Wherever Parvi takes consumers, it takes a process, and adds its entity.
 *
 * <p>In the output of {@code parvi consumers}, the process type {@code wire} appears as {@code wire-process}.
 *
 * @param <Q> the request of the rpc {@code Run}
 * @param <R> its reply
 */
public abstract class DurableProcess<Q extends Message, R extends Message> extends EventConsumer<ProcessEvent> {

    /**
     * Does the work of the process. A {@link Rejection} or a {@link dev.parvi.entity.StepFailed} that it throws ends the process after its
     * compensations. Any other exception is a bug: the process is held, and continues when the code is corrected.
     */
    protected abstract R run(Q request, ProcessContext process) throws Exception;

    /**
     * Returns the entity that stores the processes of this type.
     *
     * @hidden
     */
    public abstract ProcessEntity entity();

    @Override
    public final EntityType<ProcessState, ProcessEvent> type() {
        return entity().type();
    }

    @Override
    public final boolean receivesOldEvents() {
        return true;
    }

    /**
     * Generated classes call it.
     *
     * @hidden
     */
    protected static <M extends Message> Optional<M> awaitSignal(
            ProcessContext process, String rpc, M prototype, Duration timeout) {
        return ((SignalSource) process).awaitSignal(rpc, prototype, timeout);
    }

    /** Parvi runs the function in turns, and delivers no events to it. */
    @Override
    protected final void accept(ProcessEvent event, EventContext context) throws Exception {
        throw new UnsupportedOperationException("a process runs on a node, in InMemoryEntities or in a Simulation");
    }

    @Override
    protected final void startedFromState(EventContext context) {}

    /**
     * Calls the function of a process. Called by Parvi.
     *
     * @hidden
     */
    @SuppressWarnings("unchecked")
    public static Message runFunction(DurableProcess<?, ?> process, Message request, ProcessContext context)
            throws Exception {
        return ((DurableProcess<Message, ?>) process).run(request, context);
    }
}
