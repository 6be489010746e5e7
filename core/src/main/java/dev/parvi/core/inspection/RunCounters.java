package dev.parvi.core.inspection;

import com.google.protobuf.ByteString;
import dev.parvi.core.inspection.KeyChanges.Change;
import dev.parvi.core.logs.Logs;
import dev.parvi.core.process.ProcessWorker;
import dev.parvi.core.process.StoredCalls;
import dev.parvi.entity.Origin;
import dev.parvi.entity.results.ResultValues;
import dev.parvi.entity.util.EntityName;
import dev.parvi.process.journal.Calls;
import dev.parvi.process.journal.EarlierUses;
import dev.parvi.process.journal.ProcessEvents;
import dev.parvi.protobuf.ProcessCall;
import dev.parvi.protobuf.ProcessEvent;
import dev.parvi.protobuf.ProcessJoin;
import dev.parvi.protobuf.ProcessState;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.regex.Pattern;

/**
 * Predicts which lost steps and commands of one process get other keys because of {@code continueWith}.
 *
 * <p>Each key contains a counter of earlier runs: see {@link EarlierUses} and {@link ProcessEvents#bucketOf}. A repetition follows the old history up
 * to the first lost outcome that can differ, such as the end of a wait for a signal. After that, runs may come in another order, and new runs may come
 * in between. A call then keeps its key only if it shares its counter with no other call.
 */
final class RunCounters {
    /** Runs that the old store never had may fill a table that is almost full. */
    private static final int ALMOST_FULL = EarlierUses.KEPT_MAX - 100;

    private static final Pattern NUMBER = Pattern.compile(" #\\d+$");

    private final String process;
    private final Map<String, Use> uses = new LinkedHashMap<>();

    /** The runs that have used each counter, by whether steps are counted with their inputs. */
    private final Map<List<Object>, NavigableSet<Integer>> runs = new HashMap<>();

    private final Map<List<Object>, Integer> seriesLengths = new HashMap<>();
    private ProcessState state = ProcessState.getDefaultInstance();
    private boolean mayDiverge;
    private boolean mayReset;
    private boolean losesFirstRun;

    /**
     * A step or command, when it was first recorded.
     *
     * @param subject what the counters by name count: the name of the step, or the receiver
     * @param earlier the value of its counter
     * @param mayMove whether an outcome before it can differ
     */
    private record Use(ProcessCall call, String subject, int run, int earlier, boolean mayMove) {
        boolean isStep() {
            return call.getKind() == ProcessCall.Kind.STEP;
        }

        /** Calls with the same result are numbered within a run, and the end of a run can come between them. */
        List<Object> series() {
            return isStep()
                    ? List.of(NUMBER.matcher(subject).replaceFirst(""), call.getDigest())
                    : List.of(Calls.receiverOf(call));
        }

        List<Object> counter(boolean countsInputs) {
            return countsInputs && isStep()
                    ? List.of(subject, call.getDigest())
                    : List.of(countsInputs, ProcessEvents.bucketOf(subject));
        }
    }

    private RunCounters(String process) {
        this.process = process;
    }

    /**
     * Returns the change for the key of each lost step, and for the idempotency key of each lost command.
     *
     * @param history the readable events of the old store
     * @param firstLost the stored revision of the first of them that is lost
     * @param countsInputs how the current store counts, if the process is in its first run there or has yet to start
     */
    static Function<String, Change> predict(List<Logs.Entry> history, long firstLost, boolean countsInputs) {
        if (history.stream().noneMatch(RunCounters::showsLaterRun)) return key -> Change.NONE;
        var counters = new RunCounters(history.get(0).log());
        var next = 1L;
        for (var entry : history) {
            if (entry.revision() == next) counters.apply(StoredCalls.eventIn(entry), entry.revision() >= firstLost);
            else if (entry.event().hasCheckpoint()) counters.startFrom(stateIn(entry), entry.revision() >= firstLost);
            else return key -> Change.RUN_ORDER;
            next = entry.revision() + 1;
        }
        var changes = counters.changes(countsInputs);
        return key -> changes.getOrDefault(key, Change.NONE);
    }

    private static boolean showsLaterRun(Logs.Entry entry) {
        return StoredCalls.eventIn(entry).getContinued().hasRun()
                || stateIn(entry).getRuns() > 0;
    }

    private static ProcessState stateIn(Logs.Entry entry) {
        return Calls.parse(
                ProcessState.getDefaultInstance(), entry.event().getCheckpoint().getState());
    }

