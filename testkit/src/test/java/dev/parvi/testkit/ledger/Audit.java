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
import dev.parvi.testkit.errands.JarEntity;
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
import org.jspecify.annotations.Nullable;

/** Compares the books and the unsettled effects of each generated run with the ledger, at the end of a seed. */
final class Audit {
    static final String TYPE = "errand/";

    private final Provider provider;
    private final Supplier<Set<String>> lostKeys;
    private final Map<String, ProcessState> states;
    private final Map<String, Note> jars;
    private final List<EndedRun> runs = new ArrayList<>();

    /** By key, the steps that have had an attempt in the history that has survived. */
    private final Map<String, ProcessCall> attempted = new HashMap<>();

    private final Set<String> listedKeys = new HashSet<>();
    private final Set<String> cases = new HashSet<>();

    /** @param dropped the number of compensations that are listed, which have no key */
    private record EndedRun(
            RunHistory history,
            boolean hasFailed,
            List<Books.Entry> books,
            Map<String, UnsettledEffect> unsettled,
            long dropped) {}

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
        this.jars = world.states(JarEntity.TYPE);
        world.events(ErrandEntity.TYPE).forEach(this::read);
    }

    private void read(String id, List<ProcessEvent> events) {
        var state = ProcessState.getDefaultInstance();
        var history = new RunHistory(id, cases);
        for (var event : events) {
            if (event.getContinued().hasRun()) {
                require(
                        !state.getCancelRequested(),
                        id + " leaves the effects of the run during which it was cancelled");
                addRun(id, history, state, false);
                history = new RunHistory(id, cases);
            }
            if (event.hasEnded()) {
                addRun(id, history, state, event.getEnded().getStatus() != Status.COMPLETED);
                checkSignals(id, history, state, event.getEnded().getDiscardedList());
            }
            var next = ProcessEvents.apply(state, event);
            history.add(state, next);
            state = next;
        }
        require(state.getStatus() != Status.RUNNING, id + " has not ended");
        require(state.getUnsettledCount() == state.getUnsettledTotal(), id + " has a wrong total");
    }

    private void addRun(String id, RunHistory history, ProcessState last, boolean hasFailed) {
        for (var call : last.getCallsList())
            if (call.getKind() == ProcessCall.Kind.STEP
                    && (!call.hasTask() || call.getTask().getBegun() > 0))
                attempted.put(StoredCalls.keyOf(TYPE + id, last.getName(), call), call);
        var listed = stateOf(id).getUnsettledList().stream()
                .filter(effect -> effect.getRun() == last.getRuns() + 1 && !effect.hasReceivedAt())
                .toList();
        var unsettled = new HashMap<String, UnsettledEffect>();
        for (var effect : listed) {
            unsettled.put(effect.getKey(), effect);
            // An override may leave several commands for one receiver.
            require(listedKeys.add(effect.getKey()) || history.isOverridden(), effect.getWhat() + " is listed twice");
        }
        var dropped = listed.stream()
                .filter(effect -> effect.getWhat().contains("compensation"))
                .count();
        runs.add(new EndedRun(history, hasFailed, RunHistory.booksOf(last), unsettled, dropped));
    }

    /** Each signal in the mailbox of an ended process is listed or discarded. A taken one is listed only if its run may not have acted on it. */
    private void checkSignals(String id, RunHistory history, ProcessState last, List<String> discarded) {
        var listed = new ArrayList<String>();
        for (var effect : stateOf(id).getUnsettledList())
            if (effect.hasReceivedAt() && effect.getRun() == last.getRuns() + 1)
                listed.add(effect.getWhat() + " of "
                        + Calls.instant(effect.getReceivedAt()).toEpochMilli());
        for (var signal : last.getSignalsList()) {
            if (signal.getKind() != ProcessCall.Kind.SIGNAL) continue;
            var name = Calls.describe(signal) + " of " + signal.getTimeMillis();
            var isDiscarded = discarded.contains(signal.getName());
            require(isDiscarded || listed.remove(name), name + " is unused, and is not listed");
            cases.add(isDiscarded ? "discarded signal" : "unused signal");
        }
        require(
                listed.isEmpty() || history.isOverridden() || history.mayHaveStoppedEarly(),
                listed + " are listed without reason");
    }

    /** Throws at the first violation. Returns the names of the cases that the seed has had. */
    Set<String> check() {
        var booked = new HashSet<String>();
        for (var run : runs) {
            for (var entry : run.books) require(booked.add(entry.item()), entry.item() + " is in two runs");
            if (run.history.isOverridden()) {
                checkOverridden(run);
                continue;
            }
            var others = new TreeMap<>(run.unsettled);
            // Tips and inquiries have no compensation either, and are in no books.
            if (run.history.mayHaveStoppedEarly())
                others.values()
                        .removeIf(effect -> effect.getSucceeded()
                                && effect.getWhat()
                                        .matches("the call Add of jar/[ab]|a fan-out to jar|the step \"inquire\""));
            if (run.history.mayHaveStoppedEarly())
                jars.keySet().stream()
                        .filter(item -> stands(item) || run.history.mayListRefunded())
                        .map(this::keyOf)
                        .forEach(others::remove);
            for (var entry : run.books)
                if (jars.containsKey(entry.item()))
                    require(
                            stands(entry.item()) == (dutyOf(run, entry) == Duty.STANDS),
                            "the deposit " + entry + " has a wrong balance");
                else check(run, entry, others.remove(keyOf(entry)));
            // A node may fail between the record of an attempt and its request.
            others.forEach((key, effect) -> require(
                    mayHaveEffect(key) && !provider.hasSeen(key) && !effect.getSucceeded(),
                    effect.getWhat() + " is listed without reason"));
        }
        for (var items : List.of(provider.charged(), jars.keySet(), states.keySet()))
            for (var item : items) {
                if (!stands(item) || booked.contains(item) || isLost(keyOf(item))) continue;
                require(
                        listedKeys.contains(keyOf(item))
                                || runs.stream().anyMatch(run -> run.history.mayHaveTaken(item)),
                        item + " stands, and is neither in a run nor listed");
                cases.add(jars.containsKey(item) ? "left deposit" : "left charge");
            }
        return cases;
    }

    /** An override excuses anything that is listed: by its key, or as a compensation that has not run. */
    private void checkOverridden(EndedRun run) {
        var owed = new ArrayList<String>();
        for (var entry : run.books) {
            var item = entry.item();
            var isListed = run.unsettled.containsKey(keyOf(item));
            var needsRefund = run.hasFailed && (entry.hasUndo() || run.history.hasPromisedRefund(item));
            if (!needsRefund && dutyOf(run, entry) == Duty.STANDS)
                require(
                        run.hasFailed || stands(item) || isListed || isRefundExcused(run, item),
                        entry + " does not stand, and its refund is not listed");
            else if (stands(item) && !isListed && !isLost(keyOf(item))) {
                require(needsRefund, entry + " stands after an override, and is not listed");
                owed.add(item);
            }
        }
        require(owed.size() <= run.dropped, "the refunds of " + owed + " are dropped, and not listed");
        if (!owed.isEmpty()) cases.add("left compensation");
    }

    private boolean isRefundExcused(EndedRun run, String item) {
        var key = provider.refundKeyOf(item).orElseThrow();
        return run.unsettled.containsKey(key)
                || run.unsettled.containsKey(TYPE + GeneratedRun.REFUND + item)
                || isLost(key);
    }

    /** Returns whether a charge, deposit or child has happened, and is not refunded. */
    private boolean stands(String item) {
        var jar = jars.get(item);
        if (!item.startsWith(GeneratedRun.ROOT + "-")) return provider.stands(item);
        if (jar != null) {
            require(
                    jar.getAmount() <= (jar.getText().equals("refund") ? 2 : 1) * Charges.DEPOSIT,
                    item + " has got a command twice");
            return jar.getAmount() == Charges.DEPOSIT;
        }
        return provider.stands(item)
                || stateOf(item).getStatus() == Status.COMPLETED
                        && provider.refundKeyOf(item).isEmpty();
    }

    private String keyOf(String item) {
        if (jars.containsKey(item)) return "jar/" + item;
        return states.containsKey(item) ? TYPE + item : provider.keyOf(item);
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
        // Parvi cannot know that the function has kept a step because the provider has denied it.
        var isKept = duty == Duty.STANDS || entry.belief() == Belief.DENIED && !entry.hasUndo();
        require(
                duty == Duty.REPORTED || isKept && run.history.mayHaveStoppedEarly() || run.history.mayListRefunded(),
                subject + " is listed, but must be settled");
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
