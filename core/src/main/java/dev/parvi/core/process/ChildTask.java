package dev.parvi.core.process;

import dev.parvi.entity.StepFailed;
import dev.parvi.entity.util.Failures;
import dev.parvi.protobuf.ProcessCall;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A child process that the function has started as a task. */
final class ChildTask<T> implements StartedTasks.Work<T> {
    private final TurnRunner.Scope scope;
    private final int place;
    private final Supplier<ProcessCall> end;
    private final CompletableFuture<T> result;
    private final @Nullable Predicate<T> undo;

    /** Whether the undo has made a call. The compensations then skip this undo, because they would send its commands a second time. */
    private boolean hasUndoBegun;

    private boolean isUndone;

    /**
     * @param end waits for the child, completes its future, and returns its outcome
     * @param undo undoes the child's result, and returns whether no effect of the child remains
     */
    ChildTask(
            TurnRunner.Scope scope,
            int place,
            Supplier<ProcessCall> end,
            CompletableFuture<T> result,
            @Nullable Predicate<T> undo) {
        this.scope = scope;
        this.place = place;
        this.end = end;
        this.result = result;
        this.undo = undo;
    }

    @Override
    public int place() {
        return place;
    }

    @Override
    public T result(boolean mayBeCancelled) {
        if (isUndone) throw new StepFailed("the child was cancelled and undone");
        var unused = end.get();
        return Failures.await(result);
    }

    @Override
    public void undo() {
        var code = undo;
        if (code == null || isUndone || hasUndoBegun) return;
        isUndone = scope.run().undo(place, () -> {
            if (!end.get().hasValue() || result.isCompletedExceptionally()) return false;
            var journal = scope.journal();
            var before = journal.madeCalls();
            try {
                return journal.undoChild(() -> code.test(result.join()));
            } finally {
                hasUndoBegun = journal.madeCalls() > before;
            }
        });
    }

    @Override
    public boolean mayStand() {
        var outcome = end.get();
        return outcome.hasValue() && !isUndone || outcome.getLeavesEffects();
    }
}