    /** Anything may have happened in events that are both lost and erased. */
    private void startFrom(ProcessState checkpoint, boolean isLost) {
        state = checkpoint;
        mayDiverge |= isLost;
        mayReset |= isLost && state.getUseResets() > 0;
        state.getCallsList().forEach(call -> add(call, false));
    }

    private void apply(ProcessEvent event, boolean isLost) {
        // Events of Parvi itself, such as a deletion, have no case.
        if (event.getEventCase() == ProcessEvent.EventCase.EVENT_NOT_SET) return;
        event.getRecorded().getVisitsList().forEach(visit -> add(visit, true));
        for (var call : event.getRecorded().getCallsList()) {
            add(call, false);
            mayDiverge |= isLost && canDiffer(call);
        }
        var before = state;
        state = ProcessEvents.apply(state, event);
        if (!isLost) return;
        mayDiverge |= canDiffer(event.getContinued().getCall())
                || canDiffer(event.getResumed())
                || canDiffer(event.getAttempted());
        mayReset |= state.getUseResets() > before.getUseResets()
                || EarlierUses.size(state) + state.getCallsCount() > ALMOST_FULL;
        losesFirstRun |= before.getRuns() == 0;
    }

    /** The other system answers a step that has succeeded in the same way again. Entities decide again. */
    private static boolean canDiffer(ProcessCall call) {
        return call.getCancelled()
                || switch (call.getKind()) {
                    case KIND_UNSPECIFIED, SLEEP, MARKER -> false;
                    case SIGNAL -> true;
                    case TASKS -> call.getJoin().getMode() == ProcessJoin.Mode.FIRST;
                    case STEP -> call.hasRejection();
                    default -> Calls.hasOutcome(call);
                };
    }

    private void add(ProcessCall call, boolean isVisit) {
        if (call.getKind() == ProcessCall.Kind.STEP)
            add(StoredCalls.keyOf(process, state.getName(), call), call, call.getName());
        else if (call.getNumber() > 0) {
            var worker = ProcessWorker.nameOf(EntityName.parse(process).type());
            var key = StoredCalls.commandKey(Origin.ofEvent(worker, call.getRevision(), process), call);
            add(key, call, isVisit ? ProcessEvents.VISITED : Calls.receiverOf(call));
        }
    }

    private void add(String key, ProcessCall call, String subject) {
        var earlier = call.getKind() == ProcessCall.Kind.STEP && EarlierUses.countsInputs(state)
                ? EarlierUses.of(state, call)
                : state.getUsesOrDefault(ProcessEvents.bucketOf(subject), 0);
        var use = new Use(call, subject, state.getRuns(), earlier, mayDiverge);
        if (uses.putIfAbsent(key, use) == null) seriesLengths.merge(use.series(), 1, Integer::sum);
        runsOf(use, false).add(use.run);
        runsOf(use, true).add(use.run);
    }

    private NavigableSet<Integer> runsOf(Use use, boolean countsInputs) {
        return runs.computeIfAbsent(use.counter(countsInputs), first -> new TreeSet<>());
    }

    /** The input of an undo is the key of its step, so it changes with that key. */
    private Map<String, Change> changes(boolean countsInputsIfNew) {
        var countsInputs = losesFirstRun ? countsInputsIfNew : EarlierUses.countsInputs(state);
        var changes = new HashMap<String, Change>();
        var ofUndos = new HashMap<ByteString, Change>();
        uses.forEach((key, use) -> {
            var change = changeOf(use, countsInputs).or(ofUndos.getOrDefault(use.call.getDigest(), Change.NONE));
            if (change == Change.NONE) return;
            changes.put(key, change);
            ofUndos.put(ResultValues.digestOf(key), change);
        });
        return changes;
    }

    private Change changeOf(Use use, boolean countsInputs) {
        var sharing = runsOf(use, countsInputs);
        var countsAlike = countsInputs == EarlierUses.countsInputs(state);
        var earlier = countsAlike ? use.earlier : sharing.headSet(use.run).size();
        // Any new run may have a step with the same name.
        var isOpenToNewRuns =
                use.isStep() && (!countsInputs || use.call.getDigest().isEmpty() || mayReset);
        var isRepeated = earlier > 0 || sharing.size() > 1 || seriesLengths.getOrDefault(use.series(), 0) > 1;
        if (use.mayMove && (isRepeated || isOpenToNewRuns)) return Change.RUN_ORDER;
        return Change.certainIf(earlier != use.earlier);
    }
}
