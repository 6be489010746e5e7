package dev.parvi.core.process;

import dev.parvi.core.positions.Withheld;
import dev.parvi.entity.Rejection;
import dev.parvi.entity.StepFailed;
import dev.parvi.process.Task;
import dev.parvi.protobuf.HoldReason;
import dev.parvi.protobuf.ProcessCall;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** The tasks that a function has started with {@code startStep} and {@code startChild} in this replay. Implements their joining and cancellation. */
final class StartedTasks {
    /** The most tasks that may be pending at once. The list of pending tasks must fit into a message between nodes. */
    private static final int PENDING_MAX = 1_000;

    private final FunctionGuard guard;
    private final CallJournal journal;
    private final TaskWaits waits;
    private final RunEffects run;
    private final Runnable enter;
    private int started;

    /** The tasks that are neither joined nor cancelled. */
    private final Set<Handle<?>> untaken = new LinkedHashSet<>();

    /** The operations of a task that differ between a step and a child process. */
    interface Work<T> {
        int place();

        /** Returns the result of a step whose wait is over, or waits for the result of a child. */
        T result(boolean mayBeCancelled);

        void undo();

        /** Returns whether a task whose {@link #result} has failed may have left an effect. */
        boolean mayStand();
    }

    /** @param enter throws unless the current thread may wait */
    StartedTasks(TurnRunner.Scope scope, Runnable enter) {
        this.guard = scope.guard();
        this.journal = scope.journal();
        this.waits = new TaskWaits(scope);
        this.run = scope.run();
        this.enter = enter;
    }

    <T> Task<T> add(Supplier<Work<T>> start) {
        if (untaken.size() >= PENDING_MAX
                && untaken.stream().filter(task -> !task.isOver).count() >= PENDING_MAX)
            throw guard.hold(new Withheld(
                    HoldReason.LIMIT_REACHED,
                    "a process may have 1,000 tasks at once; wait for some with all, and then start the next"));
        var task = new Handle<>(start.get());
        untaken.add(task);
        return task;
    }

    <R> List<R> all(List<? extends Task<? extends R>> tasks) {
        var own = tasks.stream().<Handle<?>>map(this::own).toList();
        awaitSteps(own);
        var results = new ArrayList<R>();
        RuntimeException first = null;
        for (var task : tasks)
            try {
                results.add(own(task).await());
            } catch (Rejection | StepFailed failure) {
                first = first == null ? failure : journal.blame(first, journal.sourcesOf(failure));
            }
        if (first != null) throw first;
        own.forEach(task -> run.settle(task.work.place()));
        return results;
    }

    /** Waits for the first of the tasks and signals, and returns the recorded wait as {@link TaskWaits#first} does. Notes which tasks have lost. */
    ProcessCall first(List<Task<?>> tasks, Set<String> signals, TaskWaits.Deadline until) {
        var own = tasks.stream().<Handle<?>>map(this::own).distinct().toList();
        var over = waits.first(own.stream().map(task -> task.work.place()).toList(), signals, until);
        for (var task : own) {
            task.isOver |= hasWon(task, over);
            task.hasLost = !task.isOver;
        }
        return over;
    }

    boolean hasWon(Task<?> task, ProcessCall first) {
        return first.getJoin().hasWinner()
                && first.getJoin().getWinner() == own(task).work.place();
    }

    /** Ends the tasks of a function or compensation that has returned. */
    void finish() {
        finish(journal.part() == 0 && journal.mustNotComplete());
    }

    /** Ends the tasks before {@code continueWith}. A cancelled run does not continue. */
    void finishRun() {
        finish(journal.isCancelled() || journal.mustNotComplete());
    }

    /**
     * @param fails whether the run fails anyway. The function then never gets the results of the tasks that are joined here, so they count as
     *     unsettled
     */
    private void finish(boolean fails) {
        var joined = untaken.stream().filter(task -> fails && !task.hasLost).toList();
        finishFrom(0);
        // The journal may have tasks that forced code does not start. The function cannot end those, so they are
        // stopped here.
        waits.stop(call -> call.getPart() <= journal.part());
        joined.forEach(task -> run.unsettle(task.work.place()));
    }

    /** Runs the undo of a child, and ends the tasks that it has started. */
    void finishing(Runnable code) {
        var first = started;
        try {
            code.run();
            guard.requireRunning();
            finishFrom(first);
        } finally {
            // The function goes on after an operator has abandoned the undo, and must not join the tasks that the undo
            // has started.
            untaken.removeIf(task -> task.number >= first);
        }
    }

    private void finishFrom(int first) {
        var own = untaken.stream()
                .filter(task -> task.part == journal.part() && task.number >= first)
                .toList();
        cancel(own.stream().filter(task -> task.hasLost).toList());
        this.<Object>all(own.stream().filter(task -> !task.hasLost).toList());
    }

    private void awaitSteps(List<Handle<?>> tasks) {
        waits.all(tasks.stream()
                .filter(task -> !task.isOver && task.part == journal.part())
                .map(task -> task.work.place())
                .filter(place -> waits.callAt(place).getKind() == ProcessCall.Kind.STEP)
                .toList());
        tasks.forEach(task -> task.isOver = true);
    }

    private void cancel(List<Handle<?>> tasks) {
        var places = tasks.stream().map(task -> task.work.place()).collect(Collectors.toSet());
        waits.stop(call -> places.contains(call.getPlace()));
        for (var task : tasks) {
            task.isOver = true;
            task.isCancelled = true;
            untaken.remove(task);
            task.work.undo();
        }
    }

    private <T> Handle<T> own(Task<T> task) {
        if (task instanceof Handle<T> handle && handle.owner() == this) return handle;
        throw guard.misuse("a task is from another process or replay; keep tasks in local variables");
    }

    private final class Handle<T> implements Task<T> {
        private final Work<T> work;
        private final int part = journal.part();
        private final int number = started++;
        private boolean isOver;
        private boolean isCancelled;
        private boolean hasLost;

        Handle(Work<T> work) {
            this.work = work;
        }

        StartedTasks owner() {
            return StartedTasks.this;
        }

        @Override
        public T join() {
            var result = await();
            run.settle(work.place());
            return result;
        }

        T await() {
            enter.run();
            awaitSteps(List.of(this));
            untaken.remove(this);
            return work.result(isCancelled || part < journal.part());
        }

        @Override
        public boolean cancel() {
            enter.run();
            StartedTasks.this.cancel(List.of(this));
            try {
                work.result(true);
                return false;
            } catch (Rejection | StepFailed unsuccessful) {
                return !work.mayStand() || !run.isCancelCorrected(work.place());
            }
        }
    }
}
