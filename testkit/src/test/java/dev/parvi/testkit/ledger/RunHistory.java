package dev.parvi.testkit.ledger;

import dev.parvi.process.journal.Calls;
import dev.parvi.protobuf.ProcessCall;
import dev.parvi.protobuf.ProcessIntervention;
import dev.parvi.protobuf.ProcessState;
import dev.parvi.testkit.errands.Note;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Follows the states of one run, for what its last state does not show. */
final class RunHistory {
    private final String id;
    private final Set<String> cases;
    private final Set<String> promised = new HashSet<>();
    private final Set<String> taken = new HashSet<>();
    private boolean hasStaleBooks;
    private boolean isStopped;
    private boolean mayHaveStoppedEarly;
    private boolean isOverridden;
    private boolean hasLaterCompensation;

    RunHistory(String id, Set<String> cases) {
        this.id = id;
        this.cases = cases;
    }

    static List<Books.Entry> booksOf(ProcessState state) {
        return Books.read(Calls.parse(Note.getDefaultInstance(), state.getCustomStatus()));
    }

    /** Throws if the function begins an effect although it was cancelled while it was held or waited. */
    void add(ProcessState before, ProcessState after) {
        if (before.getCancelRequested() && before.hasHold() && !isStopped) cases.add("cancelled while held");
        hasLaterCompensation |=
                after.getCallsList().stream().anyMatch(call -> call.getName().equals("check"));
        mayHaveStoppedEarly |= after.hasCancelledInTurn()
                || after.getCancelRequested()
                        && after.getCallsList().stream()
                                .anyMatch(call -> call.getName().equals("parvi: stop"));
        isStopped |= before.getCancelRequested() && (before.hasHold() || before.hasWait());
        var added = after.getCallsList().stream()
                .skip(before.getCallsCount())
                .filter(RunHistory::isEffectOfFunction)
                .toList();
        if (isStopped && !added.isEmpty())
            throw new AssertionError(id + " begins " + Calls.describe(added.get(0)) + " after its cancellation");
        if (!added.isEmpty() && !after.hasHold() && !after.getCustomStatus().equals(before.getCustomStatus()))
            for (var entry : booksOf(after))
                if (entry.hasUndo() && entry.belief() == Books.Belief.TAKEN) promised.add(entry.item());
        if (!after.getCustomStatus().equals(before.getCustomStatus()))
            for (var entry : booksOf(after))
                if (!entry.hasUndo() && entry.belief() == Books.Belief.TAKEN) taken.add(entry.item());
        for (var each : after.getInterventionsList()) {
            hasStaleBooks |= each.getLacksCalls() && each.getPart() == 0;
            cases.add(each.getKind() + " run");
            isOverridden |= each.getKind() != ProcessIntervention.Kind.RETRIED;
        }
    }

    private static boolean isEffectOfFunction(ProcessCall call) {
        return Calls.isCancellable(call)
                && !call.getUndoes()
                && (call.getKind() == ProcessCall.Kind.STEP || call.getNumber() > 0 || call.hasFanOut());
    }

    /** Returns whether some release had registered a compensation for the item when it began a later effect. */
    boolean hasPromisedRefund(String item) {
        return promised.contains(item);
    }

    /** Returns whether a cancellation may have ended the function between two effects: during a hold, or in place of one. */
    boolean mayHaveStoppedEarly() {
        return mayHaveStoppedEarly;
    }

    /** A compensation is known only by its position, so an effect that it follows after another step is listed although it is refunded. */
    boolean mayListRefunded() {
        return mayHaveStoppedEarly && hasLaterCompensation;
    }

    /** An abandoned function that lacks calls stores no books. Returns whether it may have taken the item, which no release would refund. */
    boolean mayHaveTaken(String item) {
        return hasStaleBooks && taken.contains(item) && !promised.contains(item);
    }

    /** Returns whether an operator has forced or abandoned the run. */
    boolean isOverridden() {
        return isOverridden;
    }
}
