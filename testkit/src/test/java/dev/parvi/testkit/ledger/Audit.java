package dev.parvi.testkit.ledger;

import dev.parvi.core.process.StoredCalls;
import dev.parvi.process.journal.Calls;
import dev.parvi.process.journal.ProcessEvents;
import dev.parvi.protobuf.ProcessCall;
import dev.parvi.protobuf.ProcessEvent;
import dev.parvi.protobuf.ProcessInfo.Status;
import dev.parvi.protobuf.ProcessState;
import dev.parvi.protobuf.UnsettledEffect;
import dev.parvi.testkit.Simulation;
import dev.parvi.testkit.errands.ErrandEntity;
import dev.parvi.testkit.errands.Note;
import dev.parvi.testkit.ledger.Books.Belief;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Compares the books and the unsettled effects of each generated run with the ledger, at the end of a seed. */
final class Audit {
    private static final String TYPE = "errand/";

    private final Provider provider;
    private final Supplier<Set<String>> lostKeys;
    private final Map<String, ProcessState> states;
    private final List<EndedRun> runs = new ArrayList<>();

    /** By key, the steps that have had an attempt in the history that has survived. */
    private final Map<String, ProcessCall> attempted = new HashMap<>();

    private final Set<String> cases = new HashSet<>();

    private record EndedRun(boolean hasFailed, List<Books.Entry> books, Map<String, UnsettledEffect> unsettled) {}

    /** What must be true of an effect. */
    private enum Duty {
        /** It stands, and is not listed. */
        STANDS,
        /** It does not stand, and is not listed. */
        GONE,
        /** It is listed if it stands. */
        REPORTED
    }

    /** @param lostKeys the steps that {@code parvi lost} lists */
    Audit(Simulation.World world, Provider provider, Supplier<Set<String>> lostKeys) {
        this.provider = provider;
        this.lostKeys = lostKeys;
        this.states = world.states(ErrandEntity.TYPE);
        world.events(ErrandEntity.TYPE).forEach(this::read);
    }

    private void read(String id, List<ProcessEvent> events) {
        var state = ProcessState.getDefaultInstance();
        for (var event : events) {
            if (event.getContinued().hasRun()) {
                require(
                        !state.getCancelRequested(),
                        id + " leaves the effects of the run during which it was cancelled");
                addRun(id, state, false);
            }
            if (event.hasEnded()) addRun(id, state, event.getEnded().getStatus() != Status.COMPLETED);
            state = ProcessEvents.apply(state, event);
        }
        require(state.getStatus() != Status.RUNNING, id + " has not ended");
        require(
                state.getUnsettledList().stream()
                                .map(UnsettledEffect::getKey)
                                .distinct()
                                .count()
                        == state.getUnsettledTotal(),
                id + " has a wrong total");
    }

    private void addRun(String id, ProcessState last, boolean hasFailed) {
        for (var call : last.getCallsList())
            if (call.getKind() == ProcessCall.Kind.STEP
                    && (!call.hasTask() || call.getTask().getBegun() > 0))
                attempted.put(StoredCalls.keyOf(TYPE + id, last.getName(), call), call);
        var unsettled = stateOf(id).getUnsettledList().stream()
                .filter(effect -> effect.getRun() == last.getRuns() + 1)
                .collect(Collectors.toMap(UnsettledEffect::getKey, effect -> effect));
        runs.add(new EndedRun(
                hasFailed,
                Books.read((Note) Calls.parse(Note.getDefaultInstance(), last.getCustomStatus())),
                unsettled));
    }

    /** Throws at the first violation. Returns the names of the cases that the seed has had. */
    Set<String> check() {
        var booked = new HashSet<String>();
        for (var run : runs) {
            var others = new TreeMap<>(run.unsettled);
            for (var entry : run.books) {
                require(booked.add(entry.item()), entry.item() + " is in two runs");
                check(run, entry, others.remove(keyOf(entry)));
            }
            // A node may fail between the record of an attempt and its request.
            others.forEach((key, effect) -> require(
                    mayHaveEffect(key) && !provider.hasSeen(key) && !effect.getSucceeded(),
                    effect.getWhat() + " is listed without reason"));
        }
        for (var item : provider.charged())
            require(
                    booked.contains(item) || !provider.stands(item) || isLost(provider.keyOf(item)),
                    item + " stands, and is in no run");
        return cases;
    }

    private void check(EndedRun run, Books.Entry entry, @Nullable UnsettledEffect listed) {
        var item = entry.item();
        var kind = entry.belief() + (entry.isChild() ? " child" : " charge");
        var subject = "the " + kind + " " + item + (entry.hasUndo() ? " with an undo" : "")
                + (run.hasFailed ? " of a failed run" : "");
        var hasHappened = entry.isChild()
                ? stateOf(item).getStatus() == Status.COMPLETED
                : provider.charged().contains(item);
        var refund = provider.refundKeyOf(item);
        var stands = hasHappened && refund.isEmpty();
        var duty = dutyOf(run, entry);
        cases.add(kind);
        if (duty != Duty.GONE || entry.isChild() && !hasHappened)
            require(refund.isEmpty() || isLost(refund.get()), subject + " is refunded without reason");
        if (duty == Duty.STANDS) require(hasHappened, subject + " has not happened");
        else if (stands && listed == null) require(isLost(keyOf(entry)), subject + " stands, and is not listed");
        if (entry.isChild() && entry.belief() == Belief.CANCELLED)
            require(stateOf(item).getUnsettledTotal() == 0, subject + " has unsettled effects");
        if (listed == null) return;
        require(duty == Duty.REPORTED, subject + " is listed, but must be settled");
        require(entry.isChild() ? hasHappened : mayHaveEffect(listed.getKey()), subject + " is listed without reason");
        require(
                listed.getSucceeded()
                        == (entry.isChild()
                                || hasHappened && stepOf(listed.getKey()).hasValue()),
                subject + " is listed with a wrong outcome");
    }

    private Duty dutyOf(EndedRun run, Books.Entry entry) {
        if (run.hasFailed && entry.hasUndo()) return Duty.GONE;
        return switch (entry.belief()) {
            case TAKEN, KEPT -> Duty.STANDS;
            case DENIED, UNDONE, REFUSED, CANCELLED -> Duty.GONE;
            case OPEN, IGNORED -> Duty.REPORTED;
            case DROPPED -> entry.hasUndo() ? Duty.GONE : Duty.REPORTED;
            case JOINED_AT_END -> run.hasFailed ? Duty.REPORTED : Duty.STANDS;
        };
    }

    /** A restore excuses a charge or refund only if the surviving history has not attempted it, and the operator gets its key. */
    private boolean isLost(String key) {
        var isLost = !attempted.containsKey(key) && lostKeys.get().contains(key);
        if (isLost) cases.add("lost step");
        return isLost;
    }

    private boolean mayHaveEffect(String key) {
        var step = stepOf(key);
        var isRepeated =
                step.getRepeated() || step.getAttempts() > 1 || step.getTask().getBegun() > 1;
        return attempted.containsKey(key) && (!step.getRejects() || isRepeated);
    }

    private String keyOf(Books.Entry entry) {
        return entry.isChild() ? TYPE + entry.item() : provider.keyOf(entry.item());
    }

    private ProcessCall stepOf(String key) {
        return attempted.getOrDefault(key, ProcessCall.getDefaultInstance());
    }

    private ProcessState stateOf(String id) {
        return states.getOrDefault(id, ProcessState.getDefaultInstance());
    }

    private static void require(boolean condition, String violation) {
        if (!condition) throw new AssertionError(violation);
    }
}
