package dev.parvi.process;

/**
 * A step or child process that runs while the function goes on. Pass it to {@link ProcessContext#first} or {@link ProcessContext#all(java.util.List)},
 * or {@link #join} it.
 *
 * <p>No task outlives its run. When the function returns, it cancels the tasks that have only lost a {@code first}, and joins all others. When it fails
 * or is cancelled, all tasks are cancelled before the compensations. {@code Get} lists a task under {@code unsettled} if its effect may stand, and it was
 * neither joined nor undone.
 *
 * <p>Keep a task in a local variable. Using it on another thread, in a step, or in the code that {@code all} or {@code forEach} runs for an item
 * holds the process.
 */
public non-sealed interface Task<T> extends Awaitable {
    /**
     * Waits for the result.
     *
     * @throws dev.parvi.entity.StepFailed if the step has given up or was interrupted by {@link #cancel}, or the task was undone
     * @throws dev.parvi.entity.Rejection if the step has thrown it, or the child has not completed
     */
    T join();

    /**
     * Cancels the task, and waits until it has stopped. Its undo then runs if the step has begun, or the child has completed.
     *
     * <p>It does not throw the failure of the task. If the undo fails, the process is held.
     *
     * <p>The effect may stand in two cases:
     *
     * <ul>
     *   <li>The task has no undo, and has succeeded or has an unknown outcome.
     *   <li>The task is a child that leaves unsettled effects, or effects from before a {@link ProcessContext#continueWith}.
     * </ul>
     *
     * @return false if the effect may stand. Call {@link #join} then: it returns the result, or throws a failure for
     *     {@link ProcessContext#keep}. Otherwise the effect is reported as unsettled
     */
    boolean cancel();
}
