package dev.parvi.core.process;

import dev.parvi.core.logs.Logs;
import dev.parvi.process.DurableProcess;
import dev.parvi.process.journal.Calls;
import dev.parvi.process.journal.ProcessEvents;
import dev.parvi.protobuf.ProcessCall;
import dev.parvi.protobuf.ProcessState;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * Runs the turns of one process type on the node that owns their entities. The {@link ProcessWorker} takes over each turn that this class does not
 * start, or that fails here. Thread-safe.
 */
public final class OwnedTurns {
    private static final int QUICK_MAX = 64;

    /**
     * A turn that takes longer than this probably waits for something that hangs. It then no longer counts toward {@code QUICK_MAX}, so another turn
     * can start.
     */
    private static final Duration QUICK = Duration.ofSeconds(5);

    private static final int THREADS_MAX = 256;
    private static final int QUEUED_MAX = 10_000;

    private final TurnHost host;
    private final DurableProcess<?, ?> process;
    private final Consumer<Logs.Entry> onLeft;

    /** The number of the turn that runs or is queued, by process. */
    private final Map<String, Integer> turns = new ConcurrentHashMap<>();

    private final Line usual = new Line();

    /** The turns that a signal or a cancellation begins. They have their own queue, so that they do not wait behind the backlog of other turns. */
    private final Line urgent = new Line();

    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private boolean isStopping;

    private static final class Line {
        final Queue<TurnRunner.Start> queued = new ArrayDeque<>();
        final Set<Object> quick = new HashSet<>();
        int running;
    }

    /** @param onLeft gets the first event of each turn that is left to the worker */
    public OwnedTurns(TurnHost host, DurableProcess<?, ?> process, Consumer<Logs.Entry> onLeft) {
        this.host = host;
        this.process = process;
        this.onLeft = onLeft;
    }

    /**
     * Queues a turn if an event that this node has stored begins one. Returns whether the worker should read the event soon, for example because the
     * turn is left to the worker.
     *
     * @param state may include later signals and cancellations, which a turn does not act on
     * @param isAhead whether the state includes later events, which may never be stored
     */
    public boolean onStored(Logs.Entry entry, ProcessState state, boolean isAhead) {
        var event = StoredCalls.eventIn(entry);
        if (!ProcessEvents.beginsTurn(event)) return ProcessEvents.isUrgentForWorker(event);
        // The state includes events that are not stored yet. If the worker has already begun this turn, such an event
        // may have added an open call. A call must not be made before its record is stored, so the turn is left to the
        // worker.
        if (isAhead && state.getCallsList().stream().anyMatch(call -> Calls.isOpen(call) && !call.hasTask()))
            return true;
        // Likewise, the function must not see a cancellation that may never be stored.
        if (isAhead && state.getCancelRequested() && (state.hasHold() || state.getInterventionsCount() > 0))
            return true;
        if (host.quarantine(process.name(), entry.log()) != null) return true;
        var ended = event.getContinued().getCall();
        var line =
                ended.getCancelled() || ended.getKind() == ProcessCall.Kind.SIGNAL && ended.hasValue() ? urgent : usual;
        synchronized (this) {
            if (isStopping
                    || line.queued.size() >= QUEUED_MAX
                    || state.getTurn() != event.getContinued().getTurn()) return true;
            turns.put(entry.log(), state.getTurn());
            line.queued.add(new TurnRunner.Start(host, process, entry, state, false));
        }
        startNext(line);
        return false;
    }

    public boolean isRunning(String entity, ProcessState state) {
        return turns.getOrDefault(entity, -1) == state.getTurn();
    }

    private void startNext(Line line) {
        TurnRunner.Start start;
        var place = new Object();
        synchronized (this) {
            if (isStopping && usual.running + urgent.running == 0) ended.complete(null);
            if (line.queued.isEmpty() || line.quick.size() >= QUICK_MAX || line.running >= THREADS_MAX) return;
            start = line.queued.remove();
            line.quick.add(place);
            line.running++;
        }
        var cancel = host.after(QUICK, () -> release(line, place, 0));
        var activity = host.observer().onDelivery(start.event());
        var unused = TurnRunner.run(start, activity).whenComplete((done, failure) -> {
            cancel.run();
            activity.end(failure);
            turns.remove(start.entity(), start.state().getTurn());
            if (failure != null) onLeft.accept(start.event());
            release(line, place, 1);
        });
    }

    private void release(Line line, Object place, int threads) {
        synchronized (this) {
            line.quick.remove(place);
            line.running -= threads;
        }
        startNext(line);
    }

    /** Starts no more turns. Completes when the running ones have ended. */
    public CompletableFuture<Void> stop() {
        synchronized (this) {
            isStopping = true;
            for (var line : List.of(usual, urgent))
                while (!line.queued.isEmpty()) turns.remove(line.queued.remove().entity());
        }
        startNext(usual);
        return ended;
    }
}
