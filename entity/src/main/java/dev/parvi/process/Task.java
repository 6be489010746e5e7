package dev.parvi.process;

/**
 * A step or child process that runs while the function goes on. Pass it to {@link ProcessContext#first} or {@link ProcessContext#all(java.util.List)},
 * or {@link #join} it.
 *
 * <p>No task outlives its run. When the function returns, it cancels the tasks that have only lost a {@code first}, and joins all others. When it fails
 * or is cancelled, all tasks are cancelled before the compensations.
 *
 * <p>Keep a task in a local variable. Using it on another thread, in a step, or in the code that {@code all} or {@code forEach} runs for an item
 * holds the process.
 */
public non-sealed interface Task<T> extends Awaitable {
    /**
     * Waits for the result.
     *
     * @throws dev.parvi.entity.StepFailed if the step has given up, or {@link #cancel} has returned true
     * @throws dev.parvi.entity.Rejection if the step has thrown it, or the child has not completed
     */
    T join();

    /**
     * Cancels the task, and waits until it has stopped. The undo of a step then runs if the step has begun, even if it has succeeded.
     *
     * <p>It does not throw the failure of the task.
     *
     * @return false if the task has succeeded nevertheless, and has no undo. {@link #join} then returns its result
     */
    boolean cancel();
}
