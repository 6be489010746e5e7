package dev.parvi.core.process;

import dev.parvi.core.positions.Withheld;
import dev.parvi.entity.OutcomeRecords;
import dev.parvi.process.journal.Calls;
import dev.parvi.process.journal.Tasks;
import dev.parvi.protobuf.ProcessCall;
import dev.parvi.protobuf.ProcessJoin;
import dev.parvi.protobuf.ProcessWait;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The waits of a function for its tasks. The outcome of a task can change until a wait for the task has ended, which <i>closes</i> the task. The
 * function reads the outcome only after that, so each replay reads the same outcome.
 */
final class TaskWaits {
    private final TurnRunner.Scope scope;
    private final CallJournal journal;

    /**
     * The end of a wait for the first of several things.
     *
     * @param earliest if the wait has several times, the position of the earliest among them, from 1 on; otherwise 0
     */
    record Deadline(Instant time, int earliest) {
        static Deadline earliestOf(List<Instant> times) {
            var time = times.stream().min(Instant::compareTo).orElse(Instant.MAX);
            return new Deadline(time, times.size() > 1 ? times.indexOf(time) + 1 : 0);
        }
    }

    TaskWaits(TurnRunner.Scope scope) {
        this.scope = scope;
        this.journal = scope.journal();
    }

    ProcessCall callAt(int place) {
        return journal.calls().all().get(place);
    }

    /** Returns if the wait for these steps is over, or if none of them is a task. Otherwise ends the turn with that wait. */
    void all(List<Integer> places) {
        var tasks = places.stream()
                .filter(place -> callAt(place).hasTask())
                .sorted()
                .distinct()
                .toList();
        if (!tasks.isEmpty())
            await(describe(tasks, " and "), ProcessJoin.newBuilder().addAllMembers(tasks), ProcessWait.newBuilder(), 0);
    }

    /**
     * Waits for the first of several tasks and signals. The returned call has the task that has won, the signal, or neither if the deadline has come
     * first.
     */
    ProcessCall first(List<Integer> places, Set<String> signals, Deadline deadline) {
        var until = deadline.time();
        var join = ProcessJoin.newBuilder()
                .setMode(ProcessJoin.Mode.FIRST)
                .addAllMembers(places)
                .addAllSignals(signals)
                .setTimed(!until.equals(Instant.MAX));
        var wait = ProcessWait.newBuilder();
        if (join.getTimed()) wait.setUntil(Calls.timestamp(until));
        return await(
                describe(places, Calls.OR)
                        + (signals.isEmpty() ? "" : " or the signal " + String.join(Calls.OR, signals)),
                join,
                wait,
                deadline.earliest());
    }

    private ProcessCall await(String name, ProcessJoin.Builder join, ProcessWait.Builder wait, int earliest) {
        var asked = journal.call(ProcessCall.Kind.TASKS, name).setJoin(join);
        if (earliest > 0) asked.getSiteBuilder().setEarliest(earliest);
        asked.setDigest(OutcomeRecords.digest(
                wait.clone().setCall(ProcessCall.newBuilder().setJoin(join)).build()));
        var over = journal.repeat(asked);
        // Forced code may have replaced the task that won the recorded wait. The winner is then not among the tasks of
        // this wait, so that record is skipped.
        while (over != null
                && over.getJoin().hasWinner()
                && !join.getMembersList().contains(over.getJoin().getWinner())) over = journal.repeat(asked);
        if (over != null && over.getCancelled()) throw journal.endPart();
        if (over != null) return over;
        journal.begin(asked);
        if (join.getTimed()) journal.locate(asked);
        throw endTurn(wait.setCall(asked));
    }

    /**
     * Returns the call of a step, with its final outcome. If an operator has let the step run again, ends the turn with another wait for the step
     * instead.
     */
    ProcessCall closed(int place) {
        if (!Tasks.isPendingStep(callAt(place))) return callAt(place);
        if (!journal.mayResume()) throw journal.endPart();
        throw endTurn(unrecorded(ProcessJoin.Mode.ALL, List.of(place)));
    }

    /** Returns if none of these tasks is pending. Otherwise ends the turn with a wait that cancels them. */
    void stop(Predicate<ProcessCall> which) {
        var wait = stopping(which);
        if (wait.isEmpty()) return;
        if (!journal.mayResume()) throw journal.endPart();
        journal.requireMet(wait.get().getCall().getName());
        throw journal.await(wait.get());
    }

    /** Returns the wait that cancels these tasks, unless all have ended. */
    Optional<ProcessWait.Builder> stopping(Predicate<ProcessCall> which) {
        var places = journal.calls().pending().stream()
                .filter(which)
                .map(ProcessCall::getPlace)
                .toList();
        return places.isEmpty() ? Optional.empty() : Optional.of(unrecorded(ProcessJoin.Mode.STOP, places));
    }

    private ProcessWait.Builder unrecorded(ProcessJoin.Mode mode, List<Integer> places) {
        var name = (mode == ProcessJoin.Mode.STOP ? "the cancellation of " : "") + describe(places, " and ");
        return ProcessWait.newBuilder()
                .setCall(journal.call(ProcessCall.Kind.TASKS, name)
                        .setJoin(ProcessJoin.newBuilder()
                                .setMode(mode)
                                .addAllMembers(places)
                                .setUnrecorded(true)));
    }

    private Stop endTurn(ProcessWait.Builder wait) {
        var start = scope.start();
        for (int place : wait.getCall().getJoin().getMembersList()) {
            var fault = callAt(place).getTask().getFault();
            if (Tasks.hasFault(start.state(), callAt(place), start.host().tick().millis()))
                return scope.guard().hold(new Withheld(fault.getReason(), fault.getFinalMessage()));
        }
        wait.getCallBuilder().setPlace(journal.calls().all().size());
        return journal.await(wait);
    }

    private String describe(List<Integer> places, String conjunction) {
        return Calls.describe(callAt(places.get(0)))
                + (places.size() == 1 ? "" : conjunction + (places.size() - 1) + " more");
    }
}
